#include "tools/learn/variables.h"

#include "checkers/driver/driver.h"
#include "checkers/driver/models.h"
#include "checkers/formats/jsonl.h"
#include "checkers/minimise.h"
#include "common/history.h"
#include "common/text_parts.h"
#include "tools/learn/sample.h"
#include "tools/learn/shrunk_plan.h"

#include <fmt/format.h>

namespace ordeal::learn {
namespace {

std::string fact_text(const Value& value) {
  return value.as_string() != nullptr ? *value.as_string() : to_full_text(value);
}

/// The writes to the key of the offending operation.
void add_writes(const History& history, const Operation& offender, Variables& facts) {
  const Op& answer = history[*offender.complete];
  for (const Operation& other : pair_operations(history)) {
    const Op& asked = history[other.invoke];
    if (!other.complete || asked.key != answer.key || asked.value.is_nil()) continue;
    const Op& outcome = history[*other.complete];
    if (outcome.type != OpType::kOk || *other.complete >= *offender.complete) continue;
    if (*other.complete > offender.invoke) {
      facts["overlapping"].push_back(fact_text(asked.value));
    } else if (outcome.version > answer.version) {
      facts["missed"].push_back(fact_text(asked.value));
    }
  }
}

/// Empty unless the history is not linearizable.
std::string minimised_text(const HistoryTable& history, const Value& key) {
  const Result<std::unique_ptr<Checker>> checker = make_model_checker("register");
  CheckLimits limits;
  limits.threads = 1;
  Result<std::vector<KeyProof>> proofs = prove_history(history, **checker, limits);
  if (!proofs.ok()) return "";
  std::erase_if(*proofs, [&](const KeyProof& proof) { return proof.key != key; });
  return print_jsonl(minimise(history, *proofs));
}

/// The offending operation is the one whose answer the headline names.
Variables facts_of(const campaign::RunResult& run) {
  const report::Headline& headline = run.verdict.headline;
  const History history = run.history.to_history();
  Variables facts;
  for (const Operation& operation : pair_operations(history)) {
    if (!operation.complete) continue;
    const Op& asked = history[operation.invoke];
    const Op& answer = history[*operation.complete];
    if (answer.type != OpType::kOk || answer.time != headline.time || answer.key != headline.key) continue;
    facts["index"] = {std::to_string(answer.index), std::to_string(asked.index)};
    facts["process"] = {std::to_string(answer.process.value())};
    facts["node"] = {fmt::format("n{}", answer.node.value())};
    facts["leader"] = {fmt::format("n{}", headline.leader.value())};
    facts["key"] = {fact_text(answer.key)};
    facts["argument"] = {fact_text(asked.value)};
    facts["result"] = {fact_text(answer.value)};
    if (run.info.workload == "register") facts["minimised"] = {minimised_text(run.history, headline.key)};
    add_writes(history, operation, facts);
    break;
  }
  return facts;
}

}  // namespace

Result<Variables> variables_of(const Work& work) {
  Variables variables{{"seed", {std::to_string(work.seed)}},
                      {"last_seed", {std::to_string(work.seed + 999)}}};
  for (const Sample& sample : work.lesson->samples) {
    const Result<campaign::RunResult> run = run_sample(work, sample);
    if (!run.ok()) return run.error();
    for (auto& [name, values] : facts_of(*run)) variables[sample.name + "." + name] = std::move(values);
  }
  for (const Step& step : work.lesson->steps) {
    const auto* sweep_step = std::get_if<SweepStep>(&step.task);
    if (sweep_step == nullptr || sweep_step->shrunk_from.empty()) continue;
    const Result<std::string> plan = shrunk_solution(work, *sweep_step, variables);
    if (!plan.ok()) return plan.error();
    variables[std::filesystem::path(sweep_step->shrunk_from).stem().string() + ".shrunk"] = {*plan};
  }
  return variables;
}

std::string expand(std::string text, const Variables& variables) {
  for (const auto& [name, values] : variables)
    text = replace_all(std::move(text), std::string("{{").append(name).append("}}"), values.front());
  return text;
}

std::vector<std::string> expand_all(const std::string& text, const Variables& variables) {
  for (const auto& [name, values] : variables) {
    if (text == "{{" + name + "}}") return values;
  }
  return {expand(text, variables)};
}

}  // namespace ordeal::learn
