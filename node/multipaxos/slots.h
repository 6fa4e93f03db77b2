#pragma once
// The acceptor's log: a prefix of slots whose values are known to be chosen, and behind it open slots, of
// which any may be empty. Chosen ones are cached up to a number of bytes and otherwise read from the store;
// open ones are always in memory.
//
// Changes are written into a batch of the caller. The log counts on the host's promise that a batch given
// out is visible in the store: entries of the step that is under way are always in the cache.

#include "common/result.h"
#include "node/multipaxos/entry.h"
#include "node/store.h"

#include <cstdint>
#include <deque>
#include <functional>
#include <optional>

namespace ordeal::multipaxos {

class Slots {
 public:
  /// How far beyond the chosen prefix a slot may be accepted. Who is farther behind has to learn first.
  static constexpr std::uint64_t kOpenMax = 65'536;

  /// Reads the whole log; everything up to `applied` was executed, hence chosen. None when the store holds
  /// no log; kCorruption when one of those slots is missing. `store` must outlive the log.
  static Result<std::optional<Slots>> open(const StoreView& store, LogIndex applied,
                                           std::uint64_t cache_bytes_max);
  /// A new, empty log of a cluster with these members, which begins after slot `start`. Its beginning is
  /// written into `batch`.
  static Slots create(const StoreView& store, std::uint64_t cache_bytes_max, LogIndex start, Members members,
                      Batch& batch);

  // --- Reading -------------------------------------------------------------------------------------------

  [[nodiscard]] const LogStart& start() const { return start_; }
  /// Every slot up to here has its chosen value. Only grows.
  [[nodiscard]] LogIndex chosen() const { return chosen_; }
  /// The highest slot in which something was accepted, or chosen().
  [[nodiscard]] LogIndex last() const;
  [[nodiscard]] const Eras& eras() const { return eras_; }
  /// What was accepted in a slot, if that is in memory, as open slots are. None: nothing.
  [[nodiscard]] const Entry* find(LogIndex index) const;
  /// Calls `visit` for the chosen entries from `first` to `last` in order until it returns false. Requires:
  /// start().index < first, last <= chosen(). May read the store.
  template <class Visit>
  [[nodiscard]] Status visit(LogIndex first, LogIndex last, const Visit& visit) const {
    return visit_entries(first, last, std::cref(visit));
  }
  /// Requires: start().index <= index <= chosen().
  [[nodiscard]] Chain chain_at(LogIndex index) const;

  /// How often something was accepted: for invariants.
  [[nodiscard]] std::uint64_t accepts() const { return accepts_; }

  // --- Changing ------------------------------------------------------------------------------------------

  /// Accepts `entry` in its slot, whatever was there. Requires: chosen() < index <= chosen() + kOpenMax.
  void accept(Entry entry, Batch& batch);
  /// The value in slot chosen() + 1 is chosen. Requires: there is one.
  void choose();
  /// Forgets everything up to and including `index`. Requires: index <= chosen().
  void compact(LogIndex index, Batch& batch);
  /// A snapshot takes the place of everything up to start.index; what was accepted behind it stays, for it
  /// was promised. Requires: start.index > chosen().
  void install(LogStart start, Batch& batch);
  /// Begins another cluster's history: these are the members of every slot that is not chosen. The chosen
  /// slots are forgotten. Requires: they were executed.
  void impose(Members members, Batch& batch);
  /// Keeps the cache within its bound. Only at the end of a step.
  void trim_cache();

 private:
  Slots(const StoreView& store, std::uint64_t cache_bytes_max)
      : store_(&store), cache_bytes_max_(cache_bytes_max) {}
  void begin_at(LogStart start);
  void put(Entry entry);
  void drop_cached_through(LogIndex index);
  void write_start(Batch& batch) const;
  [[nodiscard]] LogIndex cache_end() const { return cache_first_ + cache_.size(); }
  [[nodiscard]] Status visit_entries(LogIndex first, LogIndex last,
                                     const std::function<bool(const Entry&)>& visit) const;
  [[nodiscard]] Status visit_stored(LogIndex first, LogIndex last,
                                    const std::function<bool(const Entry&)>& visit) const;

  const StoreView* store_;
  std::uint64_t cache_bytes_max_;
  LogStart start_;
  LogIndex chosen_;
  std::deque<Chain> chains_;  ///< of the slots from start_.index + 1 to chosen_
  Eras eras_;                 ///< from start_.index + 1 on
  LogIndex cache_first_;      ///< index of cache_[0]; at most chosen_ + 1
  std::deque<Entry> cache_;   ///< without a gap in the indexes; empty slots have no ballot
  std::uint64_t cache_bytes_ = 0;
  std::uint64_t accepts_ = 0;
};

}  // namespace ordeal::multipaxos
