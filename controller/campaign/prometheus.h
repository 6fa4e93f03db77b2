#pragma once
// Prometheus's API for instant queries (https://prometheus.io/docs/prometheus/latest/querying/api/), and the
// credentials for it. These come from the environment, because a plan is stored with its run.

#include "controller/env/wire/transport.h"
#include "controller/systems/secrets.h"
#include "controller/verdict/limits/metric_samples.h"

namespace ordeal::campaign {

inline constexpr const char* kPrometheusToken = "ORDEAL_PROMETHEUS_TOKEN";
inline constexpr const char* kPrometheusLogin = "ORDEAL_PROMETHEUS_LOGIN";  ///< USER:PASSWORD

/// Those of the two variables that are set, if the plan has metrics.
[[nodiscard]] env::SecretValues prometheus_credentials(const LimitsPlan& limits);
/// Moves those two from the values of `--secret` into the environment, so that the system does not get them.
void adopt_prometheus_credentials(env::SecretValues& given);

class Prometheus {
 public:
  /// kInvalidArgument: a credential is malformed.
  [[nodiscard]] static Result<Prometheus> make(const LimitsPlan& limits);

  [[nodiscard]] env::HttpRequest request(const MetricLimit& limit) const;
  /// Leaves the sample's time and place to the caller. Its texts have no credential.
  [[nodiscard]] verdict::MetricSample read(const MetricLimit& limit, const env::HttpAnswer& answer) const;
  /// Whether the plan or a credential is wrong, so that no later answer can be better.
  [[nodiscard]] static bool is_refusal(const env::HttpAnswer& answer);

 private:
  std::string url_;  ///< with the login
  std::string token_;
  env::Secrets secrets_;
};

}  // namespace ordeal::campaign
