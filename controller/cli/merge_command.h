#pragma once
// The flags of `ordeal merge`. merge_shards (shards.h) does its work.

#include <CLI/CLI.hpp>

#include <functional>

namespace ordeal::cli {

/// If the command is parsed, it leaves its work in `chosen`.
void add_merge_command(CLI::App& app, std::function<int()>& chosen);

}  // namespace ordeal::cli
