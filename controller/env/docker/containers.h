#pragma once
// Containers and networks of an engine: what they are made of, as JSON and back, and what is done to them.

#include "common/result.h"
#include "controller/env/docker/engine.h"
#include "controller/env/faults/runtime.h"

#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace ordeal::env::docker {

using Labels = std::map<std::string, std::string>;

/// A file or folder of this machine, or a volume, in a container.
struct Mount {
  std::string source;  ///< an absolute path, or the name of a volume
  std::string target;
  bool read_only = false;
  bool stays_empty = false;  ///< an empty volume is not filled from the image
};

struct ContainerSpec {
  std::string name;
  std::string image;
  std::vector<std::string> command;
  std::vector<std::string> environment = {};   ///< NAME=VALUE
  std::string user = {};                       ///< as in `docker run --user`; empty: the image's own
  std::vector<std::string> capabilities = {};  ///< all others are dropped
  std::vector<Mount> mounts = {};
  Labels labels = {};
  /// Of a container whose network it shares, and its processes too unless `own_processes`.
  std::string joins = {};
  bool own_processes = false;
  /// Otherwise the network that it is in, with this address; empty: none.
  std::string network = {};
  std::string address = {};
  bool fixed_files = false;  ///< nothing but /run, /tmp and the mounts can be written
};
/// The body of POST /containers/create.
[[nodiscard]] std::string create_body(const ContainerSpec& spec);

/// A container's limit of processor time, in one of the engine's two forms; 0 or less: not set.
struct CpuLimit {
  std::int64_t nano_cpus = 0;
  std::int64_t quota_us = 0;
  std::int64_t period_us = 0;
};
/// The body of POST /containers/ID/update that lowers this limit to `share` percent of one processor; with
/// 0, the one that restores it.
[[nodiscard]] std::string update_body(const CpuLimit& limit, double share);
/// Of GET /containers/ID/stats.
[[nodiscard]] Result<CpuPeriods> parse_periods(std::string_view body);

struct ContainerState {
  std::string id;
  std::string name;  ///< without the slash that the engine puts before it
  std::string image;
  Labels labels;
  bool running = false;  ///< also when it is paused, but not while it waits to be restarted
  bool paused = false;
  int exit_code = 0;
  std::string started;       ///< when, as the engine says it; another text after another start
  std::string network_mode;  ///< "host", "shop_default", "container:ID"
  std::map<std::string, std::string> addresses;  ///< IPv4 by network
  std::vector<std::string> more_addresses;       ///< IPv6
  CpuLimit cpu;
  bool exited = false;               ///< it has run, and nothing is about to start it again
  std::string restart_policy;        ///< "no", "always", "unless-stopped", "on-failure"; empty means "no"
  std::optional<Duration> grace;     ///< of a clean stop, if it declares one
  std::vector<std::string> aliases;  ///< its host name and its names in its networks; may repeat
};
/// Of GET /containers/ID/json.
[[nodiscard]] Result<ContainerState> parse_container(std::string_view body);

/// Of GET /containers/json: as much as a list says, which is neither exit code nor start.
struct ContainerEntry {
  std::string id;
  std::string name;
  std::string state;  ///< "running", "paused", "exited", "created", "dead", "restarting", "removing"
  Labels labels;
  std::int64_t created = 0;  ///< seconds since 1970
};

/// A container has ended.
struct ContainerEnd {
  std::string id;
  int exit_code = 0;
};
/// Of an event (GET /events); none: it tells something else.
[[nodiscard]] std::optional<ContainerEnd> parse_end(std::string_view event);

/// Output and errors out of the frames in which GET /containers/ID/logs sends them.
[[nodiscard]] std::string unframe(std::string_view frames);

/// The whole frames at the start of such a stream, without their line ends. Erases them there.
[[nodiscard]] std::vector<std::string> take_frames(std::string& stream);

/// The container's id. `body`: as of create_body.
[[nodiscard]] Result<std::string> create_container(const Engine& engine, const std::string& name,
                                                   const std::string& body);
/// Creates and starts it.
[[nodiscard]] Result<std::string> run_container(const Engine& engine, const ContainerSpec& spec);
/// `verb`: start, pause, unpause, "kill?signal=TERM". What is so already is done.
[[nodiscard]] Status tell_container(const Engine& engine, const std::string& id, const std::string& verb);
[[nodiscard]] Result<ContainerState> look_at_container(const Engine& engine, const std::string& id);
/// Those with this label ("name" or "name=value"), the dead too.
[[nodiscard]] Result<std::vector<ContainerEntry>> list_containers(const Engine& engine,
                                                                  const std::string& label);
/// What it has written so far, since a time in seconds since 1970.
[[nodiscard]] Result<std::string> read_output(const Engine& engine, const std::string& id,
                                              std::int64_t since = 0);
/// The same, into a file in place of what is there.
[[nodiscard]] Status keep_output(const Engine& engine, const std::string& id, const std::string& file,
                                 std::int64_t since = 0);
/// Keeps it as far as it can, and quotes the end of that file for a message.
[[nodiscard]] std::string quote_output(const Engine& engine, const std::string& id, const std::string& file);
/// Until it has ended, at most so long; its exit code.
[[nodiscard]] Result<int> wait_for_container(const Engine& engine, const std::string& id, Duration limit);
/// Kills it when it runs. One that is gone already needs nothing.
[[nodiscard]] Status remove_container(const Engine& engine, const std::string& id);

/// Makes a network whose containers may be given addresses, and gives its subnet: "172.18.0.0/16".
/// `is_internal`: it has no way out of this machine.
[[nodiscard]] Result<std::string> create_network(const Engine& engine, const std::string& name,
                                                 const Labels& labels, bool is_internal = true);
/// `count` addresses of a subnet, its first left to the engine. kUnsupported: it is too small.
[[nodiscard]] Result<std::vector<std::string>> addresses_in(std::string_view subnet, std::size_t count);

}  // namespace ordeal::env::docker
