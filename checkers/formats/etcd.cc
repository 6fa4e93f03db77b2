#include "checkers/formats/etcd.h"

#include <fmt/format.h>

#include <algorithm>
#include <optional>
#include <set>
#include <tuple>
#include <utility>

#include "checkers/formats/etcd_record.h"
#include "checkers/formats/foreign_ops.h"
#include "checkers/formats/formats.h"
#include "checkers/formats/json_objects.h"

namespace ordeal {
namespace {

/// A request as an operation of a history.
struct Meaning {
  std::string f;
  Value argument = {};
  Value result = {};
};

Value flag_of(bool truth) {
  return truth ? 1 : 0;
}

/// The first key after this one.
std::string key_after(const std::string& key) {
  return key + '\0';
}

/// The first key after all that begin with the prefix. Nil: there is none.
Value key_after_prefix(std::string prefix) {
  while (!prefix.empty() && prefix.back() == '\xff') prefix.pop_back();
  if (prefix.empty()) return {};
  ++prefix.back();
  return prefix;
}

/// etcd spells "no end" as one zero byte.
Value::List bounds_of(const EtcdRange& range) {
  const Value end = range.end.empty()            ? key_after(range.start)
                    : range.end == key_after("") ? Value()
                                                 : range.end;
  return {range.start, end, range.limit};
}

Value entries_of(const std::vector<EtcdKeyValue>& found, bool keys_only = false) {
  Value::List entries;
  for (const EtcdKeyValue& each : found) {
    entries.emplace_back(Value::List{each.key, keys_only ? Value(true) : each.value, each.revision});
  }
  return entries;
}

/// A transaction's steps have no form for a read at an old revision, so it becomes one of no keys.
bool is_old_read(const EtcdStep& step) {
  return step.kind == EtcdStepKind::kRange && step.range.revision > 0;
}

Value step_argument(const EtcdStep& step) {
  if (step.kind == EtcdStepKind::kPut) return Value::List{"put", step.key, step.value};
  if (step.kind == EtcdStepKind::kDelete) return Value::List{"delete", step.key};
  Value::List parts = is_old_read(step) ? Value::List{"", "", 0} : bounds_of(step.range);
  parts.insert(parts.begin(), "range");
  return parts;
}

Value step_result(const EtcdStep& step, const EtcdStepResult& result) {
  if (step.kind == EtcdStepKind::kPut) return {};
  if (step.kind == EtcdStepKind::kDelete) return result.deleted;
  return is_old_read(step) ? Value::List() : entries_of(result.found, step.range.keys_only);
}

Meaning range_meaning(const EtcdRecord& record) {
  const EtcdRange& range = record.range;
  Meaning meaning{"range", bounds_of(range)};
  if (range.revision > 0) {
    meaning.f = "range-at";
    meaning.argument.as_list()->emplace_back(range.revision);
  } else if (range.end.empty()) {
    meaning = {"get", range.start};
  }
  if (record.answered())
    meaning.result = Value::List{record.revision, entries_of(record.results.front().found, range.keys_only)};
  return meaning;
}

Meaning transaction_meaning(const EtcdRecord& record) {
  Value::List results;
  for (std::size_t i = 0; i < record.results.size(); ++i)
    results.push_back(step_result(record.taken()[i], record.results[i]));
  if (record.conditions.empty() && record.on_success.size() == 1 && !record.condition_failed) {
    const EtcdStep& step = record.on_success.front();
    if (step.kind == EtcdStepKind::kPut) return {"put", Value::List{step.key, step.value}, record.revision};
    if (step.kind == EtcdStepKind::kDelete)
      return {"delete", step.key, Value::List{record.revision, results.empty() ? Value() : results.front()}};
  }
  Value::List conditions;
  for (const EtcdCondition& each : record.conditions)
    conditions.emplace_back(Value::List{each.key, each.version == 0 ? Value(each.revision) : Value()});
  Value::List argument(1, Value(std::move(conditions)));
  for (const std::vector<EtcdStep>* branch : {&record.on_success, &record.on_failure}) {
    Value::List steps;
    for (const EtcdStep& step : *branch) steps.push_back(step_argument(step));
    argument.emplace_back(std::move(steps));
  }
  return {"transaction", std::move(argument),
          Value::List{record.revision, flag_of(!record.condition_failed), std::move(results)}};
}

std::optional<Meaning> meaning_of(const EtcdRecord& record) {
  switch (record.request) {
    case EtcdRequest::kRange:
      return range_meaning(record);
    case EtcdRequest::kTxn:
      return transaction_meaning(record);
    case EtcdRequest::kCompact:
      return Meaning{"compact", record.compact_to, record.compact_to};
    case EtcdRequest::kDefragment:
      return Meaning{"defragment"};
    case EtcdRequest::kLeaseGrant:
    case EtcdRequest::kLeaseRevoke:
      break;
  }
  return std::nullopt;
}

bool says_compacted(std::string_view error) {
  return error.find("required revision has been compacted") != std::string_view::npos;
}

/// Puts calls and returns in the order of their times.
class Timeline {
 public:
  void add(const Meaning& meaning, const EtcdRecord& record) {
    Op op = invocation(ProcessId(record.client), meaning);
    push(record.call, false, op);
    op.error = !record.refused.empty() ? record.refused : record.error;
    op.type = !record.refused.empty() ? OpType::kFail : !record.error.empty() ? OpType::kInfo : OpType::kOk;
    if (op.type == OpType::kOk) op.value = meaning.result;
    if (meaning.f == "range-at" && says_compacted(op.error)) {
      op.type = OpType::kOk;
      op.value = "compacted";
      op.error.clear();
    }
    if (!record.member.empty()) op.extra.emplace("member", record.member);
    push(record.completed, true, std::move(op));
  }

  /// An operation that takes no time. It comes after the calls of that moment.
  void add_at(std::int64_t time, ProcessId process, const Meaning& meaning) {
    Op op = invocation(process, meaning);
    push(time, true, op);
    op.type = OpType::kOk;
    op.value = meaning.result;
    push(time, true, std::move(op));
  }

  /// A watch without a revision begins when etcd receives it, so only its first response tells where.
  void add_watch(ProcessId process, const EtcdWatch& watch) {
    std::int64_t first = watch.revision;
    bool is_open = false;
    std::int64_t time = 0;
    for (const EtcdWatchResponse& response : watch.responses) {
      if (first <= 0 && response.is_progress) first = response.revision + 1;
      if (first <= 0 && !response.events.empty()) first = response.events.front().revision;
      if (first <= 0) continue;
      time = std::max(time, response.time);
      const Value end = watch.is_prefix ? key_after_prefix(watch.key) : key_after(watch.key);
      if (!std::exchange(is_open, true)) add_at(time, process, {"watch", Value::List{watch.key, end, first}});
      const Value progress = response.is_progress ? Value(response.revision) : Value();
      if (response.error.empty()) {
        add_at(time, process, {"poll", {}, Value::List{progress, entries_of(response.events)}});
      } else if (says_compacted(response.error)) {
        add_at(time, process, {"poll", {}, "compacted"});
      }
    }
  }

  Result<ParsedHistory> finish() && {
    std::sort(events_.begin(), events_.end(), [](const Event& a, const Event& b) {
      return std::tie(a.time, a.completes, a.order) < std::tie(b.time, b.completes, b.order);
    });
    ForeignOps ops;
    for (Event& event : events_) ops.add(std::move(event.op), Duration(event.time));
    return std::move(ops).settle();
  }

 private:
  struct Event {
    std::int64_t time = 0;
    bool completes = false;
    std::size_t order = 0;
    Op op;
  };

  static Op invocation(ProcessId process, const Meaning& meaning) {
    Op op;
    op.process = process;
    op.f = meaning.f;
    op.value = meaning.argument;
    return op;
  }

  void push(std::int64_t time, bool completes, Op op) {
    events_.push_back({.time = time, .completes = completes, .order = events_.size(), .op = std::move(op)});
  }

  std::vector<Event> events_;
};

bool is_named(std::string_view path, std::string_view name) {
  return path.substr(path.rfind('/') + 1) == name;
}

class EtcdReader {
 public:
  Result<ParsedHistory> read(std::span<const NamedBytes> files) && {
    for (const NamedBytes& file : files) {
      if (files.size() > 1 && !is_etcd_file(file.name)) {
        ++skipped_;
      } else if (Status read = read_file(file, files.size() > 1); !read.ok()) {
        return read.error();
      }
    }
    if (Status one = check_one_at_a_time(); !one.ok()) return one.error();
    return make_history();
  }

 private:
  Status read_file(const NamedBytes& file, bool named) {
    const std::string prefix = named ? file.name + ": " : "";
    const bool has_watches = is_named(file.name, "watch.json");
    if (has_watches && file.bytes.empty())
      return invalid_argument(file.name + " is empty. Copy the report again, or remove that file");
    JsonObjects objects(after_byte_order_mark(file.bytes));
    while (true) {
      Result<std::optional<JsonObject>> object = objects.next();
      if (!object.ok()) return invalid_argument(prefix + object.error().message);
      if (!*object) return {};
      const std::string place = fmt::format("{}line {}", prefix, (*object)->line);
      if (has_watches) {
        Result<EtcdWatch> watch = read_etcd_watch((*object)->members);
        if (!watch.ok()) return invalid_argument(fmt::format("{}: {}", place, watch.error().message));
        watches_.push_back(*std::move(watch));
        continue;
      }
      Result<EtcdRecord> record = read_etcd_record((*object)->members);
      if (!record.ok()) return invalid_argument(fmt::format("{}: {}", place, record.error().message));
      record->place = place;
      records_.push_back(*std::move(record));
    }
  }

  /// The clients of etcd's tests begin a new number where they do not know an outcome.
  Status check_one_at_a_time() {
    std::stable_sort(records_.begin(), records_.end(), [](const EtcdRecord& a, const EtcdRecord& b) {
      return std::tie(a.client, a.call) < std::tie(b.client, b.call);
    });
    for (std::size_t i = 1; i < records_.size(); ++i) {
      const EtcdRecord& before = records_[i - 1];
      const EtcdRecord& record = records_[i];
      if (record.client != before.client || record.call > before.completed) continue;
      return invalid_argument(
          fmt::format("{}: client {} calls at {}, but its previous call ({}) returns at {}. A client must "
                      "make one call at a time",
                      record.place, record.client, record.call, before.place, before.completed));
    }
    return {};
  }

  Result<ParsedHistory> make_history() {
    Timeline timeline;
    std::int64_t next_process = records_.empty() ? 0 : records_.back().client + 1;
    const ProcessId expiring(next_process++);
    std::set<std::string> leased;
    for (const EtcdRecord& record : records_) {
      const std::optional<Meaning> meaning = meaning_of(record);
      if (meaning) timeline.add(*meaning, record);
      if (!meaning) ++left_out_;
      for (const std::vector<EtcdStep>* branch : {&record.on_success, &record.on_failure}) {
        for (const EtcdStep& step : *branch) {
          if (step.lease != 0 && leased.insert(step.key).second)
            timeline.add_at(record.call, expiring, {"expire", step.key, step.key});
        }
      }
    }
    for (const EtcdWatch& watch : watches_) timeline.add_watch(ProcessId(next_process++), watch);
    Result<ParsedHistory> finished = std::move(timeline).finish();
    if (finished.ok()) add_notes(finished->notes);
    return finished;
  }

  void add_notes(std::vector<std::string>& notes) const {
    if (skipped_ > 0)
      notes.push_back(fmt::format(
          "{} files were skipped because they are not named operations.json or watch.json", skipped_));
    if (left_out_ > 0)
      notes.push_back(fmt::format(
          "{} grants and revocations of leases were left out. A key that had a lease may be gone at any time",
          left_out_));
  }

  std::vector<EtcdRecord> records_;  ///< at last by client
  std::vector<EtcdWatch> watches_;
  std::uint64_t left_out_ = 0;
  std::uint64_t skipped_ = 0;
};

}  // namespace

Result<ParsedHistory> parse_etcd(std::span<const NamedBytes> files) {
  return EtcdReader().read(files);
}

bool is_etcd_file(std::string_view name) {
  return is_named(name, "operations.json") || is_named(name, "watch.json");
}

}  // namespace ordeal
