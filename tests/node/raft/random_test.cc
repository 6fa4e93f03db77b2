// Random schedules. ORDEAL_SEEDS=n runs that many, ORDEAL_SEED=n runs that one.

#include "tests/node/raft/cluster.h"
#include "tests/node/testing/seeds.h"

namespace ordeal::raft::testing {
namespace {

void draw_settings(Rng& rng, const node_testing::RandomSchedule<Cluster>::Faults& faults,
                   ClusterOptions& options) {
  const auto read_mode = static_cast<ReadMode>(rng.below(3));
  // Without pre-vote a removed node disturbs the others for ever (thesis 4.2.3): no liveness could be asked
  // for.
  const bool pre_vote = faults.members || rng.chance(3, 4);
  const bool check_quorum = rng.chance(3, 4);
  const bool forward = rng.chance(3, 4);
  const bool small_log = rng.chance(1, 2);
  const bool tight = rng.chance(1, 2);
  options.tweak = [=](RaftConfig& config) {
    config.read_mode = read_mode;
    config.pre_vote = pre_vote;
    config.check_quorum = check_quorum;
    config.forward = forward;
    if (small_log) {
      config.snapshot_every = 8;
      config.snapshot_keep = 3;
      config.snapshot_chunk_bytes = 100;
    }
    if (!tight) return;
    config.append_bytes_max = 64;
    config.inflight_messages_max = 2;
    config.uncommitted_bytes_max = 200;
    config.apply_entries_max = 3;
    config.cache_bytes_max = 300;
  };
}

TEST(RaftRandom, NothingIsLostAndInvariantsHold) {
  const auto sum = node_testing::run_seeds<Cluster>(draw_settings);
  if (std::getenv("ORDEAL_SEED") == nullptr) {
    EXPECT_GT(sum.cuts, node_testing::number_from_environment("ORDEAL_SEEDS", 500) / 25);
  }
}

}  // namespace
}  // namespace ordeal::raft::testing
