#include "controller/env/pipes/node_program.h"

#include "common/user_text.h"
#include "controller/env/credentials.h"
#include "os/pipe.h"
#include "os/process.h"
#include "os/spawn.h"

#include <fmt/format.h>

#include <fcntl.h>
#include <sys/wait.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <csignal>
#include <cstring>
#include <filesystem>

namespace ordeal::env::pipes {
namespace {

/// Above the descriptors that a shell script redirects.
constexpr int kLifelineDescriptorMin = 100;

/// Empty if the file cannot be read.
std::string head_of(const std::string& path) {
  std::array<char, 256> buffer{};
  const os::Fd file(::open(path.c_str(), O_RDONLY | O_CLOEXEC));
  const ssize_t size = ::read(file.get(), buffer.data(), buffer.size());
  return {buffer.data(), static_cast<std::size_t>(std::max<ssize_t>(size, 0))};
}

/// Empty if nothing speaks against executing the file. The kernel's own errors for these cases mislead.
std::string why_not_executable(const std::string& path) {
  if (std::error_code ignored; !std::filesystem::is_regular_file(path, ignored))
    return "is not a file. Name the program itself";
  if (::access(path.c_str(), X_OK) != 0) return "is not executable. Run chmod +x on it, or compile it first";
  if (std::error_code ignored; std::filesystem::is_empty(path, ignored)) return "is empty";
  const std::string head = head_of(path);
  if (head.empty() || head.starts_with("\177ELF") || needs_shell(path)) return {};
  if (!head.starts_with("#!"))
    return "is neither a Linux program nor a script whose first line is like #!/usr/bin/env python3";
  std::string_view line = std::string_view(head).substr(0, head.find('\n'));
  if (line.ends_with('\r')) return "has Windows line ends. Save it with Unix line ends";
  line.remove_prefix(std::min(line.find_first_not_of(" \t", 2), line.size()));
  const std::string interpreter(line.substr(0, line.find_first_of(" \t")));
  if (::access(interpreter.c_str(), X_OK) == 0) return {};
  return fmt::format("needs the interpreter {}, which is not installed", terminal_text(interpreter));
}

std::vector<std::string> environment_with(const std::string& data_folder, std::vector<std::string> defaults) {
  std::vector<std::string> environment = {"ORDEAL_DATA=" + data_folder};
  for (char** entry = environ; *entry != nullptr; ++entry) {
    const std::string_view name(*entry, std::strcspn(*entry, "="));
    // A CI job has its own tokens among the variables, and a node's log is stored as it is.
    const bool has_url = std::strstr(*entry, "://") != nullptr;
    const bool is_secret = !find_credentials(*entry, has_url ? Syntax::kSettings : Syntax::kOutput).empty();
    if (name != "ORDEAL_DATA" && !is_secret) environment.emplace_back(*entry);
    std::erase_if(defaults,
                  [&](const std::string& other) { return other.substr(0, other.find('=')) == name; });
  }
  environment.insert(environment.end(), defaults.begin(), defaults.end());
  return environment;
}

/// Looks at the child's state without reaping it. `si_pid` is 0 if it is in none of `states`.
siginfo_t peek_child(pid_t pid, int states) {
  siginfo_t info{};
  ::waitid(P_PID, static_cast<id_t>(pid), &info, states | WNOHANG | WNOWAIT);
  return info;
}

}  // namespace

bool needs_shell(const std::string& path) {
  const std::string head = head_of(path);
  return !head.empty() && !head.starts_with("#!") && head.find('\0') == std::string::npos;
}

Result<std::string> find_node_program(const std::string& bin) {
  std::error_code error;
  std::string path = std::filesystem::absolute(bin, error);
  if (!std::filesystem::exists(path, error)) {
    const auto found = bin.find('/') == std::string::npos ? os::search_path(bin, "") : std::nullopt;
    if (!found) return invalid_argument(fmt::format("--bin {} does not exist", terminal_text(bin)));
    path = std::filesystem::absolute(*found, error);
  }
  // Maelstrom resolves links, so a launcher finds the files beside it. A compiled program can do that itself,
  // and may need the link's name, as the python of a virtual environment does.
  if (std::filesystem::is_regular_file(path, error) && !head_of(path).starts_with("\177ELF"))
    path = std::filesystem::canonical(path, error);
  const std::string problem = why_not_executable(path);
  if (problem.empty()) return path;
  return invalid_argument(fmt::format("--bin {} {}", terminal_text(bin), problem));
}

Result<std::unique_ptr<NodeProgram>> NodeProgram::start(const std::vector<std::string>& command,
                                                        const std::string& data_folder,
                                                        std::vector<std::string> defaults) {
  std::array<os::Pipe, 4> pipes;
  for (os::Pipe& pipe : pipes) {
    Result<os::Pipe> made = os::make_pipe();
    if (!made.ok()) return made.error();
    pipe = *std::move(made);
  }
  auto& [in, out, err, lifeline] = pipes;
  const os::Fd inherited(::fcntl(lifeline.read.get(), F_DUPFD, kLifelineDescriptorMin));
  if (!inherited.open())
    return Error{ErrorCode::kResourceExhausted, "too many open files; raise `ulimit -n`"};
  os::SpawnOptions options;
  options.command = command;
  if (needs_shell(command.front())) options.command.insert(options.command.begin(), "/bin/sh");
  options.name = options.program = options.command.front();
  options.environment = environment_with(data_folder, std::move(defaults));
  options.input = in.read.get();
  options.output = out.write.get();
  options.errors = err.write.get();
  options.signals = os::Signals::kResetAll;
  options.tied = true;
  std::error_code ignored;  // Ignored: without a temporary folder the node works in ours.
  options.folder = std::filesystem::temp_directory_path(ignored);
  const Result<pid_t> pid = os::spawn(options);
  if (!pid.ok()) return pid.error();

  // `tied` ends only the first process, which may be a script that starts the real node. So the group also
  // inherits a pipe, and the kernel sends it SIGKILL in place of SIGIO when our end closes (fcntl(2)).
  ::fcntl(inherited.get(), F_SETOWN, -*pid);
  ::fcntl(inherited.get(), F_SETSIG, SIGKILL);
  ::fcntl(inherited.get(), F_SETFL, O_ASYNC);

  auto program = std::make_unique<NodeProgram>();
  program->pid_ = *pid;
  program->lifeline_ = std::move(lifeline.write);
  program->input = std::move(in.write);
  program->output = std::move(out.read);
  program->errors = std::move(err.read);
  for (const os::Fd* end : {&program->input, &program->output, &program->errors})
    ::fcntl(end->get(), F_SETFL, O_NONBLOCK);
  return program;
}

NodeProgram::~NodeProgram() {
  if (pid_ < 0) return;
  signal(SIGKILL);
  os::wait_for_child(pid_);
}

void NodeProgram::signal(int number) const {
  ::kill(-pid_, number);
}

bool NodeProgram::stopped() const {
  return peek_child(pid_, WSTOPPED).si_pid != 0;
}

bool NodeProgram::exited_with_zero() const {
  const siginfo_t info = peek_child(pid_, WEXITED);
  return info.si_code == CLD_EXITED && info.si_status == 0;
}

std::optional<std::string> NodeProgram::ended() const {
  const siginfo_t info = peek_child(pid_, WEXITED);
  if (info.si_pid == 0) return std::nullopt;
  const int status = info.si_status;
  if (info.si_code == CLD_EXITED) return fmt::format("exited with code {}", status);
  return fmt::format("was killed by signal {} ({})", status, ::strsignal(status));
}

}  // namespace ordeal::env::pipes
