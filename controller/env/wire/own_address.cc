#include "controller/env/wire/own_address.h"

#include "os/fd.h"

#include <netdb.h>
#include <sys/socket.h>

#include <arpa/inet.h>
#include <ifaddrs.h>
#include <array>
#include <memory>

namespace ordeal::env {

std::string own_address_toward(const std::string& address) {
  addrinfo hints{};
  hints.ai_flags = AI_NUMERICHOST | AI_NUMERICSERV;
  hints.ai_socktype = SOCK_DGRAM;
  addrinfo* found = nullptr;
  // The route does not depend on the port.
  if (::getaddrinfo(address.c_str(), "9", &hints, &found) != 0) return {};
  const std::unique_ptr<addrinfo, decltype(&::freeaddrinfo)> owned(found, &::freeaddrinfo);
  const os::Fd socket(::socket(found->ai_family, SOCK_DGRAM | SOCK_CLOEXEC, 0));
  std::array<char, NI_MAXHOST> text{};
  const bool known = socket.open() && ::connect(socket.get(), found->ai_addr, found->ai_addrlen) == 0 &&
                     ::getsockname(socket.get(), found->ai_addr, &found->ai_addrlen) == 0 &&
                     ::getnameinfo(found->ai_addr, found->ai_addrlen, text.data(), text.size(), nullptr, 0,
                                   NI_NUMERICHOST) == 0;
  return known ? text.data() : "";
}

bool is_on_own_network(const std::string& ipv4) {
  in_addr address{};
  ifaddrs* all = nullptr;
  if (::inet_pton(AF_INET, ipv4.c_str(), &address) != 1 || ::getifaddrs(&all) != 0) return false;
  const auto bits = [](const sockaddr* any) {
    return reinterpret_cast<const sockaddr_in*>(any)->sin_addr.s_addr;
  };
  bool found = false;
  for (const ifaddrs* each = all; each != nullptr && !found; each = each->ifa_next) {
    found = each->ifa_addr != nullptr && each->ifa_netmask != nullptr &&
            each->ifa_addr->sa_family == AF_INET &&
            ((bits(each->ifa_addr) ^ address.s_addr) & bits(each->ifa_netmask)) == 0;
  }
  ::freeifaddrs(all);
  return found;
}

}  // namespace ordeal::env
