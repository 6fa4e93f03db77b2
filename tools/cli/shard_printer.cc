#include "tools/cli/shard_printer.h"

#include "common/byte_text.h"
#include "tools/cli/results.h"

#include <fmt/format.h>

namespace ordeal::cli {

CLI::Option* add_shard_option(CLI::App& command, std::optional<Shard>& shard, const std::string& help,
                              bool from_zero) {
  const auto take = [&shard, from_zero](const std::string& text) {
    shard = shards::parse_shard(text, from_zero);
    if (shard) return;
    throw CLI::ValidationError(
        "--shard", fmt::format("write I/N, such as 2/3. Number the shards from 1 to N. N can be at most {}",
                               shards::kShardsMax));
  };
  return command.add_option_function<std::string>("--shard", take, help)->type_name("I/N");
}

void ShardPrinter::warn(const std::string& text) {
  std::fputs((printable(text) + "\n").c_str(), stderr);
}

void ShardPrinter::pods(const shards::PodsProgress& progress) {
  if (!line_.is_due()) return;
  const shards::ShardProgress& sum = progress.sum;
  line_.show(fmt::format("{:.0f}s, {}{} {}, {} failed; pods: {} running, {} waiting, {} done",
                         line_.age().seconds(), sum.done,
                         progress.all_began ? fmt::format(" of {}", sum.total) : "", unit_, sum.failed,
                         progress.running, progress.waiting, progress.done));
}

int finish_shard(shards::ShardWriter& writer, shards::ShardState state, int exit_code,
                 std::vector<std::string> errors) {
  const shards::ShardRecord& record = writer.record();
  if (const Status written = writer.finish(state, exit_code, std::move(errors)); !written.ok()) {
    print_error(record.command, written.error().message);
    return worst_exit(exit_code, kExitInternal);
  }
  fmt::print("shard {}/{} {}\n", record.shard.index, record.shard.count,
             record.state == shards::ShardState::kFinished
                 ? "is done. For the verdict, run `ordeal merge` on the stores of all shards."
                 : "did not finish. Run it again before you merge.");
  return record.exit_code;
}

}  // namespace ordeal::cli
