#include "controller/campaign/private_run.h"

#include "common/text_parts.h"
#include "controller/env/container/caretaker.h"
#include "controller/env/own_machine.h"

#include <fmt/format.h>

#include <poll.h>

namespace ordeal::campaign {
namespace {

constexpr int kCloseTries = 20;
constexpr int kCloseAgainMs = 100;

/// The nodes of a killed run may still write for a moment.
void close_after_kill(const env::SystemUnderTest& system, const std::filesystem::path& run) {
  for (int tries = 0; tries < kCloseTries; ++tries) {
    std::error_code ignored;  // Ignored: the next run sweeps what is left.
    if (!std::filesystem::exists(run / env::kWorkFolder, ignored)) return;
    ::poll(nullptr, 0, kCloseAgainMs);
    static_cast<void>(system.close_work_folder(run).ok());
  }
}

}  // namespace

bool hides_logs(const env::SystemUnderTest& system) {
  // A guest sends its logs to the host as they grow, which leaves some trace of a guest that hangs.
  return system.uses_work_folder() &&
         (os::variable(env::kGuestVariable).empty() || system.secrets().has_found());
}

std::string masked(const std::string& message, const env::Secrets& secrets) {
  return replace_all(secrets.mask(message), fmt::format("/{}/nodes/", env::kWorkFolder), "/nodes/");
}

Plan masked(Plan plan, const env::Secrets& secrets) {
  for (auto& [name, value] : plan.system.options) value = secrets.mask_setting(name, value);
  return plan;
}

std::vector<std::string> masked_command(std::vector<std::string> arguments, const Plan& plan,
                                        const env::Secrets& secrets) {
  for (std::string& argument : arguments) {
    for (const auto& [name, value] : plan.system.options) {
      if (secrets.mask_setting(name, value) != value)
        argument = replace_all(argument, fmt::format("{}={}", name, value),
                               fmt::format("{}={}", name, env::Secrets::kMask));
    }
    argument = secrets.mask_whole(argument);
  }
  return arguments;
}

std::vector<Op> HistoryMasks::mask(std::span<const Op> events, const env::Secrets& secrets) {
  std::vector<Op> copies;
  for (const Op& event : events) {
    Op& copy = copies.emplace_back(event);
    secrets.mask(copy);
    const bool data = copy.key != event.key || copy.value != event.value || copy.extra != event.extra;
    if (data || copy.error != event.error) originals_.emplace(events_, event);
    hides_data_ = hides_data_ || data;
    ++events_;
  }
  return copies;
}

Result<HistoryTable> HistoryMasks::unmask(const HistoryTable& stored) const {
  HistoryTable history;
  history.reserve(stored.size());
  for (std::size_t i = 0; i < stored.size(); ++i) {
    const auto original = originals_.find(i);
    const Status added = history.add(original == originals_.end() ? stored.op(i) : original->second);
    if (!added.ok()) return added.error();
  }
  return history;
}

Finding masked(Finding finding, const env::Secrets& secrets) {
  const auto mask = [&](std::string& text) { text = secrets.mask(text); };
  mask(finding.why);
  mask(finding.summary);
  secrets.mask_texts(finding.details);
  for (Unchecked& entry : finding.unchecked) mask(entry.text);
  for (Witness& witness : finding.witnesses) {
    secrets.mask_texts(witness.key);
    for (std::string* text : {&witness.state, &witness.why, &witness.summary}) mask(*text);
    for (WitnessStep& step : witness.longest) mask(step.text);
    for (WitnessStep& step : witness.stuck) mask(step.text);
    for (WitnessEdge& edge : witness.edges) secrets.mask_texts(edge.key);
  }
  return finding;
}

RunProgress masked(RunProgress progress, const env::Secrets& secrets) {
  if (progress.violation) secrets.mask(progress.violation->answer);
  return progress;
}

verdict::Decision masked(verdict::Decision decision, const env::Secrets& secrets) {
  for (Finding& finding : decision.findings) finding = masked(std::move(finding), secrets);
  for (VacuousReason& reason : decision.vacuous) reason.text = masked(reason.text, secrets);
  for (Unchecked& entry : decision.unchecked) entry.text = masked(entry.text, secrets);
  for (report::RoundResult& round : decision.rounds) {
    round.fault = masked(round.fault, secrets);
    round.name = masked(round.name, secrets);
    round.why = masked(round.why, secrets);
  }
  if (!decision.agreement.ok())
    decision.agreement = Error{ErrorCode::kInternal, masked(decision.agreement.error().message, secrets)};
  return decision;
}

struct WorkFolderGuard::Watch {
  std::filesystem::path run;
  env::docker::Caretaker caretaker;
};

WorkFolderGuard::WorkFolderGuard(Observer& next, const env::SystemUnderTest& system)
    : ForwardingObserver(next), system_(system) {}

WorkFolderGuard::~WorkFolderGuard() {
  if (watch_) close_after_kill(system_, watch_->run);
}

void WorkFolderGuard::started(const report::RunInfo& info, const std::filesystem::path& directory) {
  if (system_.uses_work_folder()) {
    watch_ = std::make_unique<Watch>();
    watch_->run = directory;
    watch_->caretaker = env::docker::Caretaker([&] { close_after_kill(system_, directory); });
  }
  ForwardingObserver::started(info, directory);
}

}  // namespace ordeal::campaign
