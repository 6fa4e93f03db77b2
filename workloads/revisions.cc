#include "workloads/revisions.h"

#include "checkers/revisions/revisions.h"

#include <algorithm>
#include <numeric>

namespace ordeal {
namespace {

constexpr const char* kRevisionsBucket = "b1";
constexpr std::size_t kRecentChangesMax = 32;
constexpr std::uint32_t kLastPollsMax = 3;

struct WeightedOperation {
  std::string_view f;
  std::uint32_t RevisionsWorkload::Options::*weight;
};

constexpr std::array kWeightedOperations = {
    WeightedOperation{"put", &RevisionsWorkload::Options::put},
    WeightedOperation{"get", &RevisionsWorkload::Options::get},
    WeightedOperation{"delete", &RevisionsWorkload::Options::remove},
    WeightedOperation{"stale-get", &RevisionsWorkload::Options::stale_get},
    WeightedOperation{"range", &RevisionsWorkload::Options::range},
    WeightedOperation{"range-at", &RevisionsWorkload::Options::range_at},
    WeightedOperation{"transaction", &RevisionsWorkload::Options::transaction},
    WeightedOperation{"compact", &RevisionsWorkload::Options::compact},
    WeightedOperation{"defragment", &RevisionsWorkload::Options::defragment},
    WeightedOperation{"watch", &RevisionsWorkload::Options::watch},
};

const IntegerOption<RevisionsWorkload::Options>& option_of(const WeightedOperation& operation) {
  return *std::ranges::find(RevisionsWorkload::kOptions, operation.weight,
                            &IntegerOption<RevisionsWorkload::Options>::member);
}

// A reply of a wrong form teaches nothing here. The checker reports it.
const Value::List& items_in(const Value& value) {
  static const Value::List none;
  return value.as_list() != nullptr ? *value.as_list() : none;
}
const Value& item_at(const Value& value, std::size_t position) {
  static const Value nil;
  return position < items_in(value).size() ? items_in(value)[position] : nil;
}
std::int64_t revision_in(const Value& value) {
  return value.as_int() != nullptr ? std::clamp<std::int64_t>(*value.as_int(), 0, INT64_MAX - 2) : 0;
}

}  // namespace

RevisionsWorkload::RevisionsWorkload(const Options& options) : options_(options) {
  for (std::uint32_t i = 1; i <= options.keys; ++i) names_.push_back(fmt::format("k{}", i));
  std::ranges::sort(names_);
}

std::optional<Op> RevisionsWorkload::next(Rng& rng, ProcessId process) {
  clients_.insert(process);
  if (const auto found = watches_.find(process); found != watches_.end()) {
    if (found->second.polls_left > 0) return make_op(process, "poll", kRevisionsBucket);
    // Not earlier: if the load ends first, the watch is still open and gets its last poll.
    ended_ = found->second;
    watches_.erase(found);
  }
  const std::string_view f = draw_operation(rng);
  return make_op(process, f, kRevisionsBucket, draw_argument(f, rng, process));
}

std::string_view RevisionsWorkload::draw_operation(Rng& rng) {
  while (introduced_ < kWeightedOperations.size()) {
    const WeightedOperation& operation = kWeightedOperations[introduced_++];
    if (options_.*operation.weight > 0) return operation.f;
  }
  const bool may_watch = watches_.size() < std::clamp<std::size_t>(clients_.size() / 2, 1, options_.watchers);
  const auto weight = [&](const WeightedOperation& each) {
    return each.f == "watch" && !may_watch ? 0 : options_.*each.weight;
  };
  std::uint64_t left = rng.below(std::transform_reduce(kWeightedOperations.begin(), kWeightedOperations.end(),
                                                       std::uint64_t{0}, std::plus(), weight));
  const auto* operation = kWeightedOperations.begin();
  for (; left >= weight(*operation); ++operation) left -= weight(*operation);
  return operation->f;
}

Value RevisionsWorkload::draw_argument(std::string_view f, Rng& rng, ProcessId process) {
  if (f == "transaction") return draw_transaction(rng);
  if (f == "watch") return draw_watch(rng, process);
  if (f == "compact") return draw_compaction(rng);
  if (f == "defragment") return {};
  if (f == "range" || f == "range-at") {
    Value::List range = draw_range(rng);
    if (f == "range-at") range.emplace_back(draw_revision(rng));
    return range;
  }
  const std::string& key = names_[rng.below(names_.size())];
  return f == "put" ? Value(Value::List{key, ++last_value_}) : Value(key);
}

/// Each branch that writes has a put, whose value tells which branch an unknown outcome took.
Value RevisionsWorkload::draw_transaction(Rng& rng) {
  const std::size_t first = rng.below(names_.size());
  const std::string& key = names_[first];
  const std::string& other = names_[(first + 1 + rng.below(names_.size() - 1)) % names_.size()];
  const KnownChange known = known_[key];
  Value::List then(1, Value(Value::List{"put", key, ++last_value_}));
  if (rng.chance(1, 3)) {
    then.emplace_back(Value::List{"put", other, ++last_value_});
  } else if (rng.chance(1, 2)) {
    then.emplace_back(Value::List{"delete", other});
  }
  if (rng.chance(1, 3)) {
    Value::List range = draw_range(rng);
    range.insert(range.begin(), "range");
    then.insert(then.begin() + static_cast<std::ptrdiff_t>(rng.below(then.size() + 1)), std::move(range));
  }
  Value::List otherwise(1, Value(Value::List{"get", key}));
  if (rng.chance(1, 4)) otherwise.emplace_back(Value::List{"put", other, ++last_value_});
  const Value condition = Value::List{key, known.is_delete ? 0 : known.revision};
  return Value::List{Value::List(1, condition), std::move(then), std::move(otherwise)};
}

/// Short watches try the edges of the store's history. Long ones live through the faults.
Value RevisionsWorkload::draw_watch(Rng& rng, ProcessId process) {
  Watch watch{.end = names_.size()};
  if (ended_ && ended_->next >= compacted_ && rng.chance(1, 3)) {
    watch = *std::exchange(ended_, std::nullopt);
  } else {
    if (rng.chance(1, 3)) {
      watch.first = rng.below(names_.size());
      watch.end = watch.first + 1 + rng.below(names_.size() - watch.first);
    }
    watch.next = rng.chance(1, 5) ? 0 : draw_revision(rng);
  }
  const auto is_long = [](const auto& each) { return each.second.polls_left > 3; };
  const bool may_be_long = 2 * std::ranges::count_if(watches_, is_long) < std::ssize(watches_);
  watch.polls_left = may_be_long ? 1 + rng.below(400) : 1 + rng.below(3);
  watches_[process] = watch;
  return bounds(watch.first, watch.end, watch.next);
}

/// A store may drop the marker of a delete at the very revision that it should keep.
Value RevisionsWorkload::draw_compaction(Rng& rng) {
  const bool wants_delete = rng.chance(1, 2);
  const auto found = std::ranges::find_if(recent_, [&](const KnownChange& each) {
    return each.revision > compacted_ && (each.is_delete || !wants_delete);
  });
  compacted_ = found != recent_.end() ? found->revision : std::max<std::int64_t>(compacted_, 1);
  return compacted_;
}

/// The oldest revision that the store must keep, the one before it, or a recent one.
std::int64_t RevisionsWorkload::draw_revision(Rng& rng) const {
  if (recent_.empty()) return 1;
  if (compacted_ > 1 && rng.chance(1, 2)) return compacted_ - (rng.chance(1, 5) ? 1 : 0);
  return recent_[rng.below(recent_.size())].revision;
}

Value::List RevisionsWorkload::draw_range(Rng& rng) const {
  const std::size_t first = rng.below(names_.size());
  const std::size_t end = first + 1 + rng.below(names_.size() - first);
  return bounds(first, end, rng.chance(1, 2) ? 0 : rng.between(1, 4));
}

Value::List RevisionsWorkload::bounds(std::size_t first, std::size_t end, std::int64_t last_item) const {
  return {first == 0 ? "" : names_[first], end == names_.size() ? Value() : Value(names_[end]), last_item};
}

void RevisionsWorkload::completed(const Op& invoke, const Op& completion) {
  if (completion.type == OpType::kInfo) clients_.erase(invoke.process);
  if (invoke.f == "watch" || invoke.f == "poll") return watch_completed(invoke, completion);
  if (completion.type != OpType::kOk) return;
  const Value& result = completion.value;
  if (invoke.f == "put") {
    learn(item_at(invoke.value, 0), revision_in(result), false);
  } else if (invoke.f == "delete") {
    if (item_at(result, 1) != Value(0)) learn(invoke.value, revision_in(item_at(result, 0)), true);
  } else if (invoke.f == "transaction") {
    learn_transaction(invoke.value, result);
  } else {
    learn_entries(item_at(result, 1));
  }
}

void RevisionsWorkload::watch_completed(const Op& invoke, const Op& completion) {
  const auto found = watches_.find(invoke.process);
  if (found == watches_.end()) return;
  Watch& watch = found->second;
  const bool is_poll = invoke.f == "poll";
  bool goes_on = completion.type == OpType::kOk ? completion.value != Value("compacted")
                                                : is_poll && completion.type == OpType::kFail;
  if (completion.type == OpType::kOk && !is_poll) {
    watch.node = completion.node;
    if (watch.next == 0) watch.next = revision_in(completion.value) + 1;
  } else if (completion.type == OpType::kOk) {
    const Value& events = item_at(completion.value, 1);
    learn_entries(events);
    watch.next = std::max(watch.next, revision_in(item_at(completion.value, 0)) + 1);
    for (const Value& event : items_in(events))
      watch.next = std::max(watch.next, revision_in(item_at(event, 2)) + 1);
    if (watch.polls_left > 0) --watch.polls_left;
    goes_on = goes_on && watch.last_polls == 0;
  }
  if (goes_on) return;
  if (completion.type == OpType::kOk) watch.last_polls = 0;                // It owes no answer.
  if (!is_poll && watch.last_polls > 0) watch.last_polls = kLastPollsMax;  // It is resumed only once.
  if (watch.next > 0) ended_ = watch;
  watches_.erase(found);
}

void RevisionsWorkload::learn_transaction(const Value& argument, const Value& result) {
  const Value::List& steps = items_in(item_at(argument, item_at(result, 1) == Value(1) ? 1 : 2));
  for (std::size_t i = 0; i < steps.size(); ++i) {
    const Value& f = item_at(steps[i], 0);
    const Value& answer = item_at(item_at(result, 2), i);
    if (f == Value("put") || (f == Value("delete") && answer != Value(0)))
      learn(item_at(steps[i], 1), revision_in(item_at(result, 0)), f != Value("put"));
    learn_entries(answer);
  }
}

void RevisionsWorkload::learn_entries(const Value& entries) {
  for (const Value& entry : items_in(entries))
    learn(item_at(entry, 0), revision_in(item_at(entry, 2)), item_at(entry, 1).is_nil());
}

void RevisionsWorkload::learn(const Value& key, std::int64_t revision, bool is_delete) {
  if (revision == 0 || revision <= known_[key].revision) return;
  recent_.push_back(known_[key] = {revision, is_delete});
  if (recent_.size() > kRecentChangesMax) recent_.pop_front();
}

std::optional<Op> RevisionsWorkload::next_closing(ProcessId process) {
  const auto found = watches_.find(process);
  if (found == watches_.end()) {
    // A watch may learn only in its last poll that its connection is gone. The run needs an answer from one.
    if (!ended_ || ended_->last_polls == 0 || ended_->last_polls >= kLastPollsMax) return std::nullopt;
    const Watch lost = *std::exchange(ended_, std::nullopt);
    const Watch& resumed = watches_[process] = {.end = names_.size(),
                                                .next = std::max(lost.next, compacted_),
                                                .last_polls = kLastPollsMax - 1,
                                                .node = lost.node};
    Op open = make_op(process, "watch", kRevisionsBucket, bounds(0, resumed.end, resumed.next));
    open.node = lost.node;
    return open;
  }
  Watch& watch = found->second;
  std::int64_t last = 0;
  for (std::size_t i = watch.first; i < watch.end; ++i) last = std::max(last, known_[names_[i]].revision);
  if (watch.last_polls == kLastPollsMax || last < watch.next) return std::nullopt;
  // An answer ends the watch, so only a poll that failed is repeated.
  ++watch.last_polls;
  Op poll = make_op(process, "poll", kRevisionsBucket, last);
  poll.node = watch.node;
  return poll;
}

/// The stale reads show each node's own copy.
std::optional<Op> RevisionsWorkload::next_final(Rng& /*rng*/, ProcessId process) {
  const std::size_t number = final_reads_++;
  const std::size_t round = number / names_.size();
  if (round > (options_.stale_get > 0 ? 1 : 0)) return std::nullopt;
  return make_op(process, round == 0 ? "get" : "stale-get", kRevisionsBucket, names_[number % names_.size()]);
}

std::vector<std::unique_ptr<Checker>> RevisionsWorkload::checkers() const {
  std::vector<std::unique_ptr<Checker>> list;
  list.push_back(make_revisions_checker());
  return list;
}

bool leave_out_operation(WorkloadOptions& options, std::string_view f) {
  const auto* operation =
      std::ranges::find(kWeightedOperations, f == "poll" ? "watch" : f, &WeightedOperation::f);
  if (operation == kWeightedOperations.end() || option_of(*operation).low > 0) return false;
  if (options.value.as_map() == nullptr) options.value = Value::Map();
  (*options.value.as_map())[std::string(option_of(*operation).name)] = "0";
  return true;
}

void spare_shared_store(WorkloadOptions& options) {
  if (options.value.member("maintain_attached") == Value("1")) return;
  leave_out_operation(options, "compact");
  leave_out_operation(options, "defragment");
}

std::vector<std::string_view> operations_left_out(const WorkloadOptions& options) {
  std::vector<std::string_view> names;
  for (const WeightedOperation& operation : kWeightedOperations) {
    if (options.value.member(option_of(operation).name) == Value("0")) names.push_back(operation.f);
  }
  return names;
}

}  // namespace ordeal
