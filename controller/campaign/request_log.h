#pragma once
// The real requests and replies that client programs add to their answers. The latest are kept in memory.
// Only an invalid run stores any, and only those that tell its violation.

#include "controller/campaign/result.h"
#include "controller/env/cluster.h"
#include "controller/systems/secrets.h"

#include <cstdint>
#include <filesystem>
#include <map>
#include <span>
#include <string>
#include <vector>

namespace ordeal::campaign {

inline constexpr const char* kRequestsFile = "requests.jsonl";
/// In place of a position in the history: the calls of the client's `setup`.
inline constexpr std::int64_t kSetUpCalls = -1;

class RequestLog {
 public:
  explicit RequestLog(bool keeps_replies) : keeps_replies_(keeps_replies) {}

  /// Returns the events without their calls, which are not part of a history.
  [[nodiscard]] std::vector<Op> take(std::span<const Op> events);
  /// `calls` is as calls_in_answer gives it.
  void add(std::int64_t position, Value calls);
  /// Masks credentials, and writes {{n1}} for the address of n1. Requires: the run is stored.
  [[nodiscard]] Status write(const RunResult& run, const std::vector<env::Endpoint>& nodes,
                             const env::Secrets& secrets) const;

 private:
  bool keeps_replies_;
  std::map<std::int64_t, std::string> calls_;  ///< in JSON, by the position of their completion
  std::uint64_t bytes_ = 0;
};

/// By the position of their completion. Empty if the run has none.
[[nodiscard]] std::map<std::int64_t, Value> read_requests(const std::filesystem::path& run);

}  // namespace ordeal::campaign
