#pragma once
// The Markdown text of an export, for an issue tracker. Pure.

#include "controller/campaign/log_lines.h"
#include "tools/reproduce/shrinking.h"
#include "tools/reproduce/verify.h"

#include <optional>
#include <string>
#include <vector>

namespace ordeal::reproduce {

struct Contents {
  std::vector<std::string> included;
  std::vector<std::string> left_out;  ///< each with the flag that includes it
  std::vector<std::string> missing;   ///< what the receiver must supply, each with the reason
  std::vector<std::string> notes;     ///< for the sender
  Verification verification;
};

struct Issue {
  Scenario scenario;
  std::optional<ShrinkResult> shrunk = {};
  std::vector<std::string> images = {};  ///< "web: shop:1"
  std::vector<campaign::LogLine> log_lines = {};
  bool has_logs = false;
  Script script = {};
  Contents contents = {};
};

[[nodiscard]] std::string issue_text(const Issue& issue);

}  // namespace ordeal::reproduce
