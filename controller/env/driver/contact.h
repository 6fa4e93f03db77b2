#pragma once
// How a run speaks to the system under test: a Contact carries the clients' requests, and asks the nodes how
// they are.

#include "controller/env/cluster.h"
#include "controller/env/driver/counter_reader.h"
#include "controller/env/wire/transport.h"
#include "controller/run/run_loop.h"

#include <functional>
#include <memory>
#include <optional>
#include <string>

namespace ordeal::env {

class Contact {
 public:
  struct Events {
    std::function<void(NodeObservation)> observed;  ///< when a node says something new
    std::function<void(std::string)> broken;        ///< once: nothing can be asked any more, and why
    std::function<void(const std::string&)> noted;  ///< for who watches the run
    /// After the observation that showed it. Only nodes that report their events need it.
    std::function<void(NodeEvent)> happened = {};
  };

  Contact() = default;
  Contact(const Contact&) = delete;
  Contact& operator=(const Contact&) = delete;
  virtual ~Contact() = default;

  /// As Transport::start; the answer's status is 200 when there is one.
  virtual Transport::Id start(Call call, Transport::Callback callback) = 0;
  virtual void cancel(Transport::Id id) = 0;
  /// Ends the client programs that have no open call. The next call starts one anew.
  virtual void end_idle_programs() {}
  /// The node is there from now on.
  virtual void move(const Endpoint& endpoint) = 0;
  virtual void run_due(MonotonicTime now) = 0;
  [[nodiscard]] virtual std::optional<MonotonicTime> next_due() const = 0;
  /// Begins to read the nodes' counters. Null: this system has none that Ordeal knows.
  [[nodiscard]] virtual std::unique_ptr<CounterReader> read_counters() { return nullptr; }
};

/// `transport` outlives the contact; events come from its wait and from run_due.
using ContactFactory = std::function<std::unique_ptr<Contact>(Transport& transport, Contact::Events events)>;

}  // namespace ordeal::env
