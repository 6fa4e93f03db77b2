#include "controller/env/pipes/host.h"

#include "checkers/formats/json_text.h"
#include "common/byte_text.h"
#include "common/user_text.h"
#include "controller/clients/maelstrom_client.h"
#include "controller/plan/maelstrom_rules.h"
#include "os/clocks.h"
#include "os/files.h"

#include <fmt/format.h>

#include <fcntl.h>
#include <sys/epoll.h>
#include <sys/ioctl.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <csignal>
#include <ctime>
#include <utility>

namespace ordeal::env::pipes {
namespace {

constexpr Duration kInspectEvery = milliseconds(50);
constexpr Duration kTopologyTimeout = seconds(5);
/// For a node to flush its output when it sees the end of its input.
constexpr Duration kLastChance = seconds(1);
constexpr std::size_t kLogTailBytes = 2000;
constexpr std::uint64_t kLogLinesMax = 200'000;

Result<os::Fd> create_file(const std::filesystem::path& path) {
  os::Fd file(::open(path.c_str(), O_WRONLY | O_CREAT | O_APPEND | O_CLOEXEC, 0644));
  if (!file.open()) return os::path_error("create", path, errno);
  return file;
}

bool has_fate(const std::map<FaultId, FaultSpec>& faults, Address address, NodeFate fate) {
  return std::any_of(faults.begin(), faults.end(), [&](const auto& entry) {
    return traits_of(entry.second).fate == fate &&
           std::ranges::count(nodes_down(entry.second), NodeId(address + 1)) > 0;
  });
}

std::int64_t processor_time_ns() {
  timespec time{};
  ::clock_gettime(CLOCK_PROCESS_CPUTIME_ID, &time);
  return seconds(time.tv_sec).ns() + time.tv_nsec;
}

}  // namespace

Host::Host(const Plan& plan, std::filesystem::path run, const std::filesystem::path& data)
    : plan_(plan),
      options_(*plan_.maelstrom),
      run_(std::move(run)),
      data_(std::filesystem::absolute(data)),
      network_(maelstrom_node_names(plan), {options_.latency, options_.latency_dist}, plan.seed.value_or(0),
               128 * kMiB),
      services_(Rng(plan.seed.value_or(0)).split("services")),
      nodes_(plan.nodes),
      buffer_(64 * 1024),
      zero_(os::monotonic_now()) {
  const std::vector<std::string> ids = maelstrom_node_ids(plan);
  for (std::size_t i = 0; i < ids.size(); ++i) {
    const Address address = *network_.find(ids[i]);
    nodes_[address].address = address;
    nodes_[address].client = network_.add_client(fmt::format("c{}", i));
  }
}

Duration Host::now() const {
  return os::monotonic_now() - zero_;
}

Status Host::start() {
  std::signal(SIGPIPE, SIG_IGN);  // A node may close its input. A run has a process of its own.
  epoll_ = os::Fd(::epoll_create1(EPOLL_CLOEXEC));
  if (!epoll_.open()) return Error{ErrorCode::kResourceExhausted, "too many open files; raise `ulimit -n`"};
  Result<os::Fd> journal = create_file(run_ / "messages.jsonl");
  if (!journal.ok()) return journal.error();
  journal_ = *std::move(journal);
  for (Node& node : nodes_) {
    for (const std::filesystem::path& folder : {run_ / kLogFolder, data_ / name(node)}) {
      if (Status made = os::make_folder(folder); !made.ok()) return made.error();
    }
    Result<os::Fd> file = create_file(run_ / kLogFolder / (name(node) + ".log"));
    if (!file.ok()) return file.error();
    node.log = *std::move(file);
    if (Status spawned = spawn(node); !spawned.ok()) return spawned;
  }
  return {};
}

Status Host::spawn(Node& node) {
  std::vector<std::string> command = options_.args;
  command.insert(command.begin(), options_.bin);
  auto program = NodeProgram::start(command, data_ / name(node));
  if (!program.ok()) return program.error();
  node.program = *std::move(program);
  node.holding = true;
  watch(node, kOutput, EPOLL_CTL_ADD);
  watch(node, kErrors, EPOLL_CTL_ADD);
  return {};
}

void Host::watch(const Node& node, Stream stream, int operation) {
  const NodeProgram& program = *node.program;
  const os::Fd& end = stream == kInput ? program.input : stream == kOutput ? program.output : program.errors;
  epoll_event event{};
  event.events = stream == kInput ? EPOLLOUT : EPOLLIN;
  event.data.u32 = node.address * kStreams + stream;
  ORDEAL_CHECK(::epoll_ctl(epoll_.get(), operation, end.get(), &event) == 0);
}

void Host::begin(MonotonicTime zero) {
  zero_ = zero;
}

// --- Initialisation ---------------------------------------------------------------------------------------

void Host::send_init(Node& node) {
  node.stage = Stage::kInit;
  node.deadline = now() + options_.init_timeout;
  const std::vector<std::string> ids = maelstrom_node_ids(plan_);
  const OrderedBody body = {
      {"type", "init"}, {"node_id", name(node)}, {"node_ids", Value::List(ids.begin(), ids.end())}};
  ask(network_.name(node.client), NodeId(node.address + 1), print_body(body),
      [this, &node](const HttpAnswer& answer) { initialised(node, answer); });
}

void Host::initialised(Node& node, const HttpAnswer& answer) {
  if (node.stage == Stage::kLastChance && answer.answered) {
    return fail(&node, "output not flushed",
                fmt::format("{} printed its answer to init only when its input was closed, after {}. Flush "
                            "standard output after every message, and handle each line as it arrives.",
                            name(node), print_duration(options_.init_timeout)));
  }
  if (!is_answer_ok(node, "init", answer)) return;
  if (plan_.workload.name != "broadcast") {
    node.stage = Stage::kReady;
    return release(node);
  }
  node.stage = Stage::kTopology;
  node.deadline = now_ + kTopologyTimeout;
  const OrderedBody body = {{"type", "topology"}, {"topology", maelstrom_topology(plan_)}};
  ask(network_.name(node.client), NodeId(node.address + 1), print_body(body),
      [this, &node](const HttpAnswer& reply) {
        if (is_answer_ok(node, "topology", reply)) node.stage = Stage::kReady;
      });
}

bool Host::is_answer_ok(const Node& node, const std::string& request, const HttpAnswer& answer) {
  if (!answer.answered) return false;  // It was killed meanwhile, and starts again later.
  const Result<Value> message = parse_json(answer.body);
  const Value* body = message.ok() ? message->find("body") : nullptr;
  const Value* type = body != nullptr ? body->find("type") : nullptr;
  if (type != nullptr && *type == Value(request + "_ok")) {
    // Maelstrom has no schema for init_ok.
    const std::string refusal = request == "init" ? "" : refusal_of_members(*body, "");
    if (!refusal.empty())
      complain(node.address, "sent a malformed topology_ok: " + refusal, answer.body, /*dropped=*/false);
    return true;
  }
  fail(&node, "wrong answer to " + request,
       fmt::format("{} must answer {} with the type {}_ok, but sent: {}", name(node), request, request,
                   terminal_text(answer.body)));
  return false;
}

/// Says as exactly as it can why an answer did not come.
void Host::give_up_on(Node& node) {
  const bool of_topology = node.stage == Stage::kTopology;
  const std::string request = of_topology ? "topology" : "init";
  int unread = 0;
  if (node.program->input.open()) ::ioctl(node.program->input.get(), FIONREAD, &unread);
  const auto dropped =
      std::ranges::find_if(complaints_, [](const auto& each) { return each.second.dropped; });
  std::string reason;
  if (!node.partial.empty()) {
    reason =
        "It printed this without a line feed, which must end every message: " + terminal_text(node.partial);
  } else if (dropped != complaints_.end()) {
    reason = dropped->second.first;
  } else if (unread > 0) {
    reason = "It has not read the request from standard input.";
  } else if (node.stage == Stage::kInit) {
    node.stage = Stage::kLastChance;
    node.deadline = now_ + kLastChance;
    return node.program->input.close();
  } else {
    reason =
        "It read the request, but printed no answer. Handle each line as it arrives, print the answer to "
        "standard output, and flush.";
  }
  fail(&node, "no answer to " + request,
       fmt::format("{} did not answer {} within {}. {}", name(node), request,
                   print_duration(of_topology ? kTopologyTimeout : options_.init_timeout), reason));
}

// --- Faults -----------------------------------------------------------------------------------------------

void Host::add_fault(FaultId id, const FaultSpec& spec) {
  now_ = now();
  network_.add_fault(now_, id, spec);
  faults_[id] = spec;
  follow_faults();
}

void Host::remove_fault(FaultId id) {
  now_ = now();
  network_.remove_fault(id);
  faults_.erase(id);
  follow_faults();
}

void Host::remove_all_faults() {
  while (!faults_.empty()) remove_fault(faults_.begin()->first);
}

void Host::follow_faults() {
  for (Node& node : nodes_) {
    // A crash of its own must not hide behind the kill.
    if (node.program && has_fate(faults_, node.address, NodeFate::kStopped)) inspect(node);
    if (failed()) return;
    if (has_fate(faults_, node.address, NodeFate::kStopped)) {
      take_down(node);
      continue;
    }
    if (!node.program) {
      if (const Status spawned = spawn(node); !spawned.ok())
        return fail(nullptr, "no restart", spawned.error().message + ".");
    }
    const bool paused = has_fate(faults_, node.address, NodeFate::kPaused);
    if (std::exchange(node.paused, paused) == paused) continue;
    node.program->signal(paused ? SIGSTOP : SIGCONT);
    node.deadline = now_ + std::max(options_.init_timeout, kTopologyTimeout);
  }
}

void Host::take_down(Node& node) {
  if (!node.program) return;
  node.program->signal(SIGKILL);
  read_errors(node);
  node.program.reset();
  node.stage = Stage::kDown;
  node.paused = node.blocked = false;
  release(node);
  backlog_ -= node.unsent.size() - node.written;
  node.unsent = std::string();
  node.written = 0;
  node.partial = std::string();
  clients_[node.client].callback = nullptr;
  // As over a real connection. A client that waited for its timeout would miss the restarted node.
  for (const auto& [client, requests] : clients_) {
    if (requests.callback && requests.node == node.address && !failed()) cut_off_.push_back(client);
  }
}

bool Host::settled() const {
  return std::all_of(nodes_.begin(), nodes_.end(), [](const Node& node) {
    return !node.program || (node.paused ? node.program->stopped() : node.stage == Stage::kReady);
  });
}

// --- Watching ---------------------------------------------------------------------------------------------

void Host::poll() {
  std::array<epoll_event, 64> events{};
  const int count = ::epoll_wait(epoll_.get(), events.data(), static_cast<int>(events.size()), 0);
  now_ = now();
  // One read for each stream, so that a node that floods cannot starve the others.
  for (int i = 0; i < count && !failed(); ++i) {
    const std::uint32_t tag = events[static_cast<std::size_t>(i)].data.u32;
    Node& node = nodes_[tag / kStreams];
    if (tag % kStreams == kInput) write_input(node);
    if (tag % kStreams == kOutput) read_output(node);
    if (tag % kStreams == kErrors) read_errors(node);
  }
  deliver_due();
}

void Host::run_due() {
  now_ = now();
  for (Node& node : nodes_) {
    if (node.program && node.stage == Stage::kDown) send_init(node);
  }
  for (const Transport::Callback& callback : std::exchange(refused_, {}))
    callback({.answered = false, .status = 0, .body = {}, .sent = false, .reason = "the node is down"});
  for (const Address client : std::exchange(cut_off_, {})) {
    if (const Transport::Callback callback = std::exchange(clients_[client].callback, nullptr))
      callback({.answered = false, .status = 0, .body = {}, .sent = true, .reason = "the node was killed"});
  }
  deliver_due();
  if (now_ >= next_inspection_) {
    next_inspection_ = now_ + kInspectEvery;
    for (Node& node : nodes_) {
      if (node.program && !failed()) inspect(node);
    }
    store_journal();
  }
  if (failed()) {
    for (Node& node : nodes_) take_down(node);
  }
}

MonotonicTime Host::next_due() const {
  if (!refused_.empty() || !cut_off_.empty()) return zero_;
  const std::optional<Duration> arrival = failed() ? std::nullopt : network_.next_due();
  return zero_ + std::min(next_inspection_, arrival.value_or(next_inspection_));
}

void Host::inspect(Node& node) {
  // The node may be waiting for its peers before it answers init, which works in Maelstrom.
  if (node.stage == Stage::kInit && now_ >= node.deadline - options_.init_timeout / 2) release(node);
  const std::optional<std::string> end = node.program->ended();
  const bool overdue =
      node.stage != Stage::kReady && node.stage != Stage::kDown && !node.paused && now_ >= node.deadline;
  if (!end && !overdue) return;
  // Its last words may be the answer, or say what happened.
  read_output(node);
  read_errors(node);
  deliver_due();
  if (end && node.stage != Stage::kLastChance) {
    const char* when = node.stage == Stage::kInit ? ", before it answered init" : "";
    const char* hint =
        node.program->exited_with_zero() ? " A node must keep reading its input until it is killed." : "";
    if (node.stage == Stage::kInit && needs_shell(options_.bin))
      hint = " The file does not start with a line like #!/usr/bin/env python3, so /bin/sh ran it.";
    return fail(&node, "crash",
                fmt::format("{} {} at {:.2f} s{}.{}", name(node), *end, now_.seconds(), when, hint));
  }
  if (end || (node.stage != Stage::kReady && now_ >= node.deadline)) give_up_on(node);
}

void Host::check_memory() {
  constexpr std::uint64_t kQueuedMax = 256 * kMiB;
  if (failed() || network_.bytes() + backlog_ + services_.bytes() <= kQueuedMax) return;
  const auto most = [&](auto measure) {
    return &*std::max_element(nodes_.begin(), nodes_.end(),
                              [&](const Node& a, const Node& b) { return measure(a) < measure(b); });
  };
  const Node* loudest = most([](const Node& node) { return node.printed; });
  const Node* slowest = most([](const Node& node) { return node.unsent.size() - node.written; });
  std::string where = "are under way";
  if (services_.bytes() > kQueuedMax / 2) where = "are stored in the services";
  if (backlog_ > kQueuedMax / 2) where = fmt::format("wait to be read, most of them by {}", name(*slowest));
  const bool our_doing = backlog_ > kQueuedMax / 2 && slowest->paused;
  fail(our_doing ? nullptr : loudest, "message flood",
       fmt::format(
           "More than {} MiB of messages {}{}. {} printed the most, {} MiB in {:.1f} s. Look for a loop "
           "that sends without waiting, or for messages that nodes forward to each other without end.",
           kQueuedMax / kMiB, where, our_doing ? ", which is paused" : "", name(*loudest),
           loudest->printed / kMiB, now_.seconds()));
}

void Host::fail(const Node* node, std::string_view kind, const std::string& text) {
  if (failed()) return;
  Value::Map failure{{"kind", kind}, {"text", printable(text)}, {"at_ns", now_.ns()}};
  if (node != nullptr) {
    failure["node"] = name(*node);
    failure["log"] = printable(node->log_tail);
  }
  failure_ = std::move(failure);
}

// --- Files ------------------------------------------------------------------------------------------------

void Host::read_errors(Node& node) {
  constexpr std::uint64_t kLogBytesMax = 64 * kMiB;
  if (!node.program->errors.open()) return;
  const ssize_t size = ::read(node.program->errors.get(), buffer_.data(), buffer_.size());
  if (size == 0) node.program->errors.close();
  if (size <= 0) return;
  std::string_view bytes(buffer_.data(), static_cast<std::size_t>(size));
  // Ignored when they fail: a full disk also ends the run, through the history.
  if (node.logged <= kLogBytesMax) {
    (void)os::write_all(node.log.get(), bytes);
    node.logged += bytes.size();
    if (log_times_.size() < 32 * kMiB)
      log_times_ +=
          fmt::format(R"({{"time":{},"node":"{}","bytes":{}}})", now_.ns(), name(node), node.logged) + "\n";
    if (node.logged > kLogBytesMax)
      (void)os::write_all(node.log.get(), "\n(Ordeal drops the rest: this log has 64 MiB.)\n");
  }
  node.log_tail += bytes.substr(bytes.size() - std::min(bytes.size(), kLogTailBytes));
  node.log_tail.erase(0, node.log_tail.size() - std::min(node.log_tail.size(), kLogTailBytes));
  while (options_.log_stderr && !bytes.empty() && log_lines_ <= kLogLinesMax) {
    const std::size_t end = std::min(bytes.find('\n'), bytes.size());
    log(fmt::format("{}: {}", name(node), bytes.substr(0, end)));
    bytes.remove_prefix(std::min(end + 1, bytes.size()));
  }
}

/// The lines pile up in memory on their way to the terminal, so their number is limited.
void Host::log(const std::string& line) {
  if (!on_log || log_lines_ > kLogLinesMax) return;
  const bool full = ++log_lines_ > kLogLinesMax;
  on_log(std::string(kLogPrefix) +
         (full ? "Too many lines to show. The rest is in the run's directory." : terminal_text(line, 500)));
}

void Host::store_journal() {
  if (stored_.ok() && os::write_all(journal_.get(), network_.journal()) != 0)
    stored_ = os::path_error("write", run_ / "messages.jsonl", errno);
  network_.journal().clear();
}

Status Host::stop() {
  if (std::exchange(stopped_, true)) return {};
  now_ = now();
  for (Node& node : nodes_) {
    if (node.program && !failed() && node.program->ended()) inspect(node);
    if (!node.partial.empty() && now_ - node.last_output > seconds(1))
      complain(node.address, "printed a message without a line feed", node.partial);
    if (node.program) node.program->signal(SIGKILL);  // all at once, since each takes a while to go
  }
  for (Node& node : nodes_) take_down(node);
  store_journal();
  if (stored_.ok()) stored_ = os::replace_file(run_ / kLogTimesFile, log_times_, os::Durable::kNo);
  std::error_code ignored;  // Ignored: the store's sweep removes what is left.
  std::filesystem::remove_all(data_, ignored);

  Value::Map summary = network_.summary();
  Value::List complaints;
  for (const auto& [what, complaint] : complaints_)
    complaints.emplace_back(
        Value::Map{{"count", complaint.count}, {"first", complaint.first}, {"dropped", complaint.dropped}});
  summary["format"] = 1;
  summary["complaints"] = std::move(complaints);
  summary["processor_ns"] = processor_time_ns();
  if (failed()) summary["failure"] = failure_;
  const Status written = os::replace_file(run_ / kNetworkFile, print_json(summary) + "\n", os::Durable::kNo);
  return written.ok() ? stored_ : written;
}

}  // namespace ordeal::env::pipes
