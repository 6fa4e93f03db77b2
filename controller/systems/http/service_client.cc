#include "controller/systems/http/service_client.h"

#include "checkers/formats/json_text.h"
#include "common/quantity.h"
#include "controller/systems/http/kept_connection.h"
#include "os/clocks.h"
#include "os/fd.h"

#include <curl/curl.h>
#include <fmt/format.h>

#include <netinet/in.h>
#include <sys/socket.h>

#include <chrono>
#include <condition_variable>
#include <csignal>
#include <cstdio>
#include <iostream>
#include <mutex>
#include <thread>

namespace ordeal::http_system {
namespace {

/// For each Service. With six kept connections, a pod of two is very likely to have one.
constexpr int kServiceClients = 12;
/// From the start of a client's request to that of its next. A slower server always has an open request.
constexpr Duration kRequestPeriod = milliseconds(100);
/// A controller that has gone silent must not leave a load behind.
constexpr Duration kLoadLease = seconds(30);
constexpr long kTooManyRequests = 429;

struct LoadOrders {
  Settings settings;
  bool only_connects = true;
  Duration timeout = seconds(2);
  std::uint16_t listen_port = 0;
  std::vector<std::pair<std::string, std::uint16_t>> services;
};

Result<LoadOrders> read_load_orders(const std::vector<std::string>& words) {
  LoadOrders orders;
  std::vector<std::string> options = {"verify=no"};
  for (const std::string& word : words) {
    const std::string name = word.substr(0, word.find('='));
    if (name != "to" && name != "listen" && name != "timeout_ms") {
      orders.only_connects = orders.only_connects && name != "path";
      options.push_back(word);
      continue;
    }
    const std::size_t last = word.find_last_of("=:");
    const Result<std::uint64_t> number = parse_whole_number(word.substr(last + 1));
    if (!number.ok()) return number.error();
    if (name == "timeout_ms") orders.timeout = milliseconds(static_cast<std::int64_t>(*number));
    if (name == "listen") orders.listen_port = static_cast<std::uint16_t>(*number);
    if (name == "to") orders.services.emplace_back(word.substr(3, last - 3), *number);
  }
  Result<Settings> settings = parse_settings(options, "");
  if (!settings.ok()) return settings.error();
  orders.settings = *std::move(settings);
  return orders;
}

/// Makes the controller's connection the standard input and output.
Status await_controller(std::uint16_t port) {
  const os::Fd listener(::socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC, 0));
  const sockaddr_in any{.sin_family = AF_INET, .sin_port = htons(port), .sin_addr = {}, .sin_zero = {}};
  const timeval limit{120, 0};
  ::setsockopt(listener.get(), SOL_SOCKET, SO_RCVTIMEO, &limit, sizeof limit);
  if (!listener.open() || ::bind(listener.get(), reinterpret_cast<const sockaddr*>(&any), sizeof any) != 0 ||
      ::listen(listener.get(), 1) != 0)
    return Error{ErrorCode::kInternal, fmt::format("cannot listen at port {}", port)};
  for (char first = 0;;) {
    const os::Fd peer(::accept4(listener.get(), nullptr, nullptr, SOCK_CLOEXEC));
    if (!peer.open()) return Error{ErrorCode::kUnavailable, "the controller has not connected"};
    if (::recv(peer.get(), &first, 1, MSG_PEEK) != 1) continue;
    const timeval never{};
    const int on = 1;
    ::setsockopt(peer.get(), SOL_SOCKET, SO_RCVTIMEO, &never, sizeof never);
    ::setsockopt(peer.get(), SOL_SOCKET, SO_KEEPALIVE, &on, sizeof on);
    ::dup2(peer.get(), STDIN_FILENO);
    ::dup2(peer.get(), STDOUT_FILENO);
    return {};
  }
}

class ServiceClients {
 public:
  explicit ServiceClients(LoadOrders orders) : orders_(std::move(orders)) {
    for (std::size_t service = 0; service < orders_.services.size(); ++service) {
      for (int client = 0; client < kServiceClients; ++client)
        threads_.emplace_back(
            [this, service, client](const std::stop_token& stop) { run(stop, service, client); });
    }
  }

  Value::Map answer(bool goes) {
    const std::lock_guard lock(mutex_);
    until_ = goes ? os::monotonic_now() + kLoadLease : MonotonicTime();
    changed_.notify_all();
    return {{"now_ms", age()}, {"open", open_}, {"requests", std::exchange(ended_, {})}};
  }

 private:
  [[nodiscard]] std::int64_t age() const { return (os::monotonic_now() - began_).ms(); }

  void run(const std::stop_token& stop, std::size_t service, int client) {
    const auto& [address, port] = orders_.services[service];
    Settings settings = orders_.settings;
    settings.port = port;
    const bool keeps = client % 2 == 1 && !orders_.only_connects;
    const auto goes = [this] { return os::monotonic_now() < until_; };
    for (std::unique_lock lock(mutex_); changed_.wait(lock, stop, goes) && !stop.stop_requested();) {
      std::optional<KeptConnection> connection;
      // The clients take turns.
      for (std::int64_t next = age() + kRequestPeriod.ms() * client / kServiceClients;
           !changed_.wait_for(lock, stop, std::chrono::milliseconds(next - age()), [&] { return !goes(); }) &&
           !stop.stop_requested();) {
        const std::int64_t sent = age();
        next = sent + kRequestPeriod.ms();
        ++open_;
        lock.unlock();
        if (!connection) connection.emplace(orders_.only_connects);
        KeptConnection::Outcome outcome = connection->get(settings, address, orders_.timeout);
        const std::int64_t ended = age();
        if (!keeps) connection.reset();
        // This load is not part of the plan, so a rate limit may refuse it.
        if (outcome.status == kTooManyRequests) outcome.error.clear();
        lock.lock();
        --open_;
        ended_.emplace_back(Value::Map{{"to", static_cast<std::int64_t>(service)},
                                       {"kept", keeps},
                                       {"sent_ms", sent},
                                       {"ended_ms", ended},
                                       {"error", std::move(outcome.error)},
                                       {"cut", outcome.was_cut}});
      }
    }
  }

  const LoadOrders orders_;
  const MonotonicTime began_ = os::monotonic_now();
  std::mutex mutex_;  ///< for the next four
  std::condition_variable_any changed_;
  MonotonicTime until_;  ///< the clients send requests
  std::int64_t open_ = 0;
  Value::List ended_;
  std::vector<std::jthread> threads_;  ///< last, so that they end before what they use
};

}  // namespace

Status run_service_load(const std::vector<std::string>& words) {
  Result<LoadOrders> orders = read_load_orders(words);
  if (!orders.ok()) return orders.error();
  if (Status met = orders->listen_port == 0 ? Status() : await_controller(orders->listen_port); !met.ok())
    return met;
  std::signal(SIGPIPE, SIG_IGN);
  ORDEAL_CHECK(curl_global_init(CURL_GLOBAL_DEFAULT) == CURLE_OK);  // Before there are threads.
  ServiceClients clients(*std::move(orders));
  for (std::string line; std::getline(std::cin, line);) {
    std::puts(print_json(Value(clients.answer(line == "go"))).c_str());
    std::fflush(stdout);
  }
  return {};
}

}  // namespace ordeal::http_system
