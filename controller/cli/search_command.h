#pragma once
// `ordeal search`.

#include <CLI/CLI.hpp>

#include <functional>
#include <string>
#include <vector>

namespace ordeal::cli {

/// `chosen` gets the command when it is the one that was typed, and must outlive the parsing.
void add_search_command(CLI::App& app, const std::vector<std::string>& argv, std::function<int()>& chosen);

}  // namespace ordeal::cli
