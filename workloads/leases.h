#pragma once
// The leases workload: each key is put with a lease of its own. Clients renew the lease for a while, then
// revoke it or let it expire, and read the key all the time. The operations are those of
// docs/guides/revisions.md.

#include "workloads/integer_options.h"
#include "workloads/workload.h"

#include <array>
#include <cstdint>
#include <map>
#include <set>

namespace ordeal {

class LeasesWorkload : public Workload {
 public:
  struct Options {
    std::uint32_t leases = 4;  ///< renewed at a time
    std::uint32_t ttl_ms = 3000;
    std::uint32_t renewals = 200;  ///< of one lease, at most
  };
  static constexpr std::array kOptions = {
      IntegerOption<Options>{"leases", &Options::leases, 1, 1024},
      IntegerOption<Options>{"ttl_ms", &Options::ttl_ms, 100, 600'000},
      IntegerOption<Options>{"renewals", &Options::renewals, 0, 1'000'000},
  };

  explicit LeasesWorkload(const Options& options) : options_(options) {}

  [[nodiscard]] std::string_view name() const override { return "leases"; }
  [[nodiscard]] std::optional<Op> next(Rng& rng, ProcessId process) override;
  /// A renewal that is not in the history would keep a key for longer than the checker knows.
  [[nodiscard]] bool follows_clients() const override { return true; }
  void completed(const Op& invoke, const Op& completion) override;
  [[nodiscard]] std::optional<Op> next_final(Rng& rng, ProcessId process) override;
  /// Nobody renews a lease after the load, so each key must go.
  [[nodiscard]] bool asks_again(const Op& answer) const override { return !answer.value.is_nil(); }
  [[nodiscard]] Op probe() const override { return make_op({}, "ping", kProbeKey); }
  [[nodiscard]] bool idempotent(std::string_view f) const override { return f == "ping" || f == "read"; }
  [[nodiscard]] std::vector<std::unique_ptr<Checker>> checkers() const override;

 private:
  const Options options_;
  std::map<Value, std::uint64_t> renewed_;   ///< with the number of renewals that are left
  std::map<Value, std::uint64_t> granting_;  ///< the same, until the grant is answered
  std::set<Value> alive_;                    ///< granted, and not yet seen gone
  std::uint64_t last_lease_ = 0;
  bool began_final_reads_ = false;
};

}  // namespace ordeal
