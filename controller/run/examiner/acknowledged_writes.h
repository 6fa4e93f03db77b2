#pragma once
// Rule 3 of the verdict: acknowledged data must be there in the end. A model that allows stale reads accepts
// an empty key as a stale one, so it needs this check beside it. It knows registers and lists. The checkers
// of sets, counters, queues and CRDTs judge the final reads themselves.

#include "common/op.h"
#include "controller/plan/plan.h"
#include "workloads/workload.h"

#include <cstdint>
#include <map>
#include <optional>

namespace ordeal {

struct KeyAccess {
  std::string f;  ///< r, w, append, or something unknown
  Value key;
  Value value;
};

/// An operation as the steps of a transaction.
[[nodiscard]] std::vector<KeyAccess> key_accesses(const Op& op);
/// Whether a read with this answer has found no data.
[[nodiscard]] bool is_blank(const Value& value);

/// Whether the plan's own checkers accept a final read that lacks an acknowledged write.
[[nodiscard]] bool model_allows_loss(const Plan& plan, const Workload& workload);

class AcknowledgedWrites {
 public:
  struct Write {
    Value value;
    std::int64_t invoke = 0;  ///< positions in the history
    std::int64_t complete = 0;
  };
  struct Missing {
    Value key;
    Value state;  ///< that was read
    Write write;
  };

  explicit AcknowledgedWrites(const Plan& plan);

  /// Requires: each event of a client comes once, in order.
  void add(const Op& event);
  /// An acknowledged write that this answer lacks, and that no write can have replaced.
  [[nodiscard]] std::optional<Missing> missing_from(const Op& answer) const;

 private:
  struct Key {
    bool is_opaque = false;  ///< it has had an operation of an unknown kind
    std::optional<Write> first;
    std::uint32_t deletes = 0;     ///< of a row, that may have taken effect
    std::optional<Write> deleted;  ///< one that was acknowledged
    std::map<Value, Write> appended;
    std::map<Value, std::uint32_t> attempts;  ///< to write each value
    std::map<Value, Write> replaced_by;       ///< in every order that the model allows
    std::map<ProcessId, Value> last_written;
  };

  void acknowledge(const Op& invoke, const Op& completion);
  void withdraw_deletes(const Op& failed);
  [[nodiscard]] std::optional<Write> missing_from(const Value& key, const Value& state) const;

  const bool orders_session_writes_;
  std::map<Value, Key> keys_;
  std::map<ProcessId, Op> open_;
};

}  // namespace ordeal
