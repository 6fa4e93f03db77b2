#pragma once
// The mutex workload: each client acquires a lock, and releases it with its next operation. Two clients must
// never hold one lock at once. Unlike `lock`, it leaves the whole algorithm to the system and its client.

#include "workloads/integer_options.h"
#include "workloads/workload.h"

#include <array>
#include <cstdint>
#include <deque>
#include <map>
#include <set>

namespace ordeal {

class MutexWorkload : public Workload {
 public:
  struct Options {
    std::uint32_t keys = 2;  ///< locks
  };
  static constexpr std::array kOptions = {IntegerOption<Options>{"keys", &Options::keys, 1, 1024}};

  explicit MutexWorkload(const Options& options) : options_(options) {}

  [[nodiscard]] std::string_view name() const override { return "mutex"; }
  [[nodiscard]] std::optional<Op> next(Rng& rng, ProcessId process) override;
  void completed(const Op& invoke, const Op& completion) override;
  [[nodiscard]] bool follows_clients() const override { return true; }
  /// A lock that is released at once overlaps with no other, however broken it is.
  [[nodiscard]] bool pauses_after(const Op& completion) const override {
    return completion.type == OpType::kOk && completion.f == "acquire";
  }
  [[nodiscard]] bool needs_final_reads() const override { return false; }
  [[nodiscard]] std::optional<Op> next_final(Rng& /*rng*/, ProcessId /*process*/) override { return {}; }
  [[nodiscard]] Op probe() const override { return make_op({}, "ping", kProbeKey); }
  [[nodiscard]] bool idempotent(std::string_view f) const override { return f == "ping"; }
  [[nodiscard]] std::vector<std::unique_ptr<Checker>> checkers() const override;

 private:
  struct Hold {
    Value key;
    Value owner;
  };
  /// An acquire of unknown outcome may arrive after its release. So such owners release the lock once more
  /// whenever it has been refused for unusually long.
  struct Doubts {
    std::set<Value> owners;
    std::uint64_t refusals = 0;   ///< since the last grant
    std::uint64_t patience = 16;  ///< doubles each time, so that mere contention causes few releases
  };

  void follow_doubts(const Hold& hold, const Op& completion);

  const Options options_;
  std::map<ProcessId, Hold> held_;
  /// These may still be held, by a process that is gone or whose release was refused. Any client releases
  /// them, or a lock without a lease would never be granted again.
  std::deque<Hold> orphans_;
  std::map<Value, Doubts> doubts_;  ///< by the lock
  std::int64_t last_owner_ = 0;
};

}  // namespace ordeal
