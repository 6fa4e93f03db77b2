#include "nemesis/agent/trace/target_tracer.h"

#include "nemesis/agent/calls/call_faults.h"
#include "nemesis/agent/family.h"
#include "nemesis/agent/replica_faults.h"
#include "nemesis/agent/trace/vdso.h"
#include "os/clocks.h"

#include <algorithm>

namespace ordeal::agent {

std::vector<FaultKind> TargetTracer::kinds(const Status& possible) {
  return {{kClockKind,
           {kTracedClockShapes.begin(), kTracedClockShapes.end()},
           possible ? VdsoClock::possible() : possible},
          {"disk", {"slow"}, possible},
          {"cpu", {}, possible}};
}

bool TargetTracer::has_kind(std::string_view kind) {
  return std::ranges::contains(kinds({}), kind, &FaultKind::name);
}

boost::json::object TargetTracer::read(std::string_view kind, JsonObject& body) {
  if (kind == "cpu") return read_cpu(body);
  boost::json::object members = kind == kClockKind ? read_clock(body) : read_disk_fault(body);
  if (members.contains("rate_ppm"))
    body.refuse("the clock of --target-pid can jump, but cannot change its rate");
  // A failing call could damage data that is not Ordeal's.
  if (kind != kClockKind && members.size() > members.count("sync_delay_us") + members.count("seed"))
    body.refuse("the disk of --target-pid takes only sync_delay_us");
  return members;
}

Result<ShimRecord*> TargetTracer::record() {
  if (record_) return &*record_;
  auto opened = ShimRecord::open(path_);
  if (!opened) return opened.error();
  return &record_.emplace(*std::move(opened));
}

Status TargetTracer::write(const std::vector<WantedFault>& faults) {
  const Result<ShimRecord*> opened = record();
  if (!opened) return opened.error();
  ShimRecord& record = **opened;
  record.set_clocks(wanted_clocks(faults), os::monotonic_now());
  // The agent does not know where the program keeps its data, so every file is slow.
  record.set_disk(wanted_disk(faults), "/");
  shim::Cpu cpu{.share_ppm = least_share(faults)};
  for (const WantedFault& fault : faults) {
    if (fault.body.kind == "cpu") cpu.until = std::max(cpu.until, fault.deadline.ns());
  }
  record.set_cpu(cpu);
  return {};
}

Status TargetTracer::set(const std::vector<WantedFault>& faults, bool is_suspended) {
  if (faults.empty() && is_healed_) return {};
  is_healed_ = false;
  const Result<ShimRecord*> opened = record();
  if (!opened) return opened.error();
  evidence_.follow(faults, (*opened)->look());
  if (const std::uint32_t share = least_share(faults); std::exchange(share_, share) != share)
    (*opened)->forget_throttling();
  if (!faults.empty() && !is_suspended) {
    const Status written = write(faults);
    return written ? tracer_.start(target_, path_) : written;
  }
  if (Status written = write({}); !written) return written;
  tracer_.stop();
  if (is_suspended) return {};
  Status restored = restore_clocks();
  is_healed_ = restored.ok();
  return restored;
}

FaultSeen TargetTracer::look(const WantedFault& fault) {
  const Result<ShimRecord*> opened = record();
  if (!opened) return {opened.error(), {}};
  if (fault.body.kind == "cpu") return throttling_seen((*opened)->throttling());
  return evidence_.look(fault, (*opened)->look(), {target_, [](const ProcessRef&) { return true; }});
}

Status TargetTracer::restore_clocks() {
  const auto has_our_code = [](const ProcessRef& process) {
    const Result<VdsoClock> clock = VdsoClock::find(process.pid);
    return clock && clock->is_replaced();
  };
  if (std::ranges::none_of(family_of(target_), has_our_code)) return {};
  // A tracer without faults restores what it finds, and ends.
  Status done = write({});
  if (done) done = tracer_.start(target_, path_);
  tracer_.stop();
  return done;
}

}  // namespace ordeal::agent
