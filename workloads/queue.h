#pragma once
// The queue workload: values go in and come out, in any order, and at the end everything is taken out. What
// went in for certain and never comes out is lost.

#include "workloads/integer_options.h"
#include "workloads/workload.h"

#include <array>
#include <cstdint>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

namespace ordeal {

class QueueWorkload : public Workload {
 public:
  struct Options {
    std::uint32_t keys = 2;         ///< queues
    std::uint32_t length_max = 64;  ///< about; then values are taken out before more go in
  };
  static constexpr std::array kOptions = {
      IntegerOption<Options>{"keys", &Options::keys, 1, 1024},
      IntegerOption<Options>{"length_max", &Options::length_max, 1, 10'000}};

  explicit QueueWorkload(const Options& options);

  [[nodiscard]] std::string_view name() const override { return "queue"; }
  [[nodiscard]] std::optional<Op> next(Rng& rng, ProcessId process) override;
  void completed(const Op& invoke, const Op& completion) override;
  /// Takes values out until each queue has answered several times that it is empty.
  [[nodiscard]] std::optional<Op> next_final(Rng& rng, ProcessId process) override;
  std::uint64_t read_back_all(std::size_t keys_max) override;
  void completed_final(const Op& invoke, const Op& completion) override;
  [[nodiscard]] bool asks_again(const Op& answer) const override;
  [[nodiscard]] Op probe() const override { return make_op({}, "dequeue", kProbeKey); }
  [[nodiscard]] bool hides_values() const override { return true; }
  [[nodiscard]] bool is_behind(const Op& answer) const override;
  [[nodiscard]] std::optional<Op> change_of(const Value& key) override {
    return make_op({}, "enqueue", key, ++last_value_);
  }
  [[nodiscard]] bool idempotent(std::string_view /*f*/) const override { return false; }
  [[nodiscard]] std::vector<std::unique_ptr<Checker>> checkers() const override;

 private:
  struct Queue {
    std::string name;
    std::int64_t length = 0;           ///< about: what may have gone in, without what came out
    int seen_empty = 0;                ///< after the heal
    std::set<Value> missing = {};      ///< acknowledged, and not delivered
    std::set<Value> delivered = {};    ///< and not acknowledged, or delivered twice
    std::size_t unknown_dequeues = 0;  ///< each may have taken a value
  };

  [[nodiscard]] Queue& find(const Op& invoke);
  void follow_values(const Op& invoke, const Op& completion);

  const Options options_;
  std::vector<Queue> queues_;
  std::int64_t last_value_ = 0;
  std::optional<std::size_t> listed_;  ///< queues that `next_final` has given since `read_back_all`
};

}  // namespace ordeal
