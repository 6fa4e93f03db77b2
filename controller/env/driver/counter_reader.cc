#include "controller/env/driver/counter_reader.h"

#include "os/json.h"

#include <algorithm>
#include <cstdlib>
#include <utility>

namespace ordeal::env {
namespace {

/// A later answer would describe another moment.
constexpr Duration kCounterTimeout = seconds(1);

/// Sums the samples of a metric in Prometheus' text format that have this label. None: there are none.
std::optional<std::uint64_t> sum_samples(std::string_view text, std::string_view metric,
                                         std::string_view label = {}) {
  std::optional<std::uint64_t> sum;
  while (!text.empty()) {
    const std::string_view line = text.substr(0, text.find('\n'));
    text.remove_prefix(std::min(text.size(), line.size() + 1));
    if (line.substr(0, line.find_first_of("{ ")) != metric || line.find(label) == std::string_view::npos)
      continue;
    // Large values are printed with an exponent.
    const std::string number(line.substr(line.rfind(' ') + 1));
    char* end = nullptr;
    const double value = std::strtod(number.c_str(), &end);
    if (end == number.c_str() || !(value >= 0 && value < 1e18)) return std::nullopt;
    sum = sum.value_or(0) + static_cast<std::uint64_t>(value);
  }
  return sum;
}

}  // namespace

std::optional<CounterReading> parse_counters(std::string_view metrics, std::string_view status) {
  const boost::json::value root = os::read_json(status);
  CounterReading reading;
  reading.incarnation = os::count_at(root, "/incarnation");
  if (!root.is_object() || sum_samples(metrics, "ordeal_incarnation") != reading.incarnation)
    return std::nullopt;
  for (const auto& figure : os::object_at(root, "/figures"))
    reading.of_process[std::string(figure.key())] = os::count_at(figure.value(), "");
  const auto take = [&](const char* name, std::optional<std::uint64_t> value) {
    if (value) reading.of_process[name] = *value;
  };
  take(kCountSyncs, sum_samples(metrics, "ordeal_storage_sync_seconds_count"));
  // Payloads are what the simulator counts.
  take(kCountBytes, sum_samples(metrics, "ordeal_peer_payload_bytes_total"));
  take(kCountMessages, sum_samples(metrics, "ordeal_peer_messages_total"));
  // A node without peers has no such samples, and is known to send nothing.
  const boost::json::array* peers = os::part_at(root, "/peers").if_array();
  if (peers != nullptr && peers->empty()) reading.of_process.insert({{kCountMessages, 0}, {kCountBytes, 0}});
  return reading;
}

CounterReader::CounterReader(const std::map<NodeId, std::string>& api_urls, Transport& transport)
    : transport_(transport) {
  for (const auto& [node, url] : api_urls) {
    fetch(url + "/metrics", nodes_[node].metrics);
    fetch(url + "/v1/status", nodes_[node].status);
  }
}

CounterReader::~CounterReader() {
  for (const auto& [node, pages] : nodes_) {
    if (pages.metrics.open) transport_.cancel(*pages.metrics.open);
    if (pages.status.open) transport_.cancel(*pages.status.open);
  }
}

bool CounterReader::done() const {
  return std::none_of(nodes_.begin(), nodes_.end(),
                      [](const auto& node) { return node.second.metrics.open || node.second.status.open; });
}

CounterReadings CounterReader::readings() const {
  CounterReadings readings;
  for (const auto& [node, pages] : nodes_) {
    if (auto reading = parse_counters(pages.metrics.body, pages.status.body))
      readings[node] = *std::move(reading);
  }
  return readings;
}

void CounterReader::fetch(std::string url, Page& page) {
  HttpRequest request;
  request.url = std::move(url);
  request.timeout = kCounterTimeout;
  page.open = transport_.start(std::move(request), [&page](HttpAnswer answer) {
    page.open.reset();
    if (answer.answered && answer.status == 200) page.body = std::move(answer.body);
  });
}

}  // namespace ordeal::env
