#include "controller/maelstrom/story.h"

#include "checkers/formats/json_text.h"
#include "checkers/simple/finding_builder.h"
#include "common/user_text.h"
#include "controller/clients/maelstrom_client.h"
#include "controller/maelstrom/carriers.h"
#include "controller/maelstrom/journal.h"
#include "controller/plan/maelstrom_rules.h"
#include "controller/report/headline/subject.h"
#include "controller/store/store.h"
#include "controller/timeline/faults.h"
#include "controller/timeline/wording.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <cctype>
#include <charconv>
#include <fstream>
#include <functional>
#include <map>
#include <set>

namespace ordeal::maelstrom {
namespace {

constexpr std::size_t kFlightsMax = 40;

// --- The journal ------------------------------------------------------------------------------------------

/// A line `sent`, before anything of it is copied or parsed.
struct Sent {
  Duration time;
  std::string_view from;
  std::string_view to;
  std::string_view json;
};

enum class Choice : std::uint8_t { kSkip, kKeep, kOffending, kEnough };

struct Chosen {
  std::vector<Flight> flights;  ///< in the order of sending
  bool whole = false;           ///< the journal covers the run and was read to its end
};

/// Without the members that number messages. Nil if it cannot be read.
Value payload_in(std::string_view json) {
  const Result<Value> message = parse_json(json);
  Value body = message.ok() && message->find("body") != nullptr ? *message->find("body") : Value();
  if (Value::Map* members = body.as_map()) {
    members->erase("msg_id");
    members->erase("in_reply_to");
  }
  return body;
}

std::string label_of(std::string_view json) {
  constexpr std::size_t kBytesMax = 300;
  Value body = payload_in(json);
  const Value* type = body.find("type");
  if (type == nullptr || type->as_string() == nullptr) return terminal_text(json, kBytesMax);
  const std::string kind = *type->as_string();
  body.as_map()->erase("type");
  return terminal_text(body.as_map()->empty() ? kind : kind + " " + print_json(body), kBytesMax);
}

/// Asks `choose` about each message, from the first at or after byte `start`, until it has had enough.
Chosen choose_flights(const std::filesystem::path& run, const std::function<Choice(const Sent&)>& choose,
                      std::uintmax_t start = 0) {
  std::ifstream file(run / report::file_names::kMessages);
  std::string line;
  std::getline(file.seekg(static_cast<std::streamoff>(start)), line);  // the header, or the rest of a line
  Chosen chosen{{}, file.good()};
  std::map<std::int64_t, std::size_t> open;  // by the message's number
  bool enough = false;
  for (std::uint64_t number = 0; !(enough && open.empty()) && std::getline(file, line); ++number) {
    const std::string_view what = word_after(line, "\"what\":\"");
    const Moment moment{number, Duration(number_after(line, "\"time\":"))};
    const std::int64_t id = number_after(line, "\"message\":");
    if (what == "cut") chosen.whole = false;
    if (const auto flight = open.find(id); flight != open.end()) {
      chosen.flights[flight->second].ended = moment;
      if (what == "lost") chosen.flights[flight->second].lost = word_after(line, ",\"text\":\"");
      open.erase(flight);
    }
    if (what != "sent" || enough) continue;
    const std::string_view rest = after(line, ",\"json\":");
    const Sent sent{moment.time, word_after(line, "\"from\":\""), word_after(line, "\"to\":\""),
                    rest.substr(0, rest.size() - 1)};
    const Choice choice = choose(sent);
    enough = choice == Choice::kEnough;
    if (choice == Choice::kSkip || enough) continue;
    open[id] = chosen.flights.size();
    chosen.flights.push_back({std::string(sent.from), std::string(sent.to), label_of(sent.json), moment});
    chosen.flights.back().offending = choice == Choice::kOffending;
  }
  chosen.whole = chosen.whole && !enough;
  return chosen;
}

bool is_with_client(const Sent& sent) {
  return is_client_name(sent.from) || is_client_name(sent.to);
}

/// When an operation was open, and under which name its client sent.
struct Span {
  Span(const HistoryTable& history, const OperationRow& operation, const Plan& plan)
      : client(maelstrom_client_name(plan, history.process(operation.invoke))),
        from(history.time(operation.invoke)),
        to(history.time(operation.completed() ? operation.complete : history.size() - 1)) {}

  [[nodiscard]] bool covers(const Sent& sent) const { return from <= sent.time && sent.time <= to; }
  [[nodiscard]] bool owns(const Sent& sent) const {
    return covers(sent) && (sent.from == client || sent.to == client);
  }

  std::string client;
  Duration from;
  Duration to;
};

std::string seconds_text(Duration time) {
  return fmt::format("{:.2f} s", time.seconds());
}

std::string node_asked(const HistoryTable& history, const OperationRow& operation, const Plan& plan) {
  return maelstrom_node_names(plan)[history.node(operation.invoke).value() - 1];
}

// --- A missing element ------------------------------------------------------------------------------------

struct Missing {
  OperationRow add;
  OperationRow read;
  std::uint64_t count = 0;  ///< of elements that this read lacks
};

std::optional<Missing> find_missing(const HistoryTable& history, std::optional<std::size_t> wanted) {
  std::vector<OperationRow> operations = history.operations();
  std::erase_if(operations,
                [&](const OperationRow& each) { return outcome_of(history, each) != OpType::kOk; });
  for (auto read = operations.rbegin(); read != operations.rend(); ++read) {
    if (!history.extra(read->invoke, "final")) continue;
    const Value result = result_of(history, *read);
    const std::set<Value> elements(result.as_list()->begin(), result.as_list()->end());
    std::optional<Missing> missing;
    for (const OperationRow& add : operations) {
      if (history.f_text(add.invoke) == "read" || elements.contains(argument_of(history, add))) continue;
      if (!missing) missing = Missing{add, *read};
      if (add.invoke == wanted) missing->add = add;
      ++missing->count;
    }
    if (missing && (!wanted || missing->add.invoke == wanted)) return missing;
  }
  return wanted ? find_missing(history, std::nullopt) : std::nullopt;
}

/// None if the nodes sent each other nothing that the journal has.
std::optional<std::set<std::string>> find_carriers(const std::filesystem::path& run,
                                                   const HistoryTable& history) {
  std::map<std::int64_t, Duration> added;
  for (const OperationRow& add : history.operations()) {
    const Value element = argument_of(history, add);
    if (element.as_int() != nullptr) added.emplace(*element.as_int(), history.time(add.invoke));
  }
  CarrierSearch search(std::move(added));
  bool any = false;
  choose_flights(run, [&](const Sent& sent) {
    any = any || !is_with_client(sent);
    if (!is_with_client(sent)) search.observe(sent.time, payload_in(sent.json));
    return Choice::kSkip;
  });
  return any ? std::optional(search.carriers()) : std::nullopt;
}

/// `7 in "message" or "batch"`.
std::string element_in(const std::string& element, const std::set<std::string>& members) {
  return fmt::format("{} in \"{}\"", element,
                     terminal_text(fmt::format("{}", fmt::join(members, "\" or \""))));
}

/// What the journal says of the element's way to `reader`, as sentences with a space before each. Sets
/// `known` to when the element last reached that node. `element` says where the messages have it.
std::string trace_element(const Chosen& chosen, const std::string& element, const std::string& reader,
                          std::optional<Duration>& known) {
  const Flight* arrived = nullptr;
  const Flight* dropped = nullptr;
  std::uint64_t drops = 0;
  bool spread = false;
  bool under_way = false;
  for (const Flight& flight : chosen.flights) {
    if (is_client_name(flight.from) || is_client_name(flight.to)) continue;
    spread = true;
    if (flight.to != reader) continue;
    under_way = under_way || !flight.ended;
    if (flight.ended) (flight.lost.empty() ? arrived : dropped) = &flight;
    if (!flight.lost.empty()) ++drops;
  }
  if (arrived != nullptr) {
    known = arrived->ended->time;
    return fmt::format(" A message from {} with {} reached {} at {}.", arrived->from, element, reader,
                       seconds_text(*known));
  }
  if (!chosen.whole || known) return "";
  if (under_way) return fmt::format(" A message to {} with {} was still under way.", reader, element);
  if (dropped != nullptr) {
    const std::string which =
        drops == 1
            ? fmt::format("the only message to {} with {} was dropped", reader, element)
            : fmt::format("all {} messages to {} with {} were dropped, the last", drops, reader, element);
    return fmt::format(" Before that read, {} at {} ({}).", which, seconds_text(dropped->ended->time),
                       dropped->lost);
  }
  return fmt::format(" Before that read, no message {} had {}.", spread ? "to " + reader : "between nodes",
                     element);
}

std::string tell_kill(const HistoryTable& history, NodeId node, Duration since, const std::string& name) {
  for (const report::FaultRecord& fault : report::faults_of(history)) {
    if (fault.traits().kind != FaultKind::kKill || fault.from() < since ||
        std::ranges::count(fault.nodes, node) == 0)
      continue;
    return fmt::format(
        " {} was killed at {} and lost its memory. Keep the data in the folder $ORDEAL_DATA, or "
        "fetch it from other nodes after init.",
        name, seconds_text(fault.from()));
  }
  return "";
}

/// Keeps the first and the last few of the messages between nodes to the reader.
void thin_out(std::vector<Flight>& flights, const std::string& reader) {
  constexpr std::ptrdiff_t kAtEachEnd = 4;
  const auto is_attempt = [&](const Flight& flight) {
    return flight.to == reader && !is_client_name(flight.from);
  };
  const std::ptrdiff_t attempts = std::ranges::count_if(flights, is_attempt);
  std::ptrdiff_t seen = 0;
  std::vector<Flight> kept;
  for (Flight& flight : flights) {
    if (is_attempt(flight)) ++seen;
    if (!is_attempt(flight) || seen <= kAtEachEnd || seen > attempts - kAtEachEnd)
      kept.push_back(std::move(flight));
  }
  flights = std::move(kept);
}

// --- Other violations -------------------------------------------------------------------------------------

/// Empty unless the offending read went to seq-kv and the final reads differ.
std::string hint_at_stale_read(const HistoryTable& history, const std::vector<Flight>& flights) {
  std::set<Value> sums;
  for (const OperationRow& read : history.operations()) {
    if (history.extra(read.invoke, "final") && outcome_of(history, read) == OpType::kOk)
      sums.insert(result_of(history, read));
  }
  if (sums.size() < 2 || std::ranges::count(flights, "seq-kv", &Flight::from) == 0) return "";
  return " The final reads differ, and the node asked seq-kv, which may answer a read from an older state.";
}

/// Requires: `send` is a kafka send that succeeded.
std::string tell_unseen(const HistoryTable& history, const OperationRow& send, const Plan& plan) {
  const Value steps = result_of(history, send);
  const Value::List& step = *steps.as_list()->front().as_list();
  const Value::List& record = *step[2].as_list();
  std::string failed;
  for (const OperationRow& poll : history.operations()) {
    if (failed.empty() && history.extra(poll.invoke, "final") && outcome_of(history, poll) != OpType::kOk)
      failed = " " + explain_miss(history, poll, plan);
  }
  return fmt::format(
      "{} acknowledged message {} of key {} with offset {} at {}, but no poll returned it. The final polls "
      "asked for everything from offset 0 on.{}",
      node_asked(history, send, plan), print_json(record[1]), print_json(step[1]), print_json(record[0]),
      seconds_text(history.time(send.complete)), failed);
}

}  // namespace

report::Headline headline_of(const std::string& kind, const std::string& text) {
  report::Headline headline;
  headline.kind = kind;
  headline.text = fmt::format("{}: {}", kind, text);
  headline.text.front() = static_cast<char>(std::toupper(static_cast<unsigned char>(headline.text.front())));
  std::ranges::replace(headline.text, '\n', ' ');
  return headline;
}

std::string error_of(const HistoryTable& history, const OperationRow& operation) {
  if (!operation.completed()) return "";
  const Value error = history.pool().value(
      history.extra(operation.complete, "commit").value_or(history.error(operation.complete)));
  return error.as_string() != nullptr ? *error.as_string() : "";
}

std::string request_of(const HistoryTable& history, const OperationRow& operation) {
  if (operation.completed() && history.extra(operation.complete, "commit")) return "commit_offsets";
  const std::string& f = history.f_text(operation.invoke);
  return f == "assign" ? "list_committed_offsets" : f;
}

std::string with_client_names(std::string_view text, const Plan& plan) {
  const std::vector<std::string> nodes = maelstrom_node_ids(plan);
  std::string out;
  bool quoted = false;  // A node's own text stays.
  while (!text.empty()) {
    const bool starts_word =
        !quoted && text.front() == 'p' && (out.empty() || out.back() == ' ' || out.back() == '(');
    const std::string_view digits = text.substr(text.starts_with("process ") ? text.find(' ') + 1 : 1);
    std::uint32_t process = 0;
    const auto [end, error] = std::from_chars(digits.data(), digits.data() + digits.size(), process);
    if (starts_word && error == std::errc()) {
      out += fmt::format("{} on {}", maelstrom_client_name(plan, ProcessId(process)),
                         nodes[process % plan.load.concurrency % plan.nodes]);
      text.remove_prefix(static_cast<std::size_t>(end - text.data()));
      continue;
    }
    if (text.front() == '"' && !out.ends_with('\\')) quoted = !quoted;
    out += text.front();
    text.remove_prefix(1);
  }
  return out;
}

std::string explain_miss(const HistoryTable& history, const OperationRow& operation, const Plan& plan) {
  const std::string error = error_of(history, operation);
  const std::string node = node_asked(history, operation, plan);
  const std::string when = seconds_text(history.time(operation.invoke));
  if (error.starts_with(kMalformedReply))
    return fmt::format("{} sent a malformed reply at {}: {}", node, when,
                       error.substr(kMalformedReply.size()));
  const std::string request =
      fmt::format("the {} that {} sent at {}", request_of(history, operation),
                  maelstrom_client_name(plan, history.process(operation.invoke)), when);
  if (error == "timeout")
    return fmt::format("{} did not answer {} within {}.", node, request,
                       print_duration(plan.client.operation_timeout));
  return fmt::format("On {}, {} ended with: {}.", node, request, error);
}

Story tell_beginning(const std::filesystem::path& run, const HistoryTable& history) {
  const std::vector<OperationRow> operations = history.operations();
  const Duration start = operations.empty() ? Duration() : history.time(operations.front().invoke);
  std::size_t count = 0;
  const auto choose = [&](const Sent& sent) {
    if (sent.time < start) return Choice::kSkip;
    return ++count > kFlightsMax ? Choice::kEnough : Choice::kKeep;
  };
  return {{}, "The first messages of the load", choose_flights(run, choose).flights};
}

Story tell_end(const std::filesystem::path& run) {
  constexpr std::uintmax_t kTailBytes = std::uintmax_t{256} * 1024;
  std::error_code error;
  const std::uintmax_t size = std::filesystem::file_size(run / report::file_names::kMessages, error);
  const auto every = [](const Sent&) { return Choice::kKeep; };
  Chosen chosen = choose_flights(run, every, error || size < kTailBytes ? 0 : size - kTailBytes);
  std::vector<Flight>& flights = chosen.flights;
  if (flights.size() > kFlightsMax) flights.erase(flights.begin(), flights.end() - kFlightsMax);
  return {
      {}, chosen.whole ? "The last messages of the run" : "The last recorded messages", std::move(flights)};
}

Story tell_operations(const std::filesystem::path& run, const HistoryTable& history, const Plan& plan,
                      const std::vector<OperationRow>& operations) {
  std::vector<Span> spans;
  std::vector<std::string> nodes;
  Duration end;
  for (const OperationRow& operation : operations) {
    end = std::max(end, spans.emplace_back(history, operation, plan).to);
    nodes.push_back(node_asked(history, operation, plan));
  }
  std::vector<std::size_t> room(spans.size(), kFlightsMax / std::max<std::size_t>(spans.size(), 3));
  constexpr std::size_t kOwnedMax = 6;  // A node may send a client any number of messages.
  std::vector<std::size_t> owned(spans.size());
  const auto choose = [&](const Sent& sent) {
    if (sent.time > end) return Choice::kEnough;
    for (std::size_t i = 0; i < spans.size(); ++i) {
      if (room[i] > 0 && spans[i].covers(sent) && !is_with_client(sent) &&
          (sent.from == nodes[i] || sent.to == nodes[i])) {
        --room[i];
        return Choice::kKeep;
      }
      if (spans[i].owns(sent) && ++owned[i] <= kOwnedMax) return i == 0 ? Choice::kOffending : Choice::kKeep;
    }
    return Choice::kSkip;
  };
  return {
      {},
      "The operations that show the violation, and the first messages of their nodes while they were open",
      choose_flights(run, choose).flights};
}

Story tell_finding(const std::filesystem::path& run, const HistoryTable& history, const Plan& plan,
                   const Finding& finding) {
  constexpr std::size_t kOperationsMax = 8;
  if (finding.witnesses.empty()) return tell_beginning(run, history);
  const Witness& witness = finding.witnesses.front();
  std::vector<WitnessStep> steps = witness.stuck;
  // The end of the order that the checker built shows what the key held.
  const auto context = static_cast<std::ptrdiff_t>(std::min<std::size_t>(witness.longest.size(), 3));
  steps.insert(steps.end(), witness.longest.rbegin(), witness.longest.rbegin() + context);
  std::vector<OperationRow> operations;
  for (const WitnessStep& step : steps) {
    if (operations.size() == kOperationsMax) break;
    operations.push_back({static_cast<std::uint32_t>(step.invoke),
                          static_cast<std::uint32_t>(step.complete.value_or(OperationRow::kOpen))});
  }
  Story story = tell_operations(run, history, plan, operations);
  const std::string own_words = witness.summary + ".";
  if (witness.anomaly == "unread")
    story.headline = headline_of("failed final read", explain_miss(history, operations.front(), plan));
  if (finding.checker == "echo") story.headline = headline_of("wrong echo", own_words);
  if (finding.checker == "maelstrom-counter")
    story.headline = headline_of("wrong sum", own_words + hint_at_stale_read(history, story.flights));
  if (finding.checker.starts_with("kafka-") && witness.anomaly == "unseen")
    story.headline = headline_of("lost message", tell_unseen(history, operations.front(), plan));
  if (witness.anomaly == "invented-commit" || witness.anomaly == "lost-commit")
    story.headline = headline_of("wrong committed offset", own_words);
  if (finding.checker.starts_with("maelstrom-read-") || witness.anomaly == "garbage-read") {
    const std::size_t colon = witness.why.find(": ");  // after the anomaly's name, as Adya writes it
    story.headline =
        headline_of("anomaly " + witness.why.substr(0, colon), witness.why.substr(colon + 2) + ".");
  }
  if (finding.checker == "unique-ids" && operations.size() == 2) {
    story.headline =
        headline_of("duplicate id", fmt::format("{} returned {} at {}, and {} returned it again at {}.",
                                                node_asked(history, operations[0], plan),
                                                terminal_text(print_json(result_of(history, operations[0]))),
                                                seconds_text(history.time(operations[0].complete)),
                                                node_asked(history, operations[1], plan),
                                                seconds_text(history.time(operations[1].complete))));
  }
  return story;
}

std::optional<Story> tell_missing_element(const std::filesystem::path& run, const HistoryTable& history,
                                          const Plan& plan, std::optional<std::size_t> wanted) {
  constexpr std::size_t kAttemptsMax = 100'000;
  const std::optional<Missing> missing = find_missing(history, wanted);
  if (!missing) return std::nullopt;
  const Value element = argument_of(history, missing->add);
  const std::string digits = to_text(element);
  const std::string origin = node_asked(history, missing->add, plan);
  const std::string reader = node_asked(history, missing->read, plan);
  const Span add(history, missing->add, plan);
  const Span read(history, missing->read, plan);
  const std::optional<std::set<std::string>> carriers = find_carriers(run, history);
  const auto is_carrier = [&](const std::string& member) { return carriers && carriers->contains(member); };
  std::size_t owned = 0;
  std::size_t others = 0;
  std::size_t attempts = 0;
  const auto choose = [&](const Sent& sent) {
    if (attempts == kAttemptsMax) return Choice::kEnough;
    if ((add.owns(sent) || read.owns(sent)) && ++owned <= kFlightsMax)
      return read.owns(sent) ? Choice::kOffending : Choice::kKeep;
    if (sent.time < add.from || sent.time > read.from || is_with_client(sent)) return Choice::kSkip;
    if (sent.to != reader && others == kFlightsMax / 2) return Choice::kSkip;
    if (sent.json.find(digits) == std::string_view::npos ||
        std::ranges::none_of(members_with(payload_in(sent.json), *element.as_int()), is_carrier))
      return Choice::kSkip;
    ++(sent.to == reader ? attempts : others);
    return Choice::kKeep;
  };
  Chosen chosen = choose_flights(run, choose);

  const bool of_broadcast = plan.workload.name == "broadcast";
  std::string text = fmt::format("{} acknowledged {} {} at {}, but the final read of {} at {} lacks it",
                                 origin, of_broadcast ? "message" : "element", digits, seconds_text(add.to),
                                 reader, seconds_text(read.from));
  text += missing->count == 1 ? "." : fmt::format(" and {} more.", report::count_words(missing->count - 1));
  const Value elements = result_of(history, missing->read);
  if (std::ranges::count(*elements.as_list(), Value(digits)) > 0)
    text += fmt::format(" It has the string \"{}\" in place of the number.", digits);
  std::optional<Duration> known = origin == reader ? std::optional(add.from) : std::nullopt;
  if (carriers && !carriers->empty())
    text += trace_element(chosen, element_in(digits, *carriers), reader, known);
  if (!carriers && chosen.whole && !known) text += " The nodes sent each other no messages.";
  if (known) text += tell_kill(history, history.node(missing->read.invoke), *known, reader);
  thin_out(chosen.flights, reader);
  report::Headline headline = headline_of(of_broadcast ? "lost broadcast" : "lost element", text);
  report::record_operations(history, missing->read.invoke, {missing->add.invoke}, headline);
  return Story{std::move(headline),
               fmt::format("The messages that contain {}: the first ones, and the first and last ones to {}",
                           digits, reader),
               std::move(chosen.flights)};
}

}  // namespace ordeal::maelstrom
