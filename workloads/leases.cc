#include "workloads/leases.h"

#include "checkers/revisions/leases.h"

#include <iterator>

namespace ordeal {

std::optional<Op> LeasesWorkload::next(Rng& rng, ProcessId process) {
  if (renewed_.size() + granting_.size() < options_.leases) {
    const Value key = fmt::format("l{}", ++last_lease_);
    granting_[key] = rng.below(options_.renewals + 1);
    return make_op(process, "grant", key, std::int64_t{options_.ttl_ms});
  }
  const auto any_of = [&](auto& all) {
    return std::next(all.begin(), static_cast<std::ptrdiff_t>(rng.below(all.size())));
  };
  if (alive_.empty()) return std::nullopt;
  if (renewed_.empty() || rng.chance(1, 2)) return make_op(process, "read", *any_of(alive_));
  const auto lease = any_of(renewed_);
  const Value key = lease->first;
  if (lease->second > 0) {
    --lease->second;
    return make_op(process, "renew", key);
  }
  renewed_.erase(lease);
  return make_op(process, rng.chance(1, 2) ? "revoke" : "read", key);
}

void LeasesWorkload::completed(const Op& invoke, const Op& completion) {
  auto granted = granting_.extract(invoke.key);
  if (completion.type != OpType::kOk) return;
  if (!granted.empty()) {
    renewed_.insert(std::move(granted));
    alive_.insert(invoke.key);
  } else if (invoke.f == "read" && completion.value.is_nil()) {
    renewed_.erase(invoke.key);
    alive_.erase(invoke.key);
  }
}

std::optional<Op> LeasesWorkload::next_final(Rng& /*rng*/, ProcessId process) {
  if (!std::exchange(began_final_reads_, true)) alive_.insert(fmt::format("l{}", last_lease_));
  if (alive_.empty()) return std::nullopt;
  return make_op(process, "read", alive_.extract(alive_.begin()).value());
}

std::vector<std::unique_ptr<Checker>> LeasesWorkload::checkers() const {
  std::vector<std::unique_ptr<Checker>> list;
  list.push_back(make_leases_checker());
  return list;
}

}  // namespace ordeal
