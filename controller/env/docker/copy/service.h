#pragma once
// A compose service together with its image, in the terms of the engine's API. Pure.

#include "common/time.h"
#include "controller/env/docker/containers.h"

#include <boost/json/value.hpp>

#include <string>
#include <vector>

namespace ordeal::env::docker {

struct ServiceVolume {
  /// The name of a volume that services share, or the absolute path of a bind mount. Empty: the container's
  /// own.
  std::string source;
  std::string target;
  bool read_only = false;
  bool no_copy = false;  ///< it is not filled from the image
};

class Service {
 public:
  /// `spec` is of the compose model, and `image` is what GET /images/NAME/json says.
  Service(std::string name, boost::json::value spec, boost::json::value image)
      : name_(std::move(name)), spec_(std::move(spec)), image_(std::move(image)) {}

  [[nodiscard]] const boost::json::value& spec() const { return spec_; }
  /// The entrypoint and its arguments.
  [[nodiscard]] std::vector<std::string> command() const;
  [[nodiscard]] int stop_signal() const;
  /// Empty: it has no health check.
  [[nodiscard]] std::vector<std::string> health_command() const;
  [[nodiscard]] Duration health_timeout() const;
  /// The time until the next health check of a container that started `age` ago, and is not healthy yet.
  [[nodiscard]] Duration health_interval(Duration age) const;
  /// Those that are likeliest to hold its data come first. They include the volumes that its image declares.
  [[nodiscard]] std::vector<ServiceVolume> volumes() const;

  [[nodiscard]] std::vector<std::string> tmpfs_paths() const;

  /// The body of POST /containers/create, for a container that joins the network and the processes of
  /// `agent`.
  [[nodiscard]] std::string container_body(const ContainerSpec& base, const std::string& agent) const;
  /// The agent's container owns the network, so it gets the service's names and network settings. `body` is
  /// as of create_body.
  [[nodiscard]] std::string agent_body(const std::string& body, const std::string& network,
                                       std::vector<std::string> aliases) const;

 private:
  [[nodiscard]] const boost::json::value& health_part(const char* own, const char* of_image) const;
  [[nodiscard]] Duration health_time(const char* own, const char* of_image, Duration usual) const;

  std::string name_;
  boost::json::value spec_;
  boost::json::value image_;
};

}  // namespace ordeal::env::docker
