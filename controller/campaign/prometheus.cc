#include "controller/campaign/prometheus.h"

#include "checkers/detail_members.h"
#include "checkers/formats/json_text.h"
#include "common/user_text.h"
#include "os/percent.h"
#include "os/process.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <charconv>
#include <cmath>
#include <cstdlib>

namespace ordeal::campaign {
namespace {

constexpr Duration kPrometheusTimeout = seconds(10);

Value json_member(const Value& owner, std::string_view name) {
  const Value* member = owner.find(name);
  return member != nullptr ? *member : Value();
}

Value body_of(const env::HttpAnswer& answer) {
  Result<Value> body = parse_json(answer.body);
  return body.ok() ? *std::move(body) : Value();
}

bool has_instant_result(const Value& body) {
  const std::string type = detail_text(json_member(body, "data"), "resultType");
  return type == "vector" || type == "scalar";
}

/// Empty: the answer has a whole result.
std::string failure_of(const env::HttpAnswer& answer, const Value& body) {
  if (!answer.answered) return "Prometheus did not answer: " + answer.reason;
  if (answer.status == 401 || answer.status == 403)
    return fmt::format("Prometheus answered {}. Check the variable {} or {}", answer.status, kPrometheusToken,
                       kPrometheusLogin);
  if (const std::string error = detail_text(body, "error"); !error.empty())
    return "the query failed: " + error;
  if (answer.status / 100 == 3)
    return "the server answered with a redirect, which Ordeal does not follow. Put its target into "
           "expect.metrics.url";
  if (answer.status != 200 || detail_text(body, "status") != "success")
    return fmt::format("the server answered {}, without the result of a query. Check expect.metrics.url",
                       answer.status);
  if (!has_instant_result(body))
    return "the result is not a number. Put a range into a function such as rate";
  // The others say that a store did not answer, so series may be missing.
  for (const std::string& warning : detail_texts(body, "warnings")) {
    if (!warning.starts_with("PromQL ")) return "the result may be incomplete: " + warning;
  }
  return {};
}

/// `point` is [TIME, "NUMBER"]. Anything else, such as a native histogram, is NaN.
double number_of_point(const Value& point) {
  const Value::List* pair = point.as_list();
  if (pair == nullptr || pair->size() != 2 || pair->back().as_string() == nullptr) return std::nan("");
  std::string_view text = *pair->back().as_string();
  if (text.starts_with('+')) text.remove_prefix(1);
  double number = 0;
  const auto [end, error] = std::from_chars(text.begin(), text.end(), number);
  return error == std::errc() && end == text.end() ? number : std::nan("");
}

std::string labels_text(const Value& labels) {
  if (labels.as_map() == nullptr || labels.as_map()->empty()) return {};
  std::vector<std::string> pairs;
  for (const auto& [name, value] : *labels.as_map()) pairs.push_back(name + "=" + print_json(value));
  return fmt::format("{{{}}}", fmt::join(pairs, ", "));
}

void add_series(const MetricLimit& limit, const Value& labels, double number, verdict::MetricSample& sample) {
  if (!std::isfinite(number))
    sample.problem = fmt::format("the result is {}{}", std::isnan(number) ? "NaN" : "infinite",
                                 labels_text(labels).empty() ? "" : " for " + labels_text(labels));
  if (std::isnan(number)) return;
  const double value = std::clamp(number, -verdict::kMetricInfinity, verdict::kMetricInfinity);
  sample.low = std::min(sample.low.value_or(value), value);
  sample.high = std::max(sample.high.value_or(value), value);
  if (breach_of(limit, sample) == value) sample.series = labels_text(labels);
}

}  // namespace

env::SecretValues prometheus_credentials(const LimitsPlan& limits) {
  env::SecretValues values;
  for (const char* name : {kPrometheusToken, kPrometheusLogin}) {
    if (std::string value = os::variable(name); !limits.metrics.empty() && !value.empty())
      values[name] = std::move(value);
  }
  return values;
}

void adopt_prometheus_credentials(env::SecretValues& given) {
  for (const char* name : {kPrometheusToken, kPrometheusLogin}) {
    if (const auto entry = given.extract(name)) ::setenv(name, entry.mapped().c_str(), 1);
  }
}

Result<Prometheus> Prometheus::make(const LimitsPlan& limits) {
  Prometheus server;
  server.url_ = limits.url.substr(0, limits.url.find_last_not_of('/') + 1);
  const env::SecretValues credentials = prometheus_credentials(limits);
  if (credentials.size() > 1)
    return invalid_argument(
        fmt::format("{} and {} are both set. Unset one", kPrometheusToken, kPrometheusLogin));
  for (auto [name, value] : credentials) {
    value.erase(value.find_last_not_of("\r\n") +
                1);  // A Secret that was made from a file ends with a newline.
    const bool is_login = name == kPrometheusLogin;
    const std::size_t colon = value.find(':');
    if (value.size() < env::Secrets::kBytesMin || value.size() > env::Secrets::kBytesMax ||
        value.find_first_of("\r\n") != std::string::npos || (is_login && colon == std::string::npos))
      return invalid_argument(fmt::format("{} must be one line with {}", name,
                                          is_login ? "USER:PASSWORD" : "a token of at least 4 bytes"));
    server.secrets_.add_variable(name, value);
    if (!is_login) {
      server.token_ = value;
      continue;
    }
    const std::string password = value.substr(colon + 1);
    if (password.size() >= env::Secrets::kBytesMin) server.secrets_.add_variable("password", password);
    server.url_.insert(server.url_.find("//") + 2,
                       os::percent_encode(value.substr(0, colon)) + ":" + os::percent_encode(password) + "@");
  }
  return server;
}

env::HttpRequest Prometheus::request(const MetricLimit& limit) const {
  return {.url = url_ + "/api/v1/query?query=" + os::percent_encode(limit.query),
          .body = {},
          .bearer_token = token_,
          .timeout = kPrometheusTimeout};
}

verdict::MetricSample Prometheus::read(const MetricLimit& limit, const env::HttpAnswer& answer) const {
  const Value body = body_of(answer);
  const Value data = json_member(body, "data");
  verdict::MetricSample sample;
  sample.problem = failure_of(answer, body);
  if (sample.problem.empty() && detail_text(data, "resultType") == "scalar") {
    add_series(limit, {}, number_of_point(json_member(data, "result")), sample);
  } else if (sample.problem.empty()) {
    for (const Value& series : detail_list(data, "result"))
      add_series(limit, json_member(series, "metric"), number_of_point(json_member(series, "value")), sample);
    if (!sample.low && sample.problem.empty())
      sample.problem = "no series matches. Check the query, or add `or vector(0)` if none means zero";
  }
  sample.problem = terminal_text(secrets_.mask(sample.problem), 300);
  sample.series = terminal_text(secrets_.mask(sample.series));
  return sample;
}

bool Prometheus::is_refusal(const env::HttpAnswer& answer) {
  // 422 is an error of the evaluation, which may depend on the data. 429 asks to try later.
  if (!answer.answered || answer.status >= 500 || answer.status == 422 || answer.status == 429) return false;
  return answer.status != 200 || !has_instant_result(body_of(answer));
}

}  // namespace ordeal::campaign
