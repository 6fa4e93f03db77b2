#include "nemesis/agent/capabilities.h"

#include "common/check.h"
#include "nemesis/agent/chain.h"
#include "nemesis/agent/command.h"
#include "nemesis/agent/links/packet_queue.h"
#include "nemesis/agent/proc.h"
#include "os/file_call_filter.h"

#include <fcntl.h>
#include <fmt/format.h>
#include <linux/capability.h>
#include <sched.h>
#include <unistd.h>
#include <boost/json/value.hpp>

#include <algorithm>
#include <cerrno>
#include <cstring>
#include <optional>
#include <thread>

namespace ordeal::agent {
namespace {

constexpr std::string_view kInstallIptables = "apt-get install iptables";
constexpr std::string_view kInstallTc = "apt-get install iproute2";

std::string kernel_option(std::string_view option) {
  return fmt::format("a kernel with {} (some distributions keep it in linux-modules-extra)", option);
}

Capability of_status(std::string_view name, const Status& status, std::string detail, std::string install) {
  if (status) return {std::string(name), true, std::move(detail), ""};
  return {std::string(name), false, status.error().message, std::move(install)};
}

std::string first_line(const std::string& text) {
  return text.substr(0, text.find('\n'));
}

Capability try_filter(Family family) {
  const std::string tool = family == Family::kIpv4 ? "iptables" : "ip6tables";
  const std::string_view name = filter_name(family);
  const auto version = run_command({tool, "--version"});
  if (!version) return {std::string(name), false, version.error().message, std::string(kInstallIptables)};
  const std::string source = family == Family::kIpv4 ? "192.0.2.1" : "2001:db8::1";
  return of_status(
      name,
      try_rules(family, {fmt::format("-s {} -m comment --comment {}trial -j DROP", source, kCommentPrefix)}),
      first_line(version->out), "root, or a user and network namespace of your own: unshare -Urnm");
}

/// Both families must take the rule, or none is trusted to expire.
Capability try_match(std::string_view name, std::string_view rule, std::string_view option, bool ipv6) {
  Status status = try_rules(Family::kIpv4, {std::string(rule)});
  if (status && ipv6) status = try_rules(Family::kIpv6, {std::string(rule)});
  return of_status(name, status, "the kernel accepts the rule", kernel_option(option));
}

Capability try_netem(bool scratch) {
  if (!scratch) return {"netem", false, "not tried: cannot create a temporary network namespace", ""};
  const auto added = run_command({"tc", "qdisc", "add", "dev", "lo", "root", "netem", "delay", "1ms"});
  if (added) return {"netem", true, "tc qdisc netem", ""};
  const bool missing = added.error().code == ErrorCode::kUnsupported;
  return {"netem", false, added.error().message,
          missing ? std::string(kInstallTc) : kernel_option("CONFIG_NET_SCH_NETEM")};
}

Capability find_ipv6() {
  if (access("/proc/net/if_inet6", F_OK) == 0) return {std::string(kIpv6), true, "the kernel has IPv6", ""};
  return {std::string(kIpv6), false, "the kernel has no IPv6, so partitions only need to block IPv4", ""};
}

Capability find_freezer() {
  if (access("/sys/fs/cgroup/cgroup.controllers", F_OK) == 0) {
    const bool writable = access("/sys/fs/cgroup/cgroup.procs", W_OK) == 0;
    return {"freezer", writable, writable ? "cgroup v2" : "cgroup v2 is mounted read-only here",
            writable ? "" : "a delegated cgroup"};
  }
  const bool writable = access("/sys/fs/cgroup/freezer/cgroup.procs", W_OK) == 0;
  return {"freezer", writable, writable ? "cgroup v1" : "no cgroup freezer is writable here",
          writable ? "" : "a delegated cgroup (optional, because pauses use SIGSTOP)"};
}

/// None: /proc is not mounted.
std::optional<bool> has_right(unsigned capability) {
  const auto status = read_small_file("/proc/self/status");
  const std::size_t at = status ? status->find("CapEff:") : std::string::npos;
  if (at == std::string::npos) return std::nullopt;
  return (std::stoull(status->substr(at + 7), nullptr, 16) >> capability & 1U) != 0;
}

Capability try_file_calls() {
  const std::string name(kFileCallFilter);
  if (const int error = os::try_file_call_filter(); error != 0)
    return {name, false, os::explain_filter_error(error), ""};
  if (has_right(CAP_SYS_PTRACE) != true)
    return {name, false, "without CAP_SYS_PTRACE, the agent cannot read a call's arguments",
            "CAP_SYS_PTRACE"};
  return {name, true, "seccomp user notification", ""};
}

/// Signals to processes of another user.
Capability find_signals() {
  const std::optional<bool> may_kill = has_right(CAP_KILL);
  if (!may_kill) return {"process_signals", false, "/proc is not mounted", "mount /proc"};
  if (*may_kill) return {"process_signals", true, "CAP_KILL", ""};
  return {"process_signals", false, "without CAP_KILL only processes of the same user can be signalled",
          "run as root or with CAP_KILL"};
}

Capabilities try_all(bool scratch, const std::string& why_no_scratch, bool filter_allowed) {
  Capabilities found;
  auto& all = found.all;
  all.push_back(
      {"scratch_namespace", scratch, scratch ? "a private network namespace" : why_no_scratch,
       scratch ? "" : "root, or kernel.unprivileged_userns_clone=1 and user.max_net_namespaces above 0"});
  all.push_back(find_ipv6());
  const std::string not_tried =
      "not tried: cannot create a temporary network namespace (" + why_no_scratch + ")";
  for (const Family family : kFamilies) {
    if (filter_allowed)
      all.push_back(try_filter(family));
    else
      all.push_back({std::string(filter_name(family)), false, not_tried, ""});
  }
  const bool ipv4 = found.has(kFilterIpv4);
  const bool ipv6 = found.has(kFilterIpv6);
  const auto match = [&](std::string_view name, std::string_view rule, std::string_view option) {
    if (ipv4)
      all.push_back(try_match(name, rule, option, ipv6));
    else
      all.push_back({std::string(name), false, "needs the packet filter", ""});
  };
  match(kKernelExpiry, "-m time --datestop 2030-01-01T00:00:00 -j DROP", "CONFIG_NETFILTER_XT_MATCH_TIME");
  match("statistic", "-m statistic --mode random --probability 0.5 -j DROP",
        "CONFIG_NETFILTER_XT_MATCH_STATISTIC");
  match(kPacketQueue, "-j NFQUEUE --queue-num 0 --queue-bypass", "CONFIG_NETFILTER_XT_TARGET_NFQUEUE");
  if (Capability& queue = all.back(); queue.available) {
    const auto opened = PacketQueue::open();
    queue = of_status(kPacketQueue, opened ? Status() : Status(opened.error()),
                      "the kernel accepts the rule and the queue",
                      kernel_option("CONFIG_NETFILTER_NETLINK_QUEUE"));
  }
  all.push_back(try_netem(scratch));
  all.push_back(find_signals());
  all.push_back(find_freezer());
  return found;
}

/// iptables-save succeeds for a table with native nftables rules, and says so only in a comment. Ordeal could
/// write to such a table, but could neither read its rules back nor find them again.
Status check_table_in_place(const std::string& table, const Capabilities& found) {
  for (const Family family : filtered_families(found)) {
    const auto listing = save_table(family, table);
    if (!listing) return listing.error();
    if (listing->find(fmt::format("# Table `{}' ", table)) != std::string::npos)
      return Error{ErrorCode::kUnsupported,
                   fmt::format("iptables cannot read the table {} of {}, which has native nftables rules",
                               table, to_text(family))};
  }
  return {};
}

/// In a scratch namespace. The NftFilter stays in use if it works.
Status try_nft_filter(bool ipv6) {
  constexpr std::string_view kRule =
      "-p tcp -m time --datestop 1970-01-01T00:00:00 -j REJECT --reject-with tcp-reset";
  Status status = Error{ErrorCode::kUnsupported, "cannot create a temporary network namespace"};
  use_nft_filter(true);
  std::thread([&] {
    if (unshare(CLONE_NEWNET) != 0) return;
    status = try_rules(Family::kIpv4, {std::string(kRule)});
    if (status && ipv6) status = try_rules(Family::kIpv6, {std::string(kRule)});
  }).join();
  use_nft_filter(status.ok());
  return status;
}

void revise(Capabilities& found, std::string_view name, const Status& status, const std::string& install) {
  *std::ranges::find(found.all, name, &Capability::name) = of_status(name, status, "nftables", install);
}

}  // namespace

bool Capabilities::has(std::string_view name) const {
  return at(name).available;
}

Status Capabilities::file_calls() const {
  const auto found = std::ranges::find(all, kFileCallFilter, &Capability::name);
  if (found != all.end() && found->available) return {};
  return Error{ErrorCode::kUnsupported, found == all.end() ? "it was not tried" : found->detail};
}

const Capability& Capabilities::at(std::string_view name) const {
  const auto found = std::ranges::find(all, name, &Capability::name);
  ORDEAL_CHECK(found != all.end());
  return *found;
}

std::vector<Family> filtered_families(const Capabilities& capabilities) {
  std::vector<Family> families;
  for (const Family family : kFamilies) {
    if (capabilities.has(filter_name(family))) families.push_back(family);
  }
  return families;
}

Capabilities find_capabilities(TryWhere where) {
  Capabilities found;
  // unshare() moves only the calling thread, and what it starts; the namespace ends with the thread.
  std::thread trial([&] {
    const bool scratch = unshare(CLONE_NEWNET) == 0;
    const std::string why = scratch ? "" : std::strerror(errno);
    found = try_all(scratch, why, scratch || where == TryWhere::kScratchOrPlace);
  });
  trial.join();
  found.all.push_back(try_file_calls());
  return found;
}

Capabilities find_machine_capabilities() {
  Capabilities found = find_capabilities(TryWhere::kScratchOnly);
  found.is_whole_machine = true;
  if (Status mangle = check_table_in_place("mangle", found); !mangle) revise(found, kPacketQueue, mangle, "");
  const Status readable = check_table_in_place("filter", found);
  if (readable && found.has(kKernelExpiry)) return found;
  const std::string why_not_iptables =
      readable ? found.at(found.has(kFilterIpv4) ? kKernelExpiry : kFilterIpv4).detail
               : readable.error().message;
  const bool ipv6 = found.has(kIpv6);
  Status nft = try_nft_filter(ipv6);
  found.uses_nft = nft.ok();
  if (!nft)
    nft = Error{ErrorCode::kUnsupported,
                fmt::format("{}. nftables cannot stand in: {}", why_not_iptables, nft.error().message)};
  const std::string install = "the package nftables";
  revise(found, kKernelExpiry, nft, install);
  // Packet faults still work then, because their rules let everything pass once the agent is gone.
  if (!nft && readable) return found;
  revise(found, kFilterIpv4, nft, install);
  if (ipv6) revise(found, kFilterIpv6, nft, install);
  if (!nft) revise(found, kPacketQueue, nft, install);
  return found;
}

Capabilities guest_capabilities() {
  Capabilities known;
  for (const std::string_view name :
       {kIpv6, kFilterIpv4, kFilterIpv6, kKernelExpiry, kFileCallFilter, kPacketQueue, kNetem})
    known.all.push_back({std::string(name), true, "the guest's kernel has it", ""});
  return known;
}

void enter_user_namespace() {
  const uid_t user = geteuid();
  const gid_t group = getegid();
  if (unshare(CLONE_NEWUSER) != 0) return;
  const auto write_map = [](const char* path, const std::string& text) {
    const os::Fd file(open(path, O_WRONLY | O_CLOEXEC));
    // Ignored: without a map the trials fail, and say so.
    static_cast<void>(write(file.get(), text.data(), text.size()) < 0);
  };
  write_map("/proc/self/setgroups", "deny");
  write_map("/proc/self/uid_map", fmt::format("0 {} 1", user));
  write_map("/proc/self/gid_map", fmt::format("0 {} 1", group));
}

boost::json::object to_json(const Capabilities& capabilities) {
  boost::json::object object;
  for (const Capability& capability : capabilities.all) {
    boost::json::object entry{{"available", capability.available}, {"detail", capability.detail}};
    if (!capability.install.empty()) entry["install"] = capability.install;
    object[capability.name] = std::move(entry);
  }
  return object;
}

}  // namespace ordeal::agent
