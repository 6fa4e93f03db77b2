#pragma once
// Tells the user at once what holds up the start of an application, in the words of the component's own log.

#include "common/result.h"
#include "common/time.h"

#include <cstdint>
#include <functional>
#include <map>
#include <set>
#include <string>

namespace ordeal::env {

class StartWatch {
 public:
  using Say = std::function<void(const std::string&)>;

  /// `logs`: the folder of the nodes' logs.
  StartWatch(std::string logs, Say say);

  /// Says so if the node keeps exiting. `is_needed`: no run can begin without it. kInvalidArgument: it is
  /// needed, and can never start in a copy.
  [[nodiscard]] Status restarted(const std::string& node, std::int64_t restarts, bool is_needed);

  /// Says `what` if the start has taken long, and again from time to time.
  void waits(const std::string& node, const std::string& what, Duration silence = seconds(10));

 private:
  [[nodiscard]] std::string last_words(const std::string& node) const;

  std::string logs_;
  Say say_;
  MonotonicTime began_;
  std::map<std::string, MonotonicTime> next_word_;  ///< on each node
  std::map<std::string, std::int64_t> restarts_;    ///< at the latest look
  std::set<std::string> looping_;                   ///< the user knows of these
};

}  // namespace ordeal::env
