#pragma once
// Why the pods of a Job or a StatefulSet do not start, in the cluster's own words and with the flag that
// helps: a quota or a policy, no fitting node, an image that cannot be pulled, a Secret that is missing.

#include "controller/env/k8s/api/pods.h"

#include <functional>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

namespace ordeal::env::k8s {

struct Obstacle {
  std::string text;      ///< the reason, and on a second line the advice; printable
  bool lasting = false;  ///< waiting is in vain. A full quota may get room, and a full cluster may grow.
};

/// The essence of a refusal of the API server, the scheduler or the kubelet, printable. A second line says
/// what to do about it, if that is known.
[[nodiscard]] std::string with_advice(std::string_view refusal);

/// By the pod's status alone. None: it runs, has ended, or is on its way.
/// `proven`: the containers that have started in some pod like this one, so that their image can be pulled.
[[nodiscard]] std::optional<Obstacle> obstacle_of(const Pod& pod, const std::set<std::string>& proven = {});

/// As `owner`: all in the namespace.
inline constexpr const char* kAnyOwner = "*";

/// Of the Job or StatefulSet called `owner`, whose pods `watch` follows. Waits for the API server. A refusal
/// to create a pod is known only from events, so it is left out without `events`: list, and for an empty
/// `owner`.
[[nodiscard]] std::vector<Obstacle> find_obstacles(Api& api, const std::string& owner, const PodWatch& watch);

/// For loops that wait for pods.
class ObstacleWatch {
 public:
  /// `api` must outlive this. `on_note` gets each obstacle that may pass, once, when it has been there for a
  /// few seconds.
  ObstacleWatch(Api& api, std::string owner, std::function<void(const std::string& line)> on_note);

  /// Asks the API server at most once a second. kInvalidArgument: an obstacle is lasting.
  [[nodiscard]] Status look(const PodWatch& watch);

 private:
  Api& api_;
  std::string owner_;
  std::function<void(const std::string& line)> on_note_;
  std::map<std::string, int> looks_;  ///< at which each obstacle was there
  MonotonicTime next_look_;
};

}  // namespace ordeal::env::k8s
