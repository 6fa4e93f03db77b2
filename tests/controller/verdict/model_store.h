#pragma once
// A model of a replicated store and its client program. It knows the truth: what the verdict must not be.

#include "tests/controller/verdict/model_system.h"
#include "tests/controller/verdict/scenario.h"

#include <map>
#include <optional>
#include <string>
#include <vector>

namespace ordeal::testing {

enum class Truth : std::uint8_t {
  kCorrect,   ///< must not be invalid
  kHarmless,  ///< its bug has acted, but has done nothing that the rules forbid
  kUnseen,    ///< the rules cannot convict its bug, so a valid verdict must say what it did not check
  kUnproven,  ///< the evidence or the faults are missing, so it must be neither valid nor invalid
  kBroken,    ///< must not be valid
};

class ModelStore final : public ModelSystem {
 public:
  /// The scenario must outlive this.
  explicit ModelStore(const Scenario& scenario);

  [[nodiscard]] ModelAnswer answer(const ModelRequest& request, NodeId asked, Duration now) override;
  void load_began() override { load_began_ = true; }
  void fault_asked(Duration now) override { first_fault_ = first_fault_.value_or(now); }
  void fault_missed() override { ++injected_; }
  void stop_for_restart(const FaultSpec& spec) override;
  void restart(const FaultSpec& spec, const std::string& why, Duration now) override;
  void inject(const FaultSpec& spec, Duration now) override;
  [[nodiscard]] Value heal(const FaultSpec& spec, Duration now) override;
  [[nodiscard]] std::vector<RunInput> poll(Duration now) override;
  [[nodiscard]] Checkup check_up(CheckupRequest request, Duration now) const override;

  [[nodiscard]] Truth truth() const;

 private:
  struct Node {
    bool is_stopped = false;
    bool is_paused = false;
    bool is_cut_off = false;
    bool is_full = false;
    bool has_crashed = false;
    Duration starts_until;
    Duration answered;                                 ///< the latest time
    std::map<std::string, int> changes_before_faults;  ///< that it served, by `f`
    int transactions = 0;
    int late_requests = 0;
    std::optional<Duration> exits_at;
    NodeObservation told;
  };

  [[nodiscard]] bool runs(NodeId node, Duration now) const;
  [[nodiscard]] bool is_connected(NodeId node, Duration now) const;
  [[nodiscard]] bool can_serve(const ModelRequest& request, NodeId node, Duration now) const;
  [[nodiscard]] bool bug_refuses(const ModelRequest& request, NodeId node, Duration now) const;
  [[nodiscard]] bool is_active(Bug bug) const { return bug_since_ && !is_cured_ && scenario_.bug == bug; }
  void let_bug_act(Duration now);
  void exit(NodeId node, const char* how, bool bad_access);

  const Scenario& scenario_;
  ModelData data_;
  std::map<NodeId, Node> nodes_;
  NodeId primary_{1};
  Duration primary_seen_;
  std::int64_t term_ = 1;
  std::size_t injected_ = 0;
  std::vector<RunInput> deaths_;
  NodeId last_target_;
  Rng rng_;
  bool load_began_ = false;
  bool in_final_reads_ = false;
  bool has_lost_cache_ = false;
  bool is_cured_ = false;
  std::optional<Duration> first_fault_;
  std::int64_t worker_restarts_ = 0;
  std::int64_t recyclings_ = 0;  ///< of n1
  Duration recycled_;
  std::optional<Duration> bug_since_;
  Value stuck_key_;
  bool has_changed_ = false;  ///< before the bug
  bool is_broken_ = false;
  bool is_unseen_ = false;
  bool client_has_died_ = false;
};

}  // namespace ordeal::testing
