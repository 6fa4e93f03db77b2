#pragma once
// An HTTP server that says what a test wants it to say.

#include "tests/controller/env/loopback.h"

#include <fmt/format.h>

#include <array>
#include <functional>
#include <optional>
#include <string>
#include <thread>

namespace ordeal::env {

/// One request after the other, each on a connection of its own. Without an answer the connection is closed.
class FakeNode {
 public:
  /// Called in this object's thread.
  using Answer = std::function<std::optional<std::string>(const std::string& request)>;

  explicit FakeNode(Answer answer, Listener listener = listen_on_loopback())
      : answer_(std::move(answer)), listener_(std::move(listener)) {
    thread_ = std::thread([this] { serve(); });
  }
  FakeNode(const FakeNode&) = delete;
  FakeNode& operator=(const FakeNode&) = delete;
  ~FakeNode() {
    ::shutdown(listener_.socket.get(), SHUT_RDWR);
    thread_.join();
  }

  [[nodiscard]] std::uint16_t port() const { return listener_.port; }

 private:
  void serve() {
    for (;;) {
      const os::Fd connection(::accept4(listener_.socket.get(), nullptr, nullptr, SOCK_CLOEXEC));
      if (!connection.open()) return;
      const auto answer = read_request(connection).and_then(std::ref(answer_));
      if (answer) ::send(connection.get(), answer->data(), answer->size(), MSG_NOSIGNAL);
    }
  }

  /// Nothing if the client hangs up first, as it does when it cancels a call.
  static std::optional<std::string> read_request(const os::Fd& connection) {
    std::string text;
    for (;;) {
      const std::size_t end = text.find("\r\n\r\n");
      const std::size_t length_at = text.find("Content-Length: ");
      const std::size_t length = length_at == std::string::npos ? 0 : std::stoul(text.substr(length_at + 16));
      if (end != std::string::npos && text.size() >= end + 4 + length) return text;
      std::array<char, 4096> buffer{};
      const ssize_t n = ::read(connection.get(), buffer.data(), buffer.size());
      if (n <= 0) return std::nullopt;
      text.append(buffer.data(), static_cast<std::size_t>(n));
    }
  }

  Answer answer_;
  Listener listener_;
  std::thread thread_;
};

inline std::string http(int status, const std::string& body) {
  return fmt::format("HTTP/1.1 {} X\r\nConnection: close\r\nContent-Length: {}\r\n\r\n{}", status,
                     body.size(), body);
}

}  // namespace ordeal::env
