#include "workloads/register.h"

#include "checkers/linearizability/linearizable.h"
#include "common/text_parts.h"
#include "common/user_text.h"
#include "common/yaml/fields.h"
#include "workloads/key_pool.h"
#include "workloads/kind.h"

#include <fmt/format.h>

#include <algorithm>
#include <cmath>

namespace ordeal {
namespace {

constexpr std::size_t kRetiredMax = 1024;  ///< keys remembered for the final reads
constexpr std::size_t kSeenMax = 3;
constexpr std::uint64_t kSmallDomain = 5;
constexpr std::uint32_t kSkewHundredthsMax = 400;
constexpr std::uint32_t kPaddedSizeMin = 32;  ///< more than any value has by itself
constexpr std::uint32_t kPaddedSizeMax = 65536;

/// rank to the power of -skew, scaled to an integer. std::pow differs between libraries, and a square root
/// does not, so the fraction of the exponent is applied one binary digit at a time.
std::uint64_t zipf_weight(std::uint32_t rank, std::uint32_t skew_hundredths) {
  double weight = 0x1p52;
  double root = rank;
  for (std::uint32_t i = 0; i < skew_hundredths / 100; ++i) weight /= root;
  std::uint32_t fraction = skew_hundredths % 100;
  for (int digit = 0; digit < 24; ++digit) {
    root = std::sqrt(root);
    if (fraction >= 50) weight /= root;
    fraction = fraction * 2 % 100;
  }
  return static_cast<std::uint64_t>(weight);
}

std::string print_skew(std::uint32_t hundredths) {
  return fmt::format("{}.{:02}", hundredths / 100, hundredths % 100);
}

/// In hundredths.
std::uint32_t read_skew(const YamlNode& node, const std::string& path) {
  const std::string& text = yaml::read_text(node, path);
  const std::size_t point = std::min(text.find('.'), text.size());
  const std::string decimals = text.substr(std::min(point + 1, text.size()));
  const auto number = to_number<std::uint32_t>(text.substr(0, point) + (decimals + "00").substr(0, 2));
  if (point == 0 || decimals.size() > 2 || !number)
    yaml::fail(node, fmt::format("{} must be a number such as 1.5, with at most two decimals, not '{}'", path,
                                 terminal_text(text)));
  return *number;
}

std::uint64_t sum_of_weights(const RegisterOptions& options) {
  return std::uint64_t{options.read_weight} + options.write_weight + options.cas_weight +
         options.delete_weight;
}

void read_mix(const YamlNode& node, const std::string& path, WorkloadOptions& options) {
  // What a mix leaves out is left out of the load.
  options.read_weight = options.write_weight = options.cas_weight = options.delete_weight = 0;
  yaml::read_map(
      node, path,
      {yaml::integer_field("read", options.read_weight), yaml::integer_field("write", options.write_weight),
       yaml::integer_field("cas", options.cas_weight), yaml::integer_field("delete", options.delete_weight)});
}

void read_registers(const YamlNode& node, const std::string& path, WorkloadOptions& options) {
  using namespace yaml;
  read_map(node, path,
           {text_field("name", options.name), integer_field("keys", options.keys),
            integer_field("operations_per_key", options.operations_per_key),
            integer_field("concurrency_per_key", options.concurrency_per_key),
            choice_field("values", options.unique_values, "unique", "small"),
            integer_field("value_size", options.value_size), part_field("mix", options, read_mix),
            value_field("skew", options.skew_hundredths, read_skew)});
}

std::optional<OptionProblem> check_registers(const WorkloadOptions& options, const LoadShape& load) {
  const std::uint64_t weights = sum_of_weights(options);
  const std::uint64_t room = std::uint64_t{options.keys} * options.concurrency_per_key;
  // The limit keeps the search for an order of writes tractable.
  const std::uint64_t open_max = weights == options.read_weight ? 1024 : 64;
  for (const auto& problem : {
           check_option("workload.keys", options.keys, 1, 1024),
           check_option("workload.operations_per_key", options.operations_per_key, 1, 1'000'000),
           check_option("workload.concurrency_per_key", options.concurrency_per_key, 1, open_max),
           check_option("workload.mix.read", options.read_weight, 0, 1000),
           check_option("workload.mix.write", options.write_weight, 0, 1000),
           check_option("workload.mix.cas", options.cas_weight, 0, 1000),
           check_option("workload.mix.delete", options.delete_weight, 0, 1000),
       }) {
    if (problem) return problem;
  }
  if (options.value_size != 0) {
    if (auto problem =
            check_option("workload.value_size", options.value_size, kPaddedSizeMin, kPaddedSizeMax))
      return problem;
  }
  if (options.skew_hundredths > kSkewHundredthsMax)
    return OptionProblem{"workload.skew",
                         fmt::format("is {}; allowed: 0 to 4", print_skew(options.skew_hundredths))};
  if (weights == options.delete_weight)
    return OptionProblem{"workload.mix", "needs a weight above 0 for at least one of read, write and cas"};
  // Closed: a client that finds no room on any key would idle for the whole run.
  if (load.open || load.concurrency <= room) return std::nullopt;
  return OptionProblem{"load.concurrency",
                       fmt::format("is {}, but workload.keys x workload.concurrency_per_key allows only {} "
                                   "open operations. Raise workload.keys",
                                   load.concurrency, room)};
}

std::string print_registers(const WorkloadOptions& options) {
  return fmt::format(
      "  keys: {}\n"
      "  operations_per_key: {}\n"
      "  concurrency_per_key: {}\n"
      "  values: {}\n"
      "  mix: {{read: {}, write: {}, cas: {}{}}}\n{}{}",
      options.keys, options.operations_per_key, options.concurrency_per_key,
      options.unique_values ? "unique" : "small", options.read_weight, options.write_weight,
      options.cas_weight,
      options.delete_weight == 0 ? "" : fmt::format(", delete: {}", options.delete_weight),
      options.skew_hundredths == 0 ? "" : fmt::format("  skew: {}\n", print_skew(options.skew_hundredths)),
      options.value_size == 0 ? "" : fmt::format("  value_size: {}\n", options.value_size));
}

}  // namespace

const WorkloadKind& register_kind() {
  static const WorkloadKind kind{
      "register",
      "reads, writes, deletes and compare-and-set on many keys, each checked for linearizability",
      "read -> VALUE or null; write VALUE, or null to delete; cas [EXPECTED, NEW]",
      read_registers,
      check_registers,
      print_registers,
      [](const WorkloadOptions& options) -> std::unique_ptr<Workload> {
        return std::make_unique<RegisterWorkload>(options);
      }};
  return kind;
}

RegisterWorkload::RegisterWorkload(const RegisterOptions& options) : options_(options) {
  ORDEAL_CHECK(options.keys > 0);
  ORDEAL_CHECK(options.operations_per_key > 0);
  ORDEAL_CHECK(options.concurrency_per_key > 0);
  ORDEAL_CHECK(options.read_weight + options.write_weight + options.cas_weight > 0);
  for (std::uint32_t i = 0; i < options.keys; ++i) live_.push_back(fresh_key());
  for (std::uint32_t rank = 1; options.skew_hundredths > 0 && rank <= options.keys; ++rank)
    popularity_.push_back(zipf_weight(rank, options.skew_hundredths));
}

std::optional<Op> RegisterWorkload::next(Rng& rng, ProcessId process) {
  std::vector<std::size_t> candidates;
  for (std::size_t i = 0; i < live_.size(); ++i) {
    if (has_room(live_[i])) candidates.push_back(i);
  }
  if (candidates.empty()) return std::nullopt;
  Key& key = live_[pick_key(candidates, rng)];
  Op op = make_op(key, rng, process);
  if (op.f == "write" && !op.value.is_nil() && is_time_to_write_once()) {
    Key once = fresh_key();
    op.key = once.name;
    retire(std::move(once.name));
    return op;
  }
  if (op.f == "write" && key.must_be_read) op = ordeal::make_op(process, "read", key.name);
  ++key.issued;
  ++key.open;
  const bool deletes = op.f == "write" && op.value.is_nil();
  if (worn_out(key) || (deletes && is_time_to_delete_for_good()))
    retire(std::exchange(key, fresh_key()).name);
  return op;
}

void RegisterWorkload::completed(const Op& invoke, const Op& completion) {
  // A process that ended info is never used again.
  if (completion.type == OpType::kInfo) values_written_.erase(invoke.process);
  const auto it =
      std::find_if(live_.begin(), live_.end(), [&](const Key& key) { return invoke.key == Value(key.name); });
  if (it == live_.end()) return;  // retired meanwhile
  ORDEAL_CHECK(it->open > 0);
  --it->open;
  learn(*it, completion);
  if (completion.type == OpType::kOk) it->must_be_read = false;
  if (completion.type == OpType::kInfo && !idempotent(invoke.f)) ++it->unknown;
  if (worn_out(*it)) retire(std::exchange(*it, fresh_key()).name);
}

std::optional<Op> RegisterWorkload::next_final(Rng& rng, ProcessId process) {
  if (!final_reads_) plan_final_reads(rng);
  if (final_reads_->empty()) return std::nullopt;
  Op op = ordeal::make_op(process, "read", final_reads_->front());
  final_reads_->pop_front();
  return op;
}

/// A cas that probes the recovery afterwards should match, since not every client calls a mismatch so.
void RegisterWorkload::completed_final(const Op& invoke, const Op& completion) {
  for (Key& key : live_) {
    if (invoke.key == Value(key.name)) learn(key, completion);
  }
}

std::vector<std::unique_ptr<Checker>> RegisterWorkload::checkers() const {
  std::vector<std::unique_ptr<Checker>> list;
  list.push_back(make_linearizable_register_checker());
  return list;
}

Result<LiveRegisters> RegisterWorkload::live_checker() const {
  if (options_.unique_values) return LiveRegisters(options_.delete_weight > 0);
  return Error{ErrorCode::kUnsupported, "values repeat, so a value does not identify its write"};
}

RegisterWorkload::Key RegisterWorkload::fresh_key() {
  Key key;
  key.name = fmt::format("r{}", ++keys_made_);
  return key;
}

std::size_t RegisterWorkload::pick_key(const std::vector<std::size_t>& candidates, Rng& rng) const {
  if (popularity_.empty()) return rng.pick(candidates);
  std::uint64_t total = 0;
  for (const std::size_t index : candidates) total += popularity_[index];
  std::uint64_t left = rng.below(total);
  auto chosen = candidates.begin();
  for (; left >= popularity_[*chosen]; ++chosen) left -= popularity_[*chosen];
  return *chosen;
}

bool RegisterWorkload::has_room(const Key& key) const {
  return key.open + key.unknown < options_.concurrency_per_key;
}

/// With half of its room taken for ever, a key would hold the load back and its search would grow for
/// nothing.
bool RegisterWorkload::worn_out(const Key& key) const {
  return key.issued >= options_.operations_per_key || 2 * key.unknown >= options_.concurrency_per_key;
}

void RegisterWorkload::retire(std::string name) {
  just_retired_.emplace_back(name);
  retired_.push_back(std::move(name));
  if (retired_.size() > kRetiredMax) retired_.pop_front();
}

/// One write in eight at first, and ever fewer, so that the final reads of a long run still cover every key.
bool RegisterWorkload::is_time_to_write_once() {
  if (!options_.writes_once || ++overwrites_ < 8 + written_once_ / 16) return false;
  overwrites_ = 0;
  ++written_once_;
  return true;
}

/// The next write would hide that a deleted key has come back. These get ever fewer too.
bool RegisterWorkload::is_time_to_delete_for_good() {
  if (++deletes_ < 4 + deleted_for_good_ / 8) return false;
  deletes_ = 0;
  ++deleted_for_good_;
  return true;
}

std::optional<Op> RegisterWorkload::change_of(const Value& key) {
  Rng rng(0);
  return ordeal::make_op({}, "write", key, fresh_value(rng, ProcessId()));
}

void RegisterWorkload::node_restarts() {
  for (Key& key : live_) key.must_be_read = options_.read_weight > 0;
}

/// Keeps the last few values by the server's order where it is told, since completions overtake each other.
void RegisterWorkload::learn(Key& key, const Op& completion) const {
  Value value;
  if (completion.type == OpType::kOk) {
    const Value::List* pair = completion.value.as_list();
    value = completion.f == "cas" && pair != nullptr && pair->size() == 2 ? (*pair)[1] : completion.value;
  } else if (const auto seen = completion.extra.find("seen"); seen != completion.extra.end()) {
    value = seen->second;
  } else {
    return;
  }
  if (completion.version && *completion.version < key.seen_version) return;
  if (completion.version) key.seen_version = *completion.version;
  std::erase(key.seen, value);
  key.seen.push_back(std::move(value));
  if (key.seen.size() > kSeenMax) key.seen.erase(key.seen.begin());
}

Op RegisterWorkload::make_op(Key& key, Rng& rng, ProcessId process) {
  const std::uint64_t weights = sum_of_weights(options_);
  const std::uint64_t draw = rng.below(weights);
  if (draw < options_.read_weight) return ordeal::make_op(process, "read", key.name);
  if (draw < std::uint64_t{options_.read_weight} + options_.write_weight)
    return ordeal::make_op(process, "write", key.name, fresh_value(rng, process));
  if (draw >= weights - options_.delete_weight) return ordeal::make_op(process, "write", key.name);
  // Mostly the newest, so that a good share succeeds; at times an older one, which must not.
  const Value expected = rng.chance(7, 8) ? key.seen.back() : rng.pick(key.seen);
  const Value fresh = fresh_value(rng, process);
  // Not every database can compare with what is not there.
  if (options_.numbers && expected.is_nil()) return ordeal::make_op(process, "write", key.name, fresh);
  return ordeal::make_op(process, "cas", key.name, Value::List{expected, fresh});
}

/// Text in both modes: a value must come back from a store of bytes as it was written, or a checker would
/// compare 3 with "3" and call a good system wrong.
Value RegisterWorkload::fresh_value(Rng& rng, ProcessId process) {
  if (options_.numbers) return ++last_number_;
  if (!options_.unique_values) return fmt::format("{}", rng.below(kSmallDomain));
  return fmt::format("{}-{}", process, ++values_written_[process]);
}

std::uint64_t RegisterWorkload::read_back_all(std::size_t keys_max) {
  std::vector<std::string> in_use;
  for (const Key& key : live_) in_use.push_back(key.name);
  final_reads_ = keys_to_read_back("r", keys_made_, in_use, keys_max);
  return keys_made_ - final_reads_->size();
}

void RegisterWorkload::plan_final_reads(Rng& rng) {
  std::vector<std::string> names(retired_.begin(), retired_.end());
  for (const Key& key : live_) names.push_back(key.name);
  final_reads_.emplace();
  for (int round = 0; round < kFinalReadsPerKey; ++round) {
    rng.shuffle(names);
    final_reads_->insert(final_reads_->end(), names.begin(), names.end());
  }
}

}  // namespace ordeal
