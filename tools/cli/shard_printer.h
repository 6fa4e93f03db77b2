#pragma once
// The flag `--shard`, and what a shard and the pods of `--parallel` show in the terminal.

#include "tools/cli/progress_line.h"
#include "tools/shards/shard_record.h"

#include <CLI/CLI.hpp>

#include <optional>
#include <string>
#include <vector>

namespace ordeal::cli {

using shards::Shard;

/// `from_zero`: 0/N is accepted too, and stands for N/N.
CLI::Option* add_shard_option(CLI::App& command, std::optional<Shard>& shard, const std::string& help,
                              bool from_zero = false);

/// It does not throw when the terminal has gone or the disk is full. A Job is still to be removed then.
class ShardPrinter final : public shards::Observer {
 public:
  void note(const std::string& text) override { line_.note(text); }
  void warn(const std::string& text) override;
  void progress(const shards::ShardProgress& progress) override { note(print_shard_progress(progress)); }
  void pods(const shards::PodsProgress& progress) override;

  void set_unit(std::string unit) { unit_ = std::move(unit); }
  void erase() { line_.erase(); }

 private:
  ProgressLine line_{stdout, seconds(5), /*at_once=*/false};
  std::string unit_;
};

/// Returns `exit_code`, or a worse one after a signal or if the record cannot be written.
[[nodiscard]] int finish_shard(shards::ShardWriter& writer, shards::ShardState state, int exit_code,
                               std::vector<std::string> errors = {});

}  // namespace ordeal::cli
