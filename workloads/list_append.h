#pragma once
// The list-append workload (Elle, VLDB 2020): transactions that append unique elements to lists and read
// whole lists. What a read shows tells in which order the appends took effect, so that every anomaly of
// strict serializability shows.

#include "workloads/rw_register.h"

namespace ordeal {

class ListAppendWorkload : public RwRegisterWorkload {
 public:
  struct Options {
    std::uint32_t keys = 8;              ///< in use at a time
    std::uint32_t appends_per_key = 64;  ///< then the list is retired: each read returns all of it
    std::uint32_t steps_max = 4;         ///< of a transaction, from 1
  };
  static constexpr std::array kOptions = {
      IntegerOption<Options>{"keys", &Options::keys, 1, 1024},
      IntegerOption<Options>{"appends_per_key", &Options::appends_per_key, 1, 10'000},
      IntegerOption<Options>{"steps_max", &Options::steps_max, 1, 32}};

  explicit ListAppendWorkload(const Options& options)
      : RwRegisterWorkload({options.keys, options.appends_per_key, options.steps_max}, "l", "append") {}

  [[nodiscard]] std::string_view name() const override { return "list-append"; }

 private:
  [[nodiscard]] bool overwrites() const override { return false; }
};

}  // namespace ordeal
