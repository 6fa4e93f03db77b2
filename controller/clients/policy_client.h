#pragma once
// Applies client policies to the client of any system. It turns one operation into attempts, has the wrapped
// client carry out each of them, and combines their outcomes into one.
//
// The combined outcome claims no more than the attempts show. It is ok if an attempt was ok. Otherwise it is
// info if any attempt was info, and fail only if every attempt failed. An attempt that ended info is repeated
// only if the wrapped client calls that harmless, or the policy turns sessions off.

#include "common/client.h"
#include "controller/clients/policy.h"
#include "controller/clients/traffic.h"

#include <cstdint>
#include <memory>
#include <optional>
#include <string>

namespace ordeal {

struct PolicyClientOptions {
  ClientPolicy policy;
  std::uint32_t client = 0;  ///< its number, from 0
  Duration operation_timeout = seconds(5);
  Duration attempt_timeout = seconds(1);
  /// Final reads go wherever the wrapped client sends them, so that replicas can be compared.
  bool final_reads_anywhere = false;
};

/// The delay before the retry with this number, from 1.
[[nodiscard]] Duration backoff_delay(const BackoffPolicy& backoff, std::uint32_t retry, Rng& rng);

class PolicyClient : public Client {
 public:
  /// `traffic` must outlive this. Requires: `inner` honours Invoke::attempt and never retries by itself.
  PolicyClient(std::unique_ptr<Client> inner, PolicyClientOptions options, Traffic& traffic);

  ClientOutput on(Now now, Rng& rng, const ClientInput& input) override;

 private:
  struct Operation {
    Op op;
    MonotonicTime deadline;
    std::uint32_t group = 0;
    std::uint32_t attempts = 0;            ///< that were sent
    std::optional<Traffic::Route> flight;  ///< none: it is backing off
    ClientOutcome last;                    ///< of the latest attempt
    std::optional<std::string> unknown;    ///< the error of the latest attempt that ended info
  };

  ClientOutput invoke(Now now, Rng& rng, const Invoke& input);
  ClientOutput send_attempt(Now now, Rng& rng);
  ClientOutput forward(Now now, Rng& rng, const ClientInput& input);
  /// When the next attempt starts. None: the operation is over.
  [[nodiscard]] std::optional<MonotonicTime> plan_retry(Now now, Rng& rng);
  [[nodiscard]] ClientOutcome conclude();

  std::unique_ptr<Client> inner_;
  PolicyClientOptions options_;
  Traffic& traffic_;
  std::optional<Operation> open_;  ///< none also during a final read
};

}  // namespace ordeal
