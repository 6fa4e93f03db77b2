#pragma once
// Why a run proves nothing: a code for programs, and a sentence for people. docs/formats/store.md lists the
// codes. Those that some code decides by have a constant here.

#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace ordeal {

struct VacuousReason {
  static constexpr std::string_view kNeverOk = "never-ok";
  static constexpr std::string_view kTooFewOperations = "too-few-operations";
  static constexpr std::string_view kFinalReadsUnanswered = "final-reads-unanswered";
  static constexpr std::string_view kUnrecorded = "unrecorded";  ///< it was stored without its code

  VacuousReason(std::string_view its_code, std::string its_text)
      : code(its_code), text(std::move(its_text)) {}
  friend bool operator==(const VacuousReason&, const VacuousReason&) = default;

  std::string code;
  std::string text;
};

[[nodiscard]] inline std::vector<std::string> texts_of(const std::vector<VacuousReason>& reasons) {
  std::vector<std::string> texts;
  texts.reserve(reasons.size());
  for (const VacuousReason& reason : reasons) texts.push_back(reason.text);
  return texts;
}

}  // namespace ordeal
