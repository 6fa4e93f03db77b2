#include "tools/serve/serve.h"

#include "common/check.h"
#include "common/remote.h"
#include "os/clocks.h"
#include "tools/serve/browse.h"
#include "tools/serve/request_rules.h"

#include <fmt/format.h>
#include <boost/asio/as_tuple.hpp>
#include <boost/asio/awaitable.hpp>
#include <boost/asio/co_spawn.hpp>
#include <boost/asio/detached.hpp>
#include <boost/asio/io_context.hpp>
#include <boost/asio/ip/tcp.hpp>
#include <boost/asio/signal_set.hpp>
#include <boost/asio/steady_timer.hpp>
#include <boost/asio/use_awaitable.hpp>
#include <boost/asio/write.hpp>
#include <boost/beast/core/flat_buffer.hpp>
#include <boost/beast/core/tcp_stream.hpp>
#include <boost/beast/http/empty_body.hpp>
#include <boost/beast/http/file_body.hpp>
#include <boost/beast/http/parser.hpp>
#include <boost/beast/http/read.hpp>
#include <boost/beast/http/string_body.hpp>
#include <boost/beast/http/write.hpp>

#include <array>
#include <chrono>
#include <csignal>
#include <utility>

namespace ordeal::report {
namespace asio = boost::asio;
namespace beast = boost::beast;
namespace http = boost::beast::http;
using asio::ip::tcp;

namespace {

// Every asynchronous call gives its error as a value: nothing in this file throws on what a peer does.
constexpr auto kAwait = asio::as_tuple(asio::use_awaitable);

/// The status for a request that could not be read; 0 when nobody is there to be answered.
int status_of(const boost::system::error_code& error) {
  if (error == http::error::header_limit) return 431;
  if (error == http::error::body_limit) return 413;
  const bool gone = error == http::error::end_of_stream || error == http::error::partial_message ||
                    error == beast::error::timeout ||
                    error.category() != http::make_error_code(http::error::bad_target).category();
  return gone ? 0 : 400;
}

template <class Body>
http::response<Body> make_response(const BrowseResponse& answer, unsigned version, bool keep_alive) {
  http::response<Body> out;
  out.result(static_cast<unsigned>(answer.status));
  out.version(version);
  for (const auto& [name, value] : answer.headers) out.set(name, value);
  out.keep_alive(keep_alive);
  return out;
}

struct Session {
  beast::tcp_stream stream;
  beast::flat_buffer buffer;
  const ServeLimits& limits;

  void restart_timer() { stream.expires_after(std::chrono::nanoseconds(limits.idle_max.ns())); }

  template <class Body>
  asio::awaitable<bool> send(http::response<Body> out) {
    http::response_serializer<Body> serializer(out);
    restart_timer();
    const auto [error, bytes] = co_await http::async_write(stream, serializer, kAwait);
    co_return !error && out.keep_alive();
  }

  /// True when the connection may be used again.
  asio::awaitable<bool> answer(BrowseResponse answer, unsigned version, bool keep_alive, bool head) {
    const std::uint64_t bytes = answer.file ? answer.file->bytes() : answer.body.size();
    if (head) {
      auto out = make_response<http::empty_body>(answer, version, keep_alive);
      out.content_length(bytes);
      co_return co_await send(std::move(out));
    }
    if (!answer.file) {
      auto out = make_response<http::string_body>(answer, version, keep_alive);
      out.body() = std::move(answer.body);
      out.prepare_payload();
      co_return co_await send(std::move(out));
    }
    auto out = make_response<http::file_body>(answer, version, keep_alive);
    beast::file_posix file;
    file.native_handle(answer.file->release());
    boost::system::error_code error;
    out.body().reset(std::move(file), error);
    if (error) co_return false;
    out.content_length(out.body().size());
    co_return co_await send(std::move(out));
  }

  /// RFC 9112, 2.2: an empty line before the request is no part of it. False: nobody sends anything any more.
  asio::awaitable<bool> skip_empty_lines() {
    constexpr std::size_t kReadSize = 4096;
    for (;;) {
      const auto* const bytes = static_cast<const char*>(buffer.data().data());
      const std::size_t size = buffer.size();
      if (size > 0 && bytes[0] != '\r' && bytes[0] != '\n') co_return true;
      if (size > 1 && bytes[0] == '\r' && bytes[1] != '\n') co_return true;  // The parser will refuse it.
      if (size > 0 && (bytes[0] == '\n' || size > 1)) {
        buffer.consume(bytes[0] == '\n' ? 1 : 2);
        continue;
      }
      const auto [error, read] = co_await stream.async_read_some(buffer.prepare(kReadSize), kAwait);
      if (error) co_return false;
      buffer.commit(read);
    }
  }

  /// Reads on until the peer has seen the end (RFC 9112, 9.6): what arrives at a closed socket is answered
  /// with a reset, which takes the answer away that is still on its way.
  asio::awaitable<void> close_gently() {
    boost::system::error_code ignored;  // Ignored: the peer may be gone already.
    stream.socket().shutdown(tcp::socket::shutdown_send, ignored);
    restart_timer();  // Once, for all that comes.
    std::array<char, 4096> dropped{};
    for (bool more = true; more;) {
      const auto [error, bytes] = co_await stream.async_read_some(asio::buffer(dropped), kAwait);
      more = !error;
    }
  }
};

using Parser = http::request_parser<http::string_body>;

/// The whole request, or why it is refused; status 0: nobody is there to be answered.
asio::awaitable<std::optional<Refusal>> read_request(Session& session, Parser& parser) {
  constexpr std::string_view kUnreadable = "the request could not be read\n";
  const auto [error, bytes] =
      co_await http::async_read_header(session.stream, session.buffer, parser, kAwait);
  if (error) co_return Refusal{status_of(error), kUnreadable};
  if (const std::optional<Refusal> refusal = find_refusal(parser.get())) co_return refusal;
  if (!parser.is_done() && expects_continue(parser.get())) {
    constexpr std::string_view kContinue = "HTTP/1.1 100 Continue\r\n\r\n";
    const auto [failed, sent] = co_await asio::async_write(session.stream, asio::buffer(kContinue), kAwait);
    if (failed) co_return Refusal{0, kUnreadable};
  }
  const auto [cut, rest] = co_await http::async_read(session.stream, session.buffer, parser, kAwait);
  if (cut) co_return Refusal{status_of(cut), kUnreadable};
  co_return std::nullopt;
}

asio::awaitable<void> converse(tcp::socket socket, const Browser& browser, const ServeLimits& limits) {
  boost::system::error_code unknown;  // Ignored: the address is then 0.0.0.0, which is not loopback.
  const bool only_metrics =
      limits.store_only_on_loopback && !socket.local_endpoint(unknown).address().is_loopback();
  Session session{beast::tcp_stream(std::move(socket)), beast::flat_buffer(limits.header_bytes_max * 2),
                  limits};
  bool again = true;
  while (again) {
    session.restart_timer();
    const bool asked = co_await session.skip_empty_lines();
    if (!asked) break;
    Parser parser;
    parser.header_limit(limits.header_bytes_max);
    parser.body_limit(limits.body_bytes_max);
    const std::optional<Refusal> refusal = co_await read_request(session, parser);
    const auto& request = parser.get();
    const bool head = request.method() == http::verb::head;
    if (refusal) {
      if (refusal->status == 0) co_return;
      co_await session.answer(text_response(refusal->status, std::string(refusal->why)), 11, false, head);
      break;
    }
    RequestTarget target = target_of(request);
    const bool refused = only_metrics && target.path.substr(0, target.path.find('?')) != "/metrics";
    BrowseResponse answer = refused
                                ? text_response(403, "only /metrics is served to other machines\n")
                                : browser.handle({std::string(request.method_string()),
                                                  std::move(target.path), std::move(target.host),
                                                  std::string(request[http::field::origin]), request.body()},
                                                 os::now().wall);
    again = co_await session.answer(std::move(answer), request.version(), request.keep_alive(), head);
  }
  co_await session.close_gently();
}

asio::awaitable<void> converse_counted(tcp::socket socket, const Browser& browser, const ServeLimits& limits,
                                       std::uint32_t& connections) {
  co_await converse(std::move(socket), browser, limits);
  --connections;
}

/// Without a body: nobody knows yet whether the request is a HEAD, which must not get one.
asio::awaitable<void> turn_away(tcp::socket socket, const ServeLimits& limits, std::uint32_t& leaving) {
  Session session{beast::tcp_stream(std::move(socket)), beast::flat_buffer(), limits};
  BrowseResponse busy = text_response(503, "");
  busy.headers.emplace_back("Retry-After", "1");
  ++leaving;
  co_await session.answer(std::move(busy), 11, false, false);
  co_await session.close_gently();
  --leaving;
}

Error bind_error(const ServeOptions& options, const boost::system::error_code& error) {
  if (error == asio::error::address_in_use) {
    return {
        ErrorCode::kResourceExhausted,
        fmt::format("port {} of {} is in use. Choose another with --port, or use --port 0 for any free one",
                    options.port, options.address)};
  }
  return {ErrorCode::kInvalidArgument,
          fmt::format("cannot listen on {} port {}: {}", options.address, options.port, error.message())};
}

}  // namespace

struct Server::State {
  State(const ServeOptions& options, const ServeLimits& wanted, std::vector<std::string> hosts)
      : limits(wanted),
        browser(Store(options.store), std::move(hosts), options.only_metrics_of, options.debugger),
        metrics_wait_seconds(options.metrics_wait_seconds) {}

  asio::awaitable<void> accept();
  void prepare_scrapes();
  void on_signal(int signal);
  void await_scrape(MonotonicTime since);

  ServeLimits limits;
  Browser browser;
  double metrics_wait_seconds;
  std::uint32_t connections = 0;
  std::uint32_t leaving = 0;  ///< turned away, and waited for
  asio::io_context context{1};
  tcp::acceptor acceptor{context};
  asio::signal_set signals{context};
  asio::steady_timer scrape_timer{context};
  asio::steady_timer prepare_timer{context};
};

/// A busy run writes more between two scrapes than one of them could read before it times out. The pause lets
/// all waiting requests go first.
void Server::State::prepare_scrapes() {
  prepare_timer.expires_after(std::chrono::milliseconds(browser.prepare_scrape() ? 10 : 1'000));
  prepare_timer.async_wait([this](const boost::system::error_code& error) {
    if (!error) prepare_scrapes();
  });
}

void Server::State::on_signal(int signal) {
  if (signal != SIGTERM || metrics_wait_seconds <= 0) return context.stop();
  signals.async_wait([this](const boost::system::error_code& error, int) {
    if (!error) context.stop();
  });
  await_scrape(os::monotonic_now());
}

/// It stops one tick after the scrape, whose answer may still be on its way.
void Server::State::await_scrape(MonotonicTime since) {
  const bool waits =
      (os::monotonic_now() - since).seconds() < metrics_wait_seconds && browser.awaits_scrape(os::now().wall);
  scrape_timer.expires_after(std::chrono::milliseconds(250));
  scrape_timer.async_wait([this, since, waits](const boost::system::error_code& error) {
    if (error) return;
    waits ? await_scrape(since) : context.stop();
  });
}

asio::awaitable<void> Server::State::accept() {
  asio::steady_timer pause(context);
  for (;;) {
    auto [error, socket] = co_await acceptor.async_accept(kAwait);
    if (error == asio::error::operation_aborted || !acceptor.is_open()) co_return;
    if (error) {
      // Out of descriptors, most likely: without a pause this loop would spin until one is free.
      pause.expires_after(std::chrono::milliseconds(100));
      co_await pause.async_wait(kAwait);
      continue;
    }
    if (connections >= limits.connections_max) {
      // Above this nobody is told: the socket closes here.
      if (leaving < limits.connections_max)
        asio::co_spawn(context, turn_away(std::move(socket), limits, leaving), asio::detached);
      continue;
    }
    ++connections;
    asio::co_spawn(context, converse_counted(std::move(socket), browser, limits, connections),
                   asio::detached);
  }
}

Result<std::unique_ptr<Server>> Server::listen(const ServeOptions& options, const ServeLimits& limits) {
  boost::system::error_code error;
  const auto address =
      asio::ip::make_address(options.address == "localhost" ? "127.0.0.1" : options.address, error);
  if (error)
    return invalid_argument(
        fmt::format("'{}' is not an IP address. Use one such as 127.0.0.1 or ::1", options.address));
  if (!address.is_loopback() && !options.allow_remote) {
    return Error{ErrorCode::kInvalidArgument,
                 fmt::format("{} can be reached from other machines, and anyone who reaches it can read the "
                             "whole store. To allow that, add --allow-remote",
                             options.address)};
  }
  ORDEAL_CHECK(!options.debugger || address.is_loopback());
  std::vector<std::string> hosts;
  if (address.is_loopback()) hosts = {"localhost", "127.0.0.1", "[::1]", address.to_string()};
  auto state = std::make_unique<State>(options, limits, std::move(hosts));
  const tcp::endpoint endpoint(address, options.port);
  state->acceptor.open(endpoint.protocol(), error);
  if (!error) state->acceptor.set_option(tcp::acceptor::reuse_address(true), error);
  if (!error) state->acceptor.bind(endpoint, error);
  if (!error) state->acceptor.listen(asio::socket_base::max_listen_connections, error);
  if (error) return bind_error(options, error);
  return std::unique_ptr<Server>(new Server(std::move(state)));
}

Server::Server(std::unique_ptr<State> state) : state_(std::move(state)) {}
Server::~Server() = default;

std::uint16_t Server::port() const {
  boost::system::error_code ignored;  // Ignored: the acceptor is bound, see listen.
  return state_->acceptor.local_endpoint(ignored).port();
}

std::string Server::url() const {
  boost::system::error_code ignored;  // Ignored: as above.
  const tcp::endpoint endpoint = state_->acceptor.local_endpoint(ignored);
  return fmt::format("http://{}/", with_port(endpoint.address().to_string(), endpoint.port()));
}

void Server::stop_on_signals() {
  boost::system::error_code ignored;  // Ignored: fails for numbers that are no signals only.
  state_->signals.add(SIGINT, ignored);
  state_->signals.add(SIGTERM, ignored);
  state_->signals.async_wait([this](const boost::system::error_code& error, int signal) {
    if (!error) state_->on_signal(signal);
  });
}

void Server::run() {
  asio::co_spawn(state_->context, state_->accept(), asio::detached);
  state_->prepare_scrapes();
  state_->context.run();
}

void Server::stop() {
  state_->context.stop();
}

bool is_loopback(const std::string& address) {
  boost::system::error_code ignored;  // Ignored: the address is then 0.0.0.0.
  return address == "localhost" || asio::ip::make_address(address, ignored).is_loopback();
}

Status serve(const ServeOptions& options, const std::function<void(const std::string& url)>& started,
             const ServeLimits& limits) {
  const Result<std::unique_ptr<Server>> server = Server::listen(options, limits);
  if (!server.ok()) return server.error();
  // Before anybody is told: whoever knows the URL may send the signal.
  (*server)->stop_on_signals();
  started((*server)->url());
  (*server)->run();
  return {};
}

}  // namespace ordeal::report
