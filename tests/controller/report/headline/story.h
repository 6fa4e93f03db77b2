#pragma once
// Short histories with nodes, faults and leaders, for the tests of headlines.

#include "checkers/linearizability/linearizable.h"
#include "controller/report/headline/headline.h"
#include "tests/checkers/history_builder.h"

#include <gtest/gtest.h>

namespace ordeal::report {

/// Five nodes, an event every tenth of a second.
class Story : public ::ordeal::testing::HistoryBuilder {
 public:
  Story() : HistoryBuilder("x") {}

  /// The last event, and the invocation that it answers, were at this node.
  void at(int node, std::optional<std::uint64_t> version = {}) {
    const std::size_t last = history().size() - 1;
    (*this)[last].node = NodeId(static_cast<std::uint32_t>(node));
    (*this)[last].version = version;
  }
  void write(int process, const char* value, int node, std::optional<std::uint64_t> version = {}) {
    HistoryBuilder::write(process, value);
    at(node, version);
  }
  void read(int process, Value value, int node, std::optional<std::uint64_t> version = {}) {
    HistoryBuilder::read(process, std::move(value));
    at(node, version);
  }
  void cas(int process, const char* from, const char* to, int node) {
    HistoryBuilder::cas(process, from, to);
    at(node);
  }
  void nemesis(std::string f, const Value& value) {
    invoke(kNemesis, std::move(f), value);
    ok(kNemesis, value);
  }
  /// Nothing passes between the node and the others from here on.
  void cut_off(int node) {
    Value::List cuts;
    for (int other = 1; other <= 5; ++other) {
      if (other == node) continue;
      cuts.push_back(Value::List{name(node), name(other)});
      cuts.push_back(Value::List{name(other), name(node)});
    }
    nemesis("start-partition", Value::Map{{"fault", 1}, {"kind", "partition"}, {"cuts", std::move(cuts)}});
  }
  void join() { nemesis("stop-partition", Value::Map{{"fault", 1}}); }
  void kill(int node) {
    nemesis("start-kill", Value::Map{{"fault", 2}, {"kind", "kill"}, {"nodes", Value::List{name(node)}}});
  }
  /// The fault that was just injected or healed changed between these times, in milliseconds.
  void between(std::int64_t earliest, std::int64_t latest) {
    Value::Map& value = *(*this)[history().size() - 1].value.as_map();
    value["earliest"] = milliseconds(earliest).ns();
    value["latest"] = milliseconds(latest).ns();
  }
  void kill_and_restart(int node) {
    kill(node);
    nemesis("stop-kill", Value::Map{{"fault", 2}});
  }
  void leads(int node, int term, double from, double to) {
    leaders.push_back({NodeId(static_cast<std::uint32_t>(node)), Term(static_cast<std::uint64_t>(term)),
                       milliseconds(static_cast<std::int64_t>(from * 1000)),
                       milliseconds(static_cast<std::int64_t>(to * 1000))});
  }

  [[nodiscard]] History slow() const {
    History slow = history();
    for (Op& op : slow) op.time = op.time * 100;
    return slow;
  }
  [[nodiscard]] Headline headline(std::uint32_t nodes = 5) const {
    const History history = slow();
    const Finding finding = make_linearizable_register_checker()->check(history, {});
    EXPECT_EQ(finding.verdict, Verdict::kInvalid);
    return make_headline(history, {finding}, leaders, nodes);
  }

  std::vector<LeaderInterval> leaders;

 private:
  static constexpr int kNemesis = -1;

  static std::string name(int node) { return "n" + std::to_string(node); }
};

inline Finding outage() {
  Finding finding;
  finding.checker = "availability";
  finding.verdict = Verdict::kInvalid;
  finding.why = "no request was served for 20s (recovery-too-long)";
  finding.summary = "no request was served for 20s";
  finding.anomaly = "recovery-too-long";
  return finding;
}

}  // namespace ordeal::report
