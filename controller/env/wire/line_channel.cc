#include "controller/env/wire/line_channel.h"

#include "common/check.h"

#include <sys/socket.h>

#include <array>
#include <cerrno>
#include <string_view>
#include <utility>

namespace ordeal::env {

LineChannel::LineChannel(int socket, Transport& transport) : socket_(socket), transport_(transport) {
  transport_.watch(socket_, [this] { receive(); });
}

LineChannel::~LineChannel() {
  transport_.unwatch(socket_);
}

void LineChannel::listen(Transport::Callback callback) {
  ORDEAL_CHECK(listener_ == nullptr);
  listener_ = std::move(callback);
  if (closed_) hang_up(/*sent=*/false);
}

void LineChannel::ask(std::string line, Transport::Callback callback) {
  listen(std::move(callback));
  line += '\n';
  for (std::string_view rest = line; !rest.empty() && !closed_;) {
    const ssize_t written = ::send(socket_, rest.data(), rest.size(), MSG_NOSIGNAL);
    if (written < 0 && errno == EINTR) continue;
    if (written < 0) return hang_up(/*sent=*/rest.size() < line.size());
    rest.remove_prefix(static_cast<std::size_t>(written));
  }
}

void LineChannel::receive() {
  std::array<char, 4096> buffer{};
  const ssize_t got = ::recv(socket_, buffer.data(), buffer.size(), MSG_DONTWAIT);
  if (got < 0 && (errno == EINTR || errno == EAGAIN)) return;
  if (got <= 0) return hang_up(/*sent=*/true);
  received_.append(buffer.data(), static_cast<std::size_t>(got));
  if (received_.back() != '\n') return;
  if (!listener_) return hang_up(/*sent=*/true);  // It spoke out of turn, so no later line can be trusted.
  received_.pop_back();
  std::exchange(listener_, nullptr)(
      {.answered = true, .status = 200, .body = std::exchange(received_, {}), .sent = true, .reason = {}});
}

void LineChannel::hang_up(bool sent) {
  closed_ = true;
  transport_.unwatch(socket_);
  if (listener_)
    std::exchange(listener_, nullptr)({.body = {}, .sent = sent, .reason = "the process is gone"});
}

}  // namespace ordeal::env
