#pragma once
// Observed-remove maps: a field is updated, or removed with all that it holds, and a read says which fields
// there are. The fields of a map are then a replicated set, and are judged as one.

#include "workloads/integer_options.h"
#include "workloads/key_pool.h"
#include "workloads/workload.h"

#include <array>
#include <cstdint>
#include <memory>
#include <optional>
#include <string_view>
#include <vector>

namespace ordeal {

class CrdtMapWorkload : public PooledWorkload {
 public:
  struct Options {
    std::uint32_t keys = 4;  ///< maps in use at a time
    /// Of a map, which is retired after twice as many changes: a history decides nothing about a field that
    /// came and went many times.
    std::uint32_t fields = 12;
  };
  static constexpr std::array kOptions = {IntegerOption<Options>{"keys", &Options::keys, 1, 1024},
                                          IntegerOption<Options>{"fields", &Options::fields, 1, 128}};

  explicit CrdtMapWorkload(const Options& options);

  [[nodiscard]] std::string_view name() const override { return "crdt-map"; }
  [[nodiscard]] std::optional<Op> next(Rng& rng, ProcessId process) override;
  [[nodiscard]] std::optional<Op> next_final(Rng& rng, ProcessId process) override;
  [[nodiscard]] Op probe() const override { return make_op({}, "read", kProbeKey, fields_); }
  [[nodiscard]] bool compares_final_reads() const override { return true; }
  [[nodiscard]] std::vector<std::unique_ptr<Checker>> checkers() const override;

 private:
  Value::List fields_;
};

}  // namespace ordeal
