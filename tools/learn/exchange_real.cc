#include "tools/learn/exchange.h"

#include "common/text_parts.h"
#include "os/clocks.h"
#include "os/files.h"

#include <fmt/format.h>
#include <poll.h>

#include <array>
#include <csignal>

namespace ordeal::learn::script {
namespace {

constexpr std::size_t kLoggedBytesMax = std::size_t{1} << 20;
constexpr std::size_t kLogTailBytes = 800;
/// The labs leave a node more than this before a timer may fire.
constexpr Duration kStall = milliseconds(100);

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
  const std::size_t whole = text.rfind('\n') + 1;
  for (const std::string_view line : split_at(std::string_view(text).substr(0, whole), "\n")) {
    if (!without_blanks(line).empty()) lines.emplace_back(without_blanks(line));
  }
  text.erase(0, whole);
  return lines;
}

class RealExchange final : public Exchange {
 public:
  RealExchange(const std::vector<std::string>& members, const ticks::Program& program, std::uint64_t seed)
      : Exchange(members, seed), program_(program) {
    std::signal(SIGPIPE, SIG_IGN);  // A node may close its input. A step has a process of its own.
  }

  [[nodiscard]] Duration now() const override { return os::monotonic_now() - zero_; }
  [[nodiscard]] bool has_stalled() const override { return has_stalled_; }

  void advance(Duration /*until*/) override {
    deliver_due();
    std::vector<pollfd> pipes;
    for (auto& [name, node] : nodes_) {
      const ssize_t written = ::write(node.program->input.get(), node.unsent.data(), node.unsent.size());
      if (written > 0) node.unsent.erase(0, static_cast<std::size_t>(written));
      pipes.push_back({node.program->output.get(), POLLIN, 0});
      pipes.push_back({node.program->errors.get(), POLLIN, 0});
    }
    ::poll(pipes.data(), pipes.size(), 5);
    has_stalled_ = has_stalled_ || now() - std::exchange(last_round_, now()) > kStall;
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

 private:
  struct Node {
    std::unique_ptr<env::pipes::NodeProgram> program;
    bool has_spoken = false;
    std::optional<Duration> asked;  ///< when it got its last message, if it has printed nothing since
    std::string unsent;
    std::string output;  ///< the unfinished line
    std::string errors;  ///< the same
    std::string log_tail;
  };

  Value::Map restart(const std::string& name) override {
    nodes_.erase(name);
    const std::filesystem::path data = program_.scratch / name;
    if (const Status made = os::make_folder(data); !made.ok()) throw Failure{"", made.error().message};
    auto program = env::pipes::NodeProgram::start(program_.command, data);
    if (!program.ok()) throw Failure{"", program.error().message};
    nodes_[name].program = *std::move(program);
    last_round_ = now();
    return {};
  }

  void hand_over(const Flight& flight) override {
    recording.arrived(now(), flight.id);
    Node& node = nodes_.at(flight.to);
    node.unsent += flight.line + "\n";
    // Only a request is answered at once, and `init` may take long.
    const bool is_request = flight.line.find(R"("msg_id")") != std::string::npos;
    if (node.has_spoken && is_request) node.asked = now();
  }

  void read_log(const std::string& name, Node& node) {
    const std::string bytes = read_some(node.program->errors);
    node.log_tail += bytes;
    if (node.log_tail.size() > kLogTailBytes) node.log_tail.erase(0, node.log_tail.size() - kLogTailBytes);
    if (logged_bytes_ > kLoggedBytesMax) return;
    logged_bytes_ += bytes.size();
    node.errors +=
        logged_bytes_ > kLoggedBytesMax ? "\n(The logs have 1 MiB. Ordeal drops the rest.)\n" : bytes;
    for (const std::string& line : take_lines(node.errors)) recording.logged(now(), name, line);
  }

  void read_output(const std::string& name, Node& node) {
    const std::string bytes = read_some(node.program->output);
    if (bytes.empty()) return;
    node.has_spoken = true;
    has_stalled_ = has_stalled_ || now() - std::exchange(node.asked, std::nullopt).value_or(now()) > kStall;
    count_output(bytes.size());
    node.output += bytes;
    for (const std::string& line : take_lines(node.output)) route(name, line);
  }

  const ticks::Program& program_;
  const MonotonicTime zero_ = os::monotonic_now();
  std::map<std::string, Node> nodes_;
  std::size_t logged_bytes_ = 0;
  Duration last_round_;
  bool has_stalled_ = false;
};

}  // namespace

std::unique_ptr<Exchange> make_real_exchange(const std::vector<std::string>& members,
                                             const ticks::Program& program, std::uint64_t seed) {
  return std::make_unique<RealExchange>(members, program, seed);
}

}  // namespace ordeal::learn::script
