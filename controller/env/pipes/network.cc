#include "controller/env/pipes/network.h"

#include "checkers/formats/json_text.h"

#include <fmt/format.h>

#include <algorithm>
#include <tuple>
#include <utility>

namespace ordeal::env::pipes {
namespace {

constexpr auto kArrivesLater = [](const Message& a, const Message& b) {
  return std::tie(a.due, a.id) > std::tie(b.due, b.id);
};

void append_number(std::string& out, std::int64_t number) {
  const fmt::format_int digits(number);
  out.append(digits.data(), digits.size());
}

}  // namespace

Network::Network(const std::vector<std::string>& nodes, Latency latency, std::uint64_t seed,
                 std::uint64_t journal_bytes_max)
    : nodes_(static_cast<std::uint32_t>(nodes.size())),
      latency_(std::move(latency)),
      rng_(Rng(seed).split("network")),
      last_delayed_(nodes.size() * nodes.size()),
      journal_(fmt::format("{{\"format\":1,\"seed\":\"{}\",\"nodes\":{}}}\n", seed, nodes.size())),
      journal_room_(static_cast<std::int64_t>(journal_bytes_max)) {
  for (const std::string& node : nodes) add_client(node);
  for (const std::string_view service : kServiceNames) add_client(std::string(service));
}

Address Network::add_client(const std::string& name) {
  const auto [entry, is_new] = addresses_.try_emplace(name, static_cast<Address>(names_.size()));
  if (is_new) names_.push_back(name);
  return entry->second;
}

std::optional<Address> Network::find(std::string_view name) const {
  const auto entry = addresses_.find(name);
  return entry == addresses_.end() ? std::nullopt : std::optional(entry->second);
}

void Network::send(Duration now, Message message) {
  message.id = ++last_id_;
  Counts& counts = counts_of(message);
  ++counts.sent;
  message.due = &counts == &clients_ ? now : now + draw_latency();
  if (begin_line(now, "sent", message)) end_line("json", message.json);
  const int copies = impair(message);
  if (copies == 0) return lost(now, message, "message loss");
  for (int copy = 1; copy < copies; ++copy) enqueue(message);
  enqueue(std::move(message));
}

Duration Network::draw_latency() {
  const std::int64_t mean = latency_.mean.ns();
  if (mean == 0 || latency_.distribution == "constant") return latency_.mean;
  return Duration(latency_.distribution == "uniform" ? rng_.between(0, 2 * mean) : rng_.exponential(mean));
}

int Network::impair(Message& message) {
  int copies = 1;
  for (const auto& [id, fault] : active_) {
    if (fault.cuts || !affects(fault, message)) continue;
    const PacketFault& packets = fault.packets;
    const bool dropped = rng_.unit() * 100 < packets.loss;
    const bool doubled = rng_.unit() * 100 < packets.duplicates;
    const Duration delay = packets.delay + Duration(rng_.between(0, packets.jitter.ns()));
    if (dropped || doubled || delay > Duration()) ++records_[fault.record].affected;
    if (dropped) return 0;
    if (doubled) ++copies;
    message.due += delay;
    if (delay > Duration() && !packets.overtaking) {
      Duration& last = last_delayed_[link(message.from, message.to)];
      last = std::max(last, message.due);
    }
  }
  // Also once the delay has been removed, since messages that it holds are still ahead on the link.
  if (is_node(message.from) && is_node(message.to))
    message.due = std::max(message.due, last_delayed_[link(message.from, message.to)]);
  return copies;
}

void Network::enqueue(Message message) {
  bytes_ += bytes_of(message);
  queue_.push_back(std::move(message));
  std::push_heap(queue_.begin(), queue_.end(), kArrivesLater);
}

std::uint64_t Network::bytes_of(const Message& message) {
  return 2 * sizeof(Message) + message.kind.size() + message.json.size();  // A vector may be half empty.
}

std::optional<Duration> Network::next_due() const {
  return queue_.empty() ? std::nullopt : std::optional(queue_.front().due);
}

std::optional<Message> Network::take_due(Duration now) {
  while (!queue_.empty() && queue_.front().due <= now) {
    std::pop_heap(queue_.begin(), queue_.end(), kArrivesLater);
    Message message = std::move(queue_.back());
    queue_.pop_back();
    bytes_ -= bytes_of(message);
    late_ = std::max(late_, now - message.due);
    // As in Maelstrom, a partition acts when the message arrives.
    const auto cut = std::find_if(active_.begin(), active_.end(), [&](const auto& fault) {
      return fault.second.cuts && affects(fault.second, message);
    });
    if (cut == active_.end()) return message;
    ++records_[cut->second.record].affected;
    lost(now, message, "partition");
  }
  return std::nullopt;
}

void Network::arrived(Duration now, const Message& message) {
  ++counts_of(message).received;
  if (begin_line(now, "arrived", message)) end_line("", "");
}

void Network::lost(Duration now, const Message& message, std::string_view reason) {
  if (begin_line(now, "lost", message)) end_line("text", print_json(reason));
}

void Network::add_fault(Duration now, FaultId id, const FaultSpec& spec) {
  const auto* partition = std::get_if<PartitionFault>(&spec);
  const auto* packets = std::get_if<PacketFault>(&spec);
  if (partition == nullptr && packets == nullptr) return;
  LinkFault& fault = active_[id];
  fault.links.resize(last_delayed_.size());
  for (const Cut& cut : partition != nullptr ? partition->cuts : packets->links)
    fault.links[link(cut.from.value() - 1, cut.to.value() - 1)] = true;
  fault.cuts = partition != nullptr;
  if (packets != nullptr) fault.packets = *packets;
  fault.record = records_.size();
  records_.push_back({fault_kind(spec), now});
}

bool Network::affects(const LinkFault& fault, const Message& message) const {
  return is_node(message.from) && is_node(message.to) && fault.links[link(message.from, message.to)];
}

Network::Counts& Network::counts_of(const Message& message) {
  return is_client(message.from) || is_client(message.to) ? clients_ : servers_;
}

bool Network::begin_line(Duration now, std::string_view what, const Message& message) {
  if (journal_room_ < 0) return false;
  line_start_ = journal_.size();
  journal_ += "{\"time\":";
  append_number(journal_, now.ns());
  journal_.append(",\"what\":\"").append(what).append("\",\"message\":");
  append_number(journal_, static_cast<std::int64_t>(message.id));
  journal_.append(",\"from\":\"").append(names_[message.from]);
  journal_.append("\",\"to\":\"").append(names_[message.to]).append("\",\"kind\":");
  append_json_string(journal_, message.kind);
  return true;
}

void Network::end_line(std::string_view member, std::string_view json) {
  if (!member.empty()) journal_.append(",\"").append(member).append("\":").append(json);
  journal_ += "}\n";
  journal_room_ -= static_cast<std::int64_t>(journal_.size() - line_start_);
  if (journal_room_ < 0) journal_ += "{\"what\":\"cut\",\"text\":\"The file is full. The run went on.\"}\n";
}

Value::Map Network::summary() const {
  const auto counted = [](const Counts& counts) {
    return Value::Map{{"sent", counts.sent}, {"received", counts.received}};
  };
  Value::List faults;
  for (const FaultRecord& record : records_) {
    faults.emplace_back(
        Value::Map{{"kind", record.kind}, {"at_ns", record.at.ns()}, {"affected", record.affected}});
  }
  return {{"clients", counted(clients_)},
          {"servers", counted(servers_)},
          {"faults", std::move(faults)},
          {"late_ns", late_.ns()}};
}

}  // namespace ordeal::env::pipes
