#include "controller/env/ssh/session.h"

#include "common/user_text.h"
#include "controller/env/addresses.h"
#include "nemesis/keeper/protocol.h"
#include "os/clocks.h"

#include <fmt/format.h>

#include <poll.h>
#include <sys/mman.h>
#include <sys/socket.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <csignal>
#include <sstream>

namespace ordeal::env::ssh {
namespace {

constexpr Duration kHeartbeatInterval = seconds(1);

/// An `ssh` that is older than one of these refuses it, so the user's configuration cannot have it either.
/// IgnoreUnknown would not do: only its first value counts, and ours would hide the user's.
std::vector<std::string> known_newer_settings() {
  std::vector<std::string> known;
  for (const char* setting :
       {"RemoteCommand=none", "StdinNull=no", "SessionType=default", "ForkAfterAuthentication=no"}) {
    const auto tried = os::run_command({"ssh", "-o", setting, "-V"});
    if (tried.ok() && tried->exit_code == 0) known.emplace_back(setting);
  }
  return known;
}

std::vector<std::string> ssh_command(const Session::Options& options) {
  static const std::vector<std::string> newer = known_newer_settings();
  std::vector<std::string> command = {"ssh", "-T", "-a", "-x"};
  for (const std::string& setting : newer) command.insert(command.end(), {"-o", setting});
  // The sessions would fight over the ports of the user's own forwards. ClearAllForwardings drops a -L too,
  // so ours is added later. A connection that persists would hide the death of this process from the keeper.
  for (const char* setting : {"BatchMode=yes", "ClearAllForwardings=yes", "ControlPersist=no",
                              "ConnectTimeout=20", "ServerAliveInterval=10", "ServerAliveCountMax=3"})
    command.insert(command.end(), {"-o", setting});
  command.insert(command.end(), {"-o", "ControlMaster=yes", "-S",
                                 options.control_socket.empty() ? "none" : options.control_socket});
  if (!options.config.empty()) command.insert(command.end(), {"-F", options.config});
  const std::size_t bytes = options.payload.common->size() + options.payload.own.size();
  command.insert(command.end(), {"--", options.host, login_script(options.errand, bytes)});
  return command;
}

/// Whether `ssh` blames the name, the keys or the configuration. Its exit code is the same for a machine that
/// is down.
bool blames_settings(const std::string& errors) {
  constexpr std::array kComplaints = {"Could not resolve hostname", "Host key verification failed",
                                      "Permission denied", "bad configuration options"};
  return std::ranges::any_of(
      kComplaints, [&](const char* complaint) { return errors.find(complaint) != std::string::npos; });
}

}  // namespace

Result<std::unique_ptr<Session>> Session::open(Options options) {
  std::unique_ptr<Session> session(new Session());
  session->host_ = options.host;
  session->control_socket_ = options.control_socket;
  session->errors_ = os::Fd(::memfd_create("ssh-errors", MFD_CLOEXEC));
  std::array<int, 2> ends{};
  if (!session->errors_.open() || ::socketpair(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0, ends.data()) != 0)
    return Error{ErrorCode::kResourceExhausted, "cannot create a socket for ssh. Raise `ulimit -n`"};
  session->socket_ = os::Fd(ends[0]);
  const os::Fd its_end(ends[1]);
  auto ssh = os::Process::start({.name = "ssh to " + options.host,
                                 .command = ssh_command(options),
                                 .environment = {},
                                 .log = fmt::format("/proc/self/fd/{}", session->errors_.get()),
                                 .input = its_end.get(),
                                 .output = its_end.get()});
  if (!ssh.ok() && ssh.error().code == ErrorCode::kNotFound)
    return Error{ErrorCode::kUnsupported,
                 "the program `ssh` was not found. Install it with apt-get install openssh-client"};
  if (!ssh.ok()) return ssh.error();
  session->ssh_ = *std::move(ssh);
  session->heard_ = os::monotonic_now();
  session->carrier_ =
      std::thread([self = session.get(), payload = std::move(options.payload)] { self->carry(payload); });
  return session;
}

Status Session::forward_agent(const std::string& socket) const {
  const auto asked = os::run_command({"ssh", "-F", "/dev/null", "-S", control_socket_, "-O", "forward", "-L",
                                      fmt::format("{}:127.0.0.1:{}", socket, kAgentPort), "--", host_});
  if (!asked.ok()) return asked.error();
  if (asked->exit_code == 0) return {};
  return Error{ErrorCode::kUnavailable,
               fmt::format("ssh cannot forward a socket to the agent on {}. Use OpenSSH 6.7 or later, and a "
                           "store whose file system allows sockets:\n{}{}",
                           host_, asked->text, errors())};
}

void Session::carry(const Payload& payload) {
  sigset_t all;
  ::sigfillset(&all);
  ::pthread_sigmask(SIG_BLOCK, &all, nullptr);  // An interrupt must wake the controller's own thread.
  std::vector<std::string_view> unsent = {payload.own, *payload.common};  // the next is last
  MonotonicTime next_heartbeat;
  for (;;) {
    if (unsent.empty() && os::monotonic_now() >= next_heartbeat) {
      unsent.emplace_back(".");
      next_heartbeat = os::monotonic_now() + kHeartbeatInterval;
    }
    pollfd watched{socket_.get(), static_cast<short>(unsent.empty() ? POLLIN : POLLIN | POLLOUT), 0};
    ::poll(&watched, 1, static_cast<int>(kHeartbeatInterval.ms()));
    if (!receive()) return;
    if ((watched.revents & POLLOUT) == 0) continue;
    const ssize_t sent =
        ::send(socket_.get(), unsent.back().data(), unsent.back().size(), MSG_DONTWAIT | MSG_NOSIGNAL);
    if (sent > 0) unsent.back().remove_prefix(static_cast<std::size_t>(sent));
    if (unsent.back().empty() || (sent < 0 && errno != EAGAIN)) unsent.pop_back();
  }
}

bool Session::receive() {
  std::array<char, 65536> bytes;  // NOLINT(cppcoreguidelines-pro-type-member-init): recv fills it
  const ssize_t got = ::recv(socket_.get(), bytes.data(), bytes.size(), MSG_DONTWAIT);
  if (got < 0 && errno == EAGAIN) return true;
  const std::lock_guard lock(mutex_);
  is_closed_ = got <= 0;
  if (is_closed_) return false;
  received_.append(bytes.data(), static_cast<std::size_t>(got));
  heard_ = os::monotonic_now();
  return true;
}

std::vector<Message> Session::take() {
  std::istringstream lines;
  {
    const std::lock_guard lock(mutex_);
    const std::size_t whole = received_.rfind('\n') + 1;  // 0 if there is none
    lines.str(received_.substr(0, whole));
    received_.erase(0, whole);
    is_over_ = is_over_ || is_closed_;
  }
  std::vector<Message> messages;
  for (std::string line; std::getline(lines, line);) {
    const std::size_t space = line.find(' ');
    if (!line.starts_with(keeper::kPrefix) || space == std::string::npos) continue;
    messages.push_back(
        {line.substr(keeper::kPrefix.size(), space - keeper::kPrefix.size()), line.substr(space + 1)});
    note(messages.back());
  }
  return messages;
}

void Session::note(const Message& message) {
  if (message.kind == kMachine) has_logged_in_ = true;
  if (message.kind == kRefused) refusal_ = message.text;
  if (message.kind == keeper::kFailed) failure_ = message.text;
  if (message.kind == keeper::kDone) is_done_ = is_over_ = true;
}

Status Session::outcome() const {
  if (!refusal_.empty()) return explain_refusal(refusal_, host_, errors());
  if (!failure_.empty())
    return Error{ErrorCode::kUnsupported, fmt::format("{}: {}", host_, terminal_text(failure_, 1000))};
  if (is_done_) return {};
  if (has_logged_in_)
    return Error{ErrorCode::kUnavailable,
                 fmt::format("the SSH session to {} was lost:\n{}", host_, errors())};
  return Error{
      blames_settings(errors()) ? ErrorCode::kUnavailable : ErrorCode::kUnsupported,
      fmt::format("cannot log in to {0}. Make sure that `ssh {0}` works without asking anything:\n{1}", host_,
                  errors())};
}

Duration Session::silence() {
  const std::lock_guard lock(mutex_);
  return os::monotonic_now() - heard_;
}

std::string Session::errors() const {
  return os::tail(fmt::format("/proc/self/fd/{}", errors_.get()), 6);
}

void Session::ask_to_end() {
  ::shutdown(socket_.get(), SHUT_WR);
}

void Session::drop() {
  // Its group has the `ssh` of a jump host too. It is not reaped yet, so the number is still its own.
  if (ssh_) ::kill(-ssh_->pid(), SIGKILL);
  ssh_.reset();
  ::shutdown(socket_.get(), SHUT_RDWR);
  if (carrier_.joinable()) carrier_.join();
}

}  // namespace ordeal::env::ssh
