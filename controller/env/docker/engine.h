#pragma once
// A Docker engine, spoken to over its socket (docs.docker.com/engine/api): one request after the other, each
// to its end, and a stream of what happens to containers.

#include "common/result.h"
#include "common/time.h"

#include <memory>
#include <string>
#include <string_view>
#include <vector>

namespace ordeal::env::docker {

/// The path of the socket that DOCKER_HOST names ("unix:///run/docker.sock"); the usual one when it is empty.
/// kUnsupported: an engine elsewhere, whose containers and files are not at hand.
[[nodiscard]] Result<std::string> socket_of(std::string_view docker_host);

/// What an answer of the engine means. kNotFound: no such thing; kUnavailable: not as it is now, or in use;
/// kPermissionDenied, kInternal: everything else. `what`: the request, for the message.
[[nodiscard]] Status judge_engine_answer(std::string_view what, int status, std::string_view body);

class Engine {
 public:
  /// The engine that the `docker` command uses, which has answered. It is chosen once, so `docker context
  /// use` does not redirect a series of runs. kUnsupported: none answers. Other errors are those of
  /// choose_engine.
  [[nodiscard]] static Result<Engine> find();
  /// `context`: the Docker context that names the socket, if any.
  explicit Engine(std::string socket, std::string context = {})
      : socket_(std::move(socket)), context_(std::move(context)) {}

  /// Asks for the engine's API version, which all later requests name. Docker has deprecated paths without
  /// one.
  [[nodiscard]] Status agree_on_version();
  [[nodiscard]] std::string url_of(const std::string& path) const {
    return "http://localhost" + version_ + path;
  }

  /// The body of the answer; errors as judge_engine_answer. `body` is JSON, or a tar archive with PUT,
  /// and when the path begins with "/images/".
  [[nodiscard]] Result<std::string> ask(const std::string& method, const std::string& path,
                                        std::string_view body = {}, Duration limit = seconds(60)) const;

  [[nodiscard]] const std::string& socket() const { return socket_; }
  /// For messages: "/run/docker.sock", or "/srv/docker.sock (Docker context 'lab')".
  [[nodiscard]] std::string description() const;

 private:
  std::string socket_;
  std::string context_;
  std::string version_;  ///< "/v1.41"; empty: not known
};

/// An answer that goes on for any time.
class EngineStream {
 public:
  EngineStream(const Engine& engine, const std::string& path);
  EngineStream(const EngineStream&) = delete;
  EngineStream& operator=(const EngineStream&) = delete;
  ~EngineStream();

  /// What has come, and has not been erased by the caller. Does not wait.
  [[nodiscard]] std::string& received();

 private:
  struct Transfer;
  std::unique_ptr<Transfer> transfer_;
};

/// What happens from this second on, as the engine's JSON, one text for each event.
class EngineEvents {
 public:
  /// `filters`: JSON of GET /events.
  EngineEvents(const Engine& engine, std::string_view filters);

  /// What has come since the last call. Does not wait.
  [[nodiscard]] std::vector<std::string> take();

 private:
  EngineStream stream_;
};

}  // namespace ordeal::env::docker
