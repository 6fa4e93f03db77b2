#pragma once
// Follows the files to which a node's programs write their assertions, and repeats what is new as records.
// It runs in the supervisor, which no fault pauses or kills. The files lie beside the pid file, so they are
// not the node's data.

#include <cstddef>
#include <cstdint>
#include <filesystem>
#include <map>
#include <set>
#include <string>
#include <string_view>

namespace ordeal::supervisor {

/// NAME=VALUE for one start of a program. Each call names another file.
[[nodiscard]] std::string assertion_variable(const std::string& pid_file);

class AssertionRelay {
 public:
  /// Records are appended to `output`, or go to standard error if it is empty. This process gets SIGIO when a
  /// program creates a file, and must block that signal before any can.
  AssertionRelay(const std::string& pid_file, std::string output);
  AssertionRelay(const AssertionRelay&) = delete;
  AssertionRelay& operator=(const AssertionRelay&) = delete;
  ~AssertionRelay();

  /// `has_ended`: no process of the node is left. True: call again soon, also without a signal.
  bool follow(bool has_ended);

 private:
  struct File {
    std::string start;        ///< the name that its program knows
    std::int64_t offset = 0;  ///< of the first line that was not read
    std::size_t hash = 0;     ///< of the bytes before that, while they are few
    std::int64_t size = -1;
    std::int64_t changed_ns = 0;
    /// How often its writers are still searched for. One may be in the middle of its `open` at first.
    int searches_left = 2;
    std::int64_t placed_bytes = 0;  ///< that they had written at positions of their own, when they were found
  };

  void take_new_files();
  void make_writers_append();
  void make_append(int process, int descriptor, const std::string& name, File& file);
  void read_file(const std::string& name, File& file, bool has_ended);
  void repeat(const File& file, std::string_view line, bool has_newline);
  void say_once(const std::string& key, const std::string& record);
  void say_unread(const std::string& why);

  std::filesystem::path folder_;
  std::string output_;
  int events_ = -1;  ///< inotify's descriptor
  std::map<std::string, File> files_;
  std::set<std::string> said_;
};

}  // namespace ordeal::supervisor
