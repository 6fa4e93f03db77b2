#pragma once
// What the flags say to the environment `ssh`.

#include "common/result.h"

#include <string>
#include <string_view>
#include <vector>

namespace ordeal::env::ssh {

struct Settings {
  std::string hosts;   ///< as typed after --hosts, or those of --hosts-file in that form
  std::string config;  ///< the file for `ssh -F`; empty: the user's usual ones

  friend bool operator==(const Settings&, const Settings&) = default;
};

struct Host {
  std::string name;     ///< what `ssh` is given: an alias, a host name, or USER@HOST
  std::string address;  ///< of its node, in canonical text; empty: the one that SSH arrives at
};

/// Reads "db1,admin@db2=10.0.0.2". Blanks and line ends separate entries too. kInvalidArgument: it is empty,
/// or has another form.
[[nodiscard]] Result<std::vector<Host>> parse_hosts(const std::string& text);
/// Reads the bytes of a file with one entry on each line, and comments after `#`. `name` is for messages.
[[nodiscard]] Result<std::vector<Host>> parse_hosts_file(std::string_view bytes, const std::string& name);
/// As --hosts takes them, without blanks.
[[nodiscard]] std::string hosts_text(const std::vector<Host>& hosts);

}  // namespace ordeal::env::ssh
