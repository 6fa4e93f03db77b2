#include "tools/ticks/explain.h"

#include "checkers/detail_members.h"
#include "checkers/formats/json_text.h"
#include "common/user_text.h"
#include "controller/player/cues.h"
#include "controller/store/machine.h"
#include "controller/store/store.h"
#include "os/clocks.h"
#include "os/files.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>

namespace ordeal::ticks {
namespace {

constexpr std::size_t kMessageWordsMax = 130;
constexpr std::size_t kFactBytesMax = 400;
constexpr std::size_t kEntriesShown = 5;

/// JSON without its quotes.
std::string words_of(const Value& value) {
  std::string text = value.as_string() != nullptr ? *value.as_string() : print_json(value);
  std::erase(text, '"');
  return text;
}

std::int64_t integer_in(const Value& map, std::string_view name) {
  return std::clamp<std::int64_t>(detail_number(map, name), 0, INT32_MAX);
}

bool is_log_of_terms(const Value* log) {
  return log != nullptr && log->as_list() != nullptr &&
         std::ranges::all_of(*log->as_list(),
                             [](const Value& entry) { return entry.find("term") != nullptr; });
}

std::string message_words(const Message& message) {
  std::string text = message.type;
  if (const Value* term = message.body.find("term")) text += " term=" + words_of(*term);
  for (const auto& [name, value] : *message.body.as_map()) {
    if (name == "type" || name == "term" || name == "msg_id" || name == "in_reply_to") continue;
    if (name != "entries" || !is_log_of_terms(&value)) {
      text += fmt::format(" {}={}", name, words_of(value));
      continue;
    }
    std::vector<std::int64_t> terms;
    for (const Value& entry : *value.as_list()) terms.push_back(integer_in(entry, "term"));
    text += terms.empty() ? " entries=[]" : fmt::format(" entries=[of term {}]", fmt::join(terms, ","));
  }
  return terminal_text(text, kMessageWordsMax);
}

std::string operation_words(const Op& op) {
  return fmt::format("{}{}{}", op.f, op.key.is_nil() ? "" : " key " + words_of(op.key),
                     op.value.is_nil() ? "" : (op.f == "write" ? " = " : " ") + words_of(op.value));
}

std::string entry_words(const Value& entry) {
  const Value* op = entry.find("op");
  if (op == nullptr || op->is_nil()) return "no-op";
  const auto member = [&](std::string_view name) {
    return op->find(name) != nullptr ? words_of(*op->find(name)) : "";
  };
  if (member("type") == "write") return fmt::format("{}={}", member("key"), member("value"));
  if (member("type") == "cas") return fmt::format("{}: {}→{}", member("key"), member("from"), member("to"));
  return member("type") == "read" ? "read " + member("key") : words_of(*op);
}

std::string crash_words(const Turn& turn) {
  const View& view = turn.before_crash;
  if (view.actions.empty()) return turn.step.node + " crashes after this step, and restarts";
  const auto list = [](const std::vector<std::string>& actions) {
    return terminal_text(fmt::format("{}", fmt::join(actions, ", ")), 200);
  };
  return fmt::format("{} {}, and crashes{}. It restarts", turn.step.node, list(view.actions),
                     view.prevented.empty() ? "" : " before it " + list(view.prevented));
}

/// The entries that a node has replaced or cut off, and not put into a snapshot. Empty if there are none.
std::string dropped_words(const std::string& node, const Value& before, const Value& after) {
  if (!is_log_of_terms(before.find("log")) || !is_log_of_terms(after.find("log"))) return "";
  const Value::List& old = *before.find("log")->as_list();
  const Value::List& log = *after.find("log")->as_list();
  std::vector<std::string> dropped;
  for (std::size_t i = 1; i < old.size(); ++i) {
    const std::int64_t index = integer_in(before, "log_start") + static_cast<std::int64_t>(i);
    const std::int64_t place = index - integer_in(after, "log_start");
    const std::int64_t term = integer_in(old[i], "term");
    if (place > 0 && (place >= std::ssize(log) || integer_in(log[place], "term") != term))
      dropped.push_back(fmt::format("#{} of term {} ({})", index, term, entry_words(old[i])));
  }
  if (dropped.empty()) return "";
  return terminal_text(fmt::format("{} drops from its log {}", node, fmt::join(dropped, ", ")), 200);
}

std::string stored_json(const View::Stored& stored) {
  std::vector<std::string> pairs;
  for (const auto& [key, value] : stored)
    pairs.push_back(fmt::format("[{},{}]", player::json_text(key, 60), player::json_text(value)));
  return fmt::format("[[{}]]", fmt::join(pairs, ","));
}

std::string cause_of(const Run& run, const Turn& turn) {
  const Step& step = turn.step;
  if (turn.message) {
    const std::string words = message_words(run.messages[*turn.message]);
    if (step.verb == Verb::kDrop) return fmt::format("{} -> {} is lost: {}", step.from, step.node, words);
    return fmt::format("{} -> {}{}: {}", step.from, step.node, turn.is_repeat ? " again" : "", words);
  }
  if (step.verb == Verb::kTimer)
    return fmt::format("{}'s {}timer fires", step.node,
                       turn.timer_name.empty() ? "" : terminal_text(turn.timer_name, 40) + " ");
  if (step.verb == Verb::kCrash) {
    return fmt::format("{} crashes and restarts{}", step.node,
                       turn.lost_writes.empty()
                           ? ""
                           : terminal_text(fmt::format(", and loses its unsynced write of {}",
                                                       fmt::join(turn.lost_writes, ", "))));
  }
  const Op& op = run.result.history[run.operations[turn.operation].invoke];
  return fmt::format("{} -> {}{}: {}", Clients::name_of(op.process), step.node,
                     step.verb == Verb::kRetry ? " again" : "", terminal_text(operation_words(op)));
}

std::string entries_json(const Value& state) {
  const Value::List& log = *state.find("log")->as_list();
  std::vector<std::string> entries;
  for (std::size_t i = log.size() - std::min(log.size(), kEntriesShown); i < log.size(); ++i) {
    const std::int64_t index = integer_in(state, "log_start") + static_cast<std::int64_t>(i);
    if (index == 0) continue;
    entries.push_back(fmt::format("[{},{},{},{}]", index, integer_in(log[i], "term"),
                                  player::json_text(i == 0 ? "snapshot" : entry_words(log[i])),
                                  index <= integer_in(state, "commit_index")));
  }
  return fmt::format("[[{}]]", fmt::join(entries, ","));
}

}  // namespace

std::vector<std::string> describe_turns(const Run& run) {
  std::vector<std::string> lines;
  std::map<std::string, Value> roles;
  std::map<std::string, Value> states;
  auto op = run.result.history.begin();
  for (const Turn& turn : run.turns) {
    const bool is_start = &turn == &run.turns.front();
    std::string line = is_start ? "" : cause_of(run, turn);
    if (turn.step.crash_after > 0) line += ". " + crash_words(turn);
    for (const auto& [node, view] : turn.views) {
      const std::string dropped = dropped_words(node, std::exchange(states[node], view.state), view.state);
      if (!dropped.empty()) line += ". " + dropped;
      const Value* role = view.state.find("role");
      if (role == nullptr || std::exchange(roles[node], *role) == *role) continue;
      line += fmt::format(". {} becomes {}", node, terminal_text(words_of(*role), 40));
      if (const Value* term = view.state.find("term"))
        line += " in term " + terminal_text(words_of(*term), 20);
    }
    for (; op != run.result.history.end() && op->time <= turn.time; ++op) {
      if (op->type == OpType::kInvoke) continue;
      line +=
          fmt::format(". {} gets {}", Clients::name_of(op->process),
                      terminal_text(op->type == OpType::kOk ? "ok: " + operation_words(*op) : op->error, 80));
    }
    if (!is_start) lines.push_back(std::move(line));
  }
  return lines;
}

std::string print_story(const Run& run) {
  const std::vector<std::string> lines = describe_turns(run);
  const std::size_t steps = run.schedule.steps.value().size();
  std::string text;
  for (std::size_t i = 0; i < steps; ++i) text += fmt::format("{:>3}. {}\n", i + 1, lines[i]);
  if (!run.has_healed) return text;
  return text + fmt::format("     {}{} steps without faults follow.\n",
                            run.schedule.setup.loses_messages() ? "The other messages are lost, and " : "",
                            lines.size() - steps);
}

report::ReportInput report_input(const Run& run) {
  const sim::SimResult& result = run.result;
  report::ReportInput input;
  input.history = result.history;
  input.findings = result.findings;
  input.summary = result.summary;
  if (result.outcome != sim::Outcome::kHistory && (result.bad() || input.findings.empty())) {
    // Without a workload, the invariants are the only check.
    Finding own{result.bad() ? result.kind : "invariants",
                result.bad() ? Verdict::kInvalid : Verdict::kValid,
                result.why,
                {},
                {}};
    own.summary = result.why.substr(0, result.why.find('\n'));
    own.anomaly = result.kind;
    own.details = Value::Map{{"time_ns", run.turns.back().time.ns()}};
    input.findings.insert(input.findings.begin(), std::move(own));
  }
  report::RunInfo& info = input.info;
  info.name = info.workload = run.schedule.setup.workload;
  info.seed = result.seed;
  info.environment = "sim";
  info.nodes = run.schedule.setup.nodes;
  return input;
}

std::string violation_of(const Run& run, const report::VerdictRecord& verdict) {
  if (run.result.outcome == sim::Outcome::kHistory) return verdict.headline.text;
  return run.result.bad() ? run.result.why : "";
}

void record_view(player::Recording& recording, Duration at, const std::string& node, const View& view,
                 Value& shown) {
  using player::json_text;
  const std::string dropped = dropped_words(node, std::exchange(shown, view.state), view.state);
  if (!dropped.empty()) recording.noted(at, node, dropped);
  Value::Map state =
      view.state.as_map() != nullptr ? *view.state.as_map() : Value::Map{{"state", view.state}};
  if (view.state.is_nil()) state.clear();
  std::string role;
  if (const auto member = state.extract("role")) role = words_of(member.mapped());
  recording.set(at, "role", node, fmt::format("[{}]", json_text(role, 40)));
  if (is_log_of_terms(view.state.find("log"))) {
    recording.set(at, "entries", node, entries_json(view.state), "[[]]");
    state.erase("log");
  }
  std::vector<std::string> facts;
  for (const auto& [name, value] : state) {
    facts.insert(name == "term" ? facts.begin() : facts.end(),
                 fmt::format("[{},{}]", json_text(name),
                             json_text(value == Value("") ? R"("")" : words_of(value), kFactBytesMax)));
  }
  recording.set(at, "disk", node, stored_json(view.disk), "[[]]");
  recording.set(at, "unsynced", node, stored_json(view.unsynced), "[[]]");
  recording.set(at, "forgotten", node, stored_json(view.lost), "[[]]");
  if (facts.empty()) facts.emplace_back(R"(["state","not shown"])");
  recording.set(at, "facts", node, fmt::format("[[{}]]", fmt::join(facts, ",")));
  recording.set(at, "timers", node,
                view.timer
                    ? fmt::format(R"([[[{},{},{},""]]])",
                                  json_text(view.timer_name.empty() ? "timer" : view.timer_name + " timer"),
                                  view.timer->ns(), std::max(view.timer_length, milliseconds(1)).ns())
                    : "[[]]");
  for (const std::string& line : view.log) recording.logged(at, node, line);
}

player::Recording record_run(const Run& run, const report::VerdictRecord& verdict) {
  const HistoryTable history(run.result.history);
  player::Violation violation = player::find_violation(history, verdict);
  if (run.result.outcome != sim::Outcome::kHistory && run.result.bad()) violation = {run.turns.back().time};
  const player::Cast cast{run.schedule.setup.node_names(), Clients::name_of};
  player::Recording recording(cast.nodes, player::choose_window(history, violation, std::nullopt));
  recording.step_by_instants();
  player::Cues cues(history, violation, cast, recording);
  const std::size_t healed_at = run.schedule.steps.value().size() + 1;
  std::size_t sent = 0;
  std::map<std::string, Value> states;
  for (std::size_t number = 0; number < run.turns.size(); ++number) {
    const Turn& turn = run.turns[number];
    if (number > 0) cues.play_until(turn.time - nanoseconds(1));
    if (turn.step.verb == Verb::kDrop) {
      recording.lost(turn.time, turn.message.value(), "dropped");
    } else if (turn.message && !turn.is_repeat) {
      recording.arrived(turn.time, *turn.message);
    } else if (number > 0 && turn.step.verb != Verb::kInvoke) {
      recording.noted(turn.time, turn.step.node, cause_of(run, turn));
    }
    cues.play_until(turn.time);
    if (turn.step.crash_after > 0) recording.noted(turn.time, turn.step.node, crash_words(turn));
    for (std::size_t i = 0; number == healed_at && run.schedule.setup.loses_messages() && i < sent; ++i) {
      if (run.messages[i].is_in_flight() && run.messages[i].crosses_network())
        recording.lost(turn.time, i, "the faults end");
    }
    for (; sent < run.messages.size() && run.messages[sent].turn == number; ++sent) {
      const Message& message = run.messages[sent];
      recording.sent(turn.time, sent, message.from, message.to, player::json_message(message.line));
    }
    for (const auto& [node, view] : turn.views) record_view(recording, turn.time, node, view, states[node]);
  }
  cues.play_until(Duration(INT64_MAX));
  return recording;
}

Result<std::filesystem::path> store_run(const Run& run, const std::filesystem::path& store,
                                        std::vector<std::string> command, std::vector<std::string> repeat) {
  report::ReportInput input = report_input(run);
  report::RunInfo& info = input.info;
  info.ended = info.started = os::now().wall;
  const Result<report::RunDirectory> folder = report::Store(store).create(info.name, info.started);
  if (!folder.ok()) return folder.error();
  const std::filesystem::path& path = folder->path();
  info.command = std::move(command);
  info.repeat = std::move(repeat);
  info.repeat.push_back(path / report::file_names::kSchedule);
  info.protocol = "program";
  info.versions = report::build_versions();
  info.machine = report::describe_machine();
  const report::VerdictRecord verdict = report::make_verdict(input);
  const std::string page = player::render_player(
      record_run(run, verdict),
      {info.name, violation_of(run, verdict), {}, std::string(to_text(verdict.verdict))});
  Result<report::HistoryWriter> history = folder->open_history();
  Status status = history.ok() ? history->append(run.result.history) : history.error();
  if (status.ok())
    status = os::replace_file(path / report::file_names::kSchedule,
                              print_schedule(run.schedule, describe_turns(run)), os::Durable::kNo);
  if (status.ok()) status = os::replace_file(path / player::kPlayerFile, page, os::Durable::kNo);
  if (status.ok()) status = folder->write_run_info(info);
  if (status.ok()) status = folder->write_verdict(verdict);
  if (!status.ok()) return status.error();
  input.files = {report::file_names::kHistory, report::file_names::kSchedule, player::kPlayerFile};
  const Result<std::string> html = report::render_report(input);
  status = html.ok() ? folder->write_report(*html) : html.error();
  return status.ok() ? Result(path) : status.error();
}

}  // namespace ordeal::ticks
