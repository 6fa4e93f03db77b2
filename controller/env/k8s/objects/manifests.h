#pragma once
// The objects that a run makes, in JSON. Each has the run's name, and is owned by the run's Secret, so that
// deleting that removes them all. k8s/base has the same nodes and controller for those who apply them.

#include "controller/env/cluster.h"
#include "controller/env/k8s/api/rights.h"
#include "controller/env/k8s/objects/bundle.h"
#include "controller/env/k8s/objects/secret_sources.h"
#include "controller/env/own_machine.h"

#include <boost/json/object.hpp>
#include <cstdint>
#include <string>
#include <vector>

namespace ordeal::env::k8s {

// Names of containers.
inline constexpr const char* kInstallContainer = "install";
inline constexpr const char* kAgentContainer = "agent";
inline constexpr const char* kNodeContainer = "node";
inline constexpr const char* kControllerContainer = "controller";
inline constexpr const char* kStoreContainer = "store";

inline constexpr const char* kManagerLabel = "app.kubernetes.io/managed-by";
inline constexpr const char* kInstanceLabel = "app.kubernetes.io/instance";
inline constexpr const char* kTokenKey = "token";  ///< in the bundle
inline constexpr int kStorePort = 8080;
inline constexpr const char* kStorageSize = "2Gi";  ///< of a node's volume, unless the settings name one
inline constexpr const char* kJobStoreCommand = "job-store";  ///< of `ordeal`, which only a Job starts

struct Owner {
  std::string name;      ///< of the run
  std::string uid = {};  ///< of its Secret; empty: there is none
};
/// Makes the Secret. `controller`: the process without which the run is dead (docker::controller_name);
/// empty: none.
[[nodiscard]] Result<Owner> create_owner(Api& api, const std::string& run, const Bundle& bundle,
                                         const std::string& controller);
/// Root, since capabilities do not reach another user, and with none but those named.
[[nodiscard]] boost::json::object bare_container(const std::string& name, const std::string& image,
                                                 const std::vector<std::string>& command,
                                                 const std::vector<std::string>& capabilities);
/// Of an agent beside a supervised node. `traces`: it can reach static and Go programs.
[[nodiscard]] std::vector<std::string> agent_capabilities(bool traces);
/// Such nodes serve metrics.
[[nodiscard]] bool is_built_in(const System& system);
/// Finds all that has this run's name.
[[nodiscard]] std::string run_selector(const std::string& run);

/// `metrics_port`: where the nodes themselves serve metrics; 0: nowhere.
[[nodiscard]] std::string service_manifest(const Owner& owner, int metrics_port = 0);
/// `traces`: the agents get SYS_PTRACE.
[[nodiscard]] std::string stateful_set_manifest(const Owner& owner, const Settings& settings,
                                                const System& system, std::uint32_t nodes,
                                                bool traces = true);
/// A pod with an agent's image that does nothing, for some minutes at most. `like`: a pod, in
/// JSON, on whose machine and with whose credentials it is to pull the image.
[[nodiscard]] std::string scout_manifest(const std::string& run, const Settings& settings,
                                         std::string_view like = {});

struct EphemeralAgent {
  std::string token;  ///< Only its digest goes into the pod's spec.
  std::string name;
  std::string image;
  std::vector<std::string> command;
  std::string target;         ///< the container whose processes it may trace; empty: none
  std::string version = {};   ///< that the pod must still have; empty: any
  bool duplicates = false;    ///< it may send copies of packets, which takes a raw socket
  bool opens_memory = false;  ///< of the target's processes, and their lists of open files, whoever owns them
};
[[nodiscard]] std::string ephemeral_patch(const EphemeralAgent& agent);

/// Of what needs no more than a name: a ServiceAccount, a ConfigMap.
[[nodiscard]] std::string empty_manifest(const Owner& owner);
[[nodiscard]] std::string role_manifest(const Owner& owner, const Rights& rights);
[[nodiscard]] std::string binding_manifest(const Owner& owner);
/// The key in the bundle for the value of a secret that is from this machine.
[[nodiscard]] std::string bundle_key_of(const SecretSource& source);
/// A controller, and beside it the keeper of its store, which stays until the Job is deleted or `limit` is
/// over.
[[nodiscard]] std::string job_manifest(const Owner& owner, const Settings& settings, Duration limit,
                                       const std::vector<SecretSource>& secrets = {});

}  // namespace ordeal::env::k8s
