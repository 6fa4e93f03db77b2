#pragma once
// Finds the components of an application that take its users' requests. Each reader draws an outline of every
// component from its own kind of file. The rules here then look only at the outlines: what is open to the
// outside, what speaks HTTP, and what calls what.

#include "controller/env/application/application.h"

#include <cstdint>
#include <set>
#include <string>
#include <vector>

namespace ordeal::env {

struct OutlinePort {
  enum class Protocol : std::uint8_t { kUnknown, kHttp, kHttps, kOther };
  /// Each is better evidence than the one before that users come this way.
  enum class Access : std::uint8_t { kHeadless, kInner, kIncidental, kPublished, kRouted };

  std::uint16_t number = 0;  ///< in the container
  Access access = Access::kInner;
  Protocol protocol = Protocol::kUnknown;
  std::uint16_t outer = 0;  ///< of the machine or the Service; 0: it has none
};

struct Outline {
  std::string name;
  std::string image = {};
  bool is_built = false;     ///< from the project's own sources
  bool is_namesake = false;  ///< it or its Service is called like the whole project
  bool has_certificates = false;
  std::vector<OutlinePort> ports = {};
  Entry health = {};                 ///< the request of its HTTP health check; without a port if it has none
  std::set<std::string> hosts = {};  ///< the names by which others reach it
  std::set<std::string> needs = {};  ///< the components that it declares as dependencies
  /// Its variables' values, arguments and configuration, each on a line of its own. They may hold secrets.
  std::string settings = {};
};

struct Assessment {
  Entry entry;
  int score = 0;
  bool is_candidate = false;  ///< it seems to serve HTTP at a known port, and is neither a store nor a tool
  bool holds_data = false;    ///< it is a store, or declares that it needs one
  bool is_called = false;
};

/// The likeliest entry comes first.
[[nodiscard]] std::vector<Assessment> assess_components(std::vector<Outline> outlines);

/// For Application::entries: the first, and the other candidates. The first has the port 0 if none is known.
[[nodiscard]] std::vector<Entry> entries_among(const std::vector<Assessment>& all);

/// Whether the rest of the application still makes a test without this component. `serves_machine`: it
/// watches the machine or its engine, as a monitor or a self-configuring proxy does.
[[nodiscard]] bool can_do_without(const std::vector<Assessment>& all, const std::string& name,
                                  bool serves_machine);

/// By the name of a port, such as "http-api" or "grpc".
[[nodiscard]] OutlinePort::Protocol protocol_named(const std::string& name);

}  // namespace ordeal::env
