#include "nemesis/agent/agent.h"

#include "nemesis/agent/capabilities.h"
#include "nemesis/agent/confinement.h"
#include "nemesis/agent/helper_process.h"
#include "nemesis/agent/http_server.h"
#include "nemesis/agent/mechanisms.h"
#include "nemesis/agent/metrics.h"
#include "nemesis/agent/packet_filter.h"
#include "nemesis/agent/probe_port.h"
#include "nemesis/agent/proxy_bypass.h"
#include "nemesis/agent/routes.h"
#include "nemesis/agent/service.h"
#include "nemesis/agent/ssh_rules.h"
#include "os/clocks.h"
#include "os/fd.h"

#include <fcntl.h>
#include <fmt/format.h>
#include <signal.h>
#include <spdlog/spdlog.h>
#include <sys/file.h>
#include <sys/stat.h>
#include <boost/asio/executor_work_guard.hpp>
#include <boost/asio/io_context.hpp>
#include <boost/asio/post.hpp>
#include <boost/asio/signal_set.hpp>
#include <boost/asio/steady_timer.hpp>

#include <algorithm>
#include <cerrno>
#include <chrono>
#include <cstdlib>
#include <cstring>
#include <thread>

namespace ordeal::agent {
namespace {

namespace asio = boost::asio;

Result<std::string> read_token(const std::string& path) {
  const char* variable = path.empty() ? std::getenv(kTokenVariable) : nullptr;
  auto text = variable != nullptr ? Result<std::string>(std::string(variable)) : read_small_file(path);
  if (!text) return Error{ErrorCode::kInvalidArgument, "--token-file: " + text.error().message};
  while (!text->empty() && (text->back() == '\n' || text->back() == '\r')) text->pop_back();
  const bool printable = text->find_first_of(" \t\r\n") == std::string::npos;
  if (text->empty() || !printable)
    return Error{ErrorCode::kInvalidArgument,
                 fmt::format("{} must contain exactly one word",
                             path.empty() ? kTokenVariable : "--token-file: " + path)};
  return *text;
}

/// Two agents in one namespace would undo each other's work.
Result<os::Fd> lock_state(const std::string& directory) {
  if (mkdir(directory.c_str(), 0700) != 0 && errno != EEXIST)
    return Error{ErrorCode::kInvalidArgument, fmt::format("--state {}: {}", directory, std::strerror(errno))};
  os::Fd lock(open((directory + "/lock").c_str(), O_RDWR | O_CREAT | O_CLOEXEC, 0600));
  if (!lock.open())
    return Error{ErrorCode::kInvalidArgument, fmt::format("--state {}: {}", directory, std::strerror(errno))};
  if (flock(lock.get(), LOCK_EX | LOCK_NB) != 0)
    return Error{ErrorCode::kUnavailable, fmt::format("another agent is running with --state {}", directory)};
  return lock;
}

/// Whether rules can be written in the namespace that we are in; the trials may have been made in another.
Status check_privilege(Family family) {
  const auto chain = read_chain(family);
  if (chain || chain.error().code == ErrorCode::kUnsupported) return {};
  return Error{ErrorCode::kPermissionDenied,
               fmt::format("cannot use the packet filter of this network namespace. Run as root with "
                           "CAP_NET_ADMIN, or as an ordinary user inside `unshare -Urnm` ({})",
                           chain.error().message)};
}

/// Lack of privilege is an error, lack of anything else is not: then the mechanisms say so.
Status check_place(const Capabilities& capabilities, const Mechanisms& mechanisms) {
  // A whole machine has been read in place already.
  if (Status allowed = capabilities.is_whole_machine ? Status() : check_privilege(Family::kIpv4); !allowed)
    return allowed;
  for (const auto& mechanism : mechanisms) {
    for (const FaultKind& kind : mechanism->kinds()) {
      if (!kind.possible)
        spdlog::warn("{} faults are not available: {}", kind.name, kind.possible.error().message);
    }
  }
  if (capabilities.has(kFilterIpv4) && !capabilities.has(kKernelExpiry))
    spdlog::warn("firewall rules cannot expire automatically here: {}",
                 capabilities.at(kKernelExpiry).detail);
  return {};
}

/// On a whole machine, no fault may be injected that could cut SSH.
Status protect_machine(const Options& options, const Capabilities& capabilities) {
  if (!capabilities.is_whole_machine) return {};
  return protect_ssh(options.ssh_ports, filtered_families(capabilities));
}

/// The agent while it runs.
class Running {
 public:
  Running(const Options& options, std::string token, const Capabilities& capabilities, Metrics& metrics,
          Mechanisms& mechanisms, FileCallListener& calls, Guardian guardian)
      : service_(mechanisms, std::move(guardian), UndoFile(options.state), metrics),
        probes_(io_, options.peers, options.is_unnamed ? options.peers.begin()->first : options.node,
                options.probe_port, metrics),
        routes_(
            options, service_, mechanisms, calls, probes_, metrics, capabilities,
            [this](std::function<void()> work) { on_worker(std::move(work)); },
            [this] { end_after_answer(); }),
        server_(io_, std::move(token),
                [this](const HttpRequest& request, const HttpServer::Reply& reply) {
                  // A scraper must not keep alive an agent whose controller is dead.
                  if (request.target != "/metrics") {
                    heard_ = os::monotonic_now();
                    greeted_ = true;
                  }
                  routes_.handle(request, reply);
                }),
        alone_max_(options.alone_max) {
    if (uses_tc(options, capabilities)) probes_.time_from_sending();
  }

  Status run(const Options& options) {
    if (Status opened = server_.listen(options.listen); !opened) return opened;
    if (Status opened = options.only_target ? Status() : probes_.open(); !opened) return opened;
    if (Status recovered = service_.recover(); !recovered) return recovered;
    signals_.async_wait([this](const boost::system::error_code& error, int) {
      if (!error) asio::post(worker_, [this] { shut_down(); });
    });
    if (alone_max_ > Duration()) watch_controller();
    if (options.first_request_max > Duration()) await_first_request(options.first_request_max);
    if (options.open_metrics) server_.open_to_all("/metrics");
    server_.serve();
    std::thread worker([this] { worker_.run(); });
    spdlog::info("{} listens on {}", member_name(options.node), options.listen);
    io_.run();
    worker.join();
    return result_;
  }

 private:
  /// By way of the I/O thread, which has an answer to send first.
  void end_after_answer() {
    asio::post(io_, [this] { asio::post(worker_, [this] { shut_down(); }); });
  }

  void on_worker(std::function<void()> work) {
    asio::post(worker_, [this, work = std::move(work)] {
      work();
      plan_tick();
    });
  }

  void plan_tick() {
    const auto next = service_.next_tick();
    if (!next) {
      tick_.cancel();
      return;
    }
    tick_.expires_after(
        std::chrono::nanoseconds(std::max<std::int64_t>(0, (*next - os::monotonic_now()).ns())));
    tick_.async_wait([this](const boost::system::error_code& error) {
      if (error) return;
      service_.tick();
      plan_tick();
    });
  }

  void await_first_request(Duration limit) {
    first_request_.expires_after(std::chrono::nanoseconds(limit.ns()));
    first_request_.async_wait([this, limit](const boost::system::error_code& error) {
      if (error || greeted_) return;
      spdlog::warn("the controller did not reach this agent within {}", to_text(limit));
      asio::post(worker_, [this] { shut_down(); });
    });
  }

  /// A controller that lives renews its leases every few seconds.
  void watch_controller() {
    alone_.expires_after(std::chrono::nanoseconds((heard_ + alone_max_ - os::monotonic_now()).ns()));
    alone_.async_wait([this](const boost::system::error_code& error) {
      if (error) return;
      if (os::monotonic_now() < heard_ + alone_max_) return watch_controller();
      spdlog::warn("received no request for {}", to_text(alone_max_));
      asio::post(worker_, [this] { shut_down(); });
    });
  }

  /// On the worker thread, after the requests that came before.
  void shut_down() {
    spdlog::info("shutting down and removing all faults");
    if (const auto gone = service_.remove_all(); !gone) {
      // The guardian still has its list and goes on when we are gone.
      result_ = Error{ErrorCode::kInternal, "could not remove every fault: " + gone.error().message};
    }
    io_.stop();
    worker_.stop();
  }

  asio::io_context io_{1};
  asio::io_context worker_{1};
  asio::executor_work_guard<asio::io_context::executor_type> worker_stays_{worker_.get_executor()};
  asio::steady_timer tick_{worker_};
  asio::signal_set signals_{io_, SIGTERM, SIGINT};
  Service service_;
  ProbePort probes_;
  Routes routes_;
  HttpServer server_;
  Status result_;
  const Duration alone_max_;
  MonotonicTime heard_ = os::monotonic_now();  ///< when the last request came; of the I/O thread
  asio::steady_timer alone_{io_};
  bool greeted_ = false;  ///< a request has come; of the I/O thread
  asio::steady_timer first_request_{io_};
};

}  // namespace

Status run_agent(const Options& options) {
  ::signal(SIGPIPE, SIG_IGN);
  if (options.target.pid != 0) look_for_foreign_init();
  auto token = read_token(options.token_file);
  if (!token) return token.error();
  const auto lock = lock_state(options.state);
  if (!lock) return lock.error();
  ::unlink(options.ready_file.c_str());  // Ignored: there is one only after an earlier agent
  const Capabilities capabilities =
      options.is_guest ? guest_capabilities()
      : !options.ssh_ports.empty()
          ? find_machine_capabilities()
          : find_capabilities(options.only_target ? TryWhere::kScratchOnly : TryWhere::kScratchOrPlace);
  Metrics metrics(member_name(options.node));
  const std::shared_ptr<FileCallListener> calls = make_listener(options);
  Mechanisms mechanisms = make_mechanisms(options, capabilities, metrics, calls);
  if (Status usable = options.only_target ? Status() : check_place(capabilities, mechanisms); !usable)
    return usable;
  if (Status safe = protect_machine(options, capabilities); !safe) return safe;
  if (Status confined = confine(options, options.peers); !confined) return confined;
  const std::vector<Family> bypassing = options.bypasses_proxy && !options.only_target
                                            ? filtered_families(capabilities)
                                            : std::vector<Family>();
  if (Status bypassed = bypass_proxy(bypassing, options.agent_port(), options.probe_port); !bypassed)
    spdlog::warn("a sidecar proxy could take the connections to this agent: {}", bypassed.error().message);
  auto guardian = Guardian::start(mechanisms);
  if (!guardian) return guardian.error();
  Running running(options, std::move(*token), capabilities, metrics, mechanisms, *calls,
                  std::move(*guardian));
  // After the fork of the guardian, which must not keep the listener's sockets open.
  if (!options.pid_file.empty()) calls->start(options.pid_file, capabilities.file_calls());
  Status ended = running.run(options);
  calls->stop();
  // Ignored: the rules affect only ports on which nobody listens any more.
  static_cast<void>(end_proxy_bypass(bypassing).ok());
  return ended;
}

}  // namespace ordeal::agent
