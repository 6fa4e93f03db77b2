#pragma once
// For what an environment has to say while it starts, when the run's observer cannot hear it yet.

#include <cstdio>
#include <functional>
#include <string>

namespace ordeal::env {

using NoteMask = std::function<std::string(const std::string&)>;

/// A process has one run, so it has one mask.
inline NoteMask& note_mask() {
  static NoteMask mask = [](const std::string& text) { return text; };
  return mask;
}

inline void mask_notes_with(NoteMask mask) {
  note_mask() = std::move(mask);
}

/// Prints a line on standard error, without the run's secrets. A mask may drop the whole line.
inline void print_note(const std::string& text) {
  if (const std::string shown = note_mask()(text); !shown.empty())
    std::fprintf(stderr, "%s\n", shown.c_str());
}

}  // namespace ordeal::env
