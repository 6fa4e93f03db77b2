#include "controller/report/headline/outage_tale.h"

#include "controller/report/headline/situation.h"
#include "controller/timeline/wording.h"

#include <fmt/format.h>

#include <algorithm>

namespace ordeal::report {
namespace {

std::vector<const FaultRecord*> faults_until(const std::vector<FaultRecord>& faults, Duration at) {
  std::vector<const FaultRecord*> before;
  for (const FaultRecord& fault : faults) {
    if (fault.may_have_begun() && fault.asked <= at) before.push_back(&fault);
  }
  return before;
}

/// "the last fault (kill n4)". Of several, none is named alone, since any of them may have done the damage.
std::string last_fault_words(const std::vector<const FaultRecord*>& faults, std::uint32_t nodes) {
  return fmt::format("the last {} ({})",
                     faults.size() == 1 ? "fault" : fmt::format("of {} faults", faults.size()),
                     list_faults(faults, nodes));
}

/// "1.02 s after the last fault (power n3)", or what stands for it.
std::string fault_before_crash(const std::vector<FaultRecord>& faults, std::uint32_t nodes, Duration at) {
  const std::vector<const FaultRecord*> before = faults_until(faults, at);
  if (before.empty()) return "before any fault was injected";
  std::vector<const FaultRecord*> active;
  std::vector<const FaultRecord*> over;
  Duration healed;
  for (const FaultRecord* fault : before) {
    (fault->to(at) >= at ? active : over).push_back(fault);
    healed = std::max(healed, fault->to(at));
  }
  if (active.empty())
    return fmt::format("{} after {}", length_words(at - healed), last_fault_words(over, nodes));
  return fmt::format("{}{}", during_faults(active, nodes),
                     over.empty() ? "" : ". " + tell_faults(over, nodes, "earlier "));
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
  std::vector<const FaultRecord*> healed = faults_until(faults, at);
  std::erase_if(healed, [](const FaultRecord* fault) { return !fault->ended && !fault->stop_answered; });
  if (healed.empty()) return "although no fault was active, ";
  return fmt::format("after {} was healed, ", last_fault_words(healed, nodes));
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
