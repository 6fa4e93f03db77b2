#include "controller/report/report_data.h"

#include "checkers/formats/json_text.h"
#include "controller/report/accesses.h"
#include "controller/report/node_names.h"
#include "controller/report/pack.h"
#include "controller/report/reasons.h"
#include "controller/store/document.h"
#include "controller/timeline/events.h"
#include "controller/timeline/members.h"
#include "controller/timeline/wording.h"

#include <boost/json.hpp>

#include <cstdint>
#include <limits>
#include <unordered_map>

namespace ordeal::report {
namespace {

/// Texts, numbered in the order of first use.
class Texts {
 public:
  /// Equal texts get the same number. Requires: `text` is printable.
  std::uint32_t number_of(const std::string& text) {
    const auto [it, added] = numbers_.try_emplace(text, count_);
    return added ? append(text) : it->second;
  }
  /// For a text that no script compares. Transactions hardly repeat, so an index of them all would only
  /// double the memory.
  std::uint32_t add(const std::string& text) {
    constexpr std::size_t kIndexedMax = 1 << 16;
    return numbers_.size() < kIndexedMax || numbers_.contains(text) ? number_of(text) : append(text);
  }
  [[nodiscard]] std::string take_joined() { return std::move(joined_); }

 private:
  std::uint32_t append(const std::string& text) {
    if (count_ > 0) joined_ += '\0';  // In no printable text.
    joined_ += text;
    return count_++;
  }

  std::uint32_t count_ = 0;
  std::unordered_map<std::string, std::uint32_t> numbers_;  // Looked up only; the order is that of joined_.
  std::string joined_;
};

/// Time in 32 bits: whole microseconds up to 71 minutes, coarser beyond.
std::int64_t unit_ns(Duration end) {
  std::int64_t unit = 1'000;
  while (end.ns() / unit >= std::numeric_limits<std::uint32_t>::max()) unit *= 10;
  return unit;
}

constexpr std::uint32_t kOpen = std::numeric_limits<std::uint32_t>::max();

/// What assets/data.js reads, in this order.
struct Columns {
  std::vector<std::uint32_t> start;  ///< since the start of the operation before
  std::vector<std::uint32_t> length;
  std::vector<std::uint32_t> process;
  std::vector<std::uint32_t> key;
  std::vector<std::uint32_t> words;
  std::vector<std::uint32_t> error;
  std::vector<std::uint32_t> lane;
  std::vector<std::uint16_t> node;
  std::vector<std::uint8_t> outcome;
  std::vector<std::uint8_t> guilty;

  [[nodiscard]] std::string bytes() const {
    std::string out;
    for (const auto* column : {&start, &length, &process, &key, &words, &error, &lane})
      append_planes(*column, out);
    append_planes(node, out);
    for (const auto* column : {&outcome, &guilty}) append_planes(*column, out);
    return out;
  }
};

Value::Map operations_json(const ReportData& data, std::int64_t unit) {
  Columns columns;
  Texts texts;
  std::int64_t before = 0;
  std::int64_t offending = -1;  // its number among those shown
  for (const std::size_t i : data.shown) {
    const DigestOperation& operation = data.digest.operations[i];
    const OperationEvents events(data.history, operation.invoke, operation.complete);
    const Op& invoke = events.invoke;
    const Op* complete = events.completion();
    const std::int64_t start = invoke.time.ns() / unit;
    columns.start.push_back(static_cast<std::uint32_t>(start - before));
    before = start;
    columns.length.push_back(
        complete == nullptr ? kOpen : static_cast<std::uint32_t>((complete->time - invoke.time).ns() / unit));
    columns.process.push_back(static_cast<std::uint32_t>(invoke.process.value()));
    columns.key.push_back(texts.number_of(value_words(invoke.key)));
    columns.words.push_back(texts.add(transaction_words(invoke, complete)));
    columns.error.push_back(texts.number_of(complete == nullptr ? "no answer before the end of the history"
                                                                : reason_words(*complete)));
    columns.lane.push_back(operation.lane);
    columns.node.push_back(static_cast<std::uint16_t>(events.node().value()));
    columns.outcome.push_back(static_cast<std::uint8_t>(operation.outcome));
    if (operation.invoke == data.offending) offending = static_cast<std::int64_t>(columns.guilty.size());
    columns.guilty.push_back(data.guilty.contains(operation.invoke) ? 1 : 0);
  }
  return {{"count", JsonFields::value_of(data.shown.size())},
          {"total", JsonFields::value_of(data.digest.operations.size())},
          {"offending", offending},
          {"packed", pack(texts.take_joined().insert(0, columns.bytes()))}};
}

Value::Map slices_json(const Slices& slices) {
  return {{"width_ns", slices.width.ns()},
          {"ok", JsonFields::value_of(slices.ok)},
          {"fail", JsonFields::value_of(slices.fail)},
          {"info", JsonFields::value_of(slices.info)},
          {"p50", JsonFields::value_of(slices.p50)},
          {"p95", JsonFields::value_of(slices.p95)},
          {"p99", JsonFields::value_of(slices.p99)},
          {"longest", JsonFields::value_of(slices.longest)}};
}

Value::List faults_json(const ReportData& data) {
  Value::List out;
  for (const FaultRecord& fault : data.faults) {
    Value::List nodes;
    for (const NodeId node : fault.nodes) nodes.emplace_back(static_cast<std::int64_t>(node.value()));
    out.emplace_back(
        Value::Map{{"kind", printable(fault.kind)},
                   {"targets", with_node_names(describe_targets(fault, data.nodes), data.node_names)},
                   {"nodes", std::move(nodes)},
                   {"from_ns", fault.from().ns()},
                   {"to_ns", fault.to(data.digest.end).ns()},
                   {"verified", fault.began.has_value()}});
    if (fault.began) {
      out.back().as_map()->emplace("proven_from_ns", fault.proven_from().ns());
      out.back().as_map()->emplace("proven_to_ns", fault.proven_to(data.digest.end).ns());
    }
    if (!fault.remote.empty()) out.back().as_map()->emplace("remote", true);
  }
  return out;
}

Value::List absences_json(const ReportData& data) {
  Value::List out;
  for (const auto& [node, from, to] : absences_of(data.faults, data.nodes, data.digest.end))
    out.emplace_back(
        Value::Map{{"node", JsonFields::value_of(node.value())}, {"from_ns", from.ns()}, {"to_ns", to.ns()}});
  return out;
}

Value::List leaders_json(const std::vector<LeaderInterval>& leaders) {
  Value::List out;
  for (const LeaderInterval& leader : leaders) {
    out.emplace_back(Value::Map{{"node", JsonFields::value_of(leader.node.value())},
                                {"term", JsonFields::value_of(leader.term.value())},
                                {"from_ns", leader.from.ns()},
                                {"to_ns", leader.to.ns()}});
  }
  return out;
}

/// What assets/logs.js reads. Nil: there are no logs.
Value logs_json(const NodeLogs* logs) {
  if (logs == nullptr || logs->logs.empty()) return {};
  Value::List files;
  for (const TimedLog& log : logs->logs) {
    Value::List lines;
    for (const TimedLine& line : log.lines)
      lines.emplace_back(Value::List{JsonFields::value_of(line.number),
                                     line.seen ? Value(line.seen->ms()) : Value(), line.text});
    files.emplace_back(Value::Map{{"node", JsonFields::value_of(log.node.value())},
                                  {"file", printable(log.file)},
                                  {"lines", std::move(lines)}});
  }
  return pack(print_json(Value::Map{{"zero_ms", logs->zero ? Value(logs->zero->ns() / 1'000'000) : Value()},
                                    {"files", std::move(files)}}));
}

}  // namespace

std::string print_report_data(const ReportData& data) {
  const std::int64_t unit = unit_ns(data.digest.end);
  const Value::Map document{{"unit_ns", unit},
                            {"end_ns", data.digest.end.ns()},
                            {"lanes", JsonFields::value_of(data.digest.lanes)},
                            {"nodes", JsonFields::value_of(data.nodes)},
                            {"names", Value::List(data.node_names.begin(), data.node_names.end())},
                            {"operations", operations_json(data, unit)},
                            {"slices", slices_json(data.digest.slices)},
                            {"faults", faults_json(data)},
                            {"absences", absences_json(data)},
                            {"leaders", leaders_json(data.leaders)},
                            {"logs", logs_json(data.logs)}};
  return print_json(document);
}

}  // namespace ordeal::report
