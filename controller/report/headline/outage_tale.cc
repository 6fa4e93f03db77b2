#include "controller/report/headline/outage_tale.h"

#include "controller/report/encode.h"
#include "controller/report/wording.h"

#include <fmt/format.h>

#include <algorithm>

namespace ordeal::report {
namespace {

/// "1.02 s after the last fault (power n3)", or what stands for it.
std::string fault_before_crash(const std::vector<FaultRecord>& faults, std::uint32_t nodes, Duration at) {
  const FaultRecord* last = nullptr;
  for (const FaultRecord& fault : faults) {
    const bool later = last == nullptr || std::min(fault.to(at), at) >= std::min(last->to(at), at);
    if (fault.began && fault.asked <= at && later) last = &fault;
  }
  if (last == nullptr) return "before any fault was injected";
  const std::string targets = describe_targets(*last, nodes);
  const std::string fault =
      fmt::format("({}{})", printable(last->kind), targets.empty() ? "" : " " + targets);
  if (last->to(at) >= at) return "during a fault " + fault;
  return fmt::format("{} after the last fault {}", length_words(at - last->to(at)), fault);
}

OutageTale tell_crash(const Crash& crash, const std::vector<FaultRecord>& faults, std::uint32_t nodes) {
  return {.kind = "crash",
          .text = fmt::format("{} exited unexpectedly with {}, {}", node_name(crash.node),
                              printable(crash.how), fault_before_crash(faults, nodes, crash.at)),
          .at = crash.at,
          .node = crash.node,
          .anomaly = "crashed"};
}

/// "after the last fault (kill n4) was over, ", or what stands for it.
std::string after_fault(const std::vector<FaultRecord>& faults, std::uint32_t nodes, Duration at) {
  const FaultRecord* last = nullptr;
  for (const FaultRecord& fault : faults) {
    if (fault.began && fault.ended && fault.asked <= at && (last == nullptr || fault.to(at) >= last->to(at)))
      last = &fault;
  }
  if (last == nullptr) return "although no fault was active, ";
  const std::string targets = describe_targets(*last, nodes);
  return fmt::format("after the last fault ({}{}) was healed, ", printable(last->kind),
                     targets.empty() ? "" : " " + targets);
}

OutageTale tell_silence(const Outage& outage, const std::vector<FaultRecord>& faults, std::uint32_t nodes) {
  const bool struck_again =
      std::ranges::any_of(faults, [&](const FaultRecord& fault) { return fault.asked >= outage.time.to; });
  std::string text =
      fmt::format("{}no request was served for {}{}", after_fault(faults, nodes, outage.time.from),
                  length_words(outage.time.length()),
                  outage.answered ? ""
                  : struck_again  ? ", until the next fault"
                                  : ", until the run ended");
  if (!outage.told.empty()) text += fmt::format(". The clients' error was {}", printable(outage.told));
  return {.kind = outage.answered ? "long outage" : "no recovery",
          .text = std::move(text),
          .at = outage.time.from,
          .node = kNoNode,
          .anomaly = "recovery-too-long"};
}

}  // namespace

std::optional<OutageTale> tell_outage(const Outages& outages, const std::vector<FaultRecord>& faults,
                                      std::uint32_t nodes) {
  const auto crash = std::ranges::min_element(outages.crashes, {}, &Crash::at);
  const auto silence =
      std::ranges::min_element(outages.outages, {}, [](const Outage& outage) { return outage.time.from; });
  const bool crashed = crash != outages.crashes.end();
  if (silence == outages.outages.end())
    return crashed ? std::optional(tell_crash(*crash, faults, nodes)) : std::nullopt;
  if (crashed && crash->at <= silence->time.to) return tell_crash(*crash, faults, nodes);
  return tell_silence(*silence, faults, nodes);
}

}  // namespace ordeal::report
