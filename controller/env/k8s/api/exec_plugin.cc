#include "controller/env/k8s/api/exec_plugin.h"

#include "common/byte_text.h"
#include "common/user_text.h"
#include "controller/env/k8s/api/json.h"
#include "os/clocks.h"
#include "os/fd.h"
#include "os/files.h"
#include "os/process.h"
#include "os/spawn.h"

#include <fmt/format.h>

#include <fcntl.h>
#include <poll.h>
#include <signal.h>
#include <sys/mman.h>
#include <sys/wait.h>
#include <unistd.h>

#include <cstring>
#include <ctime>
#include <optional>
#include <utility>

namespace ordeal::env::k8s {
namespace {

/// A run's process is in the background, where the kernel stops whoever reads from the terminal.
bool plugin_may_read_input() {
  const pid_t foreground = ::tcgetpgrp(STDIN_FILENO);
  return ::isatty(STDIN_FILENO) == 1 && (foreground < 0 || foreground == ::getpgrp());
}

/// Some plugins ask for a password through /dev/tty, whatever their standard input is.
bool plugin_may_open_terminal() {
  const os::Fd terminal(::open("/dev/tty", O_RDONLY | O_CLOEXEC | O_NONBLOCK));
  return terminal.open() && ::tcgetpgrp(terminal.get()) == ::getpgrp();
}

std::vector<std::string> plugin_environment(const ExecPlugin& plugin, bool interactive) {
  json::object spec{{"interactive", interactive}};
  if (!plugin.cluster.empty()) spec["cluster"] = read_json(plugin.cluster);
  const json::object request{
      {"apiVersion", plugin.api_version}, {"kind", "ExecCredential"}, {"spec", std::move(spec)}};
  std::vector<std::string> all;
  const auto set = [&](const std::string& entry) {
    const std::string name = entry.substr(0, entry.find('=')) + "=";
    std::erase_if(all, [&](const std::string& other) { return other.starts_with(name); });
    all.push_back(entry);
  };
  for (char** entry = environ; *entry != nullptr; ++entry) all.emplace_back(*entry);
  for (const std::string& entry : plugin.environment) set(entry);
  set("KUBERNETES_EXEC_INFO=" + json::serialize(request));
  return all;
}

Result<std::string> locate_plugin(const ExecPlugin& plugin) {
  const std::string& name = plugin.command[0];
  const std::string path = name.find('/') == std::string::npos ? os::find_program(name).value_or("") : name;
  if (::access(path.c_str(), X_OK) == 0) return path;
  return Error{ErrorCode::kNotFound,
               fmt::format("the kubeconfig's credential plugin {} was not found, or is not executable. {}",
                           terminal_text(name),
                           plugin.install_hint.empty() ? "Install it, and check that `kubectl get pods` works"
                                                       : printable(plugin.install_hint))};
}

/// How it failed; empty: it did not.
std::string wait_for_plugin(pid_t pid, std::optional<Duration> limit) {
  const MonotonicTime begin = os::monotonic_now();
  int status = 0;  // stays 0 if SIGCHLD is ignored, and then the output decides
  while (::waitpid(pid, &status, WNOHANG) == 0) {
    if (limit && os::monotonic_now() >= begin + *limit) {
      ::kill(pid, SIGKILL);
      os::wait_for_child(pid);
      return fmt::format("did not finish within {}", to_text(*limit));
    }
    ::poll(nullptr, 0, 5);
  }
  if (WIFSIGNALED(status)) return fmt::format("ended with signal {}", WTERMSIG(status));
  return status == 0 ? std::string() : fmt::format("failed with exit code {}", WEXITSTATUS(status));
}

Error plugin_failure(const ExecPlugin& plugin, std::string_view what) {
  return {
      ErrorCode::kPermissionDenied,
      fmt::format("the kubeconfig's credential plugin {} {}. Log in, and check that `kubectl get pods` works",
                  terminal_text(plugin.command[0]), what)};
}

/// Of a time in RFC 3339. None also if it has passed: one of the clocks is then wrong, and the plugin would
/// run for every request.
std::optional<WallTime> parse_expiry(const std::string& text) {
  std::tm parts{};
  const char* rest = ::strptime(text.c_str(), "%Y-%m-%dT%H:%M:%S", &parts);
  std::tm zone{};
  if (rest == nullptr || ::strptime(rest + std::strspn(rest, ".0123456789"), "%z", &zone) == nullptr)
    return std::nullopt;
  const Duration second = seconds(1);
  const std::int64_t at = ::timegm(&parts) - zone.tm_gmtoff;
  if (at <= os::now().wall.ns() / second.ns() || at > INT64_MAX / second.ns()) return std::nullopt;
  return WallTime(seconds(at).ns());
}

/// Errors do not quote the output, which may hold a secret.
Result<PluginCredentials> parse_plugin_output(const ExecPlugin& plugin, const std::string& output) {
  const json::value answer = read_json(output);
  PluginCredentials credentials{
      text_at(answer, "/status/token"), text_at(answer, "/status/clientCertificateData"),
      text_at(answer, "/status/clientKeyData"), parse_expiry(text_at(answer, "/status/expirationTimestamp"))};
  if (credentials.certificate.empty() != credentials.key.empty())
    return plugin_failure(plugin, "returned only one of a certificate and its key");
  if (credentials.token.empty() && credentials.key.empty())
    return plugin_failure(plugin, "returned no credentials");
  return credentials;
}

Result<PluginCredentials> ask_plugin(const ExecPlugin& plugin, Duration unattended_limit) {
  const auto program = locate_plugin(plugin);
  if (!program.ok()) return program.error();
  const bool interactive = plugin.interactive != ExecPlugin::Interactive::kNever && plugin_may_read_input();
  if (plugin.interactive == ExecPlugin::Interactive::kAlways && !interactive)
    return Error{
        ErrorCode::kPermissionDenied,
        fmt::format("the kubeconfig's credential plugin {} needs a terminal (`interactiveMode: "
                    "Always`). Run Ordeal in the foreground of a terminal, or use a context with a token",
                    terminal_text(plugin.command[0]))};
  const os::Fd nothing(::open("/dev/null", O_RDONLY | O_CLOEXEC));
  const os::Fd output(::memfd_create("credentials", MFD_CLOEXEC));
  if (!nothing.open() || !output.open())
    return Error{ErrorCode::kResourceExhausted,
                 "cannot start the kubeconfig's credential plugin: too many open files. Raise `ulimit -n`"};
  const auto pid = os::spawn({.name = "the kubeconfig's credential plugin",
                              .program = *program,
                              .command = plugin.command,
                              .environment = plugin_environment(plugin, interactive),
                              .input = interactive ? -1 : nothing.get(),
                              .output = output.get(),
                              .signals = os::Signals::kResetUsual,
                              // A session of its own would cut it off from the terminal and from Ctrl-C.
                              .tied = !plugin_may_open_terminal()});
  if (!pid.ok()) return plugin_failure(plugin, fmt::format("could not start ({})", pid.error().message));
  const std::string failure =
      wait_for_plugin(*pid, interactive ? std::nullopt : std::optional(unattended_limit));
  if (!failure.empty()) return plugin_failure(plugin, failure);
  ::lseek(output.get(), 0, SEEK_SET);
  return parse_plugin_output(plugin, os::read_to_end(output.get()));
}

}  // namespace

Result<PluginCredentials> run_plugin(const ExecPlugin& plugin, Login login) {
  // One command reads the kubeconfig several times.
  static std::optional<std::pair<ExecPlugin, PluginCredentials>> last;
  const bool known = last && last->first == plugin;
  const bool expired = known && last->second.expires && *last->second.expires <= os::now().wall;
  if (login == Login::kReuse && known && !expired) return last->second;
  // The first login may wait for a person with a browser. A renewal holds up a run.
  auto credentials = ask_plugin(plugin, login == Login::kReuse && !known ? seconds(600) : seconds(60));
  if (credentials.ok()) last.emplace(plugin, *credentials);
  return credentials;
}

}  // namespace ordeal::env::k8s
