#pragma once
// The address from which this process reaches another machine, unless something on the way translates it.

#include <string>

namespace ordeal::env {

/// Our address on the way to this IP address. Connecting a datagram socket sends nothing. Empty: not known.
[[nodiscard]] std::string own_address_toward(const std::string& address);

/// Whether an interface of this machine is in the network of this IPv4 address.
[[nodiscard]] bool is_on_own_network(const std::string& ipv4);

}  // namespace ordeal::env
