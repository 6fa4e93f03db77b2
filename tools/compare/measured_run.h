#pragma once
// What a comparison needs of one stored run. The figures are measured from the history, so that runs of any
// release and of the simulator are measured alike. The verdict is the one that the run stored.

#include "controller/report/digest.h"
#include "controller/store/run_info.h"

#include <cstdint>
#include <filesystem>
#include <optional>
#include <string>
#include <vector>

namespace ordeal::compare {

struct Share {
  std::uint64_t served = 0;
  std::uint64_t requests = 0;
};

/// All rounds of a run that have one name.
struct NamedRounds {
  /// Their mean share, all their requests and anomalies, and their worst recovery and outcome.
  report::RoundResult total;
  std::uint32_t count = 0;
  std::string fault = {};  ///< the name without its target. Empty if faults overlap
  Share minority = {};     ///< the writes or lock acquisitions of clients that reached only a minority
  report::LatencyFigures latency = {};  ///< of the requests that began during the fault
};

struct Property {
  std::string checker;
  Verdict verdict = Verdict::kUnknown;
  bool is_promised = true;  ///< false: it was violated, and the system never guaranteed it
  std::string why = {};
};

struct MeasuredRun {
  std::string label;  ///< heads its column
  std::filesystem::path folder;
  report::RunInfo info;
  bool is_built_in = false;
  report::VerdictRecord stored;
  /// The stored verdict, without the violations of properties that the system never guaranteed.
  report::RunVerdict by_promise = report::RunVerdict::kUnknown;
  std::vector<report::RoundResult> rounds;  ///< in order of time
  std::vector<NamedRounds> named;           ///< in the order of their first round, copy by copy
  report::LatencyFigures baseline;          ///< before the first fault
  report::Slices slices;
  std::vector<Property> properties;
};

/// Writes nothing, and runs none of the run's programs. The error names the folder and says what to do.
[[nodiscard]] Result<MeasuredRun> measure_run(const std::filesystem::path& folder);

}  // namespace ordeal::compare
