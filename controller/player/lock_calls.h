#pragma once
// Records the requests of lock clients as messages. Lock servers never talk to each other, so these are all
// that the protocol sends.

#include "common/kv_api.h"
#include "controller/player/recording.h"
#include "controller/run/run_loop.h"

#include <map>
#include <string>
#include <string_view>
#include <vector>

namespace ordeal::player {

[[nodiscard]] std::string process_name(ProcessId process);
/// Gives each lock client its one name: "p0" becomes "process 0", and the owner "p0-3" "process 0 (try 3)".
[[nodiscard]] std::string with_process_names(std::string_view text);

/// Takes what sim::Spectator is told of calls. A call that was not sent here is ignored.
class LockCalls {
 public:
  /// The recording must outlive this.
  explicit LockCalls(Recording& recording) : recording_(recording) {}

  void sent(Duration at, const Call& call);
  void arrived(Duration at, CallId call);
  void answered(Duration at, const CallReply& reply);
  void answer_arrived(Duration at, CallId call);
  void lost(Duration at, CallId call, std::string_view why);

 private:
  struct Open {
    std::string client;
    std::string node;
    std::vector<kv::Step> steps;
    bool is_answered = false;
  };

  Recording& recording_;
  std::map<CallId, Open> open_;
};

}  // namespace ordeal::player
