#pragma once
// What a run in virtual time needs of a system, its client program and its environment.

#include "common/environment.h"
#include "controller/run/run_loop.h"
#include "tests/controller/verdict/model_data.h"

#include <string>
#include <vector>

namespace ordeal::testing {

struct ModelAnswer {
  enum class Kind : std::uint8_t { kLine, kSilence, kClientDies };
  Kind kind = Kind::kLine;
  Value::Map line = {};
};

class ModelSystem {
 public:
  ModelSystem() = default;
  ModelSystem(const ModelSystem&) = delete;
  ModelSystem& operator=(const ModelSystem&) = delete;
  virtual ~ModelSystem() = default;

  [[nodiscard]] virtual ModelAnswer answer(const ModelRequest& request, NodeId asked, Duration now) = 0;
  virtual void load_began() {}
  virtual void fault_asked(Duration /*now*/) {}
  virtual void fault_missed() {}
  /// The examiner's. `why` is the history's word.
  virtual void stop_for_restart(const FaultSpec& spec) = 0;
  virtual void restart(const FaultSpec& spec, const std::string& why, Duration now) = 0;
  virtual void inject(const FaultSpec& spec, Duration now) = 0;
  /// Returns what the agents have counted.
  [[nodiscard]] virtual Value heal(const FaultSpec& spec, Duration now) = 0;
  /// The exits and the changes of status since the last call.
  [[nodiscard]] virtual std::vector<RunInput> poll(Duration now) = 0;
  [[nodiscard]] virtual Checkup check_up(CheckupRequest request, Duration now) const = 0;
};

}  // namespace ordeal::testing
