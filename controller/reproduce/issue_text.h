#pragma once
// The Markdown text of an export, for an issue tracker. Pure.

#include "controller/campaign/log_lines.h"
#include "controller/reproduce/shell_steps.h"
#include "controller/reproduce/shrinking.h"

#include <optional>
#include <string>
#include <vector>

namespace ordeal::reproduce {

struct Contents {
  std::vector<std::string> included;
  std::vector<std::string> missing;  ///< what the receiver must supply, each with the reason
  std::vector<std::string> notes;    ///< for the sender
};

struct Issue {
  Scenario scenario;
  std::optional<ShrinkResult> shrunk = {};
  std::vector<std::string> images = {};  ///< "web: shop:1"
  std::vector<campaign::LogLine> log_lines = {};
  bool has_logs = false;
  Contents contents = {};
};

[[nodiscard]] std::string issue_text(const Issue& issue);

}  // namespace ordeal::reproduce
