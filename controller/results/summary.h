#pragma once
// The results of a command as Markdown, for the page of a CI job (`--summary`). Names, reasons and replies
// come from the system under test, so none of their characters may act as markup.

#include "controller/results/command_result.h"

#include <filesystem>
#include <string>
#include <string_view>

namespace ordeal::report {

[[nodiscard]] std::string results_markdown(std::string_view command, int exit_code,
                                           const ResultRecord& record);
/// Writes a summary that stands if the command is killed. It replaces only an empty file or another summary.
[[nodiscard]] Status begin_summary(std::string_view command, const std::filesystem::path& file);

}  // namespace ordeal::report
