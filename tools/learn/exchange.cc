#include "tools/learn/exchange.h"

#include "checkers/formats/json_text.h"
#include "common/user_text.h"
#include "controller/env/pipes/envelope.h"

#include <fmt/format.h>

namespace ordeal::learn::script {
namespace {

constexpr std::size_t kPrintedBytesMax = std::size_t{8} << 20;

/// `from` is the real sender. A node that forwards a request may leave the client in `src`.
Value flatten(const std::string& from, const std::string& line) {
  const Result<Value> whole = parse_json(line);
  if (!whole.ok() || whole->find("body")->as_map() == nullptr) {
    throw Failure{"protocol", fmt::format("{} printed a bad message ({}): {}", from,
                                          whole.ok() ? "its body is not an object" : whole.error().message,
                                          terminal_text(line))};
  }
  Value::Map message = *whole->find("body")->as_map();
  message["src"] = from;
  message["dest"] = *whole->find("dest");
  return message;
}

}  // namespace

Exchange::Exchange(const std::vector<std::string>& members, std::uint64_t seed)
    : recording(members), members_(members.begin(), members.end()), rng_(seed) {}

Value::Map Exchange::start(const std::string& name) {
  const bool ran = !admitted_.insert_or_assign(name, false).second;
  if (ran) recording.stopped(now(), name);
  Value::Map members = restart(name);
  if (ran) recording.started(now(), name);
  return members;
}

void Exchange::partition(std::set<std::string> side) {
  side_ = std::move(side);
  player::Recording::Links links;
  for (const std::string& from : members_) {
    for (const std::string& to : members_) {
      if (side_.contains(from) != side_.contains(to)) links.emplace_back(from, to);
    }
  }
  recording.cut(now(), links);
}

void Exchange::send(const std::string& src, const std::string& dest, const Value& body) {
  launch({0, src, dest, print_json(Value::Map{{"src", src}, {"dest", dest}, {"body", body}})});
}

void Exchange::repeat(const std::function<bool(const Value& message)>& is_wanted) {
  for (const Flight& flight : between_nodes_) {
    if (is_wanted(flatten(flight.from, flight.line))) launch(flight);
  }
}

void Exchange::launch(Flight flight) {
  flight.id = ++last_id_;
  recording.sent(now(), flight.id, flight.from, flight.to, player::json_message(flight.line));
  const Packets link = members_.contains(flight.from) && members_.contains(flight.to) ? packets : Packets();
  if (rng_.chance(link.loss, 100)) return recording.lost(now(), flight.id, "message loss");
  for (int copies = rng_.chance(link.duplicate, 100) ? 2 : 1; copies > 0; --copies)
    flights_.emplace(now() + link.delay + Duration(rng_.between(0, link.jitter.ns())), flight);
}

void Exchange::deliver(const Flight& flight) {
  const bool between_nodes = members_.contains(flight.from) && members_.contains(flight.to);
  if (between_nodes && side_.contains(flight.from) != side_.contains(flight.to))
    return recording.lost(now(), flight.id, "partition");
  const auto node = admitted_.find(flight.to);
  if (node != admitted_.end() && between_nodes && !node->second)
    return recording.lost(now(), flight.id, "the node was starting");
  if (node != admitted_.end()) return hand_over(flight);
  recording.arrived(now(), flight.id);
  if (between_nodes) on_delivered(flatten(flight.from, flight.line));
}

void Exchange::deliver_due() {
  while (!flights_.empty() && flights_.begin()->first <= now())
    deliver(flights_.extract(flights_.begin()).mapped());
}

std::optional<Duration> Exchange::next_arrival() const {
  return flights_.empty() ? std::nullopt : std::optional(flights_.begin()->first);
}

void Exchange::count_output(std::size_t bytes) {
  printed_bytes_ += bytes;
  if (printed_bytes_ <= kPrintedBytesMax) return;
  throw Failure{"flood",
                "Your nodes printed more than 8 MiB. Look for a loop that sends without waiting, or for a "
                "message that they pass back and forth."};
}

void Exchange::route(const std::string& name, const std::string& line) {
  const auto refuse = [&](const std::string& what) {
    return Failure{"protocol", fmt::format("{} printed {}.\nThe line: {}", name, what, terminal_text(line))};
  };
  const Result<env::pipes::Envelope> envelope = env::pipes::read_envelope(line);
  if (!envelope.ok()) throw refuse(envelope.error().message);
  if (!envelope->warning.empty()) throw refuse(std::string(envelope->warning));
  for (const std::string& party : {envelope->src, envelope->dest}) {
    if (!members_.contains(party) && !is_client_name(party))
      throw refuse("a message whose src or dest is neither a client nor one of the node_ids");
  }
  const Value message = flatten(name, envelope->json);
  const Flight flight{0, name, envelope->dest, envelope->json};
  if (members_.contains(flight.to)) between_nodes_.push_back(flight);
  launch(flight);
  on_printed(message);
}

}  // namespace ordeal::learn::script
