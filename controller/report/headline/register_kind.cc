#include "controller/report/headline/register_kind.h"

#include <algorithm>
#include <array>
#include <map>
#include <set>
#include <utility>

namespace ordeal::report {
namespace {

using Operations = std::vector<RegisterOperation>;

class Classifier {
 public:
  Classifier(const Operations& operations, std::size_t guilty, const Situation& situation,
             std::uint32_t nodes)
      : all_(operations), guilty_(guilty), read_(operations[guilty]), situation_(situation), nodes_(nodes) {}

  [[nodiscard]] RegisterViolation find() const {
    if (const auto kind = wrong_source())
      return {read_.made() ? RegisterKind::kWrongCas : *kind, guilty_, writer_of(*read_.saw), {}};
    if (const auto twice = done_twice()) return *twice;
    const std::optional<std::size_t> newer = replaced_by();
    if (read_.made()) return {RegisterKind::kLostUpdate, guilty_, newer, other_update()};
    if (!newer) return {RegisterKind::kStaleOrLost, guilty_, {}, newer_answer()};
    const bool known = is_unique(*read_.saw) && is_unique(*all_[*newer].gives);
    const RegisterKind kind = !known                    ? RegisterKind::kStaleOrLost
                              : is_lost(*newer)         ? RegisterKind::kLostWrite
                              : is_still_there(*newer)  ? RegisterKind::kStaleRead
                              : old_value_stays(*newer) ? RegisterKind::kLostWrite
                                                        : RegisterKind::kStaleOrLost;
    return as_witnessed(kind).value_or(RegisterViolation{kind, guilty_, newer, {}});
  }

 private:
  /// The same violation, told by the newer value that the checker's witness has.
  [[nodiscard]] std::optional<RegisterViolation> as_witnessed(RegisterKind kind) const {
    const bool lost = kind == RegisterKind::kLostWrite;
    for (const Witnessed least : {Witnessed::kProof, Witnessed::kContext}) {
      const std::optional<std::size_t> write = replaced_by(least);
      if (write &&
          (!lost || (is_unique(*all_[*write].gives) && (is_lost(*write) || old_value_stays(*write)))))
        return RegisterViolation{kind, guilty_, write, {}};
      const std::optional<std::size_t> read = lost ? std::nullopt : newer_answer();
      if (read && all_[*read].witnessed >= least) return RegisterViolation{kind, guilty_, {}, read};
    }
    return std::nullopt;
  }

  [[nodiscard]] std::optional<std::size_t> writer_of(const Value& value) const {
    for (std::size_t i = 0; i < all_.size(); ++i) {
      if (i != guilty_ && all_[i].gives == value) return i;
    }
    return std::nullopt;
  }

  [[nodiscard]] bool seen_before(const Value& value) const {
    return std::ranges::any_of(all_, [&](const RegisterOperation& each) {
      return each.saw == value && each.row.complete < read_.row.complete;
    });
  }

  /// A value that should not have been there at any time.
  [[nodiscard]] std::optional<RegisterKind> wrong_source() const {
    if (read_.saw->is_nil()) return std::nullopt;
    bool written = false;
    bool begun = false;
    bool failed = true;
    for (const RegisterOperation& each : all_) {
      if (each.gives != read_.saw) continue;
      written = true;
      begun = begun || each.row.invoke < read_.row.complete;
      failed = failed && each.outcome == OpType::kFail;
    }
    // Registers may begin with a value that nobody writes; then more than one sees it.
    if (!written) return seen_before(*read_.saw) ? std::nullopt : std::optional(RegisterKind::kThinAirRead);
    if (!begun) return RegisterKind::kThinAirRead;
    return failed ? std::optional(RegisterKind::kDirtyRead) : std::nullopt;
  }

  /// A value that was written once and that the server gave in two versions by the time of this answer: the
  /// one that this read saw, or else the first of its key.
  [[nodiscard]] std::optional<RegisterViolation> done_twice() const {
    std::map<Value, std::uint64_t> first;
    std::map<Value, int> writers;
    for (const RegisterOperation& each : all_) {
      if (each.gives) ++writers[*each.gives];
      const std::optional<Value>& value = each.made() ? each.gives : each.saw;
      if (!value || value->is_nil() || !each.version || *each.version == 0) continue;
      const auto [at, added] = first.emplace(*value, *each.version);
      if (!added) at->second = std::min(at->second, *each.version);
    }
    std::optional<std::size_t> shows;
    for (std::size_t i = 0; i < all_.size(); ++i) {
      const RegisterOperation& each = all_[i];
      if (!each.saw || each.made() || each.saw->is_nil() || !each.version) continue;
      if (each.row.complete > read_.row.complete || writers[*each.saw] != 1) continue;
      if (*each.version <= first[*each.saw]) continue;
      const bool better = !shows || (each.saw == read_.saw && all_[*shows].saw != read_.saw);
      if (better) shows = i;
    }
    if (!shows) return std::nullopt;
    return RegisterViolation{RegisterKind::kDuplicateWrite, guilty_, writer_of(*all_[*shows].saw), shows};
  }

  /// Whether at most one operation writes the value, so that whoever sees it saw that one. A key is empty at
  /// first, so a delete never is.
  [[nodiscard]] bool is_unique(const Value& value) const {
    return std::ranges::count(all_, value, &RegisterOperation::gives) <= (value.is_nil() ? 0 : 1);
  }

  /// The last write that was over when the read began, and that nobody who wrote the value that it saw can
  /// have followed.
  [[nodiscard]] std::optional<std::size_t> replaced_by(Witnessed least = Witnessed::kNo) const {
    const bool unique = is_unique(*read_.saw);
    std::vector<const RegisterOperation*> sources;  // of the value that it saw
    for (const RegisterOperation& each : all_) {
      if (each.gives == read_.saw && each.outcome != OpType::kFail && each.row.invoke <= read_.row.complete)
        sources.push_back(&each);
    }
    const auto follows = [&](const RegisterOperation& write) {
      if (unique && write.saw == read_.saw) return true;
      return std::ranges::all_of(sources,
                                 [&](const RegisterOperation* source) { return source->before(write); });
    };
    std::optional<std::size_t> last;
    for (std::size_t i = 0; i < all_.size(); ++i) {
      const RegisterOperation& each = all_[i];
      if (!each.made() || i == guilty_ || each.gives == read_.saw || !each.before(read_)) continue;
      if (each.witnessed < least) continue;
      if (last && all_[*last].row.complete > each.row.complete) continue;
      if (follows(each)) last = i;
    }
    return last;
  }

  /// The last read that was over when this one began, and saw a value that was written after the one that
  /// this read saw. Whether that write was confirmed does not matter any more.
  [[nodiscard]] std::optional<std::size_t> newer_answer() const {
    if (!is_unique(*read_.saw)) return std::nullopt;
    const std::optional<std::size_t> source = writer_of(*read_.saw);
    if (!source && !read_.saw->is_nil()) return std::nullopt;
    std::optional<std::size_t> last;
    for (std::size_t i = 0; i < all_.size(); ++i) {
      const RegisterOperation& each = all_[i];
      if (each.outcome != OpType::kOk || !each.saw || each.saw->is_nil() || !each.before(read_)) continue;
      const std::optional<std::size_t> writer = is_unique(*each.saw) ? writer_of(*each.saw) : std::nullopt;
      const bool is_newer = writer && (!source || all_[*source].before(all_[*writer]));
      const auto rank = [](const RegisterOperation& read) {
        return std::pair(read.witnessed, read.row.complete);
      };
      if (is_newer && (!last || rank(all_[*last]) < rank(each))) last = i;
    }
    return last;
  }

  [[nodiscard]] std::optional<std::size_t> other_update() const {
    for (std::size_t i = 0; i < all_.size(); ++i) {
      if (i != guilty_ && all_[i].made() && all_[i].saw == read_.saw && is_unique(*read_.saw)) return i;
    }
    return std::nullopt;
  }

  [[nodiscard]] bool was_seen(const RegisterOperation& write) const {
    return std::ranges::any_of(all_, [&](const RegisterOperation& each) { return each.saw == write.gives; });
  }

  /// The register went on from before this write: a later one got an older version, or was made of the value
  /// that this one had replaced; or nobody ever saw it, and most nodes answered the old value.
  [[nodiscard]] bool is_lost(std::size_t newer) const {
    const RegisterOperation& write = all_[newer];
    std::set<NodeId> without;
    for (const RegisterOperation& each : all_) {
      if (!write.before(each) || each.outcome != OpType::kOk) continue;
      if (each.made() && each.version && write.version && *each.version <= *write.version) return true;
      if (each.made() && each.saw == read_.saw) return true;
      if (each.saw == read_.saw && each.node != kNoNode) without.insert(each.node);
    }
    if (was_seen(write)) return false;
    const std::optional<Duration> cut = situation_.cut_off_since(write.node, write.to);
    return (cut && *cut <= write.from) || (nodes_ > 2 && without.size() * 2 > nodes_);
  }

  /// From this read until the end nobody saw another value, though several asked, on several nodes or on the
  /// one that had confirmed the write.
  [[nodiscard]] bool old_value_stays(std::size_t newer) const {
    constexpr int kAnswersMin = 3;
    int answers = 0;
    std::set<NodeId> nodes;
    for (const RegisterOperation& each : all_) {
      if (each.outcome != OpType::kOk || each.row.invoke < read_.row.invoke) continue;
      if (each.made() || each.saw != read_.saw) return false;
      ++answers;
      if (each.node != kNoNode) nodes.insert(each.node);
    }
    return answers >= kAnswersMin && (nodes.size() > 1 || nodes.contains(all_[newer].node));
  }

  /// Somebody saw it later, or the one who answered could not know of it.
  [[nodiscard]] bool is_still_there(std::size_t newer) const {
    const RegisterOperation& write = all_[newer];
    const bool seen_later = std::ranges::any_of(
        all_, [&](const RegisterOperation& each) { return each.saw == write.gives && read_.before(each); });
    const std::optional<Duration> cut = situation_.cut_off_since(read_.node, read_.to);
    return seen_later || (cut && *cut <= write.from && write.node != read_.node);
  }

  const Operations& all_;
  const std::size_t guilty_;
  const RegisterOperation& read_;
  const Situation& situation_;
  const std::uint32_t nodes_;
};

}  // namespace

std::string_view to_text(RegisterKind kind) {
  constexpr std::array kNames = {"stale read",    "lost write",           "stale read or lost write",
                                 "lost update",   "duplicate write",      "dirty read",
                                 "thin-air read", "wrong compare-and-set"};
  static_assert(kNames.size() == static_cast<std::size_t>(RegisterKind::kWrongCas) + 1);
  return kNames.at(static_cast<std::size_t>(kind));
}

std::vector<std::size_t> context_of(const std::vector<RegisterOperation>& operations,
                                    const RegisterViolation& violation) {
  std::vector<std::size_t> context;
  for (const std::optional<std::size_t>& named : {violation.write, violation.other}) {
    if (named) context.push_back(operations[*named].row.invoke);
  }
  // The value that the answer should have had. Its write and a read of it both show that it was there.
  const std::optional<Value>& newer = violation.write   ? operations[*violation.write].gives
                                      : violation.other ? operations[*violation.other].saw
                                                        : operations[violation.answer].saw;
  if (violation.kind == RegisterKind::kLostUpdate || newer == operations[violation.answer].saw ||
      std::ranges::count(operations, newer, &RegisterOperation::gives) != 1)
    return context;
  context.push_back(std::ranges::find(operations, newer, &RegisterOperation::gives)->row.invoke);
  if (violation.other) return context;
  const RegisterOperation* reader = nullptr;
  for (const RegisterOperation& each : operations) {
    if (each.saw == newer && (reader == nullptr || each.witnessed > reader->witnessed)) reader = &each;
  }
  if (reader != nullptr) context.push_back(reader->row.invoke);
  return context;
}

std::optional<RegisterViolation> classify(const std::vector<RegisterOperation>& operations,
                                          std::size_t guilty, const Situation& situation,
                                          std::uint32_t nodes) {
  if (!operations[guilty].saw) return std::nullopt;
  return Classifier(operations, guilty, situation, nodes).find();
}

}  // namespace ordeal::report
