#include "tools/search/symptoms.h"

#include "checkers/simple/fault_times.h"
#include "controller/report/headline/headline.h"
#include "controller/report/node_names.h"
#include "controller/timeline/faults.h"

#include <fmt/format.h>

#include <algorithm>
#include <cctype>

namespace ordeal::search {
namespace {

using Kind = Symptom::Kind;

/// As the C library and the usual runtimes word the errors that a disk fault returns.
bool names_disk_error(std::string line) {
  for (char& c : line) c = static_cast<char>(std::tolower(static_cast<unsigned char>(c)));
  return std::ranges::any_of(std::array{"input/output error", "i/o error", "no space left", "enospc"},
                             [&](const char* words) { return line.find(words) != std::string::npos; });
}

bool is_of_service(const Finding& finding) {
  return finding.checker == "availability" || finding.checker == "health";
}

struct SymptomFinder {
  void find() {
    for (const report::FaultRecord& fault : report::faults_of(result.history)) {
      if (fault.exited.as_map() == nullptr) continue;
      for (const auto& [node, said] : *fault.exited.as_map()) {
        const std::string words = said.as_string() != nullptr ? *said.as_string() : "";
        if (names_disk_error(words))
          add({Kind::kStop, fault.shape, "", fault.asked - load_start, {}, parse_node_name(node), words});
      }
    }
    if (result.verdict.verdict != report::RunVerdict::kInvalid) return;
    const std::vector<NodeEnd> ends = crashes(result.history);
    for (const NodeEnd& end : ends) add_crash(end);
    const std::vector<Finding>& findings = result.verdict.findings;
    const auto is_invalid = [](const Finding& each) { return each.verdict == Verdict::kInvalid; };
    for (const Finding& finding : findings) {
      // The monitor of the load sees what a checker then tells better. A node that has crashed does not
      // serve.
      const bool is_told = finding.checker == "live"
                               ? std::ranges::count_if(findings, is_invalid) > (ends.empty() ? 1 : 2)
                               : is_of_service(finding) && !ends.empty();
      if (!is_invalid(finding) || is_told) continue;
      add_finding(finding);
      // A headline tells of one witness, and the others may show other anomalies.
      Finding single = finding;
      for (std::size_t i = 0; i < finding.witnesses.size() && !is_of_service(finding); ++i) {
        single.witnesses = {finding.witnesses[i]};
        add_finding(single);
      }
    }
  }

  void add(Symptom symptom) {
    const auto is_same = [&](const Symptom& each) {
      return each.kind == symptom.kind && each.name == symptom.name && each.words == symptom.words &&
             each.label() == symptom.label() &&
             (each.since == symptom.since || (!each.has_rounds && !symptom.has_rounds));
    };
    symptom.says = report::with_node_names(symptom.says, result.info.node_names);
    if (std::ranges::none_of(symptoms, is_same)) symptoms.push_back(std::move(symptom));
  }

  void add_crash(const NodeEnd& end) {
    const std::string says = fmt::format("{} exited unexpectedly with {}.", end.node, end.how);
    const Duration at = result.history.time(end.position) - load_start;
    Symptom crash{Kind::kCrash, "crash", says, at, {}, parse_node_name(end.node), end.words};
    if (const auto name = result.info.crashes.find(std::to_string(end.position));
        name != result.info.crashes.end())
      crash.stack = name->second;
    // A container's last words are not told apart from its other output.
    for (const OddLine& line : record.odd_lines) {
      if (line.quote.node == crash.node && crash.words.empty()) crash.words = line.quote.text;
    }
    add(std::move(crash));
  }

  void add_finding(const Finding& finding) {
    const HistoryTable& history = result.history;
    const report::Headline headline =
        report::make_headline(history, {finding}, result.info.leaders, result.info.nodes);
    const bool is_logged = finding.checker == "logs" || finding.checker == "assertions";
    const Kind kind = is_of_service(finding) ? Kind::kOutage : is_logged ? Kind::kLogLine : Kind::kAnswer;
    const Duration at = headline.time ? *headline.time - load_start : record.load;
    const std::string name = headline.kind.empty() ? "violation" : headline.kind;
    Symptom symptom{kind, name, headline.text, at, {}, headline.node};
    for (const std::size_t position : headline.operations) {
      if (position < history.size() && kind == Kind::kAnswer)
        symptom.since = std::min(symptom.since.value_or(at), history.time(position) - load_start);
    }
    // Where the checker does not say which operation was first, any trial may be to blame.
    if (kind != Kind::kOutage && headline.operations.size() < 2 && at >= record.load)
      symptom.since = symptom.since.value_or(Duration());
    const bool is_placed = kind == Kind::kAnswer && !finding.witnesses.empty() &&
                           add_by_rounds(finding, headline.witness.value_or(0), symptom);
    if (!is_placed) add(std::move(symptom));
  }

  /// One symptom for each round that the verdict blames for such an anomaly, and for each range of rounds
  /// without such a one. False: `told` is not among them.
  bool add_by_rounds(const Finding& finding, std::size_t witness, const Symptom& told) {
    const std::string& code = finding.witnesses.at(witness).anomaly;
    const std::vector<report::RoundResult>& rounds = result.verdict.rounds;
    const Duration at = told.at + load_start;
    std::vector<report::RoundAnomaly> found;
    for (const report::RoundResult& round : rounds) {
      // What is only an example stands for one witness, which may be another.
      std::ranges::copy_if(round.anomalies, std::back_inserter(found), [&](const report::RoundAnomaly& each) {
        return each.code == code && each.last_round == round.number &&
               (each.exact || (at >= round.began && at <= round.ended));
      });
    }
    std::uint32_t covered = 0;
    for (const report::RoundAnomaly& each : found) {
      const report::RoundResult& round = rounds.at(each.last_round - 1);
      const bool is_wide = each.first_round < each.last_round;
      const auto is_within = [&](const auto& other) {
        return other.first_round == other.last_round && other.last_round == each.last_round;
      };
      if (is_wide && (each.first_round <= covered || std::ranges::any_of(found, is_within))) continue;
      covered = each.last_round;
      Symptom symptom = told;
      symptom.has_rounds = each.exact;
      symptom.since = rounds.at(each.first_round - 1).began - load_start;
      symptom.at = std::min(each.exact ? round.healed : at, round.ended - milliseconds(1)) - load_start;
      if (found.size() > 1 && !is_wide)
        symptom.says = fmt::format("In round {} ({}), {}.", round.number, round.fault, round.why);
      add(std::move(symptom));
    }
    // A write that was made before the first fault may still be its victim, but a wrong answer is not.
    return !found.empty() && (at >= rounds.front().began || finding.checker == "footprints");
  }

  const campaign::RunResult& result;
  const Record& record;
  const Duration load_start;
  std::vector<Symptom> symptoms = {};
};

}  // namespace

std::vector<Symptom> find_symptoms(const campaign::RunResult& result, const Record& record,
                                   Duration load_start) {
  SymptomFinder finder{result, record, load_start};
  finder.find();
  return std::move(finder.symptoms);
}

}  // namespace ordeal::search
