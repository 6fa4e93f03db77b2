#pragma once
// A mock API server on a loopback port.

#include "controller/env/k8s/api/access.h"
#include "tests/controller/env/loopback.h"

#include <fmt/format.h>
#include <gtest/gtest.h>

#include <unistd.h>

#include <map>
#include <string>
#include <thread>
#include <vector>

namespace ordeal::env::k8s {

/// Answers by method and path, such as "GET /api/v1" -> "200 {}". Anything else gets 404.
class RoutedApi {
 public:
  struct Seen {
    std::string route;
    std::string body;
  };

  explicit RoutedApi(std::map<std::string, std::string> routes)
      : routes_(std::move(routes)), thread_([this] { serve(); }) {}
  ~RoutedApi() { finish(); }

  [[nodiscard]] Access access() const {
    Access access;
    access.server = fmt::format("http://127.0.0.1:{}", listener_.port);
    access.name_space = "shop";
    return access;
  }
  const std::vector<Seen>& finish() {
    ::shutdown(listener_.socket.get(), SHUT_RDWR);
    if (thread_.joinable()) thread_.join();
    return seen_;
  }

 private:
  void serve() {
    for (;;) {
      const os::Fd client(::accept4(listener_.socket.get(), nullptr, nullptr, SOCK_CLOEXEC));
      if (!client.open()) return;
      std::string head;
      char byte = 0;
      while (!head.ends_with("\r\n\r\n") && ::read(client.get(), &byte, 1) == 1) head += byte;
      const std::size_t at = head.find("Content-Length: ");
      const std::size_t length = at == std::string::npos ? 0 : std::stoul(head.substr(at + 16));
      Seen seen{head.substr(0, head.find(" HTTP/")), ""};
      while (seen.body.size() < length && ::read(client.get(), &byte, 1) == 1) seen.body += byte;
      const std::string reply = routes_.contains(seen.route) ? routes_.at(seen.route) : "404 {}";
      seen_.push_back(seen);
      const std::string text =
          fmt::format("HTTP/1.1 {} -\r\nConnection: close\r\n\r\n{}", reply.substr(0, 3), reply.substr(4));
      EXPECT_GT(::send(client.get(), text.data(), text.size(), MSG_NOSIGNAL), 0);
    }
  }

  const std::map<std::string, std::string> routes_;
  Listener listener_ = listen_on_loopback();
  std::vector<Seen> seen_;
  std::thread thread_;
};

}  // namespace ordeal::env::k8s
