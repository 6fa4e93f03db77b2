#include "nemesis/agent/request_resets.h"

#include "nemesis/agent/command.h"
#include "nemesis/agent/family.h"
#include "nemesis/agent/packet_filter.h"
#include "nemesis/agent/sockets.h"
#include "os/clocks.h"

#include <fmt/chrono.h>
#include <fmt/format.h>
#include <boost/json/value.hpp>

#include <algorithm>
#include <array>
#include <cstdlib>
#include <sstream>

namespace ordeal::agent {
namespace {

constexpr std::string_view kResetChain = "ORDEAL_REQUESTS";
constexpr const char* kResetShare = "share_percent";
constexpr const char* kFineResetShare = "share_ppm";
constexpr std::string_view kCarriesData = "--tcp-flags PSH PSH";
constexpr std::array kHealthRequests = {"GET /health", "GET /livez", "GET /readyz", "GET /v1/status"};

struct ResetChain {
  bool present = false;
  bool jumped_to = false;
  std::uint64_t passed = 0;
  std::uint64_t reset = 0;
};

Result<ResetChain> read_reset_chain(Family family) {
  const auto listing =
      run_command({family == Family::kIpv4 ? "iptables-save" : "ip6tables-save", "-c", "-t", "filter"});
  if (!listing) return listing.error();
  ResetChain chain;
  std::istringstream lines(listing->out);
  for (std::string line; std::getline(lines, line);) {
    const auto has = [&](std::string_view part) { return line.find(part) != std::string::npos; };
    if (!has(kResetChain)) continue;
    chain.present = true;
    if (has("-A INPUT ")) chain.jumped_to = true;
    // A rule begins with [packets:bytes].
    if (has(kCarriesData))
      (has("-j REJECT") ? chain.reset : chain.passed) += std::strtoull(line.c_str() + 1, nullptr, 10);
  }
  return chain;
}

Status remove_reset_chain(Family family) {
  const auto chain = read_reset_chain(family);
  if (!chain) return chain.error();
  if (!chain->present) return {};
  const std::string jump = chain->jumped_to ? fmt::format("-D INPUT -j {}\n", kResetChain) : "";
  return restore_chain(family, fmt::format("*filter\n{0}-F {1}\n-X {1}\nCOMMIT\n", jump, kResetChain));
}

}  // namespace

Result<boost::json::object> RequestResets::read(std::string_view, JsonObject& body) const {
  const bool is_fine = body.has(kFineResetShare);
  const char* const name = is_fine ? kFineResetShare : kResetShare;
  const auto share = body.integer(name, 1, is_fine ? 1'000'000 : 100);
  if (!share) return share.error();
  return boost::json::object{{name, *share}};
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

std::string RequestResets::rules(Family family, MonotonicTime deadline) const {
  std::string text;
  const auto spare = [&](std::string_view match) {
    text += fmt::format("-A {} {} -j RETURN\n", kResetChain, match);
  };
  spare("-i lo");
  spare("-p tcp --dport " + agent_port_);
  for (const auto& [node, addresses] : peers_) {
    if (clients_.contains(node)) continue;
    for (const std::string& address : addresses.of(family)) spare("-s " + address);
  }
  for (const char* request : kHealthRequests)
    spare(fmt::format(R"(-m string --algo kmp --to 128 --string "{}")", request));
  const Now now = os::now();
  const std::time_t stop = stop_second((now.wall + (deadline - now.monotonic)).ns());
  for (const std::string& match : request_matches()) {
    for (const WantedFault& fault : wanted_) {
      const auto& given = *fault.body.members.begin();
      const double share =
          static_cast<double>(given.value().get_int64()) / (given.key() == kResetShare ? 1e2 : 1e6);
      text += fmt::format(
          "-A {} {} -m time --datestop {:%Y-%m-%dT%H:%M:%S} -m statistic --mode random --probability {} -j "
          "REJECT --reject-with tcp-reset\n",
          kResetChain, match, fmt::gmtime(stop), share);
    }
    spare(match);  // counts those that pass
  }
  return text;
}

Status RequestResets::set(const std::vector<WantedFault>& faults, const Guard& guard) {
  UndoNote note{"rules", {}, /*lasting=*/true};
  if (faults.empty()) {
    if (wanted_.empty()) return {};
    if (Status undone = undo(note.what); !undone) return undone;
    wanted_.clear();
    passed_ = reset_ = 0;
    return guard({});
  }
  wanted_ = faults;
  for (const WantedFault& fault : faults) note.deadline = std::max(note.deadline, fault.deadline);
  if (Status guarded = guard(note); !guarded) return guarded;
  for (const Family family : families_) {
    const auto before = read_reset_chain(family);
    if (!before) return before.error();
    const std::string jump = before->jumped_to ? "" : fmt::format("-I INPUT 1 -j {}\n", kResetChain);
    const Status written = restore_chain(
        family,
        fmt::format("*filter\n:{} - [0:0]\n{}{}COMMIT\n", kResetChain, jump, rules(family, note.deadline)));
    if (!written)
      return Error{ErrorCode::kUnsupported,
                   "resets need the kernel's string and statistic matches and its REJECT target: " +
                       written.error().message};
    passed_ += before->passed;
    reset_ += before->reset;
  }
  return {};
}

Result<std::map<std::string, FaultSeen>> RequestResets::observe() {
  std::map<std::string, FaultSeen> seen;
  if (wanted_.empty()) return seen;
  ResetChain all{true, true, passed_, reset_};
  for (const Family family : families_) {
    const auto chain = read_reset_chain(family);
    if (!chain) return chain.error();
    all.jumped_to = all.jumped_to && chain->jumped_to;
    all.passed += chain->passed;
    all.reset += chain->reset;
  }
  Status in_force;
  if (all.reset == 0)
    in_force =
        Error{ErrorCode::kInternal, "no request has been reset yet. Check that a client uses this node"};
  if (!all.jumped_to) in_force = Error{ErrorCode::kInternal, "the rule that resets requests is gone"};
  for (const WantedFault& fault : wanted_)
    seen[fault.id] = {in_force, {{"requests", all.passed + all.reset}, {"reset", all.reset}}};
  return seen;
}

Status RequestResets::undo(std::string_view what) const {
  Status all;  // One family that fails must not leave the other struck.
  if (what.empty()) return all;
  for (const Family family : families_) {
    if (Status removed = remove_reset_chain(family); !removed && all) all = removed;
  }
  return all;
}

}  // namespace ordeal::agent
