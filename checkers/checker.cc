#include "checkers/checker.h"

#include <algorithm>
#include <array>

namespace ordeal {

std::string_view to_text(OrderReason reason) {
  constexpr std::array<std::string_view, 6> kNames = {"write-write", "write-read", "read-write",
                                                      "session",     "real-time",  "observed"};
  return kNames.at(static_cast<std::size_t>(reason));
}

std::string_view to_text(Verdict verdict) {
  constexpr std::array<std::string_view, 3> kNames = {"valid", "unknown", "invalid"};
  return kNames.at(static_cast<std::size_t>(verdict));
}

Verdict worst(Verdict a, Verdict b) {
  return std::max(a, b);
}

std::string_view anomaly_of(const Finding& finding) {
  if (finding.verdict != Verdict::kInvalid) return {};
  return finding.witnesses.empty() ? finding.anomaly : finding.witnesses.front().anomaly;
}

std::string anomaly_code(std::string_view name) {
  const auto lower = [&](std::size_t i) { return i < name.size() && name[i] >= 'a' && name[i] <= 'z'; };
  std::string code;
  for (std::size_t i = 0; i < name.size(); ++i) {
    const bool upper = name[i] >= 'A' && name[i] <= 'Z';
    if (upper && i > 0 && (lower(i - 1) || lower(i + 1))) code += '-';
    code += upper ? static_cast<char>(name[i] - 'A' + 'a') : name[i] == ' ' ? '-' : name[i];
  }
  return code;
}

}  // namespace ordeal
