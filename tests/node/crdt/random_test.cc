// Random schedules: whatever is lost, doubled, late or forgotten, in the end all nodes have the same, and
// what was acknowledged is in it. With a planted bug the same schedules go wrong.

#include "tests/node/crdt/replicas.h"

#include <fmt/format.h>
#include <gtest/gtest.h>

#include <algorithm>
#include <map>
#include <set>

namespace ordeal::crdt::testing {
namespace {

using kv::StepKind;

class Schedule {
 public:
  Schedule(std::uint64_t seed, const std::vector<std::string>& plants)
      : rng_(seed),
        siblings_(rng_.chance(1, 2)),
        nodes_(
            kNodes,
            [&](CrdtConfig& config) {
              config.last_writer_wins = !siblings_;
              config.keep = seed % 3 == 0 ? 3 : 10'000;
              config.chunk_bytes = 200;
              config.plants = plants;
            },
            seed) {
    nodes_.slow_disks = true;
  }

  /// What went wrong; empty: nothing.
  std::string run() {
    for (int i = 0; i < 150 && nodes_.broken().empty(); ++i) act();
    for (std::uint32_t n = 1; n <= kNodes; ++n) {
      nodes_.wall_ahead[n] = Duration();
      if (!nodes_.runs(n)) nodes_.start(n);
    }
    nodes_.elapse(seconds(4));
    for (const auto& [request, add] : adds_) {
      if (std::holds_alternative<kv::Reply>(nodes_.answer(request))) sum_ += add;
      if (std::holds_alternative<std::monostate>(nodes_.answer(request))) unknown_ += add;
    }
    if (!nodes_.broken().empty()) return nodes_.broken();
    if (!nodes_.agree()) return "the nodes do not agree in the end";
    return judge();
  }

 private:
  static constexpr std::uint32_t kNodes = 3;

  void act() {
    const auto n = static_cast<std::uint32_t>(1 + rng_.below(kNodes));
    switch (rng_.below(12)) {
      case 0:
        if (nodes_.runs(n)) rng_.chance(1, 2) ? nodes_.kill(n) : nodes_.lose_power(n);
        break;
      case 1:
        nodes_.wall_ahead[n] = milliseconds(rng_.between(-5'000, 5'000));
        break;
      case 2:
        if (!nodes_.wire.empty()) nodes_.wire.erase(nodes_.wire.begin() + place());
        break;
      case 3:
        if (!nodes_.wire.empty()) nodes_.wire.push_back(nodes_.wire[rng_.below(nodes_.wire.size())]);
        break;
      case 4:
      case 5:
        for (int i = 0; i < 4 && !nodes_.wire.empty(); ++i) nodes_.deliver(rng_.below(nodes_.wire.size()));
        break;
      case 6:
        rng_.chance(1, 6) ? cut_off(n) : nodes_.sync(n);
        break;
      default:
        nodes_.runs(n) ? ask(n) : nodes_.start(n);
    }
  }
  /// For long enough that the nodes forget what they think nobody needs.
  void cut_off(std::uint32_t n) {
    nodes_.loses = [n](const InFlight& sent) { return sent.from == NodeId(n) || sent.to == NodeId(n); };
    nodes_.elapse(seconds(2));
    nodes_.loses = {};
  }
  std::ptrdiff_t place() { return static_cast<std::ptrdiff_t>(rng_.below(nodes_.wire.size())); }

  void ask(std::uint32_t n) {
    kv::Command command;
    const Bytes element = fmt::to_string(rng_.below(4));
    switch (rng_.below(5)) {
      case 0:
        command.steps.push_back({StepKind::kPut, "x", fmt::to_string(++last_), {}});
        break;
      case 1:
        command.steps.push_back({StepKind::kDelete, "x", {}, {}});
        break;
      case 2:
        command.steps.push_back({StepKind::kRemove, "s", element, {}});
        break;
      case 3:
        command.steps.push_back({StepKind::kAppend, "s", element, {}});
        kept_.push_back(fmt::format("k{}", ++last_));
        command.steps.push_back({StepKind::kAppend, "kept", kept_.back(), {}});
        additions_[nodes_.ask(n, command)] = kept_.back();
        return;
      default:
        command.steps.push_back({StepKind::kAdd, "n", fmt::to_string(rng_.between(1, 9)), {}});
        adds_[nodes_.ask(n, command)] = *kv::read_number(command.steps[0].value);
        return;
    }
    nodes_.ask(n, command);
  }

  std::string judge() {
    const kv::Stored kept = nodes_.read(1, "kept");
    const auto* elements = std::get_if<std::vector<Bytes>>(&kept);
    for (const auto& [request, element] : additions_) {
      const bool there = elements != nullptr && std::ranges::find(*elements, element) != elements->end();
      if (!there && std::holds_alternative<kv::Reply>(nodes_.answer(request)))
        return element + " was added, and is not there";
    }
    const kv::Stored counter = nodes_.read(1, "n");
    const auto* text = std::get_if<Bytes>(&counter);
    const std::int64_t total = text == nullptr ? 0 : *kv::read_number(*text);
    if (total >= sum_ && total <= sum_ + unknown_) return "";
    return fmt::format("the counter says {}, and {} to {} was added", total, sum_, sum_ + unknown_);
  }

  Rng rng_;
  const bool siblings_;
  Replicas nodes_;
  std::int64_t last_ = 0;
  std::int64_t sum_ = 0;
  std::int64_t unknown_ = 0;
  std::vector<Bytes> kept_;
  std::map<std::uint64_t, Bytes> additions_;
  std::map<std::uint64_t, std::int64_t> adds_;
};

TEST(CrdtRandom, AllNodesHaveTheSameInTheEnd) {
  for (std::uint64_t seed = 1; seed <= 300; ++seed)
    ASSERT_EQ(Schedule(seed, {}).run(), "") << "seed " << seed;
}

// Those whose violation is one of order alone (C7, C8, C13, C14) are clients' to see:
// tests/controller/sim.
TEST(CrdtRandom, PlantedBugsShow) {
  for (const char* plant : {"C1", "C2", "C3", "C4", "C5", "C6", "C9", "C10", "C11", "C12"}) {
    std::string found;
    std::uint64_t seed = 0;
    while (found.empty() && seed < 1000) found = Schedule(++seed, {plant}).run();
    EXPECT_NE(found, "") << plant << ": no seed up to " << seed;
  }
}

}  // namespace
}  // namespace ordeal::crdt::testing
