#include "controller/systems/holder_process.h"

#include "controller/env/wire/line_channel.h"
#include "controller/run/holder_link.h"
#include "controller/run/parts.h"
#include "node/supervisor/assertion.h"
#include "os/clocks.h"
#include "os/fd.h"

#include <fmt/format.h>
#include <boost/json.hpp>

#include <sys/stat.h>
#include <sys/timerfd.h>

#include <deque>
#include <map>
#include <optional>
#include <utility>

namespace ordeal::env {
namespace {

/// A holder reads its clocks this often, in true time: an agent verifies a wrong clock by those readings, and
/// a wait that began under a frozen clock must notice when it runs again.
constexpr Duration kHolderTick = milliseconds(50);
/// A wait that takes this long, in spite of the ticks, was a pause.
constexpr Duration kHolderStall = seconds(1);

Result<HolderSetup> parse_holder_setup(const std::string& line) {
  using boost::json::value_to;
  try {
    const boost::json::value told = boost::json::parse(line);
    auto plan = parse_plan(value_to<std::string>(told.at("plan")), "the holder's plan");
    if (!plan.ok()) return plan.error();
    HolderSetup setup{*std::move(plan),
                      value_to<std::vector<std::string>>(told.at("api_urls")),
                      {value_to<std::vector<std::string>>(told.at("command")),
                       value_to<std::string>(told.at("folder")), value_to<std::string>(told.at("logs")),
                       value_to<std::map<std::string, std::string>>(told.at("nodes"))}};
    setup.programs.environment = value_to<std::vector<std::string>>(told.at("environment"));
    if (const boost::json::value* names = told.as_object().if_contains("names"))
      setup.programs.names = value_to<std::map<std::string, std::string>>(*names);
    return setup;
  } catch (const std::exception& error) {
    return invalid_argument(fmt::format("the first line is not a valid setup message: {}", error.what()));
  }
}

class Holder {
 public:
  explicit Holder(int socket)
      : controller_(socket, transport_),
        tick_(::timerfd_create(CLOCK_MONOTONIC, TFD_CLOEXEC | TFD_NONBLOCK)) {
    const itimerspec period{{0, kHolderTick.ns()}, {0, kHolderTick.ns()}};
    ORDEAL_CHECK(::timerfd_settime(tick_.get(), 0, &period, nullptr) == 0);
    transport_.watch(tick_.get(), [this] {
      std::uint64_t ticks = 0;
      [[maybe_unused]] const ssize_t got =
          ::read(tick_.get(), &ticks, sizeof ticks);  // Ignored: it only wakes us.
    });
  }

  Status run() {
    controller_.listen([this](const HttpAnswer& line) { set_up(line.body); });
    MonotonicTime resumed;
    for (MonotonicTime at = os::monotonic_now(); !end_;) {
      transport_.wait(at_stage_ || timers_.empty() ? at + kHolderStall : timers_.begin()->first);
      const MonotonicTime before = std::exchange(at, os::now().monotonic);
      if (at - before >= kHolderStall) resumed = at;
      // The programs were stopped with us, and must not be replaced for that silence.
      if (programs_ && at - resumed >= kHolderStall) programs_->run_due(at);
      if (programs_ && programs_->broken()) return Error{ErrorCode::kUnavailable, *programs_->broken()};
      while (const auto input = next_input()) feed(*input);
    }
    return *end_;
  }

 private:
  void set_up(const std::string& line) {
    auto setup = parse_holder_setup(line);
    if (!setup.ok()) {
      end_ = setup.error();
      return;
    }
    setup_ = *std::move(setup);
    if (setup_.programs.command.empty()) return answer("{}");
    programs_.emplace(setup_.programs, transport_,
                      [](const std::string& what) { fmt::print(stderr, "{}\n", what); });
    // Interpreters take long to start, so each has answered once before the load begins.
    for (const auto& [node, address] : setup_.programs.nodes) {
      programs_->ask("client-" + node, fmt::format(R"({{"f":"status","node":"{}","timeout_ms":1000}})", node),
                     [this](const ClientPrograms::Answer& /*any*/) {
                       if (++programs_started_ == setup_.programs.nodes.size()) answer("{}");
                     });
    }
  }

  void answer(std::string line) {
    controller_.ask(std::move(line), [this](const HttpAnswer& next) { obey(next); });
  }

  void obey(const HttpAnswer& line) {
    const auto question = parse_holder_question(line.body);
    if (!question.ok()) {
      end_ = line.answered ? Status(question.error()) : Status();
      return;
    }
    at_stage_ = false;
    if (!question->invoke) return;
    if (process_ != question->invoke->process) client_ = make_client(question->invoke->process, setup_.plan);
    process_ = question->invoke->process;
    rng_ = Rng(question->seed);
    inbox_.emplace_back(Invoke{*question->invoke});
  }

  std::optional<ClientInput> next_input() {
    if (at_stage_) return std::nullopt;
    if (!inbox_.empty()) {
      ClientInput input = std::move(inbox_.front());
      inbox_.pop_front();
      return input;
    }
    if (timers_.empty() || os::monotonic_now() < timers_.begin()->first) return std::nullopt;
    return TimerFired{timers_.extract(timers_.begin()).mapped()};
  }

  void feed(const ClientInput& input) {
    ClientOutput said = client_->on(os::now(), rng_, input);
    for (const WireId id : said.cancels) cancel(id);
    for (const WireRequest& request : said.sends) calls_[request.id] = send(request);
    for (const TimerRequest& timer : said.timers) timers_.emplace(timer.at, timer.id);
    if (said.stage) {
      at_stage_ = true;
      answer(holder_answer(*said.stage));
    } else if (said.outcome) {
      while (!calls_.empty()) cancel(calls_.begin()->first);
      timers_.clear();
      inbox_.clear();
      answer(holder_answer(*said.outcome));
    }
  }

  Transport::Id send(const WireRequest& request) {
    const auto done = [this, id = request.id](HttpAnswer reply) {
      calls_.erase(id);
      inbox_.push_back(reply.answered ? ClientInput(WireReply{id, reply.status, std::move(reply.body)})
                                      : ClientInput(WireClosed{id, reply.sent, std::move(reply.reason)}));
    };
    if (!programs_)
      return transport_.start(
          {request.method, setup_.api_urls.at(request.endpoint.value() - 1) + request.target, request.body,
           ""},
          done);
    return programs_->ask(
        "client-" + node_name(request.endpoint), request.body, [done](ClientPrograms::Answer reply) {
          done({reply.answered, 200, std::move(reply.line), reply.sent, std::move(reply.reason)});
        });
  }

  void cancel(WireId id) {
    const auto call = calls_.extract(id);
    if (call.empty()) return;
    programs_ ? programs_->cancel(call.mapped()) : transport_.cancel(call.mapped());
  }

  Transport transport_;
  LineChannel controller_;
  os::Fd tick_;
  HolderSetup setup_;
  std::optional<ClientPrograms> programs_;  ///< none: HTTP
  std::size_t programs_started_ = 0;
  std::optional<Status> end_;

  std::optional<ProcessId> process_;  ///< whose client this is
  std::unique_ptr<Client> client_;
  Rng rng_{0};
  bool at_stage_ = false;  ///< the client gets no input until the controller says so
  std::deque<ClientInput> inbox_;
  std::multimap<MonotonicTime, TimerId> timers_;
  std::map<WireId, Transport::Id> calls_;
};

}  // namespace

std::string print_holder_setup(const HolderSetup& setup) {
  using boost::json::value_from;
  return boost::json::serialize(boost::json::object{{"plan", print_plan(setup.plan)},
                                                    {"api_urls", value_from(setup.api_urls)},
                                                    {"command", value_from(setup.programs.command)},
                                                    {"folder", setup.programs.folder},
                                                    {"logs", setup.programs.logs},
                                                    {"environment", value_from(setup.programs.environment)},
                                                    {"names", value_from(setup.programs.names)},
                                                    {"nodes", value_from(setup.programs.nodes)}});
}

Status run_holder(int socket) {
  // With it, the SDK for Python prints a line among the client program's answers.
  ::unsetenv(supervisor::kAssertionVariable);  // NOLINT(concurrency-mt-unsafe): there is one thread
  struct stat status {};
  if (::fstat(socket, &status) != 0 || !S_ISSOCK(status.st_mode))
    return invalid_argument(
        "this is an internal command that a run starts for each lock client. Try `ordeal run --protocol "
        "redlock`");
  return Holder(socket).run();
}

}  // namespace ordeal::env
