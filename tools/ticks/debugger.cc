#include "tools/ticks/debugger.h"

#include "checkers/formats/json_text.h"
#include "common/quantity.h"
#include "common/yaml/fields.h"
#include "os/ed25519.h"
#include "tools/ticks/explain.h"
#include "tools/ticks/search.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>

namespace ordeal::ticks {
namespace {

using report::BrowseResponse;
using report::text_response;

constexpr std::size_t kBranchesMax = 10'000;
/// The page names its scripts in a policy of its own. Unlike a stored page, it may talk to this server.
constexpr const char* kDebuggerPolicy =
    "default-src 'none'; style-src 'unsafe-inline'; script-src 'unsafe-inline'; connect-src 'self'; base-uri "
    "'none'; "
    "form-action 'none'; frame-ancestors 'none'";

std::string make_token() {
  std::string token;
  for (const char byte : os::random_ed25519_seed().substr(0, 16))
    token += fmt::format("{:02x}", static_cast<unsigned char>(byte));
  return token;
}

/// Its time does not tell how much of a guess was right.
bool is_same_token(std::string_view a, std::string_view b) {
  unsigned differences = a.size() == b.size() ? 0 : 1;
  for (std::size_t i = 0; i < std::min(a.size(), b.size()); ++i)
    differences |= static_cast<unsigned char>(a[i] ^ b[i]);
  return differences == 0;
}

void set_header(BrowseResponse& response, const std::string& name, std::string value) {
  std::erase_if(response.headers, [&](const auto& header) { return header.first == name; });
  response.headers.emplace_back(name, std::move(value));
}

/// What assets/player_branches.js needs to name a step.
std::string branching_json(const Run& run) {
  Value::List messages;
  for (const Message& message : run.messages)
    messages.emplace_back(Value::List{message.type, static_cast<std::int64_t>(message.number)});
  Value::List examples;
  std::vector<Step> steps = example_operations(run.schedule.setup.workload);
  for (const Op& op : run.result.history) {
    if (run.schedule.setup.has_own_workload() && std::ranges::count(steps, op.f, &Step::type) == 0)
      steps.push_back({Verb::kInvoke, "", "", op.f, 0, op.key, op.value});
  }
  for (const Step& step : steps)
    examples.emplace_back(Value::List{step.type, step.key.is_nil() ? "" : print_json(step.key),
                                      step.value.is_nil() ? "" : print_json(step.value)});
  Value::Map operations;
  for (std::size_t i = 0; i < run.operations.size(); ++i)
    operations[fmt::format("o{}", run.operations[i].invoke)] = static_cast<std::int64_t>(i + 1);
  return print_json(Value::Map{{"messages", std::move(messages)},
                               {"examples", std::move(examples)},
                               {"operations", std::move(operations)}});
}

BrowseResponse page_of(const Run& run, std::uint64_t number) {
  const report::VerdictRecord verdict = report::make_verdict(report_input(run));
  player::Caption caption{fmt::format("{}, branch {}", run.schedule.setup.workload, number),
                          violation_of(run, verdict)};
  if (!run.result.bad())
    caption.notes.emplace_back(run.has_healed ? fmt::format("This run is {}.", to_text(verdict.verdict))
                                              : "No violation so far.");
  if (run.skipped > 0) caption.notes.push_back(fmt::format("Steps that no longer apply: {}.", run.skipped));
  caption.branching = branching_json(run);
  BrowseResponse response = text_response(200, player::render_player(record_run(run, verdict), caption));
  set_header(response, "Content-Type", "text/html; charset=utf-8");
  set_header(response, "Content-Security-Policy", kDebuggerPolicy);
  return response;
}

}  // namespace

Debugger::Debugger(const Program& program, Schedule schedule)
    : program_(program), token_(make_token()), branches_{{std::move(schedule)}} {}

std::string Debugger::path() const {
  return fmt::format("{}/{}/0", report::kDebugRoute, token_);
}

/// In new processes, so that a script that was edited meanwhile shows its new behaviour.
Result<Run> Debugger::replay(const Branch& branch) const {
  return Simulator(program_, branch.schedule.setup)
      .run(branch.schedule.seed.value_or(1), branch.schedule.steps, {.heals = branch.heals, .debug = true});
}

BrowseResponse Debugger::handle(const report::BrowseRequest& request) {
  const std::vector<std::string> parts =
      report::split_path(request.target).value_or(std::vector<std::string>());
  if (parts.size() < 3 || !is_same_token(parts[1], token_))
    return text_response(403, "wrong token. Open the link that `ordeal serve` printed\n");
  const bool posts = request.method == "POST";
  if ((posts || !request.origin.empty()) && request.origin != "http://" + request.host)
    return text_response(403, "only the debugger's own page may ask this\n");
  if (!posts && request.method != "GET") return text_response(405, "only GET and POST are served here\n");
  const Result<std::uint64_t> number = parse_whole_number(parts[2]);
  const bool wants_file = parts.size() == 4 && parts[3] == report::file_names::kSchedule && !posts;
  if (!number.ok() || *number >= branches_.size() || (parts.size() > 3 && !wants_file))
    return text_response(404, "there is no such branch\n");
  const Result<Run> run = replay(branches_[*number]);
  if (!run.ok()) return text_response(500, run.error().message + "\n");
  if (posts) return branch_from(*run, request.body);
  if (!wants_file) return page_of(*run, *number);
  BrowseResponse response = text_response(200, print_schedule(run->schedule, describe_turns(*run)));
  set_header(response, "Content-Disposition", fmt::format("attachment; filename=branch-{}.yaml", *number));
  return response;
}

BrowseResponse Debugger::branch_from(const Run& run, const std::string& body) {
  if (branches_.size() >= kBranchesMax)
    return text_response(507, "there are too many branches. Start the server again\n");
  const Setup& setup = run.schedule.setup;
  Result<Branch> branch = yaml::read_document(load_yaml_map(body, "request"), [&](const YamlNode& root) {
    std::size_t after = 0;
    std::optional<Step> step;
    yaml::read_map(
        root, "",
        {yaml::integer_field("after", after), yaml::value_field("step", step, read_step, std::cref(setup))});
    std::vector<Step> steps;
    for (std::size_t i = 1; i <= after && i < run.turns.size(); ++i) steps.push_back(run.turns[i].step);
    if (step) steps.push_back(*step);
    return Branch{{setup, run.schedule.seed, std::move(steps)}, !step};
  });
  if (!branch.ok()) return text_response(400, branch.error().message + "\n");
  const Result<Run> tried = replay(*branch);
  if (!tried.ok()) return text_response(500, tried.error().message + "\n");
  if (tried->schedule.steps.value().size() < branch->schedule.steps.value().size()) {
    return text_response(409, tried->skipped > 0
                                  ? "That step cannot happen here.\n"
                                  : "The run has failed by then. Branch from an earlier step.\n");
  }
  branches_.push_back(*std::move(branch));
  return text_response(200, std::to_string(branches_.size() - 1));
}

}  // namespace ordeal::ticks
