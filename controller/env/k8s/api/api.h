#pragma once
// The API server, over libcurl. Before and after a run questions wait for their answers (Api::ask). While the
// load runs nothing may wait: a Request then goes on whenever it is looked at.

#include "common/result.h"
#include "common/time.h"
#include "controller/env/k8s/api/access.h"

#include <boost/json/value.hpp>

#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace ordeal::env::k8s {

/// After the path of a PATCH, this makes its body the whole object as Ordeal wants it.
inline constexpr std::string_view kServerSideApply = "?fieldManager=ordeal-release&force=true";

struct Question {
  std::string method;
  std::string path;
  std::string body = {};  ///< JSON; of a PATCH a list is a JSON patch, an object a strategic merge patch
  bool stream = false;    ///< the answer comes line by line, for any time
  bool repeats = true;    ///< after 429, which is also how a budget refuses an eviction
};

/// Its connections must not be used on both sides of a fork: a child makes its own from access().
class Api {
 public:
  explicit Api(Access access);
  Api(const Api&) = delete;
  Api& operator=(const Api&) = delete;
  ~Api();

  /// The body of the answer. kPermissionDenied: 401, 403; kNotFound: 404, 410; kUnavailable: 409, 429;
  /// kInvalidArgument: 400, 413, 422; kInternal: others, or no answer. With the server's own words.
  [[nodiscard]] Result<std::string> ask(Question question);
  /// The same for a question whose answer does not matter. `resource`: as for `path`.
  [[nodiscard]] Status tell(const char* method, std::string_view resource, std::string body = {});
  /// The same for GET, with the answer parsed.
  [[nodiscard]] Result<boost::json::value> get(std::string_view resource);
  /// Null in place of an error.
  [[nodiscard]] boost::json::value get_or_null(std::string_view resource);
  /// Deletes an object with all that it owns. One that is gone already is fine.
  [[nodiscard]] Status remove(std::string_view resource);
  /// Returns when something has come for some request, or after a twentieth of a second.
  void wait();

  /// Of "pods", "statefulsets/etcd" and the like, in our namespace. A whole path stays as it is.
  [[nodiscard]] std::string path(std::string_view resource) const;
  [[nodiscard]] const Access& access() const { return access_; }

 private:
  friend class Request;

  Access access_;
  void* multi_;  ///< CURLM
};

/// The API group of "statefulsets/scale" and the like; empty: the core.
[[nodiscard]] std::string_view group_of(std::string_view resource);

/// A question under way. It is asked again after 429, after a 409 from a quota, and after a 5xx status with
/// Retry-After, when the server says. After 401 it is asked once more with fresh credentials.
class Request {
 public:
  /// `api` must outlive this.
  Request(Api& api, Question question);
  Request(const Request&) = delete;
  Request& operator=(const Request&) = delete;
  ~Request();

  /// Goes on as far as it can without waiting. The result, as of Api::ask, once there is one.
  [[nodiscard]] std::optional<Result<std::string>> poll();
  /// Of a stream: the whole lines that poll() has brought since the last call.
  [[nodiscard]] std::vector<std::string> take_lines();

 private:
  struct Transfer;
  [[nodiscard]] bool plan_retry();

  Api& api_;
  Question question_;
  std::unique_ptr<Transfer> transfer_;  ///< null between two tries
  MonotonicTime next_try_;
  int retries_ = 0;
  bool refreshed_ = false;
};

}  // namespace ordeal::env::k8s
