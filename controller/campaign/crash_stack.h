#pragma once
// Names a crash by the stack trace in a program's log, as fuzzers do: by the kind of error and the top frames
// of the program's own code. It reads the traces of C, C++, Go, Rust, Java, Python and Node.js. Pure.

#include "controller/store/crash_name.h"

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace ordeal::campaign {

class CrashStack {
 public:
  /// Takes the next line of the log.
  void read(std::string_view line);
  /// Of the latest trace. None: there was none, or the program went on after it. `by_signal`: a signal has
  /// ended the program, so an exception that it logged is not the cause.
  [[nodiscard]] std::optional<report::CrashName> name(bool by_signal) const;

  struct Frame {
    enum class Owner : std::uint8_t { kProgram, kLibrary, kRuntime };

    std::string function;
    std::string place;  ///< its file and line
    Owner owner = Owner::kProgram;
  };

 private:
  enum class Language : std::uint8_t { kNone, kNative, kGo, kRust, kPython, kJavaOrNode };
  struct Trace {
    Language language = Language::kNone;
    std::string error = {};
    std::string text = {};
    std::optional<Frame> origin = {};  ///< that the message names. It stands in if no frames follow
    std::vector<Frame> frames = {};    ///< the innermost first
    std::string source = {};           ///< in Python: the line of code of the innermost frame
    bool is_whole = false;             ///< further frames are of another thread or another error
  };

  /// Each returns whether the line is part of a trace.
  [[nodiscard]] bool read_header(std::string_view line);
  [[nodiscard]] bool read_native_header(std::string_view line);
  [[nodiscard]] bool read_native(std::string_view line);
  [[nodiscard]] bool read_go(std::string_view line);
  [[nodiscard]] bool read_rust(std::string_view line);
  [[nodiscard]] bool read_python(std::string_view line);
  [[nodiscard]] bool read_java_or_node(std::string_view line);

  Trace trace_;
  std::string previous_;   ///< the line before
  std::string exception_;  ///< the latest line that may head the frames of Java or Node.js
  int lines_after_ = 0;    ///< that are not indented, and not part of the trace
};

}  // namespace ordeal::campaign
