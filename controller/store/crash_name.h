#pragma once
// A crash as its stack trace names it. controller/campaign/crash_stack.h reads the traces.

#include "common/json_fields.h"

#include <string>
#include <vector>

namespace ordeal::report {

struct CrashName {
  std::string error;                     ///< "KeyError", "panic", "assertion"
  std::string text = {};                 ///< of an assertion, or of an error that the program raised itself
  std::vector<std::string> frames = {};  ///< the top functions of the program's own code, the innermost first
  std::vector<std::string> lines = {};   ///< their files and lines, which change with the build

  /// "wal.load < store.open: ValueError: bad header", which follows "crash in " in a known symptom.
  [[nodiscard]] std::string place() const {
    std::string all;
    for (const std::string& frame : frames) all += (all.empty() ? "" : " < ") + frame;
    return all + ": " + what();
  }
  [[nodiscard]] std::string what() const { return text.empty() ? error : error + ": " + text; }
  /// Whether they differ at most in their text and their lines.
  [[nodiscard]] bool has_stack_of(const CrashName& other) const {
    return error == other.error && frames == other.frames;
  }
  /// One statement may fail with several messages, and one function may have several checks.
  [[nodiscard]] bool is_like(const CrashName& other) const {
    return has_stack_of(other) && (text == other.text || (!lines.empty() && lines == other.lines));
  }
};

inline void json_fields(JsonFields& json, CrashName& name) {
  json.field("error", name.error);
  json.field_if_set("text", name.text);
  json.field("frames", name.frames);
  json.field_if_set("lines", name.lines);
}

}  // namespace ordeal::report
