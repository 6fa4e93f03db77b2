#include "node/host/metrics.h"

#include <prometheus/counter.h>
#include <prometheus/gauge.h>
#include <prometheus/histogram.h>
#include <prometheus/registry.h>
#include <prometheus/text_serializer.h>

#include <array>

namespace ordeal::host {
namespace {

using Labels = std::map<std::string, std::string>;

constexpr std::array<std::string_view, 3> kOutcomes = {"ok", "definite", "indefinite"};

const prometheus::Histogram::BucketBoundaries kSeconds = {0.0001, 0.00025, 0.0005, 0.001, 0.0025, 0.005, 0.01,
                                                          0.025,  0.05,    0.1,    0.25,  0.5,    1,     2.5};

}  // namespace

/// Asking for a name again gives the same family.
class Metrics::Impl {
 public:
  explicit Impl(std::vector<std::string> active) : plants(std::move(active)) {
    auto& answered = counters("ordeal_requests_total", "Requests answered");
    auto& timed = histograms("ordeal_request_seconds",
                             "Time from the last byte of a request to the first byte of its response");
    for (std::size_t route = 0; route < kRouteCount; ++route) {
      const std::string name(to_text(static_cast<Route>(route)));
      for (std::size_t outcome = 0; outcome < kOutcomes.size(); ++outcome)
        requests[route][outcome] =
            &answered.Add({{"route", name}, {"outcome", std::string(kOutcomes[outcome])}});
      lengths[route] = &timed.Add({{"route", name}}, kSeconds);
    }
    syncs = &histograms("ordeal_storage_sync_seconds", "Synced writes to the log file").Add({}, kSeconds);
    written = &counters("ordeal_storage_bytes_total", "Bytes written to the store").Add({});
  }

  void set_gauge(const std::string& name, const std::string& help, std::uint64_t value,
                 const Labels& labels = {}) {
    prometheus::BuildGauge().Name(name).Help(help).Register(registry).Add(labels).Set(
        static_cast<double>(value));
  }

  void set_counter(const std::string& name, const std::string& help, std::uint64_t value,
                   const Labels& labels) {
    prometheus::Counter& counter = counters(name, help).Add(labels);
    counter.Increment(static_cast<double>(value) - counter.Value());
  }

  void set_peer(const std::string& peer, const PeerStats& stats) {
    const Labels out = {{"peer", peer}, {"direction", "out"}};
    const std::string bytes_help = "Bytes received from and sent to peers";
    set_counter("ordeal_peer_bytes_total", bytes_help, stats.bytes_out, out);
    set_counter("ordeal_peer_bytes_total", bytes_help, stats.bytes_in, {{"peer", peer}, {"direction", "in"}});
    set_counter("ordeal_peer_dropped_total",
                "Messages dropped because there was no connection or the queue was full", stats.dropped,
                {{"peer", peer}});
    set_counter("ordeal_peer_messages_total", "Messages addressed to a peer, including dropped ones",
                stats.messages, out);
    set_counter("ordeal_peer_payload_bytes_total",
                "Bytes of the messages addressed to a peer, without framing", stats.payload_bytes, out);
    set_gauge("ordeal_peer_connected", "1 while this node is connected to the peer", stats.connected ? 1 : 0,
              {{"peer", peer}});
  }

  void set(const Gauges& gauges) {
    const ProtocolStatus& core = gauges.protocol;
    set_gauge("ordeal_term", "Current term", core.term.value());
    set_gauge("ordeal_commit_index", "Index of the last entry known to be committed", core.commit.value());
    set_gauge("ordeal_applied_index", "Index of the last applied entry", core.applied.value());
    set_gauge("ordeal_log_first_index", "Index of the oldest entry in the log", core.first_index.value());
    set_gauge("ordeal_log_last_index", "Index of the newest entry in the log", core.last_index.value());
    set_gauge("ordeal_leader", "Node number of the leader, or 0 if none is known", core.leader.value());
    set_gauge("ordeal_connections", "Open client connections", gauges.connections);
    set_gauge("ordeal_disk_full", "1 while writes are refused because the disk is full",
              gauges.disk_full ? 1 : 0);
    set_gauge("ordeal_recovering", "1 from the loss of this node's data until it is repaired",
              core.recovering ? 1 : 0);
    set_gauge("ordeal_incarnation", "Number of times that this node has started", gauges.incarnation);
    for (const std::string role : {"leader", "follower", "candidate", "pre-candidate", "learner"})
      set_gauge("ordeal_role", "1 for the node's current role", core.role == role ? 1 : 0, {{"role", role}});
    for (const auto& [node, stats] : gauges.peers) set_peer(node_name(node), stats);
    for (const std::string& plant : plants)
      set_gauge("ordeal_plant_active",
                "1 if a planted bug is enabled, which makes this node incorrect on purpose", 1,
                {{"plant", plant}});
  }

  const std::vector<std::string> plants;
  prometheus::Registry registry;
  std::array<std::array<prometheus::Counter*, kOutcomes.size()>, kRouteCount> requests{};
  std::array<prometheus::Histogram*, kRouteCount> lengths{};
  prometheus::Histogram* syncs = nullptr;
  prometheus::Counter* written = nullptr;

 private:
  prometheus::Family<prometheus::Counter>& counters(const std::string& name, const std::string& help) {
    return prometheus::BuildCounter().Name(name).Help(help).Register(registry);
  }

  prometheus::Family<prometheus::Histogram>& histograms(const std::string& name, const std::string& help) {
    return prometheus::BuildHistogram().Name(name).Help(help).Register(registry);
  }
};

Metrics::Metrics(const std::vector<std::string>& plants) : impl_(std::make_unique<Impl>(plants)) {}
Metrics::~Metrics() = default;

void Metrics::request(Route route, RequestOutcome outcome, Duration length) {
  const auto index = static_cast<std::size_t>(route);
  impl_->requests[index][static_cast<std::size_t>(outcome)]->Increment();
  impl_->lengths[index]->Observe(length.seconds());
}

void Metrics::storage_write(Duration sync, std::uint64_t bytes) {
  if (sync > Duration(0)) impl_->syncs->Observe(sync.seconds());
  impl_->written->Increment(static_cast<double>(bytes));
}

std::string Metrics::print(const Gauges& gauges) {
  impl_->set(gauges);
  return prometheus::TextSerializer().Serialize(impl_->registry.Collect());
}

}  // namespace ordeal::host
