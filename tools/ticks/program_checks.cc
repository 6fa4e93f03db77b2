#include "tools/ticks/program_checks.h"

#include "checkers/formats/json_text.h"
#include "common/user_text.h"
#include "os/files.h"
#include "tools/ticks/work_clock.h"

#include <fmt/format.h>
#include <poll.h>

#include <array>
#include <csignal>
#include <map>
#include <sstream>
#include <thread>

namespace ordeal::ticks {
namespace {

/// Longer than the election timeouts and leases that people choose.
constexpr std::chrono::milliseconds kRealPause(1100);

/// The first line in which two texts differ.
std::pair<std::string, std::string> first_difference(const std::string& a, const std::string& b) {
  std::istringstream first(a);
  std::istringstream second(b);
  std::pair<std::string, std::string> lines;
  while (lines.first == lines.second && (first || second)) {
    if (!std::getline(first, lines.first)) lines.first = "nothing more";
    if (!std::getline(second, lines.second)) lines.second = "nothing more";
  }
  return lines;
}

std::optional<std::string> compare_with_tape(const Program& program, const Tape& tape, bool waits) {
  std::map<std::string, Node> nodes;
  for (std::size_t i = 0; i < tape.turns.size(); ++i) {
    const Tape::Turn& turn = tape.turns[i];
    if (waits && i == tape.turns.size() / 2) std::this_thread::sleep_for(kRealPause);
    const Output output =
        nodes.try_emplace(turn.node, turn.node, program, nullptr).first->second.replay(turn.input);
    if (output.text == turn.output) continue;
    const auto [before, now] = first_difference(turn.output, output.text);
    return fmt::format(
        "{} answered the same inputs differently in a second run.\n  Input:  {}\n  First:  {}\n  Second: {}",
        turn.node, terminal_text(turn.input.substr(0, turn.input.size() - 1), 300),
        terminal_text(before, 300), terminal_text(now, 300));
  }
  return std::nullopt;
}

}  // namespace

Status check_virtual_time(const Program& program) {
  std::signal(SIGPIPE, SIG_IGN);
  const std::filesystem::path data = program.scratch / "first-start";
  if (Status made = os::make_folder(data); !made.ok()) return made;
  const auto process = env::pipes::NodeProgram::start(program.command, data);
  if (!process.ok()) return process.error();
  // Ignored: a process that takes no input gives no answer either.
  (void)os::write_all((*process)->input.get(),
                      R"({"now":0,"src":"c0","dest":"n1","body":{"type":"init","msg_id":1,"node_id":"n1",)"
                      R"("node_ids":["n1","n2","n3"],"seed":1,"disk":{},"debug":false}})"
                      "\n");
  std::string output;
  std::string log;
  WorkClock clock((*process)->pid());
  for (bool open = true;
       open && clock.elapsed() < kTurnTimeMax && output.size() + log.size() < kTurnBytesMax;) {
    std::array<pollfd, 2> pipes = {
        {{(*process)->output.get(), POLLIN, 0}, {(*process)->errors.get(), POLLIN, 0}}};
    ::poll(pipes.data(), pipes.size(), 100);
    if (pipes[1].revents != 0 && !read_pipe((*process)->errors, log)) (*process)->errors.close();
    open = read_pipe((*process)->output, output);
    const std::size_t whole = output.rfind('\n') + 1;
    std::istringstream lines(output.substr(0, whole));
    output.erase(0, whole);
    for (std::string line; std::getline(lines, line);) {
      const Result<Value> message = parse_json(line);
      if (!message.ok())
        return Error{ErrorCode::kUnsupported, "it printed a line that is not JSON: " + terminal_text(line)};
      const Value* body = message->find("body");
      if (body == nullptr || body->find("type") == nullptr || *body->find("type") != Value("init_ok"))
        continue;
      if (body->find("virtual_time") != nullptr && *body->find("virtual_time") == Value(true)) return {};
      return Error{ErrorCode::kUnsupported, R"(its init_ok lacks "virtual_time": true)"};
    }
  }
  return Error{ErrorCode::kUnsupported, "it did not answer an init in virtual time" + quote_log(log)};
}

std::optional<Violation> find_nondeterminism(const Program& program, const Tape& tape, bool waits) {
  if (const std::optional<std::string> text = compare_with_tape(program, tape, /*waits=*/false)) {
    return Violation{"determinism",
                     *text +
                         "\nIt may read the real clock, use threads or unseeded random numbers, loop over a "
                         "hash map in its order, or keep state that `init` does not reset."};
  }
  const std::optional<std::string> text =
      waits ? compare_with_tape(program, tape, /*waits=*/true) : std::nullopt;
  if (!text) return std::nullopt;
  return Violation{"determinism", *text +
                                      "\nThat run had a pause of a second in real time, so the node probably "
                                      "reads the real clock. Take the time from the library, or from `now`."};
}

}  // namespace ordeal::ticks
