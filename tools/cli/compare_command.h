#pragma once
// `ordeal compare`, and `ordeal tour`, which ends with a comparison.

#include "tools/compare/comparison.h"

#include <CLI/CLI.hpp>

#include <filesystem>
#include <functional>
#include <string>
#include <vector>

namespace ordeal::cli {

void add_compare_command(CLI::App& app, std::function<int()>& chosen);
void add_tour_command(CLI::App& app, const std::vector<std::string>& argv, std::function<int()>& chosen);

/// Prints the tables, records them for --json, and writes the page.
[[nodiscard]] Status show_comparison(const compare::Comparison& comparison,
                                     const std::filesystem::path& page);

}  // namespace ordeal::cli
