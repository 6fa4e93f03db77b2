#include "controller/campaign/maelstrom_flags.h"

#include "common/quantity.h"
#include "common/text_parts.h"
#include "common/user_text.h"
#include "controller/plan/expectations.h"
#include "controller/plan/maelstrom_rules.h"
#include "nemesis/faults/catalog.h"
#include "os/files.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <array>
#include <charconv>
#include <cmath>
#include <utility>

namespace ordeal::campaign {
namespace {

using Values = std::map<std::string, std::string>;

std::vector<std::string> split_words(std::string_view text) {
  return split_at<std::string>(text, ", \t\r\n");
}

/// Removes the flag, so that those that remain are the keys of the plan's section.
std::string take(Values& values, const std::string& name, const std::string& otherwise = "") {
  const auto entry = values.extract(name);
  return entry.empty() ? otherwise : entry.mapped();
}

Error refuse(std::string_view flag, std::string_view value, std::string_view wanted) {
  return invalid_argument(fmt::format("--{} is '{}'; allowed: {}", flag, terminal_text(value), wanted));
}

// --- Challenges -------------------------------------------------------------------------------------------

struct Challenge {
  std::string_view name;
  std::string_view flags;       ///< pairs of name and value
  std::string_view more = {};   ///< the same
  std::string_view marks = {};  ///< the same; they hold only without faults
};

constexpr std::string_view kSmallBroadcast = "workload broadcast time-limit 20 rate 10";
constexpr std::string_view kLargeBroadcast =
    "workload broadcast node-count 25 time-limit 20 rate 100 latency 100";
constexpr std::string_view kLogs = "workload kafka concurrency 2n time-limit 20 rate 1000";
constexpr std::string_view kTransactions =
    "workload txn-rw-register concurrency 2n time-limit 20 rate 1000 availability total";

/// The challenges of Gossip Glomers, https://fly.io/dist-sys/.
constexpr std::array<Challenge, 14> kChallenges = {{
    {"1", "workload echo node-count 1 time-limit 10"},
    {"2", "workload unique-ids node-count 3 time-limit 30 rate 1000 availability total nemesis partition"},
    {"3a", kSmallBroadcast, "node-count 1"},
    {"3b", kSmallBroadcast, "node-count 5"},
    {"3c", kSmallBroadcast, "node-count 5 nemesis partition"},
    {"3d", kLargeBroadcast, "", "max-msgs-per-op 30 max-median-latency 400 max-latency 600"},
    {"3e", kLargeBroadcast, "", "max-msgs-per-op 20 max-median-latency 1000 max-latency 2000"},
    {"4", "workload g-counter node-count 3 time-limit 20 rate 100 nemesis partition"},
    {"5a", kLogs, "node-count 1"},
    {"5b", kLogs, "node-count 2"},
    {"5c", kLogs, "node-count 2"},
    {"6a", kTransactions, "node-count 1 consistency-models read-uncommitted"},
    {"6b", kTransactions, "node-count 2 consistency-models read-uncommitted nemesis partition"},
    {"6c", kTransactions, "node-count 2 consistency-models read-committed nemesis partition"},
}};

Status apply_challenge(Values& values, MaelstromTest& test) {
  const std::string name = take(values, "challenge");
  if (name.empty()) return {};
  const auto* challenge = std::ranges::find(kChallenges, name, &Challenge::name);
  if (challenge == kChallenges.end())
    return refuse("challenge", name, fmt::format("{}", fmt::join(challenge_names(), ", ")));
  const bool marked = !values.contains("nemesis");
  if (!marked && !challenge->marks.empty())
    test.notes.emplace_back("With --nemesis, the challenge's limits on messages and latency do not apply.");
  const std::vector<std::string> words =
      split_words(fmt::format("{} {} {}", challenge->flags, challenge->more, marked ? challenge->marks : ""));
  std::string line;
  for (std::size_t i = 0; i < words.size(); i += 2) {
    if (values.emplace(words[i], words[i + 1]).first->second != words[i + 1]) {
      return invalid_argument(fmt::format("--challenge {} sets --{} {}. Remove one of the two flags", name,
                                          words[i], words[i + 1]));
    }
    line += fmt::format(" --{} {}", words[i], words[i + 1]);
  }
  test.notes.push_back(fmt::format("Challenge {}:{}", name, line));
  return {};
}

// --- Nodes and load ---------------------------------------------------------------------------------------

/// The value of a flag has no line that a message could name.
YamlNode flag_value(std::string key, std::string text) {
  return {.kind = YamlNode::Kind::kScalar, .key = std::move(key), .text = std::move(text), .line = 0};
}

YamlNode flag_list(std::string key, const std::vector<std::string>& texts) {
  YamlNode list{.kind = YamlNode::Kind::kList, .key = std::move(key), .line = 0};
  for (const std::string& text : texts) list.items.push_back(flag_value("", text));
  return list;
}

Status choose_nodes(MaelstromFlags& flags, Plan& plan, YamlNode& section) {
  std::string listed = take(flags.values, "nodes");
  if (const std::string file = take(flags.values, "nodes-file"); !file.empty()) {
    const Result<std::string> text = os::read_file(file);
    if (!text.ok()) return invalid_argument("--nodes-file: " + text.error().message);
    listed += "," + to_utf8(*text).value_or(*text);
  }
  std::vector<std::string> names = split_words(fmt::format("{},{}", listed, fmt::join(flags.nodes, ",")));
  if (const std::string count = take(flags.values, "node-count"); !count.empty()) {
    const Result<std::uint64_t> number = parse_whole_number(count);
    if (!number.ok() || *number > UINT32_MAX) return refuse("node-count", count, "a whole number");
    plan.nodes = static_cast<std::uint32_t>(*number);
    return {};
  }
  if (names.size() == 1 && parse_whole_number(names.front()).ok())
    return invalid_argument(fmt::format("--nodes takes names. Did you mean --node-count {}?", names.front()));
  if (names.empty()) names = {"n1", "n2", "n3", "n4", "n5"};
  plan.nodes = static_cast<std::uint32_t>(names.size());
  section.items.push_back(flag_list("node_names", names));
  return {};
}

Status choose_load(Values& values, Plan& plan) {
  const std::string concurrency = take(values, "concurrency", "1n");
  const bool per_node = concurrency.ends_with('n');
  const Result<std::uint64_t> clients =
      parse_whole_number(concurrency.substr(0, concurrency.size() - per_node));
  if (!clients.ok() || *clients > 1000)
    return refuse("concurrency", concurrency,
                  "up to 1000 clients, as a number or as a multiple of the nodes such as 2n");
  plan.load.concurrency = static_cast<std::uint32_t>(*clients) * (per_node ? plan.nodes : 1);

  const std::string text = take(values, "rate", "5");
  double rate = -1;
  const char* end = text.data() + text.size();
  if (std::from_chars(text.data(), end, rate).ptr != end || !(rate == 0 || (rate >= 0.001 && rate <= 1e6)))
    return refuse("rate", text, "0, or 0.001 to 1000000 requests a second");
  const std::int64_t period = rate < 1000 && rate != std::floor(rate) ? 1000 : 1;
  plan.load.per = seconds(period);
  plan.load.rate = static_cast<std::uint32_t>(std::llround(rate * static_cast<double>(period)));

  const Result<Duration> limit = parse_time_limit(take(values, "time-limit", "60"));
  if (!limit.ok()) return invalid_argument("--time-limit: " + limit.error().message);
  plan.time_limit = *limit;
  return {};
}

// --- Faults -----------------------------------------------------------------------------------------------

/// The faults that one name of --nemesis stands for. Empty: there is no such name.
std::vector<FaultRequest> faults_named(const std::string& name) {
  if (name == "partition") {
    return {{name, "isolate-one", "one"},
            {name, "halves", "minority"},
            {name, "halves", "one"},
            {name, "majority-ring", ""}};
  }
  if (name == "one-way") return {{"partition", name, "one"}, {"partition", name, "minority"}};
  if (name == "kill" || name == "pause")
    return {{name, "", "one"}, {name, "", "minority"}, {name, "", "majority"}};
  if (name == "loss" || name == "duplicate" || name == "reorder" || name == "delay")
    return {{"packets", name, "all"}};
  return {};
}

/// Faults and fault-free periods take turns. The kinds take turns too, and the interval shrinks if that is
/// needed for each of them to come once.
void schedule_faults(std::vector<std::vector<FaultRequest>> kinds, Duration interval, Rng rng, Plan& plan) {
  constexpr std::size_t kFaultsMax = 1000;
  const auto count = static_cast<std::int64_t>(kinds.size());
  const std::int64_t mean = std::max({std::min(interval, plan.time_limit / (3 * count - 2)),
                                      milliseconds(200), plan.time_limit / (2 * std::int64_t{kFaultsMax})})
                                .ns();
  const auto draw = [&] { return Duration(rng.between(mean / 2, mean * 3 / 2)); };
  rng.shuffle(kinds);
  // A fault that is due at the very end might come too late, and the run would be vacuous.
  const Duration last = plan.time_limit - std::min(Duration(mean / 2), seconds(1));
  std::vector<FaultEvent>& events = plan.fault_events;
  // Maelstrom's first partition starts at once. A kill needs some load before it, to have something to lose.
  const bool at_once = kinds.front().front().is(FaultKind::kPartition);
  for (Duration at(at_once ? 0 : rng.between(mean / 4, mean / 2));
       at <= last && events.size() < kFaultsMax;) {
    at = milliseconds(at.ms());
    const FaultRequest fault = rng.pick(kinds[events.size() % kinds.size()]);
    // A restarted node needs some load too.
    const Duration room = (plan.time_limit - at) / (fault.is(FaultKind::kKill) ? 2 : 1);
    const Duration length = milliseconds(std::min(draw(), room).ms());
    events.push_back({at, length, fault});
    at += length + draw();
  }
}

Status choose_faults(const std::string& names, const std::string& interval_text, std::uint64_t seed,
                     MaelstromTest& test) {
  const Result<Duration> interval = parse_time_limit(interval_text);
  if (!interval.ok() || *interval <= Duration())
    return refuse("nemesis-interval", interval_text, "a positive number of seconds");
  std::vector<std::vector<FaultRequest>> kinds;
  for (const std::string& name : split_words(names)) {
    if (name == "none") continue;
    std::vector<FaultRequest> faults = faults_named(name);
    if (faults.empty())
      return refuse("nemesis", name, "partition, one-way, kill, pause, loss, duplicate, reorder, delay");
    std::erase_if(faults, [&](const FaultRequest& fault) {
      return !check_fault(fault, test.plan.nodes).ok() ||
             (fault.is(FaultKind::kPackets) && test.plan.nodes == 1);
    });
    if (faults.empty())
      test.notes.push_back(fmt::format("--nemesis {} does nothing to a single node.", name));
    if (!faults.empty()) kinds.push_back(std::move(faults));
  }
  if (!kinds.empty()) schedule_faults(std::move(kinds), *interval, Rng(seed).split("nemesis"), test.plan);
  test.plan.expect_faults = faults_expected(test.plan);
  return {};
}

// --- The rest ---------------------------------------------------------------------------------------------

/// The remaining flags have the names of the section's keys.
void add_to_section(const Values& values, YamlNode& section) {
  for (const auto& [flag, text] : values) {
    std::string key = flag;
    std::ranges::replace(key, '-', '_');
    const bool bare = text.find_first_not_of("0123456789.") == std::string::npos;
    const bool of_seconds = flag == "init-timeout" || flag == "final-wait";
    const char* unit = !bare ? "" : flag.ends_with("latency") ? "ms" : of_seconds ? "s" : "";
    section.items.push_back(flag_value(key, text + unit));
    if (flag != "consistency-models") continue;
    std::vector<std::string> models = split_words(text);
    std::ranges::replace(models, std::string("strong-serializable"), "strict-serializable");
    section.items.back() = flag_list(key, models);
  }
}

std::string flag_of(std::string path) {
  if (path == "nodes") return "--node-count";
  if (path == "maelstrom.node_names") return "--nodes";
  path.erase(0, path.rfind('.') + 1);
  std::ranges::replace(path, '_', '-');
  return "--" + path;
}

/// Web pages turn two hyphens into a dash, and the flag then silently becomes an argument of the node.
void warn_of_dashes(const std::vector<std::string>& args, std::vector<std::string>& notes) {
  for (const std::string& arg : args) {
    // U+2010 to U+2015 are hyphens and dashes, and U+2212 is the minus sign.
    const auto has_dash = [](std::string_view text) {
      return (text >= "\u2010" && text < "\u2016") || text.starts_with("\u2212");
    };
    if (!has_dash(arg)) continue;
    std::string_view flag = arg;
    while (has_dash(flag) || flag.starts_with('-')) flag.remove_prefix(has_dash(flag) ? 3 : 1);
    notes.push_back(
        fmt::format("Warning: '{}' starts with a dash, not with two hyphens, so it goes to the node and "
                    "has no effect on the test. Did you mean {}{}?",
                    terminal_text(arg), flag.size() == 1 ? "-" : "--", terminal_text(flag)));
  }
}

}  // namespace

std::vector<std::string_view> challenge_names() {
  std::vector<std::string_view> names;
  names.reserve(kChallenges.size());
  for (const auto& challenge : kChallenges) names.push_back(challenge.name);
  return names;
}

Result<MaelstromTest> make_maelstrom_test(MaelstromFlags flags, std::uint64_t seed) {
  MaelstromTest test;
  Plan& plan = test.plan;
  YamlNode section{.kind = YamlNode::Kind::kMap, .items = {flag_list("args", flags.args)}};
  warn_of_dashes(flags.args, test.notes);
  Status status = apply_challenge(flags.values, test);
  if (status.ok()) status = choose_nodes(flags, plan, section);
  if (status.ok()) status = choose_load(flags.values, plan);
  if (!status.ok()) return status.error();
  const std::string nemesis = take(flags.values, "nemesis");
  const std::string interval = take(flags.values, "nemesis-interval", "10");
  add_to_section(flags.values, section);

  const Result<bool> read = yaml::read_document(section, [&](const YamlNode& given) {
    for (const auto& [key, read_flag] : maelstrom_fields(plan)) {
      if (const YamlNode* value = given.find(key)) read_flag(*value, flag_of(value->key));
    }
    return true;
  });
  if (!read.ok()) return read.error();
  plan.seed = seed;
  plan.expect_faults = 0;
  plan.expect_operations = operations_expected(plan, 1);
  if (const auto problem = find_problem(plan))
    return invalid_argument(fmt::format("{} {}", flag_of(problem->path), problem->message));
  plan.name = plan.workload.name;
  if (plan.workload.name == "lin-kv")
    plan.client.operation_timeout = std::max(seconds(1), plan.maelstrom->latency * 10);
  // The last operations of the load get their time.
  plan.expect_recovery = std::max(plan.expect_recovery, plan.client.operation_timeout);
  if (status = choose_faults(nemesis, interval, seed, test); !status.ok()) return status.error();
  return test;
}

}  // namespace ordeal::campaign
