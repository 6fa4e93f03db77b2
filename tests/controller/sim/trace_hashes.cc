// trace_hashes FIRST LAST: runs the swarm's plans for these seeds and prints a line for each: seed, trace
// hash, events, outcome. Two builds that print the same have run the same. It needs the simulator alone, so
// that a second compiler has little to build.

#include "controller/sim/search/swarm.h"
#include "controller/sim/simulation.h"

#include <fmt/format.h>

#include <cstdint>
#include <cstdio>
#include <string>

int main(int argc, char** argv) {
  if (argc != 3) {
    fmt::print(stderr, "usage: trace_hashes FIRST LAST\n");
    return 254;
  }
  const std::uint64_t last = std::stoull(argv[2]);
  for (std::uint64_t seed = std::stoull(argv[1]); seed <= last; ++seed) {
    const auto result = ordeal::sim::simulate(ordeal::sim::draw_plan({}, seed), seed, {});
    if (!result.ok()) {
      fmt::print(stderr, "seed {}: {}\n", seed, result.error().message);
      return 255;
    }
    fmt::print("{} {:016x} {} {}\n", seed, result->trace_hash, result->events, to_text(result->outcome));
  }
}
