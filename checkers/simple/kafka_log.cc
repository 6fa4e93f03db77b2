#include "checkers/simple/kafka_log.h"

#include "checkers/final_reads.h"
#include "checkers/simple/judging.h"
#include "checkers/simple/kafka_history.h"
#include "checkers/transactions/digraph.h"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <tuple>
#include <utility>
#include <vector>

namespace ordeal {
namespace {

constexpr std::uint32_t kNoOne = UINT32_MAX;

/// What is known of a message. Operations are numbers in KafkaHistory::operations.
struct MessageStory {
  std::uint32_t sender = kNoOne;        ///< may have sent it, and did if `sent`
  std::uint32_t first_sender = kNoOne;  ///< the first that may have
  std::uint32_t failed = kNoOne;        ///< failed to send it
  std::uint32_t reader = kNoOne;        ///< an ok that polled it
  std::uint32_t first_reader = kNoOne;  ///< the one of those that completed first
  bool lost = false;                    ///< it has been reported as that
  bool named = false;                   ///< as one that nobody sent
  bool sent = false;                    ///< for certain
  bool acknowledged = false;
  bool sent_twice = false;            ///< several operations may have sent it
  std::optional<std::int64_t> first;  ///< the least offset in the log
  std::int64_t last = 0;              ///< the greatest
};

/// A message at its place in the log, with the operation that says so.
struct LogEntry {
  std::uint32_t key = 0;
  std::int64_t offset = 0;
  std::uint32_t message = 0;
  std::uint32_t operation = 0;

  [[nodiscard]] bool same_place(const LogEntry& other) const {
    return key == other.key && offset == other.offset;
  }
};

/// Where a process left off in a key.
struct LeftOff {
  KafkaRecord record;
  std::uint32_t operation = 0;
};
using LeftOffs = std::map<std::int64_t, std::map<std::uint32_t, LeftOff>>;  ///< by process, by key

/// By key: the last ok that polled it, although perhaps without a record, or kNoOne. A process that has never
/// assigned anything polls all keys.
std::vector<std::uint32_t> find_last_polls(const HistoryTable& history, const KafkaHistory& kafka) {
  std::map<std::int64_t, std::uint32_t> assignments;  // by process
  std::map<std::uint32_t, std::uint32_t> polls;       // by assignment
  std::vector<std::uint32_t> last(kafka.keys.size(), kNoOne);
  const auto note = [&](std::uint32_t key, std::uint32_t poll) {
    last[key] = last[key] == kNoOne ? poll : std::max(last[key], poll);
  };
  for (std::uint32_t i = 0; i < kafka.operations.size(); ++i) {
    const KafkaOperation& each = kafka.operations[i];
    std::uint32_t& assignment =
        assignments.try_emplace(history.process(each.operation.invoke).value(), kNoOne).first->second;
    if (each.assigns) assignment = i;
    const bool is_poll = !each.polls.empty() || history.f_text(each.operation.invoke) == "poll";
    if (each.outcome != OpType::kOk || !is_poll) continue;
    if (each.whole_log) {
      note(*each.whole_log, i);
    } else {
      polls[assignment] = i;
    }
  }
  for (const auto& [assignment, poll] : polls) {
    for (std::uint32_t key = 0; assignment == kNoOne && key < last.size(); ++key) note(key, poll);
    if (assignment == kNoOne) continue;
    for (const std::uint32_t key : kafka.operations[assignment].assigned) note(key, poll);
  }
  return last;
}

class KafkaRun {
 public:
  KafkaRun(const HistoryTable& history, FinalPolls polls, FindingBuilder& builder)
      : history_(history),
        drained_(polls == FinalPolls::kOfEverything),
        builder_(builder),
        kafka_(read_kafka(history)) {}

  std::string judge() && {
    for (const char* name :
         {"inconsistent-offsets", "duplicate", "lost-write", "G1a", "G1c", "unexpected", "precommitted-read",
          "nonmonotonic-poll", "poll-skip", "nonmonotonic-send", "int-nonmonotonic-poll", "int-poll-skip",
          "int-nonmonotonic-send", "int-send-skip", "unseen"}) {
      builder_.count(name, 0);
    }
    stories_.resize(kafka_.messages.size());
    tell_stories();
    build_log();
    judge_log();
    for (std::uint32_t i = 0; i < kafka_.operations.size(); ++i) judge(i);
    judge_losses();
    judge_unanswered();
    if (drained_ && !history_.find_name(kFinalReadsInterrupted)) judge_whole_logs();
    judge_cycle();
    return std::move(*this).conclude();
  }

 private:
  [[nodiscard]] const KafkaOperation& at(std::uint32_t number) const { return kafka_.operations[number]; }

  /// Either may be kNoOne.
  [[nodiscard]] std::uint32_t first_to_complete(std::uint32_t a, std::uint32_t b) const {
    if (a == kNoOne || b == kNoOne) return std::min(a, b);
    return at(a).operation.complete < at(b).operation.complete ? a : b;
  }

  void tell_stories() {
    for (std::uint32_t i = 0; i < kafka_.operations.size(); ++i) {
      const KafkaOperation& operation = at(i);
      const bool ok = operation.outcome == OpType::kOk;
      for (const KafkaRecord& record : operation.sends) {
        MessageStory& story = stories_[record.message];
        if (operation.outcome == OpType::kFail) {
          story.failed = i;
        } else {
          if (story.first_sender == kNoOne) story.first_sender = i;
          story.sent_twice |= story.first_sender != i;
          if (ok || story.sender == kNoOne) story.sender = i;
        }
        story.acknowledged |= ok;
      }
      for (const KafkaRecord& record : operation.polls) {
        MessageStory& story = stories_[record.message];
        if (ok && story.reader == kNoOne) story.reader = i;
        if (ok) story.first_reader = first_to_complete(story.first_reader, i);
        any_polled_ = true;
      }
    }
    for (const KafkaOperation& operation : kafka_.operations) {
      if (!must_have_committed(operation)) continue;
      for (const KafkaRecord& record : operation.sends) stories_[record.message].sent = true;
    }
  }

  /// It says so, or an ok has polled something that it sent.
  [[nodiscard]] bool must_have_committed(const KafkaOperation& operation) const {
    if (operation.outcome == OpType::kOk) return true;
    if (operation.outcome == OpType::kFail) return false;
    return std::any_of(operation.sends.begin(), operation.sends.end(),
                       [&](const KafkaRecord& record) { return stories_[record.message].reader != kNoOne; });
  }

  void build_log() {
    for (std::uint32_t i = 0; i < kafka_.operations.size(); ++i) {
      const KafkaOperation& operation = at(i);
      const auto enter = [&](const std::vector<KafkaRecord>& records) {
        for (const KafkaRecord& record : records) {
          if (!record.offset) continue;
          log_.push_back(
              {.key = record.key, .offset = *record.offset, .message = record.message, .operation = i});
        }
      };
      if (must_have_committed(operation)) enter(operation.sends);
      enter(operation.polls);
    }
    std::sort(log_.begin(), log_.end(), [](const LogEntry& a, const LogEntry& b) {
      return std::tie(a.key, a.offset, a.message, a.operation) <
             std::tie(b.key, b.offset, b.message, b.operation);
    });
    offsets_.resize(kafka_.keys.size());
    for (const LogEntry& entry : log_) {
      std::vector<std::int64_t>& offsets = offsets_[entry.key];
      if (offsets.empty() || offsets.back() != entry.offset) offsets.push_back(entry.offset);
      MessageStory& story = stories_[entry.message];
      if (!story.first) story.first = entry.offset;
      story.last = entry.offset;
    }
  }

  void judge_log() {
    std::map<std::uint32_t, const LogEntry*> first;  // by message, of those that have several offsets
    std::set<std::uint32_t> duplicated;
    const LogEntry* place = nullptr;
    bool divided = false;
    for (const LogEntry& entry : log_) {
      if (place == nullptr || !place->same_place(entry)) {
        place = &entry;
        divided = false;
      } else if (entry.message != place->message && !std::exchange(divided, true)) {
        accuse("inconsistent-offsets", entry.key,
               {step(place->operation, fmt::format("saw {} there", text(place->message))),
                step(entry.operation, fmt::format("saw {} there", text(entry.message)))},
               fmt::format("offset {} of key {} holds both {} and {}", entry.offset, kafka_.keys[entry.key],
                           text(place->message), text(entry.message)));
      }
      const MessageStory& story = stories_[entry.message];
      if (*story.first == story.last) continue;
      const auto [other, fresh] = first.emplace(entry.message, &entry);
      if (fresh || other->second->offset == entry.offset || !duplicated.insert(entry.message).second)
        continue;
      accuse("duplicate", entry.key,
             {step(other->second->operation, fmt::format("saw it at offset {}", other->second->offset)),
              step(entry.operation, fmt::format("saw it at offset {}", entry.offset))},
             fmt::format("{} is in key {} at offset {} and at offset {}", text(entry.message),
                         kafka_.keys[entry.key], other->second->offset, entry.offset));
    }
  }

  void judge(std::uint32_t number) {
    const KafkaOperation& operation = at(number);
    if (operation.assigns) return assign(operation);
    for (const KafkaRecord& record : operation.polls) judge_origin(number, record);
    judge_own(number);
    if (operation.whole_log)
      last_polls_[history_.process(operation.operation.invoke).value()].erase(*operation.whole_log);
    const Names polls{.back = "nonmonotonic-poll", .skip = "poll-skip", .verb = "polled"};
    const Names sends{.back = "nonmonotonic-send", .skip = {}, .verb = "sent to"};
    const bool moves = operation.outcome == OpType::kOk;
    follow(number, operation.polls, {"int-nonmonotonic-poll", "int-poll-skip", "polled"}, polls, last_polls_,
           moves);
    const bool judged = operation.outcome != OpType::kFail;
    follow(number, operation.sends, {"int-nonmonotonic-send", "int-send-skip", "sent to"},
           judged ? sends : Names{}, last_sends_, judged);
  }

  void assign(const KafkaOperation& operation) {
    const std::int64_t process = history_.process(operation.operation.invoke).value();
    for (LeftOffs* all : {&last_polls_, &last_sends_}) {
      std::map<std::uint32_t, LeftOff>& by_key = (*all)[process];
      if (operation.from_beginning && all == &last_polls_) by_key.clear();
      std::erase_if(by_key, [&](const auto& item) {
        return !std::binary_search(operation.assigned.begin(), operation.assigned.end(), item.first);
      });
    }
  }

  void judge_origin(std::uint32_t number, const KafkaRecord& record) {
    MessageStory& story = stories_[record.message];
    const bool sent = story.first_sender != kNoOne;
    if (sent && at(story.first_sender).operation.invoke < at(number).operation.complete) return;
    if (story.failed == kNoOne) {
      if (std::exchange(story.named, true)) return;
      const std::string why =
          fmt::format("{} polled {} from key {}, which no client {}", who(number), text(record.message),
                      kafka_.keys[record.key], sent ? "had sent yet" : "sent");
      accuse("unexpected", record.key, {step_of(at(number).operation, why)}, why);
    } else if (at(number).outcome == OpType::kOk) {
      const std::string why = fmt::format("{} polled {} from key {}, whose send had failed", who(number),
                                          text(record.message), kafka_.keys[record.key]);
      accuse("G1a", record.key, {step(story.failed, "failed to send it"), step_of(at(number).operation, why)},
             why);
    }
  }

  void judge_own(std::uint32_t number) {
    const KafkaOperation& operation = at(number);
    if (operation.sends.empty() || operation.polls.empty()) return;
    std::set<std::uint32_t> own;
    for (const KafkaRecord& record : operation.sends) own.insert(record.message);
    for (const KafkaRecord& record : operation.polls) {
      if (!own.contains(record.message)) continue;
      const std::string why = fmt::format("{} polled {} from key {}, which its own transaction sends",
                                          who(number), text(record.message), kafka_.keys[record.key]);
      return accuse("precommitted-read", record.key, {step_of(operation.operation, why)}, why);
    }
  }

  struct Names {
    std::string_view back;
    std::string_view skip;
    std::string_view verb;
  };

  /// Compares neighbours of one key within an operation, and the first with where the process had left off.
  void follow(std::uint32_t number, const std::vector<KafkaRecord>& records, const Names& within,
              const Names& across, LeftOffs& left_offs, bool moves) {
    if (records.empty()) return;
    const KafkaOperation& operation = at(number);
    std::map<std::uint32_t, LeftOff>& by_key =
        left_offs[history_.process(operation.operation.invoke).value()];
    std::map<std::uint32_t, const KafkaRecord*> last;  // by key, in this operation
    for (const KafkaRecord& record : records) {
      const auto [before, first] = last.try_emplace(record.key, &record);
      const bool rebalanced =
          std::binary_search(operation.rebalanced.begin(), operation.rebalanced.end(), record.key);
      if (!first && (!rebalanced || &left_offs == &last_sends_)) {
        compare({.record = *before->second, .operation = number}, {.record = record, .operation = number},
                within);
      } else if (first && !across.back.empty()) {
        const auto left = by_key.find(record.key);
        if (left != by_key.end()) compare(left->second, {.record = record, .operation = number}, across);
      }
      before->second = &record;
    }
    if (!moves) return;
    for (const auto& [key, record] : last)
      by_key.insert_or_assign(key, LeftOff{.record = *record, .operation = number});
  }

  /// The offset that it says, or the only one that its message has; nothing when the message is not in the
  /// log.
  [[nodiscard]] std::optional<std::int64_t> place_of(const KafkaRecord& record) const {
    const MessageStory& story = stories_[record.message];
    if (!story.first || record.offset) return story.first ? record.offset : std::nullopt;
    return *story.first == story.last ? story.first : std::nullopt;
  }

  void compare(const LeftOff& before, const LeftOff& after, const Names& names) {
    const std::optional<std::int64_t> from = place_of(before.record);
    const std::optional<std::int64_t> to = place_of(after.record);
    if (!from || !to) return;
    const std::vector<std::int64_t>& offsets = offsets_[after.record.key];
    const auto next = std::upper_bound(offsets.begin(), offsets.end(), *from);
    const bool back = *to <= *from;
    if (!back && (names.skip.empty() || next == offsets.end() || *next >= *to)) return;
    const std::string& key = kafka_.keys[after.record.key];
    const std::string why =
        back ? fmt::format("{} {} key {} at offset {} after offset {}", who(after.operation), names.verb, key,
                           *to, *from)
             : fmt::format("{} {} key {} at offset {} after offset {}, and skipped offset {}",
                           who(after.operation), names.verb, key, *to, *from, *next);
    std::vector<WitnessStep> steps = {step_of(at(after.operation).operation, why)};
    if (before.operation != after.operation)
      steps.insert(steps.begin(), step(before.operation, fmt::format("left off at offset {}", *from)));
    accuse(back ? names.back : names.skip, after.record.key, std::move(steps), why);
  }

  void judge_losses() {
    // By key: the message that an ok polled and that lies farthest, at its least offset.
    std::vector<std::uint32_t> farthest(kafka_.keys.size(), kNoOne);
    for (std::uint32_t i = 0; i < stories_.size(); ++i) {
      std::uint32_t& best = farthest[kafka_.messages[i].key];
      if (stories_[i].reader == kNoOne || !stories_[i].first) continue;
      if (best == kNoOne || *stories_[best].first < *stories_[i].first) best = i;
    }
    for (std::uint32_t i = 0; i < stories_.size(); ++i) {
      MessageStory& story = stories_[i];
      if (story.reader != kNoOne) continue;
      const std::uint32_t key = kafka_.messages[i].key;
      if (story.acknowledged) {
        accuse("unseen", key, {step(story.sender, "sent it, and the send was acknowledged")},
               fmt::format("{} was sent to key {} and never polled", text(i), kafka_.keys[key]));
      }
      if (!story.sent || !story.first || farthest[key] == kNoOne) continue;
      const MessageStory& seen = stories_[farthest[key]];
      if (story.last > *seen.first) continue;
      story.lost = true;
      accuse("lost-write", key,
             {step(story.sender, fmt::format("sent it at offset {}", story.last)),
              step(seen.reader, fmt::format("polled offset {}", *seen.first))},
             fmt::format("{} was sent to key {} at offset {} and never polled, though offset {} was polled",
                         text(i), kafka_.keys[key], story.last, *seen.first));
    }
  }

  /// Whether an ok has polled the message, and only one operation can have sent it.
  [[nodiscard]] bool proves_commit(std::uint32_t message) const {
    const MessageStory& story = stories_[message];
    return story.reader != kNoOne && story.sender != kNoOne && !story.sent_twice;
  }

  /// For each key: if a message was in its log when the operation `since` began, `poll` was past that
  /// message.
  struct Reach {
    std::uint32_t since = kNoOne;
    std::uint32_t poll = kNoOne;
  };
  [[nodiscard]] std::vector<Reach> find_reaches() const {
    std::vector<Reach> reaches(kafka_.keys.size());
    const auto reach = [&](std::uint32_t key, std::uint32_t since, std::uint32_t poll) {
      if (reaches[key].since == kNoOne || reaches[key].since < since) reaches[key] = {since, poll};
    };
    for (std::uint32_t i = 0; i < stories_.size(); ++i) {
      if (proves_commit(i)) reach(kafka_.messages[i].key, stories_[i].sender, stories_[i].reader);
    }
    if (!drained_ || history_.find_name(kFinalReadsInterrupted)) return reaches;
    const std::vector<std::uint32_t> last_polls = find_last_polls(history_, kafka_);
    for (std::uint32_t key = 0; key < last_polls.size(); ++key) {
      if (last_polls[key] != kNoOne) reach(key, last_polls[key], last_polls[key]);
    }
    return reaches;
  }

  /// A transaction of unknown outcome is whole or absent. Without offsets, only time says where its messages
  /// are: all were in their logs when a poll first returned one of them.
  void judge_unanswered() {
    const std::vector<Reach> reaches = find_reaches();
    for (std::uint32_t i = 0; i < kafka_.operations.size(); ++i) {
      if (at(i).outcome != OpType::kInfo) continue;
      std::uint32_t proof = kNoOne;
      for (const KafkaRecord& record : at(i).sends) {
        if (proves_commit(record.message))
          proof = first_to_complete(proof, stories_[record.message].first_reader);
      }
      if (proof == kNoOne) continue;
      std::map<std::uint32_t, std::uint32_t> past;  // by key: who polled a later send of this transaction
      for (auto record = at(i).sends.rbegin(); record != at(i).sends.rend(); ++record) {
        const Reach& reach = reaches[record->key];
        if (proves_commit(record->message)) {
          past[record->key] = stories_[record->message].reader;
        } else if (past.contains(record->key)) {
          accuse_torn(i, *record, proof, past[record->key]);
        } else if (reach.since != kNoOne && at(proof).operation.complete < at(reach.since).operation.invoke) {
          accuse_torn(i, *record, proof, reach.poll);
        } else if (stories_[record->message].reader == kNoOne) {
          builder_.add("undecided", 1);
        }
      }
    }
  }

  void accuse_torn(std::uint32_t sender, const KafkaRecord& record, std::uint32_t proof, std::uint32_t poll) {
    MessageStory& story = stories_[record.message];
    if (story.reader != kNoOne || story.acknowledged || std::exchange(story.lost, true)) return;
    std::vector<WitnessStep> steps = {step(sender, "sent it in a transaction whose outcome is unknown"),
                                      step(proof, "polled another message of that transaction")};
    if (poll != proof) steps.push_back(step(poll, "polled the key, and did not find it"));
    accuse(
        "lost-write", record.key, std::move(steps),
        fmt::format("{} was sent to key {} and never polled, though another message of its transaction was",
                    text(record.message), kafka_.keys[record.key]));
  }

  /// A message that one node still has, or that was polled before it was lost, passes all other rules.
  void judge_whole_logs() {
    std::map<std::uint32_t, std::map<NodeId, std::uint32_t>> last;  // by key
    for (std::uint32_t i = 0; i < kafka_.operations.size(); ++i) {
      if (at(i).whole_log && at(i).outcome == OpType::kOk)
        last[*at(i).whole_log][history_.node(at(i).operation.complete)] = i;
    }
    std::set<std::pair<std::uint32_t, std::uint32_t>> polled;
    for (const auto& [key, by_node] : last) {
      for (const auto& [node, poll] : by_node) {
        for (const KafkaRecord& record : at(poll).polls) polled.emplace(poll, record.message);
      }
    }
    for (std::uint32_t i = 0; i < stories_.size() && !last.empty(); ++i) {
      const MessageStory& story = stories_[i];
      const std::uint32_t key = kafka_.messages[i].key;
      if (!story.acknowledged || story.reader == kNoOne) continue;
      for (const auto& [node, poll] : last[key]) {
        if (polled.contains({poll, i}) || at(poll).operation.invoke < at(story.sender).operation.complete)
          continue;
        accuse("lost-write", key,
               {step(story.sender, "sent it, and the send was acknowledged"),
                step(poll, "polled the whole log")},
               fmt::format("{} was sent to key {}, but {} did not find it in the whole log", text(i),
                           kafka_.keys[key], who(poll)));
        break;
      }
    }
  }

  /// Adya's G1c: committed transactions that each polled what the one before sent.
  void judge_cycle() {
    std::vector<Digraph::Edge> edges;
    for (std::uint32_t i = 0; i < kafka_.operations.size(); ++i) {
      if (at(i).sends.empty() || !must_have_committed(at(i))) continue;
      has_transactions_ |= at(i).sends.size() + at(i).polls.size() > 1;
      for (const KafkaRecord& record : at(i).polls) {
        const MessageStory& story = stories_[record.message];
        if (story.sender != kNoOne && story.sender != i && !story.sent_twice)
          edges.push_back({.from = story.sender, .to = i, .label = record.message});
      }
    }
    const std::vector<Digraph::Edge> cycle =
        Digraph(static_cast<std::uint32_t>(kafka_.operations.size()), std::move(edges)).find_circle();
    if (cycle.empty()) return;
    std::vector<WitnessStep> steps;
    for (const Digraph::Edge& edge : cycle) {
      steps.push_back(
          step(edge.to, fmt::format("polled {} from key {}, which {} sent", text(edge.label),
                                    kafka_.keys[kafka_.messages[edge.label].key], who(edge.from))));
    }
    const std::string why = fmt::format("{} transactions polled each other's messages in a cycle: {}",
                                        cycle.size(), steps.front().text);
    accuse("G1c", kafka_.messages[cycle.front().label].key, std::move(steps), why);
  }

  [[nodiscard]] std::string who(std::uint32_t number) const {
    return who_and_when(history_, at(number).operation);
  }
  [[nodiscard]] std::string text(std::uint32_t message) const {
    return to_text(kafka_.messages[message].value);
  }
  [[nodiscard]] WitnessStep step(std::uint32_t number, std::string_view what) const {
    return step_by(history_, at(number).operation, what);
  }

  /// Whether it is a violation, and not only worth counting.
  [[nodiscard]] bool forbidden(std::string_view name) const {
    if (name == "int-send-skip") return false;
    if (name == "unseen") return drained_;
    return !kafka_.subscribes || (name != "poll-skip" && name != "nonmonotonic-poll");
  }

  void accuse(std::string_view name, std::uint32_t key, std::vector<WitnessStep> steps,
              const std::string& why) {
    if (!forbidden(name)) return builder_.add(name, 1);
    ordeal::accuse(builder_, name, std::move(steps), why, kafka_.keys[key]);
  }

  std::string conclude() && {
    builder_.count("messages", static_cast<std::int64_t>(kafka_.messages.size()));
    builder_.count("keys", static_cast<std::int64_t>(kafka_.keys.size()));
    if (!drained_ && builder_.figure("unseen") > 0)
      builder_.leave_unchecked("messages-unpolled",
                               fmt::format("{} acknowledged messages that no poll returned. If the test "
                                           "polls everything in the end, use kafka-log-drained",
                                           builder_.figure("unseen")));
    if (builder_.figure("undecided") > 0)
      builder_.leave_unchecked(
          "messages-unpolled",
          fmt::format("{} messages of transactions that timed out and committed, because "
                      "no poll of their keys followed the commit",
                      builder_.figure("undecided")));
    if (has_transactions_)
      builder_.leave_unchecked(
          "write-cycles",
          "cycles of transactions that depend on the order of their sends, which Kafka allows");
    if (kafka_.problem) builder_.give_up(*kafka_.problem);
    if (!any_polled_) builder_.give_up("no poll returned anything: nothing was checked");
    return fmt::format("{} messages on {} keys, with no anomaly in any log", kafka_.messages.size(),
                       kafka_.keys.size());
  }

  const HistoryTable& history_;
  const bool drained_;
  FindingBuilder& builder_;
  const KafkaHistory kafka_;
  std::vector<MessageStory> stories_;
  std::vector<LogEntry> log_;
  std::vector<std::vector<std::int64_t>> offsets_;  ///< by key: all that are known, ascending
  LeftOffs last_polls_;
  LeftOffs last_sends_;
  bool any_polled_ = false;
  bool has_transactions_ = false;  ///< that send and have more than one step
};

}  // namespace

std::unique_ptr<Checker> make_kafka_log_checker(FinalPolls polls) {
  const auto judge = [polls](const HistoryTable& history, const Budget&, FindingBuilder& builder) {
    return KafkaRun(history, polls, builder).judge();
  };
  return make_judging_checker(polls == FinalPolls::kOfEverything ? "kafka-log-drained" : "kafka-log", judge);
}

}  // namespace ordeal
