#pragma once
// Many programs answer the signal to stop with an exit code other than 0, and some log the trace of a panic
// that they survive. So a stop is a crash only if a runtime printed its trace after the signal, and the
// program ended with that runtime's own exit code. The supervisor applies this to the logs that it keeps, and
// the controller to the output that the programs share with the supervisor.

#include <cstdint>
#include <string>
#include <string_view>

namespace ordeal::supervisor {

/// The supervisor logs this just before it sends the signal.
inline constexpr const char* kStopLine = "asking the programs to stop";
/// It logs this between the name of a program that has then exited and its exit code, unless that is 0.
inline constexpr const char* kStoppedWith = " answered the signal to stop with exit code ";
/// It logs this after the name of a program that has ended by itself, or has crashed.
inline constexpr const char* kExitedUnexpectedly = " exited unexpectedly with ";

inline constexpr int kGoPanicExitCode = 2;

class CrashTrace {
 public:
  /// Takes the next line of the output that followed the signal.
  void read(std::string_view line);
  /// The trace's message, if its runtime ends a program with this code. Otherwise it is empty.
  [[nodiscard]] std::string message_for(int exit_code) const;

 private:
  void read_python(std::string_view line);

  std::string go_message_;  ///< It counts only once a stack has followed.
  std::string go_;
  std::string rust_;
  std::string uncaught_;  ///< of Python, Node.js or Java
  std::string node_error_;
  enum class Python : std::uint8_t { kNone, kFirstFrame, kUncaught } python_ = Python::kNone;
};

}  // namespace ordeal::supervisor
