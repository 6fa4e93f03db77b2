#include "tests/controller/verdict/model_shop.h"

#include "checkers/detail_members.h"
#include "controller/plan/round_rules.h"
#include "controller/run/commands/footprints.h"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

namespace ordeal::testing {
namespace {

constexpr Duration kUntilHealed = seconds(1'000'000);

ModelAnswer shop_refusal(int status, Duration now) {
  return {
      .line = {{"type", "info"},
               {"error", fmt::format("exited with code 22: error {} after {} ms", status, now.ms() % 1000)}}};
}

ModelAnswer shop_reply(const std::string& body) {
  return {
      .line = {{"type", "ok"}, {"calls", Value::List{Value::Map{{"reply", Value("exit code 0\n" + body)}}}}}};
}

/// As the client program counts a place.
template <class Iterator>
Value::List runs_of_marks(Iterator row, const Iterator& end, std::int64_t last) {
  std::vector<std::int64_t> counts(last + 1);
  for (; row != end; ++row) ++counts[*row <= last ? *row : 0];
  Value::List runs;
  for (std::int64_t first = 1, n = 1; n <= last; ++n) {
    if (n == last || counts[n + 1] != counts[n])
      runs.emplace_back(Value::List{std::exchange(first, n + 1), n, counts[n]});
  }
  return runs;
}

void draw_shop_faults(ShopScenario& scenario, Rng& rng) {
  Plan& plan = scenario.plan;
  const Trait trait = scenario.trait;
  const bool needs_outage =
      trait == Trait::kBacksOff || trait == Trait::kGivesUp || trait == Trait::kHangsIfIdle;
  const bool needs_disk =
      trait == Trait::kInMemory || trait == Trait::kOnlyLogsFullDisk || trait == Trait::kFullDiskWipesAll;
  const bool needs_schedule = needs_disk || trait == Trait::kExpiringLogin ||
                              trait == Trait::kLosesBeforePage || trait == Trait::kOneEntryMisses ||
                              trait == Trait::kCacheHidesLoss || trait == Trait::kLeavesOrders ||
                              trait == Trait::kSlowCacheHidesLoss || trait == Trait::kLastCacheHidesLoss ||
                              trait == Trait::kCannotRestart || trait == Trait::kNeverRestarts;
  if (needs_outage || scenario.is_busy || (!needs_schedule && rng.chance(1, 2))) {
    RandomFaults& random = plan.random_faults.emplace();
    random.kinds = {"kill"};
    if (trait == Trait::kPlain) random.kinds.emplace_back("pause");
    random.targets = {"one"};
    random.in_rounds = random.follows_dependencies = true;
    random.outage = needs_outage ? kUsualOutage : Duration();
    random.overtime = needs_outage;
    plan.time_limit = seconds(needs_outage ? 20 : 200);
    return;
  }
  const FaultRequest request =
      needs_disk ? FaultRequest{"disk", "full", "n3"} : FaultRequest{"kill", "", "n3"};
  plan.fault_events = {
      {milliseconds(rng.between(1000, 3000)), milliseconds(rng.between(1500, 3000)), request}};
  plan.time_limit = seconds(rng.between(22, 26));
}

}  // namespace

ShopScenario draw_shop(Trait trait, std::uint64_t seed) {
  Rng rng = Rng(seed).split("shop");
  ShopScenario scenario;
  Plan& plan = scenario.plan;
  plan.name = "shop";
  plan.nodes = 4;
  plan.client.policy.nodes = {NodeId(1), NodeId(2)};
  plan.client.sticky = rng.chance(2, 3);
  plan.client.operation_timeout = seconds(rng.between(2, 4));
  plan.system.folder = "/model";
  plan.system.level = kFootprintsChecker;
  plan.system.passive_nodes = {ModelShop::kDatabase, ModelShop::kWorker};
  plan.system.roles = {
      {"web", plan.client.policy.nodes}, {"db", {ModelShop::kDatabase}}, {"worker", {ModelShop::kWorker}}};
  plan.system.node_names = {"web-1", "web-2", "db-1", "worker-1"};
  plan.workload.name = kWriteCommand;
  plan.load.concurrency = 4;
  plan.load.rate = static_cast<std::uint32_t>(rng.between(8, 12));
  plan.expect_operations = 3;
  plan.expect_recovery = seconds(rng.between(6, 9));
  scenario.trait = trait;
  scenario.is_busy = trait == Trait::kLateOnce || trait == Trait::kAlwaysLate || trait == Trait::kLeaksPool;
  scenario.latency = milliseconds(rng.between(2, 60));
  scenario.restart_delay = milliseconds(rng.between(0, 1500));
  scenario.capacity = std::int64_t{plan.load.rate} * rng.between(8, 10);
  scenario.period =
      trait == Trait::kWarmsUp ? milliseconds(rng.between(2000, 4000)) : seconds(rng.between(12, 14));
  draw_shop_faults(scenario, rng);
  return scenario;
}

ModelAnswer ModelShop::answer(const ModelRequest& request, NodeId asked, Duration now) {
  if (paused_.contains(asked) || paused_.contains(kDatabase)) return {ModelAnswer::Kind::kSilence};
  ModelAnswer refusal = shop_refusal(500, now);
  const bool serves = runs(asked, now) && runs(kDatabase, now);
  const bool reads = serves && !suffers(Trait::kReadsStayDown) &&
                     !(suffers(Trait::kReadsStayDownAtOne) && asked == NodeId(2));
  if (request.f == kTryRead) return reads ? shop_reply("") : refusal;
  if (request.f == kSetUpAgain && suffers(Trait::kLoginsStayDownAtOne) && asked == NodeId(1)) return refusal;
  if (request.f == kCountMarks) {
    if (reads) return count(detail_number(request.value, "last"), asked);
    return {.line = {{"type", "ok"}, {"value", Value::Map{{"read_error", refusal.line.at("error")}}}}};
  }
  if (request.f == kSetUpAgain && has(Trait::kLoginHidesFailure)) {
    has_token_ = serves;
    return shop_reply("");
  }
  if (request.f == kSetUpAgain) return serves ? log_in(now) : refusal;
  const std::int64_t number = write_number(make_op({}, request.f, {}, request.value));
  if (has(Trait::kErrorIn200) && runs(asked, now) && !serves) {
    if (++error_replies_ == 1) jobs_.push_back(orders_.emplace_back(number));
    return shop_reply(R"({"data": null, "errors": [{"message": "no database"}]})");
  }
  if (has(Trait::kRefusesInOtherWords) && runs(asked, now) && !serves)
    return shop_reply(R"({"data": "queued", "errors": [], "slug": "später"})");
  if (has(Trait::kLeavesOrders) && runs(asked, now) && !serves) orders_.push_back(number);
  if (has(Trait::kBreaksPromise) && runs(asked, now) && !serves)
    return shop_reply(R"({"data": "will follow"})");
  return serves ? write(number, now) : refusal;
}

ModelAnswer ModelShop::log_in(Duration now) {
  if (has(Trait::kLoginQuota) && ++logins_ > 1) return shop_refusal(429, now);
  if (suffers(Trait::kLoginsStayDown)) return shop_refusal(500, now);
  logged_in_ = now;
  return shop_reply("");
}

ModelAnswer ModelShop::write(std::int64_t number, Duration now) {
  ++writes_;
  if (suffers(Trait::kLeaksPool)) return {ModelAnswer::Kind::kSilence};
  if (has(Trait::kQuota) && writes_ > scenario_.capacity) return shop_refusal(429, now);
  if (has(Trait::kExpiringLogin) && now > logged_in_ + scenario_.period) return shop_refusal(401, now);
  if (!has_token_ || suffers(Trait::kForgetsUsers)) return shop_refusal(403, now);
  if (has(Trait::kStaysDown) && (is_shaken_ || writes_ % 7 == 0)) return shop_refusal(500, now);
  if (suffers(Trait::kWarmsUp) && now < down_until_[kDatabase] + scenario_.period && writes_ % 4 < 2)
    return shop_refusal(503, now);
  jobs_.push_back(orders_.emplace_back(number));
  if (is_full_) unsaved_.push_back(number);
  // A random word makes each usual reply a new one.
  std::string slug = std::to_string(number);
  for (char& digit : slug) digit = static_cast<char>(digit - '0' + 'a');
  if (has(Trait::kRefusesInOtherWords))
    return shop_reply(fmt::format(R"({{"data": "queued", "errors": [], "slug": "{}"}})", slug));
  return shop_reply(suffers(Trait::kLosesWithWarning) ? R"({"data": "queued", "errors": ["cold cache"]})"
                                                      : R"({"data": "queued", "errors": []})");
}

ModelAnswer ModelShop::count(std::int64_t last, NodeId asked) const {
  const auto up_to = [&](const Table& table) { return std::min(std::ssize(table), scenario_.capacity); };
  const bool is_paged = has(Trait::kFirstPage) || has(Trait::kLosesBeforePage);
  Value::Map places{
      {"orders", runs_of_marks(orders_.begin(), orders_.end(), last)},
      {kReadPlace, runs_of_marks(invoices_.begin(),
                                 is_paged ? invoices_.begin() + up_to(invoices_) : invoices_.end(), last)}};
  if (has(Trait::kRandomPage)) {
    Table sorted = invoices_;
    std::ranges::sort(sorted, {}, [&](std::int64_t n) { return (n + scenario_.latency.ms()) * 7919 % 1009; });
    places = {{kReadPlace, runs_of_marks(sorted.begin(), sorted.begin() + up_to(sorted), last)}};
  }
  if (suffers(Trait::kOneEntryMisses) && asked == NodeId(2) && invoices_.size() > missed_from_ + 5) {
    Table shown = invoices_;
    std::fill_n(shown.begin() + static_cast<std::ptrdiff_t>(missed_from_), 5, 0);
    places[kReadPlace] = runs_of_marks(shown.begin(), shown.end(), last);
  }
  if (reads_cold()) places.erase("orders");
  if (has(Trait::kCappedTable))
    places["events"] = runs_of_marks(orders_.end() - up_to(orders_), orders_.end(), last);
  Value::Map value{{"places", std::move(places)},
                   {"database_ms", scenario_.count_time.ms()},
                   {"acknowledged", Value::List{Value("will follow")}}};
  return {.line = {{"type", "ok"}, {"value", std::move(value)}}};
}

void ModelShop::stop_for_restart(const FaultSpec& spec) {
  for (const NodeId node : nodes_concerned(spec)) down_until_[node] = kUntilHealed;
}

void ModelShop::restart(const FaultSpec& spec, const std::string& /*why*/, Duration now) {
  const bool stays_away = has(Trait::kNeverRestarts) || suffers(Trait::kCannotRestart);
  const bool is_slow = has(Trait::kSlowCacheHidesLoss) || has(Trait::kLastCacheHidesLoss);
  const Duration delay = is_slow ? seconds(20) : scenario_.restart_delay;
  for (const NodeId node : nodes_concerned(spec)) down_until_[node] = stays_away ? kUntilHealed : now + delay;
  if (scenario_.tells_stops_late) untold_stops_[nodes_concerned(spec).front()] = now + milliseconds(300);
  if (has(Trait::kLastCacheHidesLoss) && nodes_concerned(spec).front() != NodeId(2)) return;
  if (has_cache() && is_shaken_) std::fill_n(invoices_.begin(), missed_from_, 0);
  is_shaken_ = has_stopped_ = false;
  connected_ = now;
  std::erase_if(orders_, [&](std::int64_t order) {
    return has(Trait::kInMemory) || (has(Trait::kFullDiskWipesAll) && !unsaved_.empty()) ||
           std::ranges::count(unsaved_, order) > 0;
  });
}

void ModelShop::inject(const FaultSpec& spec, Duration now) {
  const NodeId node = nodes_concerned(spec).front();
  is_full_ = std::holds_alternative<DiskFault>(spec);
  if (std::holds_alternative<PauseFault>(spec)) paused_.insert(node);
  if (std::holds_alternative<KillFault>(spec)) down_until_[node] = kUntilHealed;
  if (node == kDatabase && has(Trait::kHangsIfIdle) && now > last_job_ + milliseconds(2500))
    has_stopped_ = true;
}

Value ModelShop::heal(const FaultSpec& spec, Duration now) {
  const NodeId node = nodes_concerned(spec).front();
  is_full_ = false;
  paused_.erase(node);
  if (!std::holds_alternative<KillFault>(spec)) return {};
  down_until_[node] = now + scenario_.restart_delay;
  if (node == kDatabase) database_returned(now);
  return {};
}

void ModelShop::database_returned(Duration now) {
  is_shaken_ = true;
  missed_from_ = invoices_.size();
  if (has(Trait::kAlwaysLate) || (has(Trait::kLateOnce) && ++returns_ == 1))
    down_until_[kDatabase] = now + scenario_.plan.expect_recovery * 2;
  if (has(Trait::kLosesJobs) || has(Trait::kLosesWithWarning) || has(Trait::kLosesBeforePage))
    jobs_to_lose_ = scenario_.loses_once && ++returns_ > 1 ? 0 : 5;
  if (has(Trait::kReusesNumbers)) next_invoice_ = 0;
  if (has(Trait::kReplaysAll)) jobs_ = orders_;
  if (has(Trait::kWorkerStops)) has_stopped_ = true;
}

void ModelShop::work(Duration now) {
  if (has_stopped_ || now < next_try_ || !runs(kWorker, now)) return;
  if (!runs(kDatabase, now)) {
    has_stopped_ = has(Trait::kGivesUp) && now > connected_ + seconds(10);
    pause_ = std::clamp(pause_ * 2, milliseconds(250), seconds(60));
    if (has(Trait::kBacksOff)) next_try_ = now + pause_;
    return;
  }
  connected_ = now;
  pause_ = Duration();
  for (const std::int64_t job : std::exchange(jobs_, {})) {
    last_job_ = now;
    if (job != 0 && (jobs_to_lose_-- > 0 || (has(Trait::kAlwaysLoses) && job % 9 == 0))) continue;
    invoices_.resize(std::max(invoices_.size(), next_invoice_ + 1));
    invoices_[next_invoice_++] = job;
  }
}

std::vector<RunInput> ModelShop::poll(Duration now) {
  work(now);
  if (!untold_stops_.empty() && untold_stops_.begin()->second <= now) {
    const NodeId node = untold_stops_.extract(untold_stops_.begin()).key();
    return {NodeDeath{.node = node, .how = "signal 15", .words = "", .outside = true}};
  }
  if (!scenario_.is_busy || now < polled_ + seconds(1)) return {};
  return {MachineBusy{now - std::exchange(polled_, now)}};
}

Checkup ModelShop::check_up(CheckupRequest request, Duration /*now*/) const {
  Checkup checkup;
  checkup.running = scenario_.plan.system.roles;
  if (request.connections) checkup.connections = {{"web", "db"}, {"worker", "db"}};
  return checkup;
}

}  // namespace ordeal::testing
