#include "controller/report/headline/register_tale.h"

#include "controller/timeline/wording.h"

#include <fmt/format.h>

namespace ordeal::report {
namespace {

class Teller {
 public:
  Teller(const std::vector<RegisterOperation>& operations, const RegisterViolation& violation,
         const Situation& situation)
      : violation_(violation),
        situation_(situation),
        answer_(operations[violation.answer]),
        write_(violation.write ? &operations[*violation.write] : nullptr),
        other_(violation.other ? &operations[*violation.other] : nullptr) {}

  RegisterTale tell() && {
    tale_.text = text();
    return std::move(tale_);
  }

 private:
  static std::string quoted(const Value& value) {
    constexpr std::size_t kCharactersMax = 32;
    const std::string words = clip(value_words(value), kCharactersMax);
    return value.as_string() == nullptr ? words : '"' + words + '"';
  }

  /// "n1", "n1, paused since 2.81 s,", or "process 4" where nobody recorded nodes.
  std::string who(const RegisterOperation& operation) {
    if (operation.node == kNoNode) return fmt::format("process {}", operation.process);
    const std::string condition = situation_.condition(operation.node, operation.to);
    if (condition.empty()) return node_name(operation.node);
    tale_.told.push_back(operation.node);
    return fmt::format("{}, {},", node_name(operation.node), condition);
  }

  /// " as leader" when the node led, or thought so.
  std::string as_leader(const RegisterOperation& operation) {
    if (operation.node == kNoNode || !situation_.led(operation.node, operation.to)) return "";
    tale_.names_leader = situation_.leader(operation.to)->node == operation.node;
    return " as leader";
  }

  std::string stale_read() {
    const std::string node = who(answer_);
    const std::string leader = as_leader(answer_);
    const std::optional<Duration> cut = situation_.cut_off_since(answer_.node, answer_.to);
    tale_.explains = cut && *cut <= (write_ != nullptr ? write_ : other_)->to;
    tale_.deposed = !leader.empty() && !tale_.names_leader;
    return fmt::format("{} {}answered{} {}", node, leader.empty() ? "" : "still ", leader, old_value());
  }

  [[nodiscard]] std::string old_value() const {
    return answer_.saw->is_nil() ? "that the key was empty" : "with the old value " + quoted(*answer_.saw);
  }

  std::string old_answer() { return who(answer_) + " answered " + old_value(); }

  std::string lost_write() {
    const std::string node = who(*write_);
    const std::string leader = as_leader(*write_);
    const std::optional<Duration> cut = situation_.cut_off_since(write_->node, write_->to);
    tale_.explains = cut && *cut <= write_->from;
    // Whoever confirmed it may believe for a while yet that it leads.
    const std::optional<LeaderInterval> now = situation_.leader(answer_.to);
    tale_.names_leader = now && now->node == write_->node;
    return fmt::format("{} acknowledged the write of {}{} {}. Later, {}", node, quoted(*write_->gives),
                       leader, situation_.when(write_->to), old_answer());
  }

  std::string stale_or_lost() {
    if (write_ == nullptr && other_ != nullptr) {
      return fmt::format("{}, although {} had been read {}", old_answer(), quoted(*other_->saw),
                         situation_.when(other_->to));
    }
    if (write_ == nullptr) return old_answer() + ", which no legal order of the operations explains";
    if (write_->gives->is_nil())
      return fmt::format("{}, although the key had been deleted {}", old_answer(),
                         situation_.when(write_->to));
    return fmt::format("{}, although {} had been written {}", old_answer(), quoted(*write_->gives),
                       situation_.when(write_->to));
  }

  std::string lost_update() {
    if (other_ == nullptr) {
      return fmt::format("{} accepted a compare-and-set from {}, which was no longer the value", who(answer_),
                         quoted(*answer_.saw));
    }
    const bool by_one = answer_.node != kNoNode && answer_.node == other_->node;
    return fmt::format("two compare-and-sets from the same value {} were both accepted{}{}",
                       quoted(*answer_.saw), by_one ? " by " : fmt::format(", by {} and ", who(*other_)),
                       strip(who(answer_)));
  }

  std::string duplicate_write() {
    const std::string node = strip(who(*other_));
    return fmt::format(
        "the write of {}{} took effect a second time and undid a newer one. This shows in an answer of {}{}",
        quoted(*other_->saw),
        write_ != nullptr && write_->attempts > 1 ? ", which its client had retried," : "", node,
        other_ == &answer_
            ? ""
            : (node.find(',') == std::string::npos ? " " : ", ") + situation_.when(other_->to));
  }

  /// Without the comma at the end of a sentence.
  static std::string strip(std::string text) {
    if (text.ends_with(',')) text.pop_back();
    return text;
  }

  std::string text() {
    switch (violation_.kind) {
      case RegisterKind::kStaleRead:
        return stale_read();
      case RegisterKind::kLostWrite:
        return lost_write();
      case RegisterKind::kStaleOrLost:
        return stale_or_lost();
      case RegisterKind::kLostUpdate:
        return lost_update();
      case RegisterKind::kDuplicateWrite:
        return duplicate_write();
      case RegisterKind::kDirtyRead:
        return fmt::format("{} answered with {}, although the write of that value had failed", who(answer_),
                           quoted(*answer_.saw));
      case RegisterKind::kThinAirRead:
        return fmt::format("{} answered with {}, which no client had written", who(answer_),
                           quoted(*answer_.saw));
      case RegisterKind::kWrongCas:
        return fmt::format(
            "{} accepted a compare-and-set from {}, although {}", who(answer_), quoted(*answer_.saw),
            write_ != nullptr && write_->outcome == OpType::kFail ? "the write of that value had failed"
                                                                  : "no client had written that value");
    }
    return "";
  }

  const RegisterViolation& violation_;
  const Situation& situation_;
  const RegisterOperation& answer_;
  const RegisterOperation* write_;
  const RegisterOperation* other_;
  RegisterTale tale_;
};

}  // namespace

RegisterTale tell(const std::vector<RegisterOperation>& operations, const RegisterViolation& violation,
                  const Situation& situation) {
  return Teller(operations, violation, situation).tell();
}

}  // namespace ordeal::report
