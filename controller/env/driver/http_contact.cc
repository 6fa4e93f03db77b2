#include "controller/env/driver/http_contact.h"

#include "controller/env/driver/observer.h"

#include <map>
#include <utility>

namespace ordeal::env {
namespace {

class HttpContact final : public Contact {
 public:
  HttpContact(const std::vector<Endpoint>& endpoints, Transport& transport, Events events)
      : transport_(transport),
        observer_(endpoints, transport, {std::move(events.observed), std::move(events.happened)}) {
    for (const Endpoint& endpoint : endpoints) api_urls_[endpoint.node] = endpoint.api_url();
  }

  Transport::Id start(Call call, Transport::Callback callback) override {
    const auto url = api_urls_.find(call.endpoint);
    ORDEAL_CHECK(url != api_urls_.end());
    HttpRequest request;
    request.method = std::move(call.method);
    request.url = url->second + call.target;
    request.body = std::move(call.body);
    return transport_.start(std::move(request), std::move(callback));
  }
  void cancel(Transport::Id id) override { transport_.cancel(id); }
  void move(const Endpoint& endpoint) override {
    api_urls_[endpoint.node] = endpoint.api_url();
    observer_.move(endpoint);
  }
  void run_due(MonotonicTime now) override { observer_.run_due(now); }
  [[nodiscard]] std::optional<MonotonicTime> next_due() const override { return observer_.next_due(); }
  [[nodiscard]] std::unique_ptr<CounterReader> read_counters() override {
    return std::make_unique<CounterReader>(api_urls_, transport_);
  }

 private:
  Transport& transport_;
  std::map<NodeId, std::string> api_urls_;
  Observer observer_;
};

}  // namespace

ContactFactory http_contact(std::vector<Endpoint> endpoints) {
  return [endpoints = std::move(endpoints)](Transport& transport, Contact::Events events) {
    return std::make_unique<HttpContact>(endpoints, transport, std::move(events));
  };
}

}  // namespace ordeal::env
