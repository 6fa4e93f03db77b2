#include "nemesis/agent/request_resets.h"

#include "nemesis/agent/chain.h"
#include "nemesis/agent/family.h"
#include "nemesis/agent/sockets.h"
#include "os/clocks.h"

#include <fmt/format.h>
#include <boost/json/value.hpp>

#include <algorithm>
#include <array>

namespace ordeal::agent {
namespace {

constexpr const char* kResetChain = "ORDEAL_REQUESTS";
constexpr const char* kResetShare = "share_ppm";
constexpr std::string_view kCarriesData = "--tcp-flags PSH PSH";
constexpr std::array kHealthRequests = {"GET /health", "GET /livez", "GET /readyz", "GET /v1/status"};

ChainSet reset_chains() {
  return {"filter", {{kResetChain, "INPUT"}}};
}

}  // namespace

void RequestResets::Counts::add(const ListedChain& chain) {
  for (const auto& [text, packets] : chain.listed) {
    if (text.find(kCarriesData) != std::string::npos)
      (text.ends_with("-j RETURN") ? passed : reset) += packets;
  }
}

boost::json::object RequestResets::read(std::string_view, JsonObject& body) const {
  return {{kResetShare, body.integer(kResetShare, 1, 1'000'000)}};
}

std::vector<std::string> RequestResets::request_matches() const {
  if (!node_) return {fmt::format("-p tcp -m tcp {}", kCarriesData)};
  std::vector<std::string> matches;
  // Ignored: a node that is down has no ports. The next renewal looks again.
  const Result<ProcessRef> replica = node_->find_replica();
  if (!replica) return matches;
  for (const std::uint16_t port : tcp_ports_of(family_of(*replica)))
    matches.push_back(fmt::format("-p tcp -m tcp --dport {} {}", port, kCarriesData));
  return matches;
}

std::vector<std::string> RequestResets::rules(Family family, MonotonicTime deadline) const {
  std::vector<std::string> texts;
  const auto spare = [&](const std::string& match) { texts.push_back(match + " -j RETURN"); };
  spare("-i lo");
  spare("-p tcp --dport " + agent_port_);
  for (const auto& [node, addresses] : peers_) {
    if (clients_.contains(node)) continue;
    for (const std::string& address : addresses.of(family)) spare("-s " + address);
  }
  for (const char* request : kHealthRequests)
    spare(fmt::format(R"(-m string --algo kmp --to 128 --string "{}")", request));
  const std::string expiry = expiry_match(stop_second(deadline, os::now()));
  for (const std::string& match : request_matches()) {
    for (const WantedFault& fault : wanted_) {
      const double share = static_cast<double>(fault.number_or(kResetShare, 0)) / 1e6;
      texts.push_back(
          fmt::format("{}{} -m statistic --mode random --probability {} -j REJECT --reject-with tcp-reset",
                      match, expiry, share));
    }
    spare(match);  // counts those that pass
  }
  return texts;
}

Status RequestResets::set(const std::vector<WantedFault>& faults, const Guard& guard) {
  const UndoNote note{"rules", last_deadline(faults), /*lasting=*/true};
  if (faults.empty()) {
    if (wanted_.empty()) return {};
    if (Status undone = undo(note.what); !undone) return undone;
    wanted_.clear();
    counted_before_ = {};
    return guard({});
  }
  wanted_ = faults;
  if (Status guarded = guard(note); !guarded) return guarded;
  for (const Family family : families_) {
    const auto before = reset_chains().write(family, {{kResetChain, rules(family, note.deadline)}});
    if (!before)
      return Error{ErrorCode::kUnsupported,
                   "resets need the kernel's string and statistic matches and its REJECT target: " +
                       before.error().message};
    counted_before_.add(before->at(kResetChain));
  }
  return {};
}

Result<std::map<std::string, FaultSeen>> RequestResets::observe() {
  std::map<std::string, FaultSeen> seen;
  if (wanted_.empty()) return seen;
  Counts all = counted_before_;
  bool jumped_to = true;
  for (const Family family : families_) {
    const auto listing = reset_chains().read(family);
    if (!listing) return listing.error();
    jumped_to = jumped_to && listing->at(kResetChain).jumps > 0;
    all.add(listing->at(kResetChain));
  }
  Status in_force;
  if (all.reset == 0)
    in_force =
        Error{ErrorCode::kInternal, "no request has been reset yet. Check that a client uses this node"};
  if (!jumped_to) in_force = Error{ErrorCode::kInternal, "the rule that resets requests is gone"};
  for (const WantedFault& fault : wanted_)
    seen[fault.id] = {in_force, {{"requests", all.passed + all.reset}, {"reset", all.reset}}};
  return seen;
}

Status RequestResets::undo(std::string_view what) const {
  return what.empty() ? Status() : reset_chains().remove(families_);
}

}  // namespace ordeal::agent
