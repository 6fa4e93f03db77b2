#pragma once
// The revisions workload: a few keys in one bucket are written, deleted, read in ranges and at old revisions,
// and watched, while the store is compacted. The operations are those of docs/guides/revisions.md.

#include "workloads/integer_options.h"
#include "workloads/workload.h"

#include <array>
#include <cstdint>
#include <deque>
#include <map>
#include <set>

namespace ordeal {

inline constexpr std::string_view kRevisions = "revisions";

class RevisionsWorkload : public Workload {
 public:
  struct Options {
    std::uint32_t keys = 12;
    std::uint32_t watchers = 4;  ///< clients that watch at a time, and never more than half of all
    std::uint32_t maintain_attached = 0;
    // The weights of the operations.
    std::uint32_t put = 300;
    std::uint32_t get = 100;
    std::uint32_t remove = 150;
    std::uint32_t stale_get = 50;
    std::uint32_t range = 100;
    std::uint32_t range_at = 50;
    std::uint32_t transaction = 150;
    std::uint32_t watch = 90;
    std::uint32_t compact = 8;
    std::uint32_t defragment = 2;
  };
  static constexpr std::uint32_t kWeightMax = 1'000'000;
  static constexpr std::array kOptions = {
      IntegerOption<Options>{"keys", &Options::keys, 2, 1024},
      IntegerOption<Options>{"watchers", &Options::watchers, 1, 1000},
      IntegerOption<Options>{"maintain_attached", &Options::maintain_attached, 0, 1},
      IntegerOption<Options>{"put", &Options::put, 1, kWeightMax},
      IntegerOption<Options>{"get", &Options::get, 1, kWeightMax},
      IntegerOption<Options>{"delete", &Options::remove, 0, kWeightMax},
      IntegerOption<Options>{"stale_get", &Options::stale_get, 0, kWeightMax},
      IntegerOption<Options>{"range", &Options::range, 0, kWeightMax},
      IntegerOption<Options>{"range_at", &Options::range_at, 0, kWeightMax},
      IntegerOption<Options>{"transaction", &Options::transaction, 0, kWeightMax},
      IntegerOption<Options>{"watch", &Options::watch, 0, kWeightMax},
      IntegerOption<Options>{"compact", &Options::compact, 0, kWeightMax},
      IntegerOption<Options>{"defragment", &Options::defragment, 0, kWeightMax},
  };

  explicit RevisionsWorkload(const Options& options);

  [[nodiscard]] std::string_view name() const override { return kRevisions; }
  [[nodiscard]] std::optional<Op> next(Rng& rng, ProcessId process) override;
  [[nodiscard]] bool follows_clients() const override { return true; }
  void completed(const Op& invoke, const Op& completion) override;
  [[nodiscard]] std::optional<Op> next_closing(ProcessId process) override;
  [[nodiscard]] std::optional<Op> next_final(Rng& rng, ProcessId process) override;
  [[nodiscard]] Op probe() const override { return make_op({}, "ping", kProbeKey); }
  [[nodiscard]] bool idempotent(std::string_view f) const override { return f == "ping"; }
  [[nodiscard]] std::vector<std::unique_ptr<Checker>> checkers() const override;

 private:
  /// The latest change of a key that a reply has shown.
  struct KnownChange {
    std::int64_t revision = 0;
    bool is_delete = true;
  };
  struct Watch {
    std::size_t first = 0;  ///< its keys, as positions in `names_`
    std::size_t end = 0;
    std::int64_t next = 0;  ///< the first revision that it has not shown; 0: it is being opened
    std::uint64_t polls_left = 0;
    std::uint32_t last_polls = 0;  ///< asked for after the load
    NodeId node = kNoNode;
  };

  [[nodiscard]] std::string_view draw_operation(Rng& rng);
  [[nodiscard]] Value draw_argument(std::string_view f, Rng& rng, ProcessId process);
  [[nodiscard]] Value draw_transaction(Rng& rng);
  [[nodiscard]] Value draw_watch(Rng& rng, ProcessId process);
  [[nodiscard]] Value draw_compaction(Rng& rng);
  [[nodiscard]] std::int64_t draw_revision(Rng& rng) const;
  [[nodiscard]] Value::List draw_range(Rng& rng) const;
  [[nodiscard]] Value::List bounds(std::size_t first, std::size_t end, std::int64_t last_item) const;
  void watch_completed(const Op& invoke, const Op& completion);
  void learn_transaction(const Value& argument, const Value& result);
  void learn_entries(const Value& entries);
  void learn(const Value& key, std::int64_t revision, bool is_delete);

  const Options options_;
  std::vector<std::string> names_;  ///< sorted
  std::map<Value, KnownChange> known_;
  std::deque<KnownChange> recent_;  ///< in the order in which they became known
  std::int64_t compacted_ = 0;      ///< the highest revision that was asked for; only grows
  std::set<ProcessId> clients_;
  std::map<ProcessId, Watch> watches_;
  std::optional<Watch> ended_;  ///< the latest, for the next watch to resume
  std::size_t introduced_ =
      0;  ///< each operation comes once at first, so that a client's gaps show before the load
  std::size_t final_reads_ = 0;
  std::int64_t last_value_ = 0;
};

/// Makes the workload do without an operation that a client lacks. False: it needs that operation.
bool leave_out_operation(WorkloadOptions& options, std::string_view f);
/// Compaction and defragmentation concern all users of a store, so only `maintain_attached` keeps them.
void spare_shared_store(WorkloadOptions& options);
[[nodiscard]] std::vector<std::string_view> operations_left_out(const WorkloadOptions& options);

}  // namespace ordeal
