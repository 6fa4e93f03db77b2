#pragma once
// Starting a program as a user, with its output in a file.

#include <sys/types.h>

#include <optional>
#include <string>
#include <vector>

namespace ordeal::supervisor {

struct User {
  uid_t uid = 0;
  gid_t gid = 0;
  std::string home;
};
/// From /etc/passwd alone: a static program has no other directory of users. As in Docker, "UID" and
/// "UID:GID" need no entry there, and the group is then 0 by default. None: not there.
[[nodiscard]] std::optional<User> find_user(const std::string& name);

struct Launch {
  std::vector<std::string> command;
  std::vector<std::string> environment;
  std::optional<User> user;  ///< none: as we are
  std::string folder;
  std::string log;             ///< empty: our own output
  bool leads_session = false;  ///< as the program of a container does
};
/// The process, which dies when this one does; -1 when there can be none. A program that cannot be executed
/// says why on its log and exits with 127. It has a process group of its own, because some servers, such as
/// Apache, signal their whole group when they stop.
[[nodiscard]] pid_t launch(const Launch& wanted);

}  // namespace ordeal::supervisor
