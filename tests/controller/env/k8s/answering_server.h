#pragma once
// An API server on loopback that answers each request by a function, on a thread of its own.

#include "controller/env/k8s/api/access.h"
#include "controller/env/k8s/api/json.h"
#include "tests/controller/env/loopback.h"

#include <fmt/format.h>

#include <unistd.h>

#include <functional>
#include <string>
#include <thread>
#include <utility>

namespace ordeal::env::k8s {

class AnsweringServer {
 public:
  struct Reply {
    int status;
    std::string body;
  };
  /// `line`: "GET /api/v1/... HTTP/1.1".
  using Answer = std::function<Reply(const std::string& line, const std::string& body)>;

  explicit AnsweringServer(Answer answer) : answer_(std::move(answer)), thread_([this] { serve(); }) {}
  AnsweringServer(const AnsweringServer&) = delete;
  AnsweringServer& operator=(const AnsweringServer&) = delete;
  ~AnsweringServer() {
    ::shutdown(listener_.socket.get(), SHUT_RDWR);
    thread_.join();
  }

  [[nodiscard]] Access access() const {
    Access access;
    access.server = fmt::format("http://127.0.0.1:{}", listener_.port);
    return access;
  }
  static Reply refusal(int status, const std::string& message) {
    return {status, json::serialize(json::object{{"message", message}})};
  }

 private:
  void serve() {
    for (;;) {
      const os::Fd client(::accept4(listener_.socket.get(), nullptr, nullptr, SOCK_CLOEXEC));
      if (!client.open()) return;
      std::string head;
      for (char c = 0; !head.ends_with("\r\n\r\n") && ::read(client.get(), &c, 1) == 1;) head += c;
      const std::size_t length = head.find("Content-Length: ");
      std::string body(length == std::string::npos ? 0 : std::stoul(head.substr(length + 16)), '\0');
      if (!body.empty()) ::recv(client.get(), body.data(), body.size(), MSG_WAITALL);
      const Reply reply = answer_(head.substr(0, head.find('\r')), body);
      const std::string text =
          fmt::format("HTTP/1.1 {} -\r\nConnection: close\r\n\r\n{}", reply.status, reply.body);
      ::send(client.get(), text.data(), text.size(), MSG_NOSIGNAL);
    }
  }

  Answer answer_;
  Listener listener_ = listen_on_loopback();
  std::thread thread_;
};

}  // namespace ordeal::env::k8s
