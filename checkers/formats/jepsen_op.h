#pragma once
// One operation as Jepsen records it, a map of members, whose words are keywords in EDN and strings in JSON:
//
//   {:process 3, :type :invoke, :f :cas, :value [1 2], :time 1203444, :index 7}
//   {"process":3,"type":"invoke","f":"cas","value":[1,2],"time":1203444,"index":7}
//
// process is an integer or nemesis, and may be missing everywhere, as in Elle's examples; type is invoke, ok,
// fail or info; f becomes the operation's f, and an operation without one whose value is a list is a `txn`,
// as Elle has it; key, value and error are kept; time is in nanoseconds; other members become extra ones, an
// index that is not the position too. Members of our own printer (jepsen_print.h), :ordeal/type, node,
// intended, session, version and attempt, are those of the operation.

#include "common/op.h"
#include "common/result.h"

#include <optional>
#include <string_view>

namespace ordeal {

enum class EdnValues : std::uint8_t {
  kPlain,        ///< :value is the operation's
  kIndependent,  ///< :value is [key value], as jepsen.independent writes it, or nil
};

enum class JepsenSyntax : std::uint8_t { kEdn, kJson };

/// Of an operation whose file has no processes.
inline constexpr ProcessId kUnknownProcess{-2};

struct JepsenOp {
  Op op;
  std::optional<Duration> time;
  bool indexed = false;  ///< the file says where it stands among the others
};

/// Whether a member of this name has a meaning above, so that no extra one can have it. Without colon.
[[nodiscard]] bool is_jepsen_member(std::string_view name);

/// Reads the operations of a file one after the other.
class JepsenOps {
 public:
  explicit JepsenOps(JepsenSyntax syntax, EdnValues values = EdnValues::kPlain)
      : syntax_(syntax), values_(values) {}

  /// The error says which member is wrong and what was expected. An index may leave out numbers, but not go
  /// back, nor be there twice: then it is not the order in which things happened.
  [[nodiscard]] Result<JepsenOp> read(Value::Map members);
  /// Counts an operation of a client that was read in another way. False: it may not follow the earlier ones,
  /// and was not counted. Give it to `read` then.
  [[nodiscard]] bool follow(ProcessId process, std::optional<std::int64_t> index);

 private:
  const JepsenSyntax syntax_;
  const EdnValues values_;
  /// The error says why the index cannot follow the one before.
  Status follow_index(std::int64_t index, ProcessId process);

  std::int64_t position_ = 0;
  std::optional<std::int64_t> last_index_;
  ProcessId last_process_;         ///< of the operation that had it
  std::optional<bool> processes_;  ///< whether the operations of clients have them
};

/// For messages: a file may hold anything, of any length.
[[nodiscard]] std::string quote_briefly(const Value& value);

}  // namespace ordeal
