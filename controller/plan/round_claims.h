#pragma once
// How several private copies of an application share the rounds of one plan. The rounds come in groups, and
// each group is played by the copy that claims it first.

#include "controller/plan/components.h"

#include <cstdint>
#include <map>
#include <set>
#include <string>
#include <vector>

namespace ordeal {

/// A caller may leak a connection at each fault of a component, or of a connection to it. That adds up only
/// on one copy, so all those faults are a group, which has the component's name. Each long outage is a group.
[[nodiscard]] std::string group_of_round(const FaultRequest& card, bool is_long);

/// Who plays which group, as one copy sees it.
struct RoundShares {
  std::uint32_t copy = 1;    ///< its own number
  std::uint32_t copies = 1;  ///< that play, or are starting
  bool is_alone = false;     ///< No other copy will ever play.
  /// The groups that any copy has offered, with the copy that plays each. 0: nobody has claimed it yet.
  std::map<std::string, std::uint32_t> players = {};
  /// For each claimed group, the components that its copy had seen connect to it.
  std::map<std::string, std::set<std::string>> callers = {};

  [[nodiscard]] bool is_own(const std::string& group) const;
  /// Whether this copy must say so if that component, or the connection from `caller` to it, has met no
  /// fault. It must for its own groups, and for what no other copy knows of.
  [[nodiscard]] bool answers_for(const std::string& component, const std::string& caller) const;
  /// The groups that still wait for a copy.
  [[nodiscard]] std::vector<std::string> unclaimed() const;
};

class RoundClaims {
 public:
  RoundClaims() = default;
  RoundClaims(const RoundClaims&) = delete;
  RoundClaims& operator=(const RoundClaims&) = delete;
  virtual ~RoundClaims() = default;

  /// Offers these groups to all copies, and claims the first that nobody has, if there is one.
  virtual void claim(const std::vector<std::string>& groups, const Dependencies& connections) = 0;
  /// The result is valid until the next call.
  [[nodiscard]] virtual const RoundShares& shares() = 0;
};

}  // namespace ordeal
