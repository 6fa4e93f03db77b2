#include "nemesis/faults/disk.h"

#include "nemesis/faults/targets.h"

#include "common/user_text.h"

#include <fmt/format.h>

namespace ordeal {
namespace {

/// A single bit may well hit a field that the node never reads.
constexpr std::int64_t kUsualBits = 8;

}  // namespace

bool damages_files(const FaultRequest& request) {
  const FaultTraits& fault = fault_traits(request.fault);
  return fault.kind == FaultKind::kDisk && fault.shape(request.shape).effect == FaultEffect::kStops;
}

bool needs_file_calls(const FaultRequest& request) {
  const FaultTraits& fault = fault_traits(request.fault);
  if (fault.kind == FaultKind::kPower) return !request.shape.empty();
  return fault.kind == FaultKind::kDisk && !damages_files(request) &&
         (!fault.shape(request.shape).is_simulated() || !request.files.empty() ||
          request.figures.contains(kShareKey) || request.figures.contains("calls"));
}

Status check_file_pattern(std::string_view pattern) {
  const std::string parts =
      fmt::format("/{}{}", pattern, pattern.size() > 1 && pattern.ends_with('/') ? "" : "/");
  const auto has = [&](std::string_view part) { return parts.find(part) != std::string::npos; };
  if (!has("//") && !has("/./") && !has("/../") && !has("{{")) return {};
  return invalid_argument(fmt::format(
      "'{}' is not a path within the node's data folder. Write it as in wal/*.log", terminal_text(pattern)));
}

Status check_files_and_lasting(const FaultRequest& request) {
  if (!damages_files(request) && request.lasting)
    return invalid_argument("only the disk shapes flip-bit, truncate, restore and delete take `lasting`");
  const FaultTraits& fault = fault_traits(request.fault);
  if (!request.files.empty() &&
      (fault.kind != FaultKind::kDisk || !fault.shape(request.shape).is_for_real_nodes()))
    return invalid_argument("only the disk shapes of real nodes take `files`");
  for (const std::string& pattern : request.files) {
    if (Status status = check_file_pattern(pattern); !status.ok()) return status;
  }
  return {};
}

std::vector<Figure> Disk::figures() const {
  const std::vector<std::string_view> of_calls = {"slow",  "full",        "sync-error",
                                                  "error", "short-write", "read-error"};
  return {share_figure(of_calls),
          {"calls", false, of_calls, 1, UINT32_MAX},
          {"delay", true, {"slow"}, microseconds(1).ns(), seconds(60).ns()},
          {"bits", false, {"flip-bit"}, 1, 1024},
          {"bytes", false, {"truncate"}, 1, UINT32_MAX}};
}

Status Disk::check(const FaultRequest& request, std::uint32_t nodes) const {
  return check_node_fault(request, nodes, shapes());
}

Result<FaultSpec> Disk::choose(const FaultRequest& request, const ClusterView& cluster, Rng& rng) const {
  auto nodes = choose_nodes(request, cluster, shapes(), rng);
  if (!nodes.ok()) return nodes.error();
  DiskFault fault;
  fault.nodes = std::move(nodes).value();
  if (request.shape == "slow") fault.delay = figure_or(request.figures, "delay", milliseconds(300));
  fault.full = request.shape == "full";
  fault.failing_sync = request.shape == "sync-error";
  fault.lies = request.shape == "lie";
  fault.unreadable = request.shape == "unreadable";
  fault.flipped_bit = request.shape == "flip-bit";
  fault.truncated = request.shape == "truncate";
  fault.restored = request.shape == "restore";
  fault.deleted = request.shape == "delete";
  fault.failing_calls = request.shape == "error";
  fault.short_writes = request.shape == "short-write";
  fault.failing_reads = request.shape == "read-error";
  fault.share = percent_or(request.figures, 0);
  fault.calls_max = static_cast<std::uint64_t>(figure_or(request.figures, "calls", 0));
  if (fault.share > 0) fault.seed = static_cast<std::uint32_t>(rng.next());
  fault.files = request.files;
  fault.bits = static_cast<std::uint32_t>(figure_or(request.figures, "bits", kUsualBits));
  fault.bytes = static_cast<std::uint64_t>(figure_or(request.figures, "bytes", 0));
  fault.lasting = fault.flipped_bit ? request.lasting : fault.damages_files();
  return FaultSpec(std::move(fault));
}

}  // namespace ordeal
