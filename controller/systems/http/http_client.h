#pragma once
// The client program of the included system `http` (docs/formats/system.md). Each operation is one GET on a
// new connection, so that a load balancer chooses again each time. It follows no redirect and uses no proxy,
// so the secret header reaches only the nodes and the URL. A response's body is never recorded.

#include "common/time.h"
#include "common/value.h"
#include "controller/systems/http/http_settings.h"

#include <optional>
#include <string>
#include <utility>

namespace ordeal::http_system {

/// Tells the page of a server that is starting from an ordinary page with such words, which never changes.
class StartingPages {
 public:
  /// Takes the body of each expected response. A page counts once the server has also shown another.
  [[nodiscard]] bool is_one(const Settings& settings, const std::string& page);

 private:
  bool has_seen_other_ = false;
};

/// One such GET with a handle of libcurl, which may keep its connection. Returns the error, or an empty text.
/// `status` is set if a whole response came.
[[nodiscard]] std::string get_with(void* easy, const Settings& settings, const std::string& address,
                                   Duration timeout, StartingPages& starting, long& status);

/// Whether the page that the server at this address has at the path of the settings says that it is starting.
[[nodiscard]] bool says_starting(const Settings& settings, const std::string& address);

class Client {
 public:
  /// Wrong settings become the fatal answer to `setup`, which is how a client program refuses a run.
  explicit Client(Result<Settings> settings) : settings_(std::move(settings)) {}

  /// The answer to a request, without its `id`.
  [[nodiscard]] Value::Map answer(const Value& request);

 private:
  /// Succeeds once every node and the URL answer as expected, so that no run starts on a wrong port or path.
  [[nodiscard]] Value::Map set_up(const Value& request);
  /// The answer to a `setup` that got only error pages, which a wide range of `status` let through.
  [[nodiscard]] Value::Map refuse_error_pages(const std::string& seen);

  Result<Settings> settings_;
  std::optional<MonotonicTime> first_setup_;
  std::optional<MonotonicTime> first_error_pages_;
};

}  // namespace ordeal::http_system
