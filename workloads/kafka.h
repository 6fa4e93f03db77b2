#pragma once
// The kafka workload: each key is a log with offsets. Clients send messages, and poll the logs that they were
// assigned. At the end each log is read from its beginning at every node. The operations are those of
// checkers/simple/kafka_history.h.

#include "workloads/integer_options.h"
#include "workloads/key_pool.h"
#include "workloads/workload.h"

#include <array>
#include <cstdint>
#include <map>
#include <set>

namespace ordeal {

class KafkaWorkload : public PooledWorkload {
 public:
  struct Options {
    std::uint32_t keys = 4;  ///< in use at a time
    std::uint32_t messages_per_key = 128;
    std::uint32_t transactions = 0;   ///< percent of the sends and polls
    std::uint32_t subscriptions = 0;  ///< percent of the assignments
  };
  static constexpr std::array kOptions = {
      IntegerOption<Options>{"keys", &Options::keys, 1, 1024},
      IntegerOption<Options>{"messages_per_key", &Options::messages_per_key, 1, 10'000},
      IntegerOption<Options>{"transactions", &Options::transactions, 0, 100},
      IntegerOption<Options>{"subscriptions", &Options::subscriptions, 0, 100}};

  explicit KafkaWorkload(const Options& options)
      : PooledWorkload("k", options.keys, options.messages_per_key), options_(options) {}

  [[nodiscard]] std::string_view name() const override { return "kafka"; }
  [[nodiscard]] std::optional<Op> next(Rng& rng, ProcessId process) override;
  void completed(const Op& invoke, const Op& completion) override;
  [[nodiscard]] bool follows_clients() const override { return true; }
  [[nodiscard]] std::optional<Op> next_final(Rng& rng, ProcessId process) override;
  [[nodiscard]] bool compares_final_reads() const override { return true; }
  [[nodiscard]] bool is_behind(const Op& answer) const override;
  [[nodiscard]] Op probe() const override { return make_op({}, "ping", kProbeKey); }
  [[nodiscard]] bool judges_each_key() const override { return false; }
  [[nodiscard]] bool idempotent(std::string_view f) const override { return f == "ping"; }
  [[nodiscard]] std::vector<std::unique_ptr<Checker>> checkers() const override;

 private:
  [[nodiscard]] Value draw_step(Rng& rng);

  const Options options_;
  std::set<ProcessId> assigned_;
  std::map<Value, std::set<Value>> acknowledged_;  ///< messages, by key
  std::int64_t last_message_ = 0;
};

}  // namespace ordeal
