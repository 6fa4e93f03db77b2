#include "controller/env/ssh/settings.h"

#include "common/text_parts.h"
#include "common/user_text.h"

#include <fmt/format.h>

#include <arpa/inet.h>

#include <algorithm>
#include <array>
#include <cctype>
#include <iterator>
#include <sstream>

namespace ordeal::env::ssh {
namespace {

/// Empty: it is not an IP address.
std::string canonical_address(const std::string& text) {
  const int family = text.find(':') == std::string::npos ? AF_INET : AF_INET6;
  in6_addr bytes{};
  std::array<char, INET6_ADDRSTRLEN> canonical{};
  if (::inet_pton(family, text.c_str(), &bytes) == 1)
    ::inet_ntop(family, &bytes, canonical.data(), canonical.size());
  return canonical.data();
}

/// `ssh` may pass a name to a shell, as %h in a ProxyCommand.
bool is_host_name(const std::string& name) {
  return !name.empty() && name.front() != '-' && std::ranges::all_of(name, [](unsigned char c) {
    return std::isalnum(c) != 0 ||
           std::string_view("._-@:/").find(static_cast<char>(c)) != std::string_view::npos;
  });
}

/// The words of each part between commas.
std::vector<std::vector<std::string>> split_entries(std::string text) {
  // Text from a web page has no-break spaces, and files that were joined have several byte order marks.
  for (const char* blank : {"\u00a0", "\u200b", "\ufeff"}) text = replace_all(std::move(text), blank, " ");
  std::vector<std::vector<std::string>> parts;
  std::istringstream stream(text);
  for (std::string part; std::getline(stream, part, ',');) {
    std::istringstream words(part);
    parts.emplace_back(std::istream_iterator<std::string>(words), std::istream_iterator<std::string>());
  }
  return parts;
}

/// `where`: the flag, or the file and the line.
Status add_hosts(std::vector<Host>& hosts, const std::vector<std::string>& entries,
                 const std::string& where) {
  for (const std::string& entry : entries) {
    const std::size_t equals = entry.find('=');
    const bool has_address = equals != std::string::npos;
    const Host host{entry.substr(0, equals), has_address ? canonical_address(entry.substr(equals + 1)) : ""};
    if (!is_host_name(host.name) || has_address == host.address.empty())
      return invalid_argument(
          fmt::format("invalid entry '{}' in {}. Write HOST or USER@HOST, optionally followed by =IP-ADDRESS",
                      terminal_text(entry), where));
    if (std::ranges::count(hosts, host.name, &Host::name) > 0)
      return invalid_argument(fmt::format("{} is named twice in {}. Each node needs a machine of its own",
                                          terminal_text(host.name), where));
    hosts.push_back(host);
  }
  return {};
}

}  // namespace

Result<std::vector<Host>> parse_hosts(const std::string& text) {
  std::vector<std::vector<std::string>> parts = split_entries(text);
  if (!parts.empty() && parts.back().empty()) parts.pop_back();
  if (parts.empty())
    return invalid_argument("name the machines, as in `--hosts db1,db2,db3` or `--hosts-file hosts.txt`");
  std::vector<Host> hosts;
  for (const std::vector<std::string>& entries : parts) {
    // Most likely a variable of the shell was not set, and the cluster would be smaller than intended.
    if (entries.empty())
      return invalid_argument(
          "--hosts has an empty entry before a comma. Name a machine, or remove the comma");
    if (Status added = add_hosts(hosts, entries, "--hosts"); !added.ok()) return added.error();
  }
  return hosts;
}

Result<std::vector<Host>> parse_hosts_file(std::string_view bytes, const std::string& name) {
  const std::optional<std::string> text = to_utf8(bytes);
  if (!text) return invalid_argument(fmt::format("{} is not a text file. Save it as UTF-8", name));
  std::vector<std::pair<std::size_t, std::vector<std::string>>> parts;  // with the numbers of their lines
  std::istringstream lines(replace_all(replace_all(*text, "\r\n", "\n"), "\r", "\n"));
  std::size_t number = 1;
  for (std::string line; std::getline(lines, line); ++number) {
    for (std::vector<std::string>& entries : split_entries(line.substr(0, line.find('#')))) {
      if (!entries.empty()) parts.emplace_back(number, std::move(entries));
    }
  }
  if (parts.empty())
    return invalid_argument(fmt::format("{} names no machine. Write one on each line", name));
  std::vector<Host> hosts;
  for (const auto& [line, entries] : parts) {
    const std::string where = fmt::format("{}:{}", name, line);
    // Words of a title, of /etc/hosts or of an inventory must not become machines that we log in to.
    if (entries.size() > 1 && parts.front().first != parts.back().first)
      return invalid_argument(fmt::format(
          "{} has '{}' after '{}'. Write one HOST or HOST=IP-ADDRESS on each line, and # before a "
          "comment",
          where, terminal_text(entries[1]), terminal_text(entries[0])));
    if (Status added = add_hosts(hosts, entries, where); !added.ok()) return added.error();
  }
  return hosts;
}

std::string hosts_text(const std::vector<Host>& hosts) {
  std::string text;
  for (const Host& host : hosts)
    text += fmt::format("{}{}{}{}", text.empty() ? "" : ",", host.name, host.address.empty() ? "" : "=",
                        host.address);
  return text;
}

}  // namespace ordeal::env::ssh
