#pragma once
// The tracer: a process of its own that does from outside what libordeal_shim.so does inside a program. It
// serves programs in Go, static ones, and those that somebody else has started. It follows the same record,
// writes the same evidence into it, and ends when nothing is wanted any more, when its agent has died, or
// when the program has. Killed, it leaves nothing but a clock that comes right by itself.

#include <cstdint>
#include <optional>
#include <string_view>

namespace ordeal::agent {

/// Whether the process's descendants are traced too. They must not be if they have the library.
enum class TracerReach : std::uint8_t { kProcess, kFamily };

/// The first arguments with which ordeal-agent becomes the tracer; then the program's process and the record.
inline constexpr const char* kTracerArgument = "--tracer";
inline constexpr const char* kFamilyTracerArgument = "--family-tracer";
/// None: the argument is neither of those.
[[nodiscard]] std::optional<TracerReach> tracer_reach_of(std::string_view argument);

/// Gives the exit code. Writes one line to `answer`: empty when the program is struck, else why not.
/// The tracer ends when nobody has the other end of that pipe any more.
[[nodiscard]] int run_tracer(TracerReach reach, const char* process, const char* record, int answer);

}  // namespace ordeal::agent
