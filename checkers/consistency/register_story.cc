#include "checkers/consistency/register_story.h"

#include "checkers/transactions/describe.h"

#include <fmt/format.h>

#include <optional>
#include <utility>

namespace ordeal {
namespace {

class Story {
 public:
  explicit Story(const TransactionTable& table) : table_(table) {}

  Witness tell(const Violation& violation) && {
    if (violation.reader) {
      add(*violation.reader, read_text(violation));
      add_read(violation);
    }
    for (const OrderStep& step : violation.steps) {
      add(step.to, step_text(step));
      add_edge(step);
    }
    // A search that went through all orders has no single operation to show.
    return std::move(witness_);
  }

 private:
  [[nodiscard]] std::string name(TransactionIndex t) const { return describe_transaction(table_, t); }
  [[nodiscard]] std::string key(KeyIndex key) const { return to_text(table_.key_name(key)); }

  void add(TransactionIndex t, std::string text) {
    witness_.stuck.push_back({.invoke = table_.origin(t), .complete = std::nullopt, .text = std::move(text)});
  }

  void edge(TransactionIndex from, TransactionIndex to, OrderReason reason, Value key,
            std::optional<std::size_t> observer = {}) {
    witness_.edges.push_back({.from = table_.origin(from),
                              .to = table_.origin(to),
                              .reason = reason,
                              .key = std::move(key),
                              .observer = observer});
  }

  void add_edge(const OrderStep& step) {
    switch (step.relation) {
      case Relation::kSession:
        return edge(step.from, step.to, OrderReason::kSession, {});
      case Relation::kReads:
        return edge(step.from, step.to, OrderReason::kWriteRead, table_.key_name(step.key));
      case Relation::kForced:
        if (step.reader == kInitialWriter) return edge(step.from, step.to, OrderReason::kObserved, {});
        if (step.reader == step.to && table_.session_of(step.from) == table_.session_of(step.to))
          return edge(step.from, step.to, OrderReason::kSession, {});
        if (step.reader == step.from)
          return edge(step.from, step.to, OrderReason::kReadWrite, table_.key_name(step.key));
        return edge(step.from, step.to, OrderReason::kObserved, table_.key_name(step.key),
                    table_.origin(step.reader));
      case Relation::kOverwrites:
        return edge(step.from, step.to, OrderReason::kWriteWrite, table_.key_name(step.key));
      case Relation::kFollows:
        edge(step.from, step.reader, OrderReason::kWriteRead, table_.key_name(step.key));
        if (step.reader != step.to) edge(step.reader, step.to, OrderReason::kSession, {});
        return;
      case Relation::kRealtime:
        return edge(step.from, step.to, OrderReason::kRealTime, {});
    }
  }

  /// Whom the reader read from, and who had written over it in what the reader saw.
  void add_read(const Violation& violation) {
    const TransactionIndex reader = *violation.reader;
    // A circle among writers that one transaction saw is about several keys.
    if (!violation.steps.empty() && violation.steps.back().to != reader) return;
    witness_.key = table_.key_name(violation.key);
    if (violation.source != kInitialWriter && violation.source != reader)
      edge(violation.source, reader, OrderReason::kWriteRead, witness_.key);
    for (const OrderStep& step : violation.steps) {
      const bool other = step.from != violation.source && step.from != reader;
      if (!other || !writes(step.from, violation.key)) continue;
      return edge(reader, step.from, OrderReason::kReadWrite, witness_.key);
    }
  }

  [[nodiscard]] bool writes(TransactionIndex t, KeyIndex key) const {
    for (std::uint32_t i = table_.access_begin(t); i < table_.access_begin(t + 1); ++i) {
      if (table_.access(i).write && table_.access(i).key == key) return true;
    }
    return false;
  }

  [[nodiscard]] std::string read_text(const Violation& violation) const {
    const std::string reader = name(*violation.reader);
    if (violation.steps.empty()) {
      const std::string source =
          violation.source == kInitialWriter ? "" : fmt::format(", written by {}", name(violation.source));
      return fmt::format("{} read an impossible value from key {}{}", reader, key(violation.key), source);
    }
    if (violation.source == kInitialWriter) {
      return fmt::format("{} read the initial value of {}, though it saw a write of it", reader,
                         key(violation.key));
    }
    return fmt::format("{} read {} from {}, though it saw a later write of it", reader, key(violation.key),
                       name(violation.source));
  }

  [[nodiscard]] std::string step_text(const OrderStep& step) const {
    switch (step.relation) {
      case Relation::kSession:
        return fmt::format("{} comes after {} in its session", name(step.to), name(step.from));
      case Relation::kReads:
        return fmt::format("{} read {} from {}", name(step.to), key(step.key), name(step.from));
      case Relation::kForced:
        if (step.reader == kInitialWriter || step.reader == step.to) {
          return fmt::format("{} comes before {}", name(step.from), name(step.to));
        }
        if (step.reader == step.from) {
          return fmt::format("{} missed the write to {} by {}", name(step.from), key(step.key),
                             name(step.to));
        }
        return fmt::format("{} comes after {}, because {} comes after both and read {} from the former",
                           name(step.to), name(step.from), name(step.reader), key(step.key));
      case Relation::kOverwrites:
        return fmt::format("{} wrote {} after {}", name(step.to), key(step.key), name(step.from));
      case Relation::kFollows:
        return follows_text(step);
      case Relation::kRealtime:
        return fmt::format("{} began after {} completed", name(step.to), name(step.from));
    }
    return "";
  }

  [[nodiscard]] std::string follows_text(const OrderStep& step) const {
    const std::string value =
        step.from == step.to ? "that value" : "the value that " + name(step.from) + " wrote";
    if (step.reader == step.to)
      return fmt::format("{} wrote {} after reading {}", name(step.to), key(step.key), value);
    return fmt::format("{} wrote {} after {} had read {}", name(step.to), key(step.key), name(step.reader),
                       value);
  }

  const TransactionTable& table_;
  Witness witness_;
};

}  // namespace

Witness tell(const TransactionTable& table, const Violation& violation) {
  return Story(table).tell(violation);
}

}  // namespace ordeal
