#pragma once
// One run of the user's `ssh` program, with the keeper at its far end (nemesis/keeper/protocol.h). A thread
// sends the payload and then the heartbeat, and collects the output. So the keeper stays while the
// controller's own thread waits for something else.

#include "common/result.h"
#include "common/time.h"
#include "controller/env/ssh/login_script.h"
#include "controller/env/ssh/payload.h"
#include "os/fd.h"
#include "os/process.h"

#include <memory>
#include <mutex>
#include <optional>
#include <string>
#include <thread>
#include <vector>

namespace ordeal::env::ssh {

/// More than the login script gives the payload.
inline constexpr Duration kLoginLimit = seconds(360);

struct Message {
  std::string kind;
  std::string text;
};

class Session {
 public:
  struct Options {
    std::string host;
    std::string config;  ///< as in Settings
    Errand errand;
    Payload payload;
    std::string control_socket = {};  ///< is created, for forward_agent; empty: none
  };

  /// Does not wait for the machine. kUnsupported: `ssh` is not installed.
  [[nodiscard]] static Result<std::unique_ptr<Session>> open(Options options);
  Session(const Session&) = delete;
  Session& operator=(const Session&) = delete;
  ~Session() { drop(); }

  /// Creates a socket at this path, which leads to the agent's port there. Requires: the session has a
  /// control socket, and a message has arrived.
  [[nodiscard]] Status forward_agent(const std::string& socket) const;

  /// The messages since the last call.
  [[nodiscard]] std::vector<Message> take();
  /// Whether `take` has given the last message.
  [[nodiscard]] bool is_over() const { return is_over_; }
  /// Ok if the keeper has carried out its mode. Requires: is_over().
  [[nodiscard]] Status outcome() const;
  /// For how long nothing has arrived.
  [[nodiscard]] Duration silence();
  /// The last lines that `ssh` and the remote programs wrote to standard error.
  [[nodiscard]] std::string errors() const;

  /// Ends the keeper's input, at which it cleans up.
  void ask_to_end();
  /// Kills `ssh`. The keeper then cleans up by itself.
  void drop();

 private:
  Session() = default;
  void carry(const Payload& payload);
  [[nodiscard]] bool receive();
  void note(const Message& message);

  std::string host_;
  std::string control_socket_;
  os::Fd errors_;  ///< a file in memory
  os::Fd socket_;  ///< the standard input and output of `ssh`
  std::optional<os::Process> ssh_;
  std::thread carrier_;
  bool is_over_ = false;
  bool has_logged_in_ = false;
  bool is_done_ = false;
  std::string refusal_;  ///< the text of that message; empty: none came
  std::string failure_;  ///< the same

  std::mutex mutex_;  ///< for the rest, which the thread writes
  std::string received_;
  MonotonicTime heard_;
  bool is_closed_ = false;
};

}  // namespace ordeal::env::ssh
