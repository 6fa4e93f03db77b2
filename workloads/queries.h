#pragma once
// The queries workload: transactions that insert, update and delete rows, and read them by key and by a range
// of an indexed value. Schema changes run in between. docs/guides/queries.md describes it for users.
//
// Rows come in groups. A group has its own keys and values, and is retired after some writes, so that a query
// covers only a few rows however long the test runs. The values of group 3 are 3000 to 3299, in three ranges
// of a hundred, and its keys are 300 to 399.

#include "workloads/integer_options.h"
#include "workloads/key_pool.h"
#include "workloads/workload.h"

#include <array>
#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <string_view>
#include <vector>

namespace ordeal {

class QueriesWorkload : public PooledWorkload {
 public:
  struct Options {
    std::uint32_t groups = 2;             ///< In use at a time.
    std::uint32_t writes_per_group = 24;  ///< Then the group is retired.
    std::uint32_t steps_max = 4;          ///< Of a transaction, from 1.
    std::uint32_t alter_every = 200;      ///< Transactions between two schema changes. 0 means none.
  };
  static constexpr std::array kOptions = {
      IntegerOption<Options>{"groups", &Options::groups, 1, 1024},
      IntegerOption<Options>{"writes_per_group", &Options::writes_per_group, 1, 100},
      IntegerOption<Options>{"steps_max", &Options::steps_max, 1, 32},
      IntegerOption<Options>{"alter_every", &Options::alter_every, 0, 1'000'000}};

  explicit QueriesWorkload(const Options& options)
      : PooledWorkload("", options.groups, options.writes_per_group), options_(options) {}

  [[nodiscard]] std::string_view name() const override { return "queries"; }
  [[nodiscard]] std::optional<Op> next(Rng& rng, ProcessId process) override;
  void completed(const Op& invoke, const Op& completion) override;
  /// Reads a whole group through the index and from the table, and then each of its rows by key.
  [[nodiscard]] std::optional<Op> next_final(Rng& rng, ProcessId process) override;
  [[nodiscard]] Op probe() const override;
  [[nodiscard]] bool idempotent(std::string_view /*f*/) const override { return false; }
  [[nodiscard]] std::vector<std::unique_ptr<Checker>> checkers() const override;

 private:
  struct Group {
    std::int64_t writes = 0;
    std::vector<std::int64_t> rows;  ///< All that were sent in an insert.
    std::vector<std::int64_t> live;  ///< Their insert was acknowledged, and no delete may have happened.
  };

  void add_read(Rng& rng, std::int64_t group, Value::List& steps);
  [[nodiscard]] Value write_step(Rng& rng, std::int64_t group);

  const Options options_;
  std::map<std::int64_t, Group> groups_;
  std::uint32_t since_alter_ = 0;
  bool is_altering_ = false;
  std::size_t change_ = 0;  ///< The position of the next schema change in their cycle.
};

}  // namespace ordeal
