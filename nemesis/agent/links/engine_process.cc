#include "nemesis/agent/links/engine_process.h"

#include "nemesis/agent/links/engine.h"
#include "nemesis/agent/links/engine_wire.h"
#include "os/fd.h"
#include "os/json.h"

#include <fmt/format.h>
#include <poll.h>
#include <sys/socket.h>
#include <unistd.h>
#include <boost/json/parse.hpp>
#include <boost/json/value.hpp>

#include <array>
#include <cerrno>
#include <cstring>

namespace ordeal::agent {
namespace {

constexpr int kAnswerLimitMs = 3'000;
constexpr Duration kEndLimit = seconds(1);

}  // namespace

Status EngineProcess::start() {
  std::array<int, 2> ends{};
  if (socketpair(AF_UNIX, SOCK_SEQPACKET | SOCK_CLOEXEC, 0, ends.data()) != 0)
    return Error{ErrorCode::kResourceExhausted,
                 fmt::format("cannot create a socket pair for the packet engine: {}", std::strerror(errno))};
  os::Fd ours(ends[0]);
  const os::Fd theirs(ends[1]);
  if (Status started = helper_.start("the packet engine", {kEngineArgument}, theirs.get()); !started)
    return started;
  socket_ = std::move(ours);
  return {};
}

bool EngineProcess::runs() {
  if (helper_.runs()) return true;
  socket_.close();
  return false;
}

Result<boost::json::object> EngineProcess::ask(const std::string& message) {
  const auto gone = [&](std::string why) {
    kill();
    return Error{ErrorCode::kInternal, "the packet engine " + std::move(why)};
  };
  if (send(socket_.get(), message.data(), message.size(), MSG_NOSIGNAL) !=
      static_cast<ssize_t>(message.size()))
    return gone(fmt::format("has ended: {}", std::strerror(errno)));
  pollfd polled{socket_.get(), POLLIN, 0};
  if (TEMP_FAILURE_RETRY(poll(&polled, 1, kAnswerLimitMs)) <= 0) return gone("does not answer");
  std::string text(kEngineMessageMax, '\0');
  const ssize_t size = recv(socket_.get(), text.data(), text.size(), 0);
  if (size <= 0) return gone("has ended");
  const boost::json::value value = os::read_json({text.data(), static_cast<std::size_t>(size)});
  if (!value.is_object()) return gone("sent invalid JSON");
  const auto* refusal = value.get_object().if_contains("error");
  if (refusal == nullptr) return value.get_object();
  return Error{ErrorCode::kUnsupported,
               std::string(refusal->is_string() ? refusal->get_string() : "refused")};
}

void EngineProcess::stop() {
  socket_.close();
  helper_.stop(kEndLimit);
}

void EngineProcess::kill() {
  socket_.close();
  helper_.stop(Duration());
}

}  // namespace ordeal::agent
