#include "tools/learn/exchange.h"

#include "os/files.h"
#include "tools/ticks/explain.h"
#include "tools/ticks/program_checks.h"

#include <deque>

#include <fmt/format.h>

namespace ordeal::learn::script {
namespace {

/// So that a timer which is always due cannot stop the clock, and the player shows each input as a step.
constexpr Duration kInputTime = microseconds(50);

class VirtualExchange final : public Exchange {
 public:
  VirtualExchange(const std::vector<std::string>& members, const ticks::Program& program, std::uint64_t seed)
      : Exchange(members, seed), program_(program), seed_(seed) {}

  [[nodiscard]] Duration now() const override { return now_; }
  [[nodiscard]] std::optional<ticks::Violation> find_nondeterminism() const override {
    return ticks::find_nondeterminism(program_, tape_, /*waits=*/true);
  }

  void advance(Duration until) override {
    deliver_due();
    ticks::Node* first = nullptr;
    Duration next = std::min(until, next_arrival().value_or(until));
    for (auto& [name, node] : nodes_) {
      if (node.timer().value_or(next) >= next) continue;
      next = node.timer().value_or(next);
      first = &node;
    }
    if (!inbox_.empty()) {
      const Flight flight = std::move(inbox_.front());
      inbox_.pop_front();
      now_ += kInputTime;
      recording.arrived(now_, flight.id);
      ticks::Node& node = nodes_.at(flight.to);
      take(node, node.receive(now_, flight.line));
    } else if (first != nullptr) {
      now_ = std::max(now_ + kInputTime, next);
      take(*first, first->fire(now_));
    } else {
      now_ = std::max(now_, next);
    }
    deliver_due();  // The peers answer by the rules that held when the node sent its request.
  }

 private:
  Value::Map restart(const std::string& name) override {
    if (const Status made = os::make_folder(program_.scratch); !made.ok())
      throw Failure{"", made.error().message};
    const auto [entry, is_new] = nodes_.try_emplace(name, name, program_, &tape_);
    ticks::Node& node = entry->second;
    if (is_new) node.reset(seed_, /*debug=*/true);
    for (const std::string& key : node.crash(0))
      recording.noted(now_, name, fmt::format("{} loses its unsynced write of {}", name, key));
    for (const Flight& flight : inbox_) {
      if (flight.to == name) recording.lost(now_, flight.id, "the node crashed");
    }
    std::erase_if(inbox_, [&](const Flight& flight) { return flight.to == name; });
    return node.begin_life();
  }

  void hand_over(const Flight& flight) override { inbox_.push_back(flight); }

  void take(const ticks::Node& node, const ticks::Output& output) {
    ticks::record_view(recording, now_, node.name(), node.view(), states_[node.name()]);
    if (output.violation) throw Failure{output.violation->kind, output.violation->text};
    count_output(output.text.size());
    for (const ticks::Printed& message : output.messages) route(node.name(), message.line);
  }

  const ticks::Program& program_;
  const std::uint64_t seed_;
  ticks::Tape tape_;
  std::map<std::string, ticks::Node> nodes_;
  std::map<std::string, Value> states_;  ///< as the player has them
  std::deque<Flight> inbox_;
  Duration now_;
};

}  // namespace

std::unique_ptr<Exchange> make_virtual_exchange(const std::vector<std::string>& members,
                                                const ticks::Program& program, std::uint64_t seed) {
  return std::make_unique<VirtualExchange>(members, program, seed);
}

}  // namespace ordeal::learn::script
