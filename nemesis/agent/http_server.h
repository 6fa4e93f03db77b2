#pragma once
// A small HTTP/1.1 server: keep-alive, bearer token, limits on everything a client can make large or slow.
// Runs on the I/O thread; the handler may answer from any thread, once, now or later.

#include "common/result.h"
#include "common/time.h"

#include <cstdint>
#include <functional>
#include <memory>
#include <string>
#include <string_view>

namespace boost::asio {
class io_context;
}

namespace ordeal::agent {

struct HttpRequest {
  std::string method;
  std::string target;
  std::string body;
  std::string caller = {};  ///< the address from which it came
};

struct HttpResponse {
  int status = 200;
  std::string body;
  std::string content_type = "application/json";
  std::string allow = {};  ///< for 405: the methods that there are
};

class HttpServer {
 public:
  using Reply = std::function<void(HttpResponse response)>;
  using Handler = std::function<void(HttpRequest request, Reply reply)>;

  /// `token` must come with every request; without it the answer is 401 and the body is not read.
  /// In place of the token, the server may be given its os::sha256_digest.
  HttpServer(boost::asio::io_context& io, std::string token, Handler handler);
  HttpServer(const HttpServer&) = delete;
  HttpServer& operator=(const HttpServer&) = delete;
  ~HttpServer();

  /// Binds and listens on "IP:PORT" or "[IP]:PORT"; port 0 takes a free one. The error names address and
  /// reason.
  [[nodiscard]] Status listen(const std::string& address);
  [[nodiscard]] std::uint16_t port() const;
  /// A GET of exactly this target needs no token.
  void open_to_all(std::string target);
  /// Begins to serve. Requires: listen() was ok.
  void serve();

 private:
  struct Shared;
  class Session;

  std::shared_ptr<Shared> shared_;  ///< with the connections, which may outlive the server
};

/// Compares without telling by its duration where the first difference is.
[[nodiscard]] bool equal_in_constant_time(std::string_view a, std::string_view b);

}  // namespace ordeal::agent
