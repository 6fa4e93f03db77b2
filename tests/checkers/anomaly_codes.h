#pragma once
// That a finding names what it found.

#include "checkers/checker.h"

#include <algorithm>
#include <string_view>

namespace ordeal::testing {

/// An invalid finding and each of its witnesses have a code, and no other finding has one.
[[nodiscard]] inline bool has_its_codes(const Finding& finding) {
  if (finding.verdict != Verdict::kInvalid) return anomaly_of(finding).empty();
  const auto is_code = [](std::string_view code) {
    return !code.empty() &&
           code.find_first_not_of("abcdefghijklmnopqrstuvwxyz0123456789-") == std::string_view::npos;
  };
  return is_code(anomaly_of(finding)) && std::ranges::all_of(finding.witnesses, is_code, &Witness::anomaly);
}

}  // namespace ordeal::testing
