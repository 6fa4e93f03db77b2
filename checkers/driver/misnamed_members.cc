#include "checkers/driver/misnamed_members.h"

#include <fmt/format.h>

#include <algorithm>
#include <initializer_list>
#include <optional>
#include <set>
#include <string>

#include "common/user_text.h"

namespace ordeal {
namespace {

/// Events whose other members are unpacked, which is slow, for each question. A misnamed member shows early.
constexpr std::size_t kEventsUnpackedMax = 1000;

bool is_among(std::string_view word, std::initializer_list<std::string_view> words) {
  return std::find(words.begin(), words.end(), ascii_lower(word)) != words.end();
}

bool sounds_like_value(std::string_view name) {
  return is_among(name, {"value", "values", "val", "vaule", "valeu", "v", "result", "res", "ret", "return",
                         "returned", "output", "data", "response", "answer", "arg", "args", "input"});
}

/// Those that Ordeal's own runs and checkers use.
bool has_own_meaning(std::string_view name) {
  return is_among(name, {"source-index", "final", "vv", "digest", "seen", "fence", "token", "validity",
                         "lease", "lock", "sequence"});
}

class MemberSearch {
 public:
  MemberSearch(const HistoryTable& history, bool by_line) : history_(history), by_line_(by_line) {}

  [[nodiscard]] Status keys() const {
    const auto lacks_key = [&](std::size_t i) { return is(i, OpType::kInvoke) && history_.key(i).is_nil(); };
    return search("key", lacks_key, [](const std::string& name, const Value&) {
      return is_among(name, {"key", "k"});
    });
  }

  /// A write of null is a delete, so a member of another name counts only if no write has a value.
  [[nodiscard]] Status arguments(std::string_view f) const {
    const std::optional<OpName> name = history_.find_name(f);
    if (!name) return {};
    const auto invokes = [&](std::size_t i) { return history_.f(i) == *name && is(i, OpType::kInvoke); };
    const bool none = none_has_value(invokes);
    return search(
        "value", [&](std::size_t i) { return invokes(i) && history_.value(i).is_nil(); },
        [&](const std::string& member, const Value&) { return none || sounds_like_value(member); });
  }

  /// A read of null is common, and so are members such as a latency. It takes two of three signs.
  [[nodiscard]] Status answers(std::string_view f) {
    const std::optional<OpName> name = history_.find_name(f);
    if (!name) return {};
    const auto answered = [&](std::size_t i) { return history_.f(i) == *name && is(i, OpType::kOk); };
    const bool none = none_has_value(answered);
    return search(
        "value", [&](std::size_t i) { return answered(i) && history_.value(i).is_nil(); },
        [&](const std::string& member, const Value& content) {
          const bool sounds = sounds_like_value(member);
          if (none && sounds) return true;
          return (sounds || (none && !is_on_writes(member))) && !is_on_invocations(member) &&
                 was_written(content);
        });
  }

 private:
  [[nodiscard]] bool is(std::size_t i, OpType type) const {
    return history_.type(i) == type && history_.process(i) != kNemesisProcess;
  }

  template <class Chosen>
  [[nodiscard]] bool none_has_value(const Chosen& chosen) const {
    for (std::size_t i = 0; i < history_.size(); ++i) {
      if (chosen(i) && !history_.value(i).is_nil()) return false;
    }
    return true;
  }

  /// Then it describes the client or the request, and is no answer.
  [[nodiscard]] bool is_on_invocations(const std::string& member) const {
    for (std::size_t i = 0; i < std::min(history_.size(), kEventsUnpackedMax); ++i) {
      if (is(i, OpType::kInvoke)) return !history_.extra(i, member).value_or(Cell()).is_nil();
    }
    return false;
  }

  /// Then it describes every completion, as a latency does, and equals a written value only by chance.
  [[nodiscard]] bool is_on_writes(const std::string& member) const {
    for (std::size_t i = 0; i < std::min(history_.size(), kEventsUnpackedMax); ++i) {
      if (!is(i, OpType::kOk) || history_.value(i).is_nil()) continue;
      return !history_.extra(i, member).value_or(Cell()).is_nil();
    }
    return false;
  }

  [[nodiscard]] bool was_written(const Value& content) {
    if (!written_) {
      written_.emplace();
      for (std::size_t i = 0; i < history_.size(); ++i) {
        if (is(i, OpType::kInvoke)) written_->insert(history_.pool().value(history_.value(i)));
      }
    }
    return written_->contains(content);
  }

  template <class Lacks, class Suspect>
  [[nodiscard]] Status search(std::string_view wanted, const Lacks& lacks, const Suspect& suspect) const {
    std::size_t unpacked = 0;
    for (std::size_t i = 0; i < history_.size() && unpacked < kEventsUnpackedMax; ++i) {
      if (!lacks(i)) continue;
      ++unpacked;
      const Op op = history_.op(i);
      const std::string* found = nullptr;
      for (const auto& [name, content] : op.extra) {
        if (content.is_nil() || has_own_meaning(name) || !suspect(name, content)) continue;
        if (found == nullptr || sounds_like_value(name)) found = &name;
      }
      if (found == nullptr) continue;
      return invalid_argument(
          fmt::format("{0} {1}: this {2} has no \"{3}\", but it has \"{4}\". Ordeal would read its {3} as "
                      "null. Rename the member to \"{3}\", or remove it if it means something else",
                      by_line_ ? "line" : "operation", by_line_ ? std::uint64_t{i} + 1 : history_.number(i),
                      terminal_text(op.f), wanted, terminal_text(*found)));
    }
    return {};
  }

  const HistoryTable& history_;
  bool by_line_;
  std::optional<std::set<Value>> written_;  ///< made when it is first needed
};

}  // namespace

Status check_member_names(const HistoryTable& history, bool by_line) {
  if (std::ranges::all_of(history.extra_names(), has_own_meaning)) return {};
  MemberSearch search(history, by_line);
  Status status = search.keys();
  for (const std::string_view f : {"write", "put", "cas", "add", "append", "enqueue", "transfer", "txn"}) {
    if (status.ok()) status = search.arguments(f);
  }
  for (const std::string_view f : {"read", "get", "dequeue", "drain", "generate"}) {
    if (status.ok()) status = search.answers(f);
  }
  return status;
}

}  // namespace ordeal
