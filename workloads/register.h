#pragma once
// The register workload: reads, writes, deletes and compare-and-set over many keys, each a register of its
// own, so that a history splits into small ones that can be checked for linearizability. A key is retired
// when it has had its share of operations, or too many that nobody knows the outcome of, and a fresh key
// takes its place.

#include "workloads/workload.h"

#include <cstdint>
#include <deque>
#include <map>
#include <utility>
#include <vector>

namespace ordeal {

struct WorkloadKind;

struct RegisterOptions {
  std::uint32_t keys = 8;  ///< live at a time
  std::uint32_t operations_per_key = 400;
  /// Operations that may be open on a key at once. One that ended `info` may take effect at any later time:
  /// it counts as open for ever.
  std::uint32_t concurrency_per_key = 4;
  /// Whole numbers instead, each once: what every database can hold. Set by the run, not by a plan.
  bool numbers = false;
  /// Some keys are written only once, because a key that is overwritten all the time hides a lost write. Set
  /// by the run too.
  bool writes_once = false;
  bool unique_values = true;  ///< "<process>-<sequence>", so that a value names its write; else "0" to "4"
  /// Bytes of each value in the system. The history has the short value that it stands for. 0: no padding.
  std::uint32_t value_size = 0;
  std::uint32_t read_weight = 5;
  std::uint32_t write_weight = 3;
  std::uint32_t cas_weight = 2;
  std::uint32_t delete_weight = 0;    ///< A delete is a write of nil.
  std::uint32_t skew_hundredths = 0;  ///< the exponent of a Zipf distribution over the live keys

  friend bool operator==(const RegisterOptions&, const RegisterOptions&) = default;
};

class RegisterWorkload : public Workload {
 public:
  /// Requires: keys, operations_per_key and concurrency_per_key are positive, and a weight is.
  explicit RegisterWorkload(const RegisterOptions& options);

  [[nodiscard]] std::string_view name() const override { return "register"; }
  [[nodiscard]] std::optional<Op> next(Rng& rng, ProcessId process) override;
  void completed(const Op& invoke, const Op& completion) override;
  /// Every live key and those retired last, each several times, by whichever processes ask.
  [[nodiscard]] std::optional<Op> next_final(Rng& rng, ProcessId process) override;
  std::uint64_t read_back_all(std::size_t keys_max) override;
  void completed_final(const Op& invoke, const Op& completion) override;
  [[nodiscard]] std::optional<Op> change_of(const Value& key) override;
  /// Each key is then read before it is written again.
  void node_restarts() override;
  [[nodiscard]] bool idempotent(std::string_view f) const override { return f == "read"; }
  [[nodiscard]] std::vector<std::unique_ptr<Checker>> checkers() const override;
  [[nodiscard]] Result<LiveRegisters> live_checker() const override;
  [[nodiscard]] std::vector<Value> take_retired() override { return std::exchange(just_retired_, {}); }

 private:
  struct Key {
    std::string name;
    std::uint32_t issued = 0;
    std::uint32_t open = 0;     ///< invoked and not yet completed
    std::uint32_t unknown = 0;  ///< writes and cas that ended info; only grows
    /// What the register was seen to hold, oldest first; nil is "never written". What a cas expects.
    std::vector<Value> seen{Value()};
    std::uint64_t seen_version = 0;  ///< the server's order of the last of these, when it said so
    bool must_be_read = false;
  };

  [[nodiscard]] Key fresh_key();
  /// One of these indexes into live_.
  [[nodiscard]] std::size_t pick_key(const std::vector<std::size_t>& candidates, Rng& rng) const;
  [[nodiscard]] bool has_room(const Key& key) const;
  [[nodiscard]] bool worn_out(const Key& key) const;
  void retire(std::string name);
  void learn(Key& key, const Op& completion) const;
  [[nodiscard]] Op make_op(Key& key, Rng& rng, ProcessId process);
  [[nodiscard]] bool is_time_to_write_once();
  [[nodiscard]] bool is_time_to_delete_for_good();
  [[nodiscard]] Value fresh_value(Rng& rng, ProcessId process);
  void plan_final_reads(Rng& rng);

  RegisterOptions options_;
  std::vector<Key> live_;
  std::vector<std::uint64_t> popularity_;  ///< weights by index in live_; empty: all are equal
  std::uint64_t keys_made_ = 0;
  std::deque<std::string> retired_;  ///< the last kRetiredMax
  std::vector<Value> just_retired_;  ///< not yet taken
  std::int64_t last_number_ = 0;
  std::uint64_t written_once_ = 0;                     ///< keys
  std::uint64_t overwrites_ = 0;                       ///< since the last of them
  std::uint64_t deleted_for_good_ = 0;                 ///< keys
  std::uint64_t deletes_ = 0;                          ///< since the last of them
  std::map<ProcessId, std::uint64_t> values_written_;  ///< per process that is in use
  std::optional<std::deque<std::string>> final_reads_;
};

[[nodiscard]] const WorkloadKind& register_kind();

}  // namespace ordeal
