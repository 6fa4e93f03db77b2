#include "controller/learn/exchange.h"

#include "checkers/formats/json_text.h"
#include "common/user_text.h"
#include "controller/env/pipes/envelope.h"
#include "os/clocks.h"
#include "os/files.h"

#include <fmt/format.h>
#include <poll.h>

#include <array>
#include <csignal>

namespace ordeal::learn::script {
namespace {

constexpr std::size_t kPrintedBytesMax = std::size_t{8} << 20;
constexpr std::size_t kLoggedBytesMax = std::size_t{1} << 20;
constexpr std::size_t kLogTailBytes = 800;

/// One read, so that a node that floods cannot starve the others.
std::string read_some(os::Fd& pipe) {
  std::array<char, 65536> buffer;  // NOLINT: only the part that is read is used
  const ssize_t size = pipe.open() ? ::read(pipe.get(), buffer.data(), buffer.size()) : -1;
  if (size == 0) pipe.close();
  return {buffer.data(), static_cast<std::size_t>(std::max<ssize_t>(size, 0))};
}

/// Removes the finished lines from the text, and returns those that are not blank.
std::vector<std::string> take_lines(std::string& text) {
  std::vector<std::string> lines;
  std::size_t start = 0;
  for (auto end = text.find('\n'); end != std::string::npos; start = end + 1, end = text.find('\n', start)) {
    const std::size_t first = text.find_first_not_of(" \t\r", start);
    if (first < end) lines.push_back(text.substr(first, text.find_last_not_of(" \t\r", end - 1) + 1 - first));
  }
  text.erase(0, start);
  return lines;
}

/// `from` is the real sender. A node that forwards a request may leave the client in `src`.
Value flatten(const std::string& from, const std::string& line) {
  const Result<Value> whole = parse_json(line);
  if (!whole.ok() || whole->find("body")->as_map() == nullptr) {
    throw Failure{"protocol", fmt::format("{} printed a bad message ({}): {}", from,
                                          whole.ok() ? "its body is not an object" : whole.error().message,
                                          terminal_text(line))};
  }
  Value::Map message = *whole->find("body")->as_map();
  message["src"] = from;
  message["dest"] = *whole->find("dest");
  return message;
}

}  // namespace

Exchange::Exchange(const std::vector<std::string>& members, std::vector<std::string> command,
                   std::filesystem::path data, std::uint64_t seed)
    : recording(members),
      members_(members.begin(), members.end()),
      command_(std::move(command)),
      data_(std::move(data)),
      zero_(os::monotonic_now()),
      rng_(seed) {
  std::signal(SIGPIPE, SIG_IGN);  // A node may close its input. A step has a process of its own.
}

Duration Exchange::now() const {
  return os::monotonic_now() - zero_;
}

void Exchange::start(const std::string& name) {
  const bool ran = nodes_.erase(name) > 0;
  if (ran) recording.stopped(now(), name);
  if (const Status made = os::make_folder(data_ / name); !made.ok()) throw Failure{"", made.error().message};
  auto program = env::pipes::NodeProgram::start(command_, data_ / name);
  if (!program.ok()) throw Failure{"", program.error().message};
  nodes_[name].program = *std::move(program);
  if (ran) recording.started(now(), name);
}

void Exchange::partition(std::set<std::string> side) {
  side_ = std::move(side);
  player::Recording::Links links;
  for (const std::string& from : members_) {
    for (const std::string& to : members_) {
      if (side_.contains(from) != side_.contains(to)) links.emplace_back(from, to);
    }
  }
  recording.cut(now(), links);
}

void Exchange::send(const std::string& src, const std::string& dest, const Value& body) {
  launch({0, src, dest, print_json(Value::Map{{"src", src}, {"dest", dest}, {"body", body}})});
}

void Exchange::launch(Flight flight) {
  flight.id = ++last_id_;
  recording.sent(now(), flight.id, flight.from, flight.to, player::json_message(flight.line));
  const Packets link = members_.contains(flight.from) && members_.contains(flight.to) ? packets : Packets();
  if (rng_.chance(link.loss, 100)) return recording.lost(now(), flight.id, "message loss");
  for (int copies = rng_.chance(link.duplicate, 100) ? 2 : 1; copies > 0; --copies)
    flights_.emplace(now() + link.delay + Duration(rng_.between(0, link.jitter.ns())), flight);
}

void Exchange::deliver(const Flight& flight) {
  const bool between_nodes = members_.contains(flight.from) && members_.contains(flight.to);
  if (between_nodes && side_.contains(flight.from) != side_.contains(flight.to))
    return recording.lost(now(), flight.id, "partition");
  const auto node = nodes_.find(flight.to);
  if (node != nodes_.end() && between_nodes && !node->second.admitted)
    return recording.lost(now(), flight.id, "the node was starting");
  recording.arrived(now(), flight.id);
  if (node != nodes_.end()) {
    node->second.unsent += flight.line + "\n";
  } else if (between_nodes) {
    on_delivered(flatten(flight.from, flight.line));
  }
}

void Exchange::advance() {
  const auto deliver_due = [this] {
    while (!flights_.empty() && flights_.begin()->first <= now())
      deliver(flights_.extract(flights_.begin()).mapped());
  };
  deliver_due();
  std::vector<pollfd> pipes;
  for (auto& [name, node] : nodes_) {
    const ssize_t written = ::write(node.program->input.get(), node.unsent.data(), node.unsent.size());
    if (written > 0) node.unsent.erase(0, static_cast<std::size_t>(written));
    pipes.push_back({node.program->output.get(), POLLIN, 0});
    pipes.push_back({node.program->errors.get(), POLLIN, 0});
  }
  ::poll(pipes.data(), pipes.size(), 5);
  for (auto& [name, node] : nodes_) {
    const std::optional<std::string> end = node.program->ended();  // first, so that its last words are read
    read_log(name, node);
    read_output(name, node);
    if (!end) continue;
    recording.stopped(now(), name);
    throw Failure{"node-crash",
                  node.log_tail.empty() ? "Its log is empty." : "Its log ends with:\n" + node.log_tail,
                  fmt::format("{} {}.", name, *end)};
  }
  deliver_due();  // The peers answer by the rules that held when the node sent its request.
}

void Exchange::read_log(const std::string& name, Node& node) {
  const std::string bytes = read_some(node.program->errors);
  node.log_tail += bytes;
  if (node.log_tail.size() > kLogTailBytes) node.log_tail.erase(0, node.log_tail.size() - kLogTailBytes);
  if (logged_bytes_ > kLoggedBytesMax) return;
  logged_bytes_ += bytes.size();
  node.errors +=
      logged_bytes_ > kLoggedBytesMax ? "\n(The logs have 1 MiB. Ordeal drops the rest.)\n" : bytes;
  for (const std::string& line : take_lines(node.errors)) recording.logged(now(), name, line);
}

void Exchange::read_output(const std::string& name, Node& node) {
  const std::string bytes = read_some(node.program->output);
  printed_bytes_ += bytes.size();
  if (printed_bytes_ > kPrintedBytesMax) {
    throw Failure{"flood",
                  "Your nodes printed more than 8 MiB. Look for a loop that sends without waiting, or for a "
                  "message that they pass back and forth."};
  }
  node.output += bytes;
  for (const std::string& line : take_lines(node.output)) route(name, line);
}

void Exchange::route(const std::string& name, const std::string& line) {
  const auto refuse = [&](const std::string& what) {
    return Failure{"protocol", fmt::format("{} printed {}.\nThe line: {}", name, what, terminal_text(line))};
  };
  const Result<env::pipes::Envelope> envelope = env::pipes::read_envelope(line);
  if (!envelope.ok()) throw refuse(envelope.error().message);
  if (!envelope->warning.empty()) throw refuse(std::string(envelope->warning));
  for (const std::string& party : {envelope->src, envelope->dest}) {
    if (!members_.contains(party) && !is_client_name(party))
      throw refuse("a message whose src or dest is neither a client nor one of the node_ids");
  }
  const Value message = flatten(name, envelope->json);
  launch({0, name, envelope->dest, envelope->json});
  on_printed(message);
}

}  // namespace ordeal::learn::script
