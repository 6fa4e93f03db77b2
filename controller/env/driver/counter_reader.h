#pragma once
// Reads the counters of every ordeal-node once, from /metrics and /v1/status, without waiting for the
// answers.

#include "controller/env/wire/transport.h"
#include "controller/run/counts.h"

#include <map>
#include <optional>
#include <string>
#include <string_view>

namespace ordeal::env {

/// Takes the bodies of the two answers. None if they are not from one life of an ordeal-node.
[[nodiscard]] std::optional<CounterReading> parse_counters(std::string_view metrics, std::string_view status);

class CounterReader {
 public:
  /// Sends the requests. `transport` must outlive this.
  CounterReader(const std::map<NodeId, std::string>& api_urls, Transport& transport);
  CounterReader(const CounterReader&) = delete;
  CounterReader& operator=(const CounterReader&) = delete;
  ~CounterReader();

  /// Every request has been answered or has timed out.
  [[nodiscard]] bool done() const;
  /// Of the nodes that have answered.
  [[nodiscard]] CounterReadings readings() const;

 private:
  struct Page {
    std::optional<Transport::Id> open;
    std::string body;  ///< empty: no answer
  };
  struct Pages {
    Page metrics;
    Page status;
  };

  void fetch(std::string url, Page& page);

  Transport& transport_;
  std::map<NodeId, Pages> nodes_;
};

}  // namespace ordeal::env
