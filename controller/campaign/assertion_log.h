#pragma once
// Collects the assertions of the Antithesis SDKs while a run goes on. Supervisors repeat them in their nodes'
// logs, or in a file of the node's folder of logs. Commands have such a folder too. An assertion is dated by
// its arrival, because other machines have other clocks.

#include "controller/systems/secrets.h"
#include "controller/verdict/assertions.h"

#include <cstdint>
#include <filesystem>
#include <map>
#include <optional>
#include <string>
#include <string_view>

namespace ordeal::campaign {

class AssertionLog {
 public:
  /// `logs` is the run's folder of logs. `secrets` must outlive this.
  AssertionLog(std::filesystem::path logs, const env::Secrets& secrets)
      : logs_(std::move(logs)), secrets_(secrets) {}

  /// Reads the lines that have arrived since the last call. `now` is on the history's clock.
  void follow(Duration now);
  [[nodiscard]] const verdict::AssertionsSeen& seen() const { return seen_; }

 private:
  void read_file(const std::filesystem::path& file, const std::string& node, Duration now);
  void take(std::string_view line, const std::string& node, Duration now);

  std::filesystem::path logs_;
  const env::Secrets& secrets_;
  std::map<std::filesystem::path, std::uint64_t> offsets_;  ///< of the first line that was not read
  verdict::AssertionsSeen seen_;
};

}  // namespace ordeal::campaign
