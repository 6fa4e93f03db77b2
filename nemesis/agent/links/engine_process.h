#pragma once
// The packet engine as the agent sees it: started when the first link is struck, asked, and ended.

#include "common/result.h"
#include "nemesis/agent/helper_process.h"
#include "os/fd.h"

#include <boost/json/object.hpp>

#include <sys/types.h>

#include <string>

namespace ordeal::agent {

class EngineProcess {
 public:
  EngineProcess() = default;
  EngineProcess(const EngineProcess&) = delete;
  EngineProcess& operator=(const EngineProcess&) = delete;
  ~EngineProcess() { stop(); }

  /// Requires: none runs.
  [[nodiscard]] Status start();
  /// False: there is none, or it has ended, which is noticed here.
  [[nodiscard]] bool runs();
  /// Sends a message and waits for the answer. One that does not answer is killed: packets that it holds
  /// would be held for ever.
  [[nodiscard]] Result<boost::json::object> ask(const std::string& message);
  /// Packets that it holds go on their way.
  void stop();

 private:
  void kill();

  HelperProcess helper_;
  os::Fd socket_;
};

}  // namespace ordeal::agent
