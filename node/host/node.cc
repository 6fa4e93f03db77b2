#include "node/host/node.h"

#include "node/host/answers.h"
#include "node/host/core_thread.h"
#include "node/host/duties/replies.h"
#include "node/host/http_server.h"
#include "node/host/metrics.h"
#include "node/host/peers.h"
#include "node/host/protocols.h"
#include "node/protocols/catalog.h"
#include "node/protocols/knock.h"
#include "os/clocks.h"

#include <fmt/format.h>
#include <spdlog/spdlog.h>
#include <sys/resource.h>
#include <unistd.h>
#include <boost/asio.hpp>

#include <algorithm>
#include <array>
#include <atomic>
#include <chrono>
#include <csignal>
#include <iterator>
#include <map>

namespace ordeal::host {
namespace {

namespace asio = boost::asio;
using SystemError = boost::system::error_code;

// A clean stop lets requests that are at work finish, but not for ever.
constexpr int kStopSteps = 50;
constexpr std::chrono::milliseconds kStopStep{20};
constexpr std::chrono::milliseconds kDiskPeriod{100};  // how often the peers may be told of the disk

/// An empty node listens this long before it founds a cluster, or helps to. A member of an existing one that
/// its flags leave out connects within PeersOptions::backoff_refused_max.
constexpr std::chrono::milliseconds kListenFirst{250};

/// These tell of lost data, or of nodes that disagree.
constexpr std::array<std::string_view, 4> kAlarmingEvents = {"recovering", "entries-lost", "other-cluster",
                                                             "diverged"};

// Open files that are not clients': RocksDB's, peers', logs.
constexpr std::uint64_t kOtherFiles = 700;

/// Takes what the system allows, and gives how many connections of clients leave room for the rest. Were
/// there more, RocksDB could not open its next file, and the node would end.
std::uint64_t clients_that_fit(std::uint64_t wanted) {
  rlimit files{};
  // Ignored: without the numbers nothing is limited here, and the system still limits.
  if (getrlimit(RLIMIT_NOFILE, &files) != 0) return wanted;
  files.rlim_cur = files.rlim_max;
  static_cast<void>(setrlimit(RLIMIT_NOFILE, &files));
  const std::uint64_t fit =
      files.rlim_cur > 2 * kOtherFiles ? files.rlim_cur - kOtherFiles : std::uint64_t{files.rlim_cur} / 2;
  if (fit >= wanted) return wanted;
  spdlog::warn("the limit of {} open files allows only {} clients instead of {}. Raise it with ulimit -n",
               std::uint64_t{files.rlim_cur}, fit, wanted);
  return std::max<std::uint64_t>(fit, 1);
}

template <class T>
void append(std::vector<T>& from, std::vector<T>& to) {
  to.insert(to.end(), std::make_move_iterator(from.begin()), std::make_move_iterator(from.end()));
  from.clear();
}

class Node : private HttpHandler, private CoreOutlet {
 public:
  Node(const NodeOptions& options)
      : options_(options),
        io_(1),
        signals_(io_, SIGTERM, SIGINT),
        stop_timer_(io_),
        disk_timer_(io_),
        start_timer_(io_),
        metrics_(options.plants),
        rng_(fresh_seed()),
        machine_(make_state_machine(options)),
        core_thread_({[this](const Error& error) { fail(error); },
                      [this](Duration sync, std::uint64_t bytes) { metrics_.storage_write(sync, bytes); }}) {}

  /// Binds the ports first, so that a busy one leaves the data as it was.
  Status open(const OpenStorage& open_storage) {
    if (Status status = listen(); !status.ok()) return status;
    auto storage = open_storage(left_out_of_snapshots(options_));
    if (!storage.ok()) return storage.error();
    storage_ = std::move(*storage);
    storage_->start(core_thread_);
    auto protocol = make_protocol(options_, *storage_, os::now(), rng_);
    if (!protocol.ok()) return protocol.error();
    protocol_ = std::move(*protocol);
    recovering_ = protocol_->status().recovering;
    core_.emplace(CoreParts{.self = options_.id,
                            .storage = storage_.get(),
                            .protocol = protocol_.get(),
                            .machine = machine_.get(),
                            .outlet = this,
                            .request_memory = options_.request_timeout + seconds(1)},
                  core_rng());
    return {};
  }

  int run() {
    announce();
    signals_.async_wait([this](SystemError error, int signal) {
      if (!error) begin_stop(signal);
    });
    start_core();
    watch_disk();
    io_.run();
    if (failure_) return kExitStorage;
    spdlog::info("{} stopped", node_name(options_.id));
    return kExitStopped;
  }

  /// Ends the threads in the order in which they use each other.
  void close() {
    if (http_) http_->stop();
    if (peers_) peers_->stop();
    core_thread_.stop();
    if (storage_) storage_->stop();
  }

  [[nodiscard]] const std::optional<Error>& failure() const { return failure_; }
  /// After close(): whether the next start will move the data aside.
  [[nodiscard]] bool condemn_if_damaged() { return storage_ && storage_->condemn_if_damaged(); }

 private:
  /// --seed decides only what the core draws in its steps. What it draws when it is made identifies this
  /// start of the process, and must differ even from an earlier start whose data was lost.
  [[nodiscard]] Rng core_rng() const {
    if (!options_.seed) return rng_.split("core");
    return Rng(*options_.seed).split("node", options_.id.value()).split("life", storage_->incarnation());
  }

  /// What arrives before waits in the core's inbox.
  void start_core() {
    const bool may_found =
        find_protocol(options_.protocol)->powers.members && protocol_->status().voters.empty();
    if (!may_found) return core_thread_.start(*core_);
    start_timer_.expires_after(kListenFirst);
    start_timer_.async_wait([this](SystemError error) {
      if (!error) core_thread_.start(*core_);
    });
  }

  void receive(PeerMessage message) {
    messages_.push_back(std::move(message));
    submit_soon();
  }

  Status listen() {
    HttpServerOptions http;
    http.listen = options_.listen;
    http.request_timeout = options_.request_timeout;
    http.receive_max = options_.receive_timeout;
    http.idle_max = options_.idle_timeout;
    http.connections_max = clients_that_fit(options_.clients_max);
    auto server = make_http_server(io_, std::move(http), *this);
    if (!server.ok()) return server.error();
    http_ = std::move(*server);

    PeersOptions peers;
    peers.cluster = options_.cluster;
    peers.self = options_.id;
    peers.peers = options_.peers;
    peers.listen = options_.peer_listen;
    const ProtocolPowers& powers = find_protocol(options_.protocol)->powers;
    // A CRDT node that was removed must still get through, to hear of that.
    peers.admits_joiners = powers.members || powers.merges;
    if (powers.members) peers.on_joiner = [this](NodeId node) { receive(knock_of(node)); };
    auto transport = make_peer_transport(io_, std::move(peers),
                                         [this](PeerMessage message) { receive(std::move(message)); });
    if (!transport.ok()) return transport.error();
    peers_ = std::move(*transport);
    return {};
  }

  void announce() const {
    spdlog::info("{} of cluster '{}' serves clients on {} and peers on {}; incarnation {}, seed {}",
                 node_name(options_.id), options_.cluster, to_text(options_.listen),
                 to_text(options_.peer_listen), storage_->incarnation(), options_.seed.value_or(rng_.seed()));
    for (const std::string& plant : options_.plants)
      spdlog::warn("PLANTED BUG {} IS ON: this node is incorrect on purpose", plant);
  }

  // --- From clients and peers to the core. On the I/O thread.

  void handle(ClientToken token, Call call) override {
    if (auto* command = std::get_if<KvCall>(&call.what)) return handle_command(token, *command);
    if (std::holds_alternative<HealthCall>(call.what)) return ask_health(token);
    if (stopping_) return http_->answer(token, HttpFault{ApiError::kStopping, "the node is stopping"});
    if (std::holds_alternative<StatusCall>(call.what)) return ask_status(token, /*metrics=*/false);
    if (std::holds_alternative<MetricsCall>(call.what)) return ask_status(token, /*metrics=*/true);
    if (const auto* backup = std::get_if<BackupCall>(&call.what)) return ask_backup(token, *backup);
    if (const auto* leadership = std::get_if<LeadershipCall>(&call.what)) {
      return ask_change(token, [target = leadership->target](Core& core, Now now) {
        return core.transfer_leadership(now, target);
      });
    }
    change_members(token, std::get<MembersCall>(call.what).members);
  }

  void handle_command(ClientToken token, KvCall& call) {
    if (stopping_) return http_->answer(token, HttpFault{ApiError::kStopping, "the node is stopping"});
    if (!call.read_only && storage_->disk_full()) return refuse_full_disk(token, options_.id);
    const auto is_full = [](const auto& peer) { return peer.second.disk_full; };
    if (!call.read_only && options_.on_follower == OnFollower::kForward &&
        std::ranges::any_of(peers_->stats(), is_full))
      return submit_unless_leader_is_full(token, std::move(call.command));
    submissions_.push_back({token, std::move(call.command), call.read_only});
    submit_soon();
  }

  void refuse_full_disk(ClientToken token, NodeId node) {
    http_->answer(token, HttpFault{ApiError::kDiskFull,
                                   fmt::format("the disk of {} is full; free space there", node_name(node))});
  }

  /// A leader refuses the writes of its own clients while its disk is full, and so does who would forward one
  /// to it. It could not: what reaches its core is in its log, written or not.
  void submit_unless_leader_is_full(ClientToken token, Bytes command) {
    core_thread_.control([this, token, command = std::move(command)](const Core& core, Now) {
      asio::post(io_, [this, token, command, leader = core.status().leader] {
        const auto peer = peers_->stats().find(leader);
        if (peer != peers_->stats().end() && peer->second.disk_full) return refuse_full_disk(token, leader);
        submissions_.push_back({token, command, /*read_only=*/false});
        submit_soon();
      });
    });
  }

  void watch_disk() {
    if (const bool full = storage_->disk_full(); full != told_full_) {
      told_full_ = full;
      peers_->tell_disk_full(full);
      if (full) {
        spdlog::warn("the disk is full: writes are refused until {} has more than {} MiB of free space",
                     options_.data, options_.disk_reserve_mib);
      } else {
        spdlog::info("the disk has free space again, and writes are accepted");
      }
    }
    disk_timer_.expires_after(kDiskPeriod);
    disk_timer_.async_wait([this](SystemError error) {
      if (!error) watch_disk();
    });
  }

  /// After the handlers that are ready now: what they bring goes to the core in one go.
  void submit_soon() {
    if (submit_posted_) return;
    submit_posted_ = true;
    asio::post(io_, [this] {
      submit_posted_ = false;
      core_thread_.submit(submissions_, messages_);
    });
  }

  /// The core is not asked, so that a busy node answers as quickly as an idle one.
  void ask_health(ClientToken token) {
    if (!stopping_ && !recovering_) return http_->answer(token, HttpContent{R"({"ok":true})"});
    const std::string body =
        fmt::format(R"({{"ok":false,"reason":"{}"}})", stopping_ ? "stopping" : "recovering");
    http_->answer(token, HttpContent{body, "application/json", 503});
  }

  [[nodiscard]] Gauges gauges(ProtocolStatus status, std::map<std::string, std::uint64_t> events) const {
    return {std::move(status),     peers_->stats(),         http_->connections(),
            storage_->disk_full(), storage_->incarnation(), std::move(events)};
  }

  void ask_status(ClientToken token, bool metrics) {
    core_thread_.control([this, token, metrics](const Core& core, Now) {
      asio::post(io_, [this, token, metrics, status = core.status(), events = events_] {
        const Gauges now = gauges(status, events);
        HttpContent content;
        if (metrics) {
          content.type = "text/plain; version=0.0.4; charset=utf-8";
          content.body = metrics_.print(now);
        } else {
          content.body = print_status(options_, now, getpid());
        }
        http_->answer(token, std::move(content));
      });
    });
  }

  void ask_backup(ClientToken token, const BackupCall& call) {
    if (!has_backups(options_))
      return http_->answer(token, HttpFault{ApiError::kUnsupported, options_.protocol + " has no backups"});
    const auto reply = [this, token](const Result<BackupPart>& part) {
      asio::post(io_, [this, token, answer = backup_answer(part)] { http_->answer(token, answer); });
    };
    core_thread_.control([call, reply](Core& core, Now now) { core.read_backup(now, call, reply); });
  }

  template <class Change>
  void ask_change(ClientToken token, Change change) {
    core_thread_.control([this, token, change, peers = peers_->addresses()](Core& core, Now now) {
      const Status status = change(core, now);
      HttpAnswer answer = HttpContent{R"({"accepted":true})"};
      if (!status.ok()) answer = control_fault(peers, status.error(), core.status());
      asio::post(io_, [this, token, answer] { http_->answer(token, answer); });
    });
  }

  void change_members(ClientToken token, const Members& members) {
    ask_change(token, [members, peers = peers_->addresses()](Core& core, Now now) -> Status {
      const ProtocolStatus status = core.status();
      for (const auto* nodes : {&members.voters, &members.learners}) {
        for (const NodeId node : *nodes) {
          // A member that has joined may be down, and then nobody knows its address.
          if (peers.contains(node) || std::ranges::count(status.peers, node, &PeerStatus::node) > 0) continue;
          return invalid_argument(
              fmt::format("{} has no --peer at this node, and has not connected. Start it with --join true",
                          node_name(node)));
        }
      }
      return core.change_members(now, members.voters, members.learners);
    });
  }

  void answered(Route route, const HttpAnswer& answer, Duration length) override {
    metrics_.request(route, outcome_of(answer), length);
  }

  // --- From the core to clients and peers. hand_over is on the core's thread, deliver on the I/O thread.

  void hand_over(std::vector<Delivery>& deliveries, std::vector<Outgoing>& messages) override {
    bool post = false;
    {
      const std::lock_guard lock(mutex_);
      append(deliveries, deliveries_);
      append(messages, outgoing_);
      post = !deliver_posted_;
      deliver_posted_ = true;
    }
    if (post) asio::post(io_, [this] { deliver(); });
  }

  void deliver() {
    std::vector<Delivery> deliveries;
    std::vector<Outgoing> messages;
    {
      const std::lock_guard lock(mutex_);
      deliver_posted_ = false;
      deliveries.swap(deliveries_);
      messages.swap(outgoing_);
    }
    if (!messages.empty()) peers_->send(messages);
    for (Delivery& delivery : deliveries) {
      const auto* reply = std::get_if<Bytes>(&delivery.result);
      http_->answer(delivery.token,
                    reply != nullptr ? reply_answer(*reply) : refuse(std::get<Refused>(delivery.result)));
    }
  }

  [[nodiscard]] HttpFault refuse(const Refused& refused) const {
    return refusal_fault(refused, endpoint_of(peers_->addresses(), refused.leader),
                         options_.on_follower == OnFollower::kRedirect);
  }

  void happened(const Event& event) override {
    if (event.name == "storage-error") return core_thread_.failed({ErrorCode::kInternal, event.text});
    if (event.name == "recovering" || event.name == "recovered") recovering_ = event.name == "recovering";
    if (event.name == "recovered") storage_->retire_damaged();
    ++events_[event.name];
    const auto level =
        std::ranges::count(kAlarmingEvents, event.name) > 0 ? spdlog::level::warn : spdlog::level::info;
    if (!event.text.empty()) spdlog::log(level, "{}: {}", event.name, event.text);
  }

  // --- The end

  void begin_stop(int signal) {
    spdlog::info("{} stops on signal {}", node_name(options_.id), signal);
    stopping_ = true;
    stop_when_quiet(kStopSteps);
  }

  void stop_when_quiet(int steps) {
    if (steps == 0 || http_->working() == 0) return io_.stop();
    stop_timer_.expires_after(kStopStep);
    stop_timer_.async_wait([this, steps](SystemError error) {
      if (!error) stop_when_quiet(steps - 1);
    });
  }

  /// From any thread.
  void fail(const Error& error) {
    asio::post(io_, [this, error] {
      failure_ = error;
      io_.stop();
    });
  }

  const NodeOptions& options_;
  asio::io_context io_;
  asio::signal_set signals_;
  asio::steady_timer stop_timer_;
  asio::steady_timer disk_timer_;
  asio::steady_timer start_timer_;
  Metrics metrics_;
  std::map<std::string, std::uint64_t> events_;  // by name; of the core's thread
  Rng rng_;
  std::unique_ptr<StateMachine> machine_;
  CoreThread core_thread_;
  std::unique_ptr<Storage> storage_;
  std::unique_ptr<Protocol> protocol_;
  std::optional<Core> core_;
  std::unique_ptr<PeerTransport> peers_;
  std::unique_ptr<HttpServer> http_;

  // Of the I/O thread.
  std::vector<Submission> submissions_;
  std::vector<PeerMessage> messages_;
  bool submit_posted_ = false;
  bool stopping_ = false;   // only becomes true
  bool told_full_ = false;  // what the peers were told last of the disk
  std::optional<Error> failure_;

  std::atomic<bool> recovering_ = false;  // set by the core's thread
  std::mutex mutex_;
  std::vector<Delivery> deliveries_;  // guarded by mutex_
  std::vector<Outgoing> outgoing_;    // guarded by mutex_
  bool deliver_posted_ = false;       // guarded by mutex_
};

/// The exit code, or none if the node has found damage and must start again.
std::optional<int> run_until_damaged(const NodeOptions& options, const OpenStorage& open_storage) {
  Node node(options);
  const Status opened = node.open(open_storage);
  const int exit_code = opened.ok() ? node.run() : exit_code_of(opened.error());
  node.close();
  if (opened.ok() && !node.failure()) return exit_code;
  const std::string why = opened.ok() ? node.failure()->message : opened.error().message;
  if (node.condemn_if_damaged()) {
    spdlog::warn("data directory {} is damaged: {}. The node starts empty, and its peers repair it",
                 options.data, why);
    return std::nullopt;
  }
  spdlog::critical("{}{}", opened.ok() ? "stopping because of a storage error: " : "", why);
  return exit_code;
}

}  // namespace

int exit_code_of(const Error& error) {
  if (error.code == ErrorCode::kInvalidArgument) return kExitBadArguments;
  return error.code == ErrorCode::kCorruption ? kExitStorage : kExitInternal;
}

int run_node(const NodeOptions& options, const OpenStorage& open_storage) {
  if (const Status status = check_protocol(options); !status.ok()) {
    spdlog::critical(status.error().message);
    return kExitBadArguments;
  }
  std::optional<int> exit_code;
  while (!exit_code) exit_code = run_until_damaged(options, open_storage);
  return *exit_code;
}

}  // namespace ordeal::host
