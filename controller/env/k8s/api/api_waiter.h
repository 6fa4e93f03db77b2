#pragma once
// The API server for coroutines. They go on whenever `run_due` is called, so the load never waits for them.

#include "controller/env/k8s/api/api.h"
#include "controller/env/wire/async.h"
#include "os/clocks.h"

#include <string>

namespace ordeal::env::k8s {

class ApiWaiter {
 public:
  /// `api` must outlive this.
  explicit ApiWaiter(Api& api) : api_(api) {}

  /// As Api::ask. `resource`: as for Api::path.
  Async<Result<std::string>> ask(const char* method, std::string resource, std::string body = "",
                                 bool repeats = true) {
    Question question{method, api_.path(resource), std::move(body), false, repeats};
    for (Request request(api_, std::move(question));;) {
      if (auto result = request.poll()) co_return *std::move(result);
      co_await pause(milliseconds(5));
    }
  }
  Async<Nothing> pause(Duration length) {
    co_await alarms_.at(os::monotonic_now() + length);
    co_return Nothing();
  }

  void run_due(MonotonicTime now) { alarms_.run_due(now); }
  [[nodiscard]] std::optional<MonotonicTime> next_due() const { return alarms_.next(); }

 private:
  Api& api_;
  Alarms alarms_;
};

}  // namespace ordeal::env::k8s
