#include "controller/report/transaction_story.h"

#include "checkers/queries/query_step.h"
#include "controller/report/accesses.h"
#include "controller/report/headline/subject.h"
#include "controller/timeline/events.h"
#include "controller/timeline/wording.h"

#include <fmt/format.h>

#include <algorithm>
#include <functional>
#include <map>
#include <set>

namespace ordeal::report {
namespace {

constexpr std::size_t kTransactionsMax = 12;
constexpr std::size_t kLinesMax = 8;
constexpr std::size_t kLineCharactersMax = 40;

bool contains(const Value& list, const Value& element) {
  const Value::List* elements = list.as_list();
  return elements != nullptr && std::find(elements->begin(), elements->end(), element) != elements->end();
}

/// Whether it reads or writes the key. A query does if it returned that row.
bool touches(const Access& access, const Value& key) {
  if (access.kind != Access::Kind::kQuery) return access.key == key || queries::row_key(access.key) == key;
  const auto rows = queries::as_rows(access.value);
  return rows && std::ranges::any_of(*rows, [&](const auto& row) { return row.first == key; });
}

/// Whether each leads to where the next begins, and the last to the first.
bool is_circle(const std::vector<WitnessEdge>& edges) {
  for (std::size_t i = 0; i < edges.size(); ++i) {
    if (edges[i].to != edges[(i + 1) % edges.size()].from) return false;
  }
  return !edges.empty();
}

class StoryTeller {
 public:
  StoryTeller(const HistoryTable& history, const Witness& witness) : history_(history), witness_(witness) {}

  TransactionStory run() && {
    choose();
    story_.circle = is_circle(witness_.edges);
    begin_with_earliest();
    for (auto& [invoke, number] : number_of_) {
      number = story_.transactions.size();
      add(invoke);
    }
    for (const WitnessEdge& edge : edges_) {
      const std::size_t from = number_of_.at(edge.from);
      const std::size_t to = number_of_.at(edge.to);
      story_.arrows.push_back({from, to, edge.reason, text_of(edge, from, to)});
    }
    if (edges_.empty()) mark_key();
    for (StoryTransaction& transaction : story_.transactions) shorten(transaction);
    return std::move(story_);
  }

 private:
  /// As many of the dependencies as a drawing can hold, and then transactions without any.
  void choose() {
    const auto room = [&](const std::set<std::size_t>& invokes) {
      std::size_t fresh = 0;
      for (const std::size_t invoke : invokes) fresh += number_of_.contains(invoke) ? 0 : 1;
      return number_of_.size() + fresh <= kTransactionsMax;
    };
    // The first steps are those that the headline tells.
    for (std::size_t i = 0; i < std::min(kHeadlineOperationsMax, witness_.stuck.size()); ++i) {
      if (is_operation(history_, witness_.stuck[i].invoke)) number_of_[witness_.stuck[i].invoke] = 0;
    }
    for (const WitnessEdge& edge : witness_.edges) {
      std::set<std::size_t> invokes = {edge.from, edge.to};
      if (edge.observer) invokes.insert(*edge.observer);
      if (!std::all_of(invokes.begin(), invokes.end(), [&](auto i) { return is_operation(history_, i); }))
        continue;
      if (!room(invokes)) {
        ++story_.arrows_left_out;
        continue;
      }
      for (const std::size_t invoke : invokes) number_of_[invoke] = 0;
      edges_.push_back(edge);
    }
    for (const WitnessStep& step : witness_.stuck) {
      if (is_operation(history_, step.invoke) && room({step.invoke})) number_of_[step.invoke] = 0;
    }
  }

  /// A circle can be told from anywhere; other stories keep their order.
  void begin_with_earliest() {
    if (!is_circle(edges_)) return;
    std::rotate(edges_.begin(), std::ranges::min_element(edges_, {}, &WitnessEdge::from), edges_.end());
  }

  void add(std::size_t invoke) {
    StoryTransaction transaction;
    transaction.invoke = invoke;
    transaction.complete = completion_of(history_, invoke);
    const OperationEvents events(history_, invoke, transaction.complete);
    const Op* complete = events.completion();
    transaction.open_ended = complete == nullptr || complete->type == OpType::kInfo;
    transaction.name = fmt::format("T{}", invoke);
    transaction.node = events.node();
    if (transaction.open_ended) transaction.outcome = "outcome unknown";
    if (complete != nullptr && complete->type == OpType::kFail) transaction.outcome = "aborted";
    accesses_.push_back(accesses_of(events.invoke, complete));
    for (const Access& access : accesses_.back()) transaction.lines.push_back({access.text, {}, false});
    if (transaction.lines.empty())
      transaction.lines.push_back({operation_words(events.invoke, complete), {}, false});
    story_.transactions.push_back(std::move(transaction));
  }

  using Wanted = std::function<bool(const Access&)>;

  /// Marks the first such read or write, from the end if `last`, and gives it.
  const Access* mark(std::size_t transaction, const Wanted& wanted, bool last = false) {
    const std::vector<Access>& accesses = accesses_[transaction];
    for (std::size_t i = 0; i < accesses.size(); ++i) {
      const std::size_t at = last ? accesses.size() - 1 - i : i;
      if (!wanted(accesses[at])) continue;
      StoryLine& line = story_.transactions[transaction].lines[at];
      line.guilty = true;
      const std::size_t arrow = story_.arrows.size() + 1;
      if (std::find(line.arrows.begin(), line.arrows.end(), arrow) == line.arrows.end())
        line.arrows.push_back(arrow);
      return &accesses[at];
    }
    return nullptr;
  }

  static Wanted reads(const Value& key) {
    return [&key](const Access& access) { return !access.writes() && touches(access, key); };
  }
  static Wanted writes(const Value& key) {
    return [&key](const Access& access) { return access.writes() && touches(access, key); };
  }
  /// What a read of the key shows to have been written.
  static Wanted writes_seen_by(const Value& key, const Access* read) {
    return [&key, read](const Access& access) {
      return access.writes() && access.key == key && read != nullptr &&
             (access.value == read->value || contains(read->value, access.value));
    };
  }

  [[nodiscard]] const std::string& name(std::size_t transaction) const {
    return story_.transactions[transaction].name;
  }

  std::string text_of(const WitnessEdge& edge, std::size_t from, std::size_t to) {
    if (const auto predicate = queries::predicate_of_key(edge.key))
      return omission(edge, *predicate, from, to);
    switch (edge.reason) {
      case OrderReason::kWriteWrite:
        return write_write(edge.key, from, to);
      case OrderReason::kWriteRead:
        return write_read(edge.key, from, to);
      case OrderReason::kReadWrite:
        return read_write(edge.key, from, to);
      case OrderReason::kSession:
        return fmt::format("{} followed {} in {}", name(to), name(from),
                           lane_name(history_.process(edge.to)));
      case OrderReason::kRealTime:
        return fmt::format("{} began after {} completed", name(to), name(from));
      case OrderReason::kObserved:
        return observed(edge, from, to);
    }
    return {};
  }

  /// A query did not return a row, because it ran before one write of the row or after another.
  std::string omission(const WitnessEdge& edge, const queries::Predicate& predicate, std::size_t from,
                       std::size_t to) {
    const bool missed = edge.reason == OrderReason::kReadWrite;
    const auto [reader, writer] = missed ? std::pair(from, to) : std::pair(to, from);
    const Value& row = queries::row_of_key(edge.key);
    mark(reader, [&](const Access& access) {
      return access.kind == Access::Kind::kQuery && queries::as_predicate(access.key) == predicate &&
             !touches(access, row);
    });
    const Access* write = mark(writer, writes(row), true);
    return fmt::format("{}'s query for {} {} {} {}", name(reader), to_text(predicate),
                       missed ? "did not see" : "saw", name(writer),
                       write == nullptr ? "write " + value_words(row) : write->text);
  }

  std::string write_write(const Value& key, std::size_t from, std::size_t to) {
    const Access* first = mark(from, writes(key), true);
    const Access* second = mark(to, writes(key));
    if (first == nullptr || second == nullptr)
      return fmt::format("{} wrote {} after {}", name(to), value_words(key), name(from));
    return fmt::format("{0} wrote {1} after {3} wrote {2}", name(to), value_words(second->value),
                       value_words(first->value), name(from));
  }

  std::string write_read(const Value& key, std::size_t from, std::size_t to) {
    const Access* read = mark(to, reads(key));
    const Access* write = mark(from, writes_seen_by(key, read), true);
    if (write == nullptr) write = mark(from, writes(key), true);
    if (write == nullptr) return fmt::format("{} read {} from {}", name(to), value_words(key), name(from));
    const std::string_view form =
        write->kind == Access::Kind::kAppend ? "{0} read {2} in {1} from {3}" : "{0} read {1} = {2} from {3}";
    return fmt::format(fmt::runtime(form), name(to), value_words(key), value_words(write->value), name(from));
  }

  std::string read_write(const Value& key, std::size_t from, std::size_t to) {
    mark(from, reads(key));
    const Access* write = mark(to, writes(key));
    if (write == nullptr)
      return fmt::format("{} overwrote the {} that {} read", name(to), value_words(key), name(from));
    return fmt::format("{} did not see {} {}", name(from), name(to), write->text);
  }

  std::string observed(const WitnessEdge& edge, std::size_t from, std::size_t to) {
    mark(from, writes(edge.key), true);
    mark(to, writes(edge.key));
    if (!edge.observer) return fmt::format("{} comes before {}", name(from), name(to));
    const std::size_t observer = number_of_.at(*edge.observer);
    if (observer == to) return fmt::format("{} had seen {}", name(to), name(from));
    mark(observer, reads(edge.key));
    return fmt::format("{} comes after {}, yet read {} from {}", name(observer), name(from),
                       value_words(edge.key), name(to));
  }

  /// Without dependencies the reads and writes of the key in question are what is wrong.
  void mark_key() {
    for (std::size_t t = 0; t < accesses_.size(); ++t) {
      for (std::size_t i = 0; i < accesses_[t].size(); ++i) {
        StoryLine& line = story_.transactions[t].lines[i];
        const Access& access = accesses_[t][i];
        line.guilty =
            !witness_.key.is_nil() && (access.kind == Access::Kind::kQuery || touches(access, witness_.key));
      }
    }
  }

  /// Keeps what is marked, and of the rest as much as there is room for.
  static void shorten(StoryTransaction& transaction) {
    std::vector<StoryLine>& lines = transaction.lines;
    for (StoryLine& line : lines) line.text = clip(line.text, kLineCharactersMax);
    const auto marked = static_cast<std::size_t>(
        std::count_if(lines.begin(), lines.end(), [](const StoryLine& line) { return line.guilty; }));
    std::size_t room = kLinesMax - std::min(kLinesMax, marked);
    const std::size_t before = lines.size();
    if (before <= std::max(kLinesMax, marked)) return;
    std::erase_if(lines, [&room](const StoryLine& line) {
      if (line.guilty) return false;
      if (room == 0) return true;
      --room;
      return false;
    });
    transaction.lines_left_out = before - lines.size();
  }

  const HistoryTable& history_;
  const Witness& witness_;
  std::map<std::size_t, std::size_t> number_of_;  ///< by invocation: place in the story
  std::vector<WitnessEdge> edges_;
  std::vector<std::vector<Access>> accesses_;  ///< by transaction
  TransactionStory story_;
};

}  // namespace

bool is_about_transactions(const HistoryTable& history, const Witness& witness) {
  if (!witness.longest.empty() || !witness.state.empty()) return false;
  if (!witness.edges.empty()) return true;
  return !witness.stuck.empty() &&
         std::all_of(witness.stuck.begin(), witness.stuck.end(), [&](const WitnessStep& step) {
           if (!is_operation(history, step.invoke)) return false;
           const OperationEvents events(history, step.invoke, completion_of(history, step.invoke));
           return events.invoke.key.is_nil() && !accesses_of(events.invoke, events.completion()).empty();
         });
}

TransactionStory tell_transactions(const HistoryTable& history, const Witness& witness) {
  return StoryTeller(history, witness).run();
}

}  // namespace ordeal::report
