#include "tools/serve/metrics_export.h"

#include "common/text_parts.h"
#include "common/user_text.h"
#include "os/files.h"
#include "os/pipe.h"
#include "os/process.h"
#include "tools/serve/run_metrics.h"
#include "tools/serve/serve.h"

#include <arpa/inet.h>
#include <fcntl.h>
#include <fmt/format.h>
#include <poll.h>
#include <sys/mman.h>
#include <sys/prctl.h>
#include <sys/resource.h>
#include <sys/wait.h>
#include <unistd.h>

#include <array>
#include <cerrno>
#include <csignal>
#include <cstdio>
#include <cstring>
#include <exception>
#include <utility>

namespace ordeal::report {
namespace {

constexpr int kExporterNiceness = 10;
constexpr int kExporterPollMs = 20;

/// The newest runs of the file, newest first. No more of them can be exported.
std::vector<std::string> read_exported_runs(int file) {
  std::string text;
  std::array<char, 16'384> buffer{};
  for (ssize_t got = 0;
       (got = ::pread(file, buffer.data(), buffer.size(), static_cast<off_t>(text.size()))) > 0;)
    text.append(buffer.data(), static_cast<std::size_t>(got));
  std::vector<std::string> ids;
  while (text.ends_with('\n') && ids.size() <= kEndedRunsExportedMax) {
    text.pop_back();
    const std::size_t begin = text.rfind('\n') + 1;  // 0 for the first line
    ids.push_back(text.substr(begin));
    text.resize(begin);
  }
  return ids;
}

/// Writes its URL or an error to `answer`, and closes it.
[[noreturn]] void be_exporter(const ServeOptions& options, pid_t parent, os::Fd answer) {
  ::setpgid(0, 0);  // Ctrl-C ends the run, whose verdict is still to be exported.
  ::prctl(PR_SET_PDEATHSIG, SIGKILL);
  if (::getppid() != parent) ::_exit(1);  // it had died before that line
  ::prctl(PR_SET_NAME, "ordeal-metrics");
  // The run comes first. Ignored: it fails only if this process is nicer already.
  ::setpriority(PRIO_PROCESS, 0, kExporterNiceness);
  const auto say = [&](const std::string& text) {
    // Ignored: the parent takes silence for a failure.
    [[maybe_unused]] const ssize_t written = ::write(answer.get(), text.data(), text.size());
    answer.close();
  };
  try {
    const Status served = serve(options, say);
    if (!served.ok()) {
      const bool taken = served.error().code == ErrorCode::kResourceExhausted;
      say(taken ? "the port is in use. Choose another, or use 0 for any free one" : served.error().message);
    }
  } catch (const std::exception& error) {
    // It must not unwind into this process's copy of the command.
    std::fprintf(stderr, "ordeal: the metrics server failed: %s\n", error.what());
  }
  ::_exit(0);
}

}  // namespace

Result<MetricsAddress> parse_metrics_address(std::string_view text) {
  const std::size_t colon = text.rfind(':');
  const bool has_host = colon != std::string_view::npos;
  const std::string_view port = has_host ? text.substr(colon + 1) : text;
  MetricsAddress address{has_host ? std::string(text.substr(0, colon)) : "localhost"};
  std::string& host = address.host;
  if (host == "localhost") host = "127.0.0.1";
  const bool bracketed = host.starts_with('[') && host.ends_with(']');
  if (bracketed) host = host.substr(1, host.size() - 2);
  in6_addr unused{};
  const std::optional<std::uint16_t> number = to_number<std::uint16_t>(port);
  address.port = number.value_or(0);
  if (number && ::inet_pton(bracketed ? AF_INET6 : AF_INET, host.c_str(), &unused) == 1) return address;
  return invalid_argument(
      fmt::format("is '{}'; allowed: a port, or an IP address and a port, such as 9464, 0.0.0.0:9464 or "
                  "[::1]:9464",
                  terminal_text(text)));
}

MetricsExport::~MetricsExport() {
  if (server_ < 0) return;
  ::kill(server_, SIGKILL);
  os::wait_for_child(server_);
}

Result<std::string> MetricsExport::start(const MetricsOptions& options, const std::filesystem::path& store) {
  if (options.address.empty()) return std::string();
  const Result<MetricsAddress> address = parse_metrics_address(options.address);
  if (!address.ok()) return address.error();
  runs_ = os::Fd(::memfd_create("ordeal-metrics", MFD_CLOEXEC));
  Result<os::Pipe> answer = os::make_pipe();
  if (!answer.ok()) return answer.error();
  wait_seconds_ = options.wait_seconds;
  ServeOptions serve{store, address->host, address->port, true, options.wait_seconds};
  serve.only_metrics_of = [this] { return read_exported_runs(runs_.get()); };
  std::fflush(nullptr);
  const pid_t parent = ::getpid();
  server_ = runs_.open() ? ::fork() : -1;
  if (server_ < 0)
    return Error{ErrorCode::kInternal,
                 fmt::format("cannot start the metrics server: {}", std::strerror(errno))};
  if (server_ == 0) be_exporter(serve, parent, std::move(answer->write));
  answer->write.close();
  const std::string said = os::read_to_end(answer->read.get());
  if (said.empty()) return Error{ErrorCode::kInternal, "the metrics server ended before it listened"};
  if (!said.starts_with("http://"))
    return invalid_argument(fmt::format("--metrics {}: {}", options.address, said));
  return said + "metrics";
}

void MetricsExport::add(const std::filesystem::path& run) {
  if (server_ < 0) return;
  const std::string line = (run.parent_path().filename() / run.filename()).string() + "\n";
  // Ignored: missing metrics are no reason to end a run.
  [[maybe_unused]] const ssize_t written = ::write(runs_.get(), line.data(), line.size());
  has_runs_ = true;
}

void MetricsExport::finish(const std::function<void(double)>& on_wait, const std::function<bool()>& stop) {
  if (server_ < 0 || !has_runs_ || wait_seconds_ <= 0 || stop()) return;
  on_wait(wait_seconds_);
  ::kill(server_, SIGTERM);
  while (!stop()) {
    if (::waitpid(server_, nullptr, WNOHANG) != 0) {
      server_ = -1;
      return;
    }
    ::poll(nullptr, 0, kExporterPollMs);
  }
}

}  // namespace ordeal::report
