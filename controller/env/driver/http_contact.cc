#include "controller/env/driver/http_contact.h"

#include "controller/env/wire/node_wire.h"

#include <map>
#include <utility>

namespace ordeal::env {
namespace {

constexpr Duration kStatusInterval = milliseconds(150);
/// A paused node accepts the connection and says nothing.
constexpr Duration kStatusTimeout = milliseconds(500);
constexpr Duration kCheckInterval = milliseconds(400);
/// What Kubernetes gives a probe by default.
constexpr Duration kCheckTimeout = seconds(1);

std::vector<NodeId> lagging_peers(const NodeStatus& before, const NodeStatus& now) {
  std::vector<NodeId> lagging;
  for (const auto& [peer, match] : now.matched) {
    if (before.matched.contains(peer) && match < before.last_index) lagging.push_back(peer);
  }
  return lagging;
}

class HttpContact final : public Contact {
 public:
  HttpContact(const std::vector<Endpoint>& endpoints, Transport& transport, Events events)
      : transport_(transport), events_(std::move(events)) {
    for (const Endpoint& endpoint : endpoints) {
      api_urls_[endpoint.node] = endpoint.api_url();
      nodes_.emplace_back().id = endpoint.node;
    }
  }
  HttpContact(const HttpContact&) = delete;
  HttpContact& operator=(const HttpContact&) = delete;
  ~HttpContact() override {
    for (const Watched& node : nodes_) {
      if (node.open) transport_.cancel(*node.open);
      if (node.open_check) transport_.cancel(*node.open_check);
    }
  }

  Transport::Id start(Call call, Transport::Callback callback) override {
    const auto url = api_urls_.find(call.endpoint);
    ORDEAL_CHECK(url != api_urls_.end());
    return transport_.start({std::move(call.method), url->second + call.target, std::move(call.body), ""},
                            std::move(callback));
  }
  void cancel(Transport::Id id) override { transport_.cancel(id); }
  void move(const Endpoint& endpoint) override { api_urls_[endpoint.node] = endpoint.api_url(); }
  [[nodiscard]] std::unique_ptr<CounterReader> read_counters() override {
    return std::make_unique<CounterReader>(api_urls_, transport_);
  }

  void run_due(MonotonicTime now) override {
    for (Watched& node : nodes_) {
      if (node.open || node.next > now) continue;
      node.next = now + kStatusInterval;
      check_health(node, now);
      node.open = transport_.start({"GET", api_urls_.at(node.id) + "/v1/status", "", "", "", kStatusTimeout},
                                   [this, &node](const HttpAnswer& answer) { heard(node, answer); });
    }
  }

  [[nodiscard]] std::optional<MonotonicTime> next_due() const override {
    std::optional<MonotonicTime> next;
    for (const Watched& node : nodes_) {
      if (!node.open && (!next || node.next < *next)) next = node.next;
    }
    return next;
  }

 private:
  struct Watched {
    NodeId id;
    MonotonicTime next;
    std::optional<Transport::Id> open;
    std::optional<NodeObservation> last;
    std::optional<NodeStatus> status;  ///< when it last had one
    MonotonicTime next_check;          ///< of its health
    std::optional<Transport::Id> open_check;
    std::optional<bool> healthy;
  };

  /// The answer is told with the next status.
  void check_health(Watched& node, MonotonicTime now) {
    if (node.open_check || node.next_check > now) return;
    node.next_check = now + kCheckInterval;
    HttpRequest request{"GET", api_urls_.at(node.id) + "/healthz", "", "", "", kCheckTimeout};
    node.open_check = transport_.start(std::move(request), [&node](const HttpAnswer& answer) {
      node.open_check.reset();
      node.healthy = answer.answered && answer.status == 200;
    });
  }

  void heard(Watched& node, const HttpAnswer& answer) const {
    node.open.reset();
    NodeObservation observation;
    observation.node = node.id;
    std::vector<NodeEvent> events;
    if (answer.answered && answer.status == 200) {
      // Ignored: a status that cannot be read counts as none; the node is not reachable for what we need.
      if (auto status = parse_node_status(answer.body, node.id); status.ok()) {
        observation = status->observation;
        if (node.status) events = events_between(*node.status, *status);
        if (node.status) observation.lagging = lagging_peers(*node.status, *status);
        node.status = std::move(status).value();
      }
    }
    observation.healthy = node.healthy;
    if (node.last != observation) {
      node.last = observation;
      events_.observed(std::move(observation));
    }
    for (NodeEvent& event : events) events_.happened(std::move(event));
  }

  Transport& transport_;
  const Events events_;
  std::map<NodeId, std::string> api_urls_;
  std::vector<Watched> nodes_;
};

}  // namespace

ContactFactory http_contact(std::vector<Endpoint> endpoints) {
  return [endpoints = std::move(endpoints)](Transport& transport, Contact::Events events) {
    return std::make_unique<HttpContact>(endpoints, transport, std::move(events));
  };
}

}  // namespace ordeal::env
