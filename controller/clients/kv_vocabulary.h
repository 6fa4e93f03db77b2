#pragma once
// How the operations of a workload are asked of ordeal-node: the steps of a transaction, and what its answer
// says about the operation. A row for each workload; what the operations are is docs/reference/workloads.md.

#include "common/kv_api.h"
#include "common/op.h"
#include "common/prng.h"
#include "controller/clients/kv_wire.h"

#include <optional>
#include <string_view>
#include <vector>

namespace ordeal {

/// What an answer says.
struct KvMeaning {
  bool ok = true;    ///< else it did not happen, because the store's state did not allow it
  Value value = {};  ///< of the completion
  std::optional<std::uint64_t> version = {};
  std::optional<Value> seen = {};  ///< by a cas that did not match
  /// Not empty: the operation is not over, and asks these next. When nobody ever knows whether they took
  /// effect it is ok all the same, with `value`.
  std::vector<kv::Step> next = {};
};

struct KvVocabulary {
  std::string_view workload;
  /// Empty: this is no operation of the workload.
  std::vector<kv::Step> (*steps)(const Op& op);
  /// `answer` is kDone or kNotMatched, and to these steps.
  KvMeaning (*meaning)(const Op& op, const std::vector<kv::Step>& asked, const KvAnswer& answer, Rng& rng);
};

/// That of `register` for a workload that has none of its own.
[[nodiscard]] const KvVocabulary& find_kv_vocabulary(std::string_view workload);

/// Text, or a whole number in decimal digits; none for other values.
[[nodiscard]] std::optional<Bytes> to_bytes(const Value& value);
/// Text of digits becomes the number again, also within a list.
[[nodiscard]] Value to_numbers(Value value);

/// Registers one by one, whose values are text.
[[nodiscard]] std::vector<kv::Step> register_steps(const Op& op);
[[nodiscard]] KvMeaning register_meaning(const Op& op, const std::vector<kv::Step>& asked,
                                         const KvAnswer& answer, Rng& rng);

/// Transactions over lists and registers, whose values are whole numbers.
[[nodiscard]] std::vector<kv::Step> transaction_steps(const Op& op);
[[nodiscard]] KvMeaning list_transaction_meaning(const Op& op, const std::vector<kv::Step>& asked,
                                                 const KvAnswer& answer, Rng& rng);
[[nodiscard]] KvMeaning register_transaction_meaning(const Op& op, const std::vector<kv::Step>& asked,
                                                     const KvAnswer& answer, Rng& rng);

}  // namespace ordeal
