#include "controller/verdict/release/change_words.h"

#include "common/duration.h"
#include "common/user_text.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>

namespace ordeal::verdict {
namespace {

constexpr const char* kUncheckedRequests = "change-requests";
constexpr const char* kUncheckedService = "change-service";

std::string change_noun(const FaultRecord& change) {
  const FaultKind kind = change.traits().kind;
  if (kind == FaultKind::kEvict) return "eviction";
  return kind == FaultKind::kScale ? "scaling" : change.kind;
}

/// An example is "lost 4 of 310 requests on kept connections through the Service (ERROR), and ...".
std::string loss_words(const ChangeRequests& requests) {
  using Way = ChangeLoss::Way;
  std::vector<std::string> parts;
  for (const auto& [way, words] :
       {std::pair(Way::kNewConnection, " on new connections through the Service"),
        {Way::kKeptConnection, " on kept connections through the Service"},
        {Way::kLateEndpoints, " that followed the endpoints, as an ingress controller does"}}) {
    const auto first = std::ranges::find(requests.lost, way, &ChangeLoss::way);
    if (first == requests.lost.end()) continue;
    std::size_t count = 0;
    for (const ChangeLoss& loss : requests.lost) count += loss.way == way ? loss.count : 0;
    parts.push_back(fmt::format("{} of {}{} ({})", count, plural(requests.sent.at(way), "request"), words,
                                terminal_text(first->error, 100)));
  }
  // Only the losses of the plan's load have a row of the history.
  const bool is_service_whole =
      requests.sent.at(Way::kNewConnection) > 0 &&
      std::ranges::all_of(requests.lost, [](const ChangeLoss& loss) { return loss.row.has_value(); });
  return fmt::format("lost {}{}", fmt::join(parts, ", and "),
                     is_service_whole ? ", but none through the Service" : "");
}

/// Adds to a list in the finding's details those lines that it lacks.
void add_lines(const char* member, const std::vector<std::string>& lines, Finding& finding) {
  if (finding.details.is_nil()) finding.details = Value::Map();
  Value::List& all = *finding.details.as_map()->try_emplace(member, Value::List()).first->second.as_list();
  for (const std::string& line : lines) {
    if (std::ranges::count(all, Value(line)) == 0) all.emplace_back(line);
  }
}

}  // namespace

ChangeWords::ChangeWords(const FaultRecord& change)
    : change_(change),
      name_(fmt::format("the {} of {}", change_noun(change), terminal_text(change.change->workloads, 200))) {}

std::string ChangeWords::failure(bool is_rejected) const {
  const char* how = is_rejected ? "was rejected" : "did not end";
  if (change_.change->outcome == "blocked") how = "is blocked for good";
  return fmt::format("{} {}: {}", name_, how, terminal_text(change_.change->problem, 600));
}

std::string ChangeWords::absence() const {
  return fmt::format("{} left no pod ready for {:.1f}s", name_,
                     milliseconds(change_.change->away_ms).seconds());
}

std::string ChangeWords::silence(const SilentService& service, Duration limit) const {
  const std::string name = terminal_text(service.name, 200);
  if (service.withdrawn)
    return fmt::format("whether clients find the new address, because {} withdrew the Service {}", name_,
                       name);
  return fmt::format("after {}, the Service {} served no new connection for {} ({})", name_, name,
                     print_duration(limit), terminal_text(service.error, 200));
}

std::string ChangeWords::beginning(const ChangeLoss* first_loss) const {
  std::string text = fmt::format("it began at {:.1f}s", change_.asked.seconds());
  if (first_loss != nullptr)
    text += fmt::format(", and lost the first at {:.1f}s", (change_.asked + first_loss->ended).seconds());
  return text;
}

std::string ChangeWords::losses(const ChangeRequests& requests) const {
  return fmt::format("{} at {:.1f}s {}", name_, change_.asked.seconds(), loss_words(requests));
}

std::string ChangeWords::uncounted_losses(const ChangeRequests& requests) {
  return "not a violation: it " + loss_words(requests);
}

std::string ChangeWords::failures_in_stall() const {
  return "requests failed during " + name_;
}

Unchecked ChangeWords::no_replacement() {
  return {kUncheckedRequests, fmt::format("the replacement of pods, because {}", kNoWorkloadChanged)};
}

Unchecked ChangeWords::end_by_operator() const {
  return {"change-end",
          "whether its operator moves a pod off a drained machine, since " + failure(/*is_rejected=*/false)};
}

Unchecked ChangeWords::all_requests(std::string_view why) const {
  return {kUncheckedRequests, fmt::format("the requests during {}, because {}", name_, why)};
}

Unchecked ChangeWords::without_service() const {
  return all_requests("no Service is known to lead there");
}

Unchecked ChangeWords::mixed_workloads() const {
  return all_requests(
      "not all of its workloads are rolling Deployments with enough replicas. To make a lost request "
      "fail the run, add `expect: {lossless: true}`");
}

Unchecked ChangeWords::all_in_other_faults() const {
  return all_requests("all met another fault");
}

Unchecked ChangeWords::failed_requests(std::size_t count, std::string_view why) const {
  return {kUncheckedRequests,
          fmt::format("{} that failed during {}, because {}", plural(count, "request"), name_, why)};
}

Unchecked ChangeWords::usual_failures(std::size_t count) const {
  return failed_requests(count, "some also do without it");
}

Unchecked ChangeWords::stalled_failures(std::size_t count) const {
  return failed_requests(count, "Ordeal itself was stalled");
}

Unchecked ChangeWords::no_service_load(const std::string& why) const {
  return {kUncheckedService,
          fmt::format("requests through the Service itself and on kept connections during {}, because {}",
                      name_, terminal_text(why, 400))};
}

Unchecked ChangeWords::only_connections() {
  return {kUncheckedService,
          "requests through the Service during planned changes, except that it accepts connections. For "
          "more, Ordeal needs the option `path`, with the HTTP check or with `commands`"};
}

Unchecked ChangeWords::not_process_one() const {
  return {"change-process",
          fmt::format("how the program stops as process 1 during {}, because other faults needed Ordeal's "
                      "supervisor. Give the planned change a round or a plan of its own",
                      name_)};
}

std::string totals_words(const ChangeTotals& totals) {
  constexpr std::size_t kAbsencesMax = 3;
  std::string text = fmt::format("{} of {} ended", totals.changes - totals.unended,
                                 plural(totals.changes, "planned change"));
  if (totals.lossless > 0)
    text += fmt::format(", and the {} that had to lose no request lost none", totals.lossless);
  for (std::size_t i = 0; i < std::min(totals.absences.size(), kAbsencesMax); ++i)
    text += (i == 0 ? ", but " : "; ") + totals.absences[i];
  return text;
}

void add_explained(Witness witness, const Explanation& explanation, Finding& finding) {
  std::vector<std::string> hints;
  for (const std::string& cause : explanation.causes) {
    if (!cause.empty()) hints.push_back("the usual cause is " + cause);
  }
  if (!explanation.advice.empty()) hints.push_back(explanation.advice);
  const std::vector<std::string>& events = explanation.events;
  witness.why = witness.summary;
  if (!events.empty()) witness.why += fmt::format(". Events: {}", fmt::join(events, "; "));
  for (const std::string& hint : hints) witness.why += ". Hint: " + hint;
  add_lines("hints", hints, finding);
  if (finding.witnesses.empty()) {
    finding.why = witness.summary;
    // Only the first violation lists its events, because later ones would say the same about other pods.
    if (!events.empty()) add_lines("events", events, finding);
  }
  finding.witnesses.push_back(std::move(witness));
}

void add_hinted(Witness witness, const std::string& hint, Finding& finding) {
  add_explained(std::move(witness), {.events = {}, .causes = {hint}}, finding);
}

}  // namespace ordeal::verdict
