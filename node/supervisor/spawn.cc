#include "node/supervisor/spawn.h"

#include <fcntl.h>
#include <grp.h>
#include <signal.h>
#include <sys/prctl.h>
#include <sys/wait.h>
#include <unistd.h>

#include <cerrno>
#include <charconv>
#include <cstdio>
#include <cstdlib>
#include <cstring>
#include <fstream>
#include <sstream>

namespace ordeal::supervisor {
namespace {

/// In the new process: says why on standard error, which is the log by then.
[[noreturn]] void give_up(const std::string& what) {
  const std::string line = what + ": " + std::strerror(errno) + "\n";
  // Ignored: there is nobody else to tell.
  static_cast<void>(write(STDERR_FILENO, line.data(), line.size()));
  _exit(127);
}

void open_log(const std::string& path) {
  if (path.empty()) return;
  const int log = open(path.c_str(), O_WRONLY | O_CREAT | O_APPEND | O_CLOEXEC, 0644);
  if (log < 0) give_up("cannot write " + path);
  dup2(log, STDOUT_FILENO);
  dup2(log, STDERR_FILENO);
}

void become_user(const User& user) {
  if (geteuid() == user.uid) return;
  if (setgroups(0, nullptr) != 0 || setgid(user.gid) != 0 || setuid(user.uid) != 0)
    give_up("cannot become user " + std::to_string(user.uid));
  setenv("HOME", user.home.c_str(), 1);
}

/// The leader of a group cannot call setsid, as some launchers do. So a child founds the group, and exits.
bool join_new_group() {
  const pid_t founder = fork();
  if (founder == 0) _exit(0);
  if (founder < 0) return false;
  const bool joined = setpgid(founder, founder) == 0 && setpgid(0, founder) == 0;
  waitpid(founder, nullptr, 0);
  return joined;
}

[[noreturn]] void become(const Launch& wanted, pid_t parent) {
  sigset_t none;
  sigemptyset(&none);
  sigprocmask(SIG_SETMASK, &none, nullptr);
  open_log(wanted.log);
  if (wanted.leads_session ? setsid() < 0 : !join_new_group()) give_up("cannot create a process group");
  if (wanted.user) become_user(*wanted.user);
  // After the change of user, which clears it.
  prctl(PR_SET_PDEATHSIG, SIGKILL);
  if (getppid() != parent) _exit(1);
  if (!wanted.folder.empty() && chdir(wanted.folder.c_str()) != 0) give_up("cannot enter " + wanted.folder);
  for (const std::string& variable : wanted.environment) putenv(const_cast<char*>(variable.c_str()));
  std::vector<char*> arguments;
  for (const std::string& word : wanted.command) arguments.push_back(const_cast<char*>(word.c_str()));
  arguments.push_back(nullptr);
  execvp(arguments.front(), arguments.data());
  give_up("cannot run " + wanted.command.front());
}

std::optional<id_t> parse_id(const std::string& text) {
  id_t id = 0;
  const auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), id);
  return error == std::errc() && *end == '\0' ? std::optional(id) : std::nullopt;
}

}  // namespace

std::optional<User> find_user(const std::string& name) {
  std::ifstream stream("/etc/passwd");
  for (std::string line; std::getline(stream, line);) {
    std::istringstream fields(line);
    std::vector<std::string> found;
    for (std::string field; std::getline(fields, field, ':');) found.push_back(field);
    if (found.size() < 6 || (found[0] != name && found[2] != name)) continue;
    return User{static_cast<uid_t>(std::strtoul(found[2].c_str(), nullptr, 10)),
                static_cast<gid_t>(std::strtoul(found[3].c_str(), nullptr, 10)), found[5]};
  }
  const std::size_t colon = name.find(':');
  const std::optional<id_t> uid = parse_id(name.substr(0, colon));
  const std::optional<id_t> gid = parse_id(colon == std::string::npos ? "0" : name.substr(colon + 1));
  if (!uid || !gid) return std::nullopt;
  return User{*uid, *gid, "/"};
}

pid_t launch(const Launch& wanted) {
  const pid_t parent = getpid();
  const pid_t child = fork();
  if (child == 0) become(wanted, parent);
  return child;
}

}  // namespace ordeal::supervisor
