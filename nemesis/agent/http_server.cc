#include "nemesis/agent/http_server.h"

#include "common/text_parts.h"
#include "nemesis/agent/api.h"
#include "nemesis/agent/wait.h"
#include "os/sha256.h"

#include <fmt/format.h>
#include <boost/asio/io_context.hpp>
#include <boost/asio/ip/tcp.hpp>
#include <boost/asio/post.hpp>
#include <boost/asio/write.hpp>
#include <boost/beast/core/flat_buffer.hpp>
#include <boost/beast/core/tcp_stream.hpp>
#include <boost/beast/http.hpp>

#include <algorithm>
#include <atomic>
#include <chrono>
#include <optional>
#include <utility>

namespace ordeal::agent {
namespace {

namespace asio = boost::asio;
namespace beast = boost::beast;
namespace http = beast::http;
using asio::ip::tcp;
using beast::error_code;

constexpr std::uint32_t kHeaderSizeMax = 8 * 1024;
constexpr std::uint64_t kBodySizeMax = 64 * 1024;
constexpr std::size_t kSessionsMax = 64;    ///< more are closed at once
constexpr Duration kIdleMax = seconds(60);  ///< between requests
constexpr Duration kReadMax = seconds(10);  ///< for the body, once the header is there
constexpr std::size_t kReadSize = 4096;
constexpr Duration kDrainMax = seconds(2);
constexpr std::string_view kContinue = "HTTP/1.1 100 Continue\r\n\r\n";

/// `known`: the token, or its digest. The digest may be public, so it does not count as the token.
bool is_token(std::string_view given, const std::string& known) {
  if (known.starts_with("sha256:")) return equal_in_constant_time(os::sha256_digest(given), known);
  return equal_in_constant_time(given, known);
}

bool is_authorized(const http::fields& header, const std::string& token) {
  // The proxy of a Kubernetes API server keeps Authorization for itself.
  if (const auto own = header.find("X-Ordeal-Token"); own != header.end())
    return is_token(own->value(), token);
  constexpr std::string_view kScheme = "Bearer ";
  const std::string_view given = header[http::field::authorization];
  return given.size() > kScheme.size() && beast::iequals(given.substr(0, kScheme.size()), kScheme) &&
         is_token(given.substr(kScheme.size()), token);
}

HttpResponse refusal(int status, std::string_view code, std::string_view message) {
  return {status, error_body(code, message)};
}

/// The part of a target that names something here: a client may write "http://HOST/faults", too (RFC 9112
/// 3.2.2).
std::string origin_form(std::string_view target) {
  constexpr std::string_view kScheme = "http://";
  if (!beast::iequals(target.substr(0, kScheme.size()), kScheme)) return std::string(target);
  const std::size_t path = target.find('/', kScheme.size());
  return path == std::string_view::npos ? "/" : std::string(target.substr(path));
}

/// RFC 9112 3.2: with two hosts, or none, nobody can know whom the request is for.
bool names_one_host(const http::request_header<>& header) {
  const std::size_t hosts = header.count(http::field::host);
  return hosts == 1 || (hosts == 0 && header.version() < 11);
}

Result<tcp::endpoint> parse_endpoint(const std::string& text) {
  const Error wrong{ErrorCode::kInvalidArgument,
                    fmt::format("'{}' is not IP:PORT, such as 10.0.0.1:7000", text)};
  const std::size_t colon = text.rfind(':');
  if (colon == std::string::npos) return wrong;
  std::string host = text.substr(0, colon);
  if (host.size() > 2 && host.front() == '[' && host.back() == ']') host = host.substr(1, host.size() - 2);
  const auto port = to_number<std::uint16_t>(text.substr(colon + 1));
  error_code error;
  const auto address = asio::ip::make_address(host, error);
  if (error || !port) return wrong;
  return tcp::endpoint(address, *port);
}

}  // namespace

struct HttpServer::Shared {
  Shared(asio::io_context& io, std::string its_token, Handler its_handler)
      : acceptor(io), token(std::move(its_token)), handler(std::move(its_handler)) {}

  tcp::acceptor acceptor;
  std::string token;
  Handler handler;
  std::optional<std::string> open_target;
  std::atomic<std::size_t> connections = 0;  // A reply on the worker thread may be the last to hold one.
};

/// One connection. Lives as long as an operation on it is pending.
class HttpServer::Session : public std::enable_shared_from_this<Session> {
 public:
  Session(tcp::socket socket, std::shared_ptr<Shared> shared)
      : stream_(std::move(socket)), shared_(std::move(shared)) {
    ++shared_->connections;
  }
  Session(const Session&) = delete;
  Session& operator=(const Session&) = delete;
  ~Session() { --shared_->connections; }

  /// Gives each new connection a session, until the server is gone.
  static void accept(const std::shared_ptr<Shared>& shared) {
    shared->acceptor.async_accept([shared](error_code error, tcp::socket socket) {
      if (error == asio::error::operation_aborted) return;
      if (!error && shared->connections < kSessionsMax) {
        socket.set_option(tcp::no_delay(true), error);  // Ignored: only slower without
        std::make_shared<Session>(std::move(socket), shared)->read_request();
      }
      accept(shared);
    });
  }

  /// Waits for the first bytes of a request. Empty lines before it are what some clients leave behind a body
  /// (RFC 9112 2.2).
  void read_request() {
    const auto data = buffer_.data();
    const std::string_view text(static_cast<const char*>(data.data()), data.size());
    buffer_.consume(std::min(text.find_first_not_of("\r\n"), text.size()));
    if (buffer_.size() > 0) return read_header();
    stream_.expires_after(to_chrono(kIdleMax));
    stream_.async_read_some(buffer_.prepare(kReadSize),
                            [self = shared_from_this()](error_code error, std::size_t size) {
                              if (error) return;
                              self->buffer_.commit(size);
                              self->read_request();
                            });
  }

 private:
  void read_header() {
    parser_.emplace();
    parser_->header_limit(kHeaderSizeMax);
    parser_->body_limit(kBodySizeMax);
    stream_.expires_after(to_chrono(kIdleMax));
    http::async_read_header(
        stream_, buffer_, *parser_,
        [self = shared_from_this()](error_code error, std::size_t) { self->on_header(error); });
  }

  void on_header(error_code error) {
    head_ = parser_->get().method() == http::verb::head;
    // A body that is announced too large is an error of the header; who asks still comes first.
    if (error && error != http::error::body_limit) return refuse(error);
    const bool open = parser_->get().method() == http::verb::get &&
                      shared_->open_target == std::string_view(parser_->get().target());
    if (!open && !is_authorized(parser_->get(), shared_->token))
      return close_with(
          refusal(401, "unauthorized", "send the header Authorization: Bearer TOKEN with the agent's token"));
    if (error) return refuse(error);
    // RFC 9112 6.3: where such a body ends nobody can know. Beast takes it for empty.
    if (parser_->get().count(http::field::transfer_encoding) > 0 && !parser_->chunked())
      return close_with(refusal(400, "bad_request", "the only supported Transfer-Encoding is chunked"));
    if (!names_one_host(parser_->get()))
      return close_with(refusal(400, "bad_request", "send one Host header"));
    stream_.expires_after(to_chrono(kReadMax));
    const bool waits =
        parser_->get().version() == 11 && beast::iequals(parser_->get()[http::field::expect], "100-continue");
    if (!waits) return read_body();
    asio::async_write(stream_, asio::buffer(kContinue),
                      [self = shared_from_this()](error_code written, std::size_t) {
                        if (!written) self->read_body();
                      });
  }

  void read_body() {
    http::async_read(
        stream_, buffer_, *parser_,
        [self = shared_from_this()](error_code read_error, std::size_t) { self->on_request(read_error); });
  }

  void on_request(error_code error) {
    if (error) return refuse(error);
    // How long an answer takes is the handler's affair.
    stream_.expires_never();
    const auto& message = parser_->get();
    keep_alive_ = message.keep_alive();
    // What HEAD asks for is answered like GET; write() leaves the body out.
    HttpRequest request{head_ ? "GET" : std::string(message.method_string()), origin_form(message.target()),
                        message.body()};
    // Ignored: if the connection has ended, nobody reads the answer.
    request.caller = stream_.socket().remote_endpoint(error).address().to_string();
    shared_->handler(std::move(request), [self = shared_from_this()](HttpResponse response) {
      asio::post(self->stream_.get_executor(),
                 [self, response = std::move(response)]() mutable { self->write(std::move(response)); });
    });
  }

  /// Answers what is no request, where an answer can help, and closes.
  void refuse(error_code error) {
    if (error == http::error::body_limit)
      return close_with(
          refusal(413, "too_large", fmt::format("the body must be at most {} bytes", kBodySizeMax)));
    if (error == http::error::header_limit)
      return close_with(refusal(431, "header_too_large",
                                fmt::format("the header must be at most {} bytes", kHeaderSizeMax)));
    if (error == beast::error::timeout || error == http::error::end_of_stream ||
        error.category() != make_error_code(http::error::bad_method).category())
      return;
    close_with(refusal(400, "bad_request", "use HTTP/1.1 without TLS: " + error.message()));
  }

  void close_with(HttpResponse response) {
    keep_alive_ = false;
    write(std::move(response));
  }

  void write(HttpResponse response) {
    response_.emplace(static_cast<http::status>(response.status), 11);
    response_->set(http::field::content_type, response.content_type);
    if (!response.allow.empty()) response_->set(http::field::allow, response.allow);
    if (response.status == 401) response_->set(http::field::www_authenticate, "Bearer");
    response_->keep_alive(keep_alive_);
    response_->body() = std::move(response.body);
    response_->prepare_payload();
    serializer_.emplace(*response_);
    stream_.expires_after(to_chrono(kReadMax));
    const auto written = [self = shared_from_this()](error_code error, std::size_t) {
      self->on_written(error);
    };
    if (head_) return http::async_write_header(stream_, *serializer_, written);
    http::async_write(stream_, *serializer_, written);
  }

  void on_written(error_code error) {
    if (!error && keep_alive_) return read_request();
    if (error) return;
    stream_.socket().shutdown(tcp::socket::shutdown_send, error);  // Ignored: the connection ends either way
    stream_.expires_after(to_chrono(kDrainMax));
    drain();
  }

  /// Closing now would reset the connection while the client still sends, and it would lose the answer.
  void drain() {
    buffer_.clear();
    stream_.async_read_some(buffer_.prepare(kReadSize),
                            [self = shared_from_this()](error_code error, std::size_t) {
                              if (!error) self->drain();
                            });
  }

  beast::tcp_stream stream_;
  std::shared_ptr<Shared> shared_;
  beast::flat_buffer buffer_{16 * 1024 + 64 * 1024};
  std::optional<http::request_parser<http::string_body>> parser_;
  std::optional<http::response<http::string_body>> response_;
  std::optional<http::response_serializer<http::string_body>> serializer_;
  bool keep_alive_ = false;
  bool head_ = false;  ///< the request is a HEAD: its answer has no body
};

HttpServer::HttpServer(asio::io_context& io, std::string token, Handler handler)
    : shared_(std::make_shared<Shared>(io, std::move(token), std::move(handler))) {}

HttpServer::~HttpServer() {
  error_code error;
  shared_->acceptor.close(error);  // Ignored: it is not used again
}

Status HttpServer::listen(const std::string& address) {
  const auto endpoint = parse_endpoint(address);
  if (!endpoint) return endpoint.error();
  tcp::acceptor& acceptor = shared_->acceptor;
  error_code error;
  acceptor.open(endpoint->protocol(), error);
  if (!error) acceptor.set_option(asio::socket_base::reuse_address(true), error);
  if (!error) acceptor.bind(*endpoint, error);
  if (!error) acceptor.listen(asio::socket_base::max_listen_connections, error);
  if (!error) return {};
  return Error{ErrorCode::kResourceExhausted,
               fmt::format("cannot listen on {}: {}. Free the port, or choose another with --listen", address,
                           error.message())};
}

std::uint16_t HttpServer::port() const {
  return shared_->acceptor.local_endpoint().port();
}

void HttpServer::open_to_all(std::string target) {
  shared_->open_target = std::move(target);
}

void HttpServer::serve() {
  Session::accept(shared_);
}

bool equal_in_constant_time(std::string_view a, std::string_view b) {
  // The length may be known; the content may not leak.
  if (a.size() != b.size()) return false;
  volatile unsigned char difference = 0;
  for (std::size_t i = 0; i < a.size(); ++i)
    difference = static_cast<unsigned char>(
        difference | (static_cast<unsigned char>(a[i]) ^ static_cast<unsigned char>(b[i])));
  return difference == 0;
}

}  // namespace ordeal::agent
