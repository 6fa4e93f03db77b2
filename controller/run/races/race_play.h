#pragma once
// A play is the unit of the workload `races`: one request or a pair, and the change that it left in the
// stores. Each is a line of the history. docs/guides/races.md explains the method.

#include "common/json_fields.h"

namespace ordeal {

/// Stand for the marks of the first and the second request, in the values of a change.
inline constexpr const char* kFirstMark = "$MARK_A";
inline constexpr const char* kSecondMark = "$MARK_B";

struct TableChange {
  std::int64_t added = 0;  ///< rows
  std::int64_t removed = 0;
  /// By column, sorted: those of the added rows that are not null.
  std::map<std::string, std::vector<std::string>> values;
  /// The same of the rows that changed: a step such as "+2" for a number, and otherwise the new value.
  std::map<std::string, std::vector<std::string>> changes;
  std::vector<std::string> rows;  ///< some of them in words, for the report
};
/// By table. It has only those that changed.
using StoreChange = std::map<std::string, TableChange>;

/// The answer to kReadChange.
struct ChangeReading {
  StoreChange change;
  std::map<std::string, std::string> left_out;  ///< why, by the name of a table or a store
  std::vector<std::string> caches;              ///< changed, but not in `change`
  bool atomic = false;                          ///< a refused request must not be half done
};

enum class Senders : std::uint8_t { kNobody, kOne, kSameMark, kTwoMarks };
enum class Timing : std::uint8_t { kInTurn, kReversed, kAtOnce, kHeld, kLostReply };
/// As in the names of rounds, such as "double-click".
[[nodiscard]] std::string_view senders_word(Senders senders);

struct DatabaseCall {
  NodeId node;
  std::string text;
  std::uint32_t number = 1;  ///< among those with this text
  bool may_write = false;

  friend bool operator==(const DatabaseCall&, const DatabaseCall&) = default;
};

struct RacePlay {
  std::string round;  ///< its name
  std::string request;
  Senders senders = Senders::kOne;
  Timing timing = Timing::kInTurn;
  bool is_sample = false;  ///< it is in turn, and shows what is right
  /// That is held, or whose reply is lost. In a sample it is held too, but the other request waits.
  std::optional<DatabaseCall> call = {};

  // What happened.
  Duration began = {};       ///< on the history's clock
  std::string problem = {};  ///< why it says nothing. Empty: it counts
  /// Of each request. Empty: it was acknowledged.
  std::vector<std::string> errors = {};
  Duration took = {};                    ///< the first request
  Duration held = {};                    ///< zero: the call did not come
  bool second_waited = false;            ///< the first was released before the second had ended
  std::vector<DatabaseCall> calls = {};  ///< in order, until the release
  Duration settled = {};                 ///< how long after the last reply its change was whole
  ChangeReading reading = {};

  [[nodiscard]] bool is_trial() const { return timing > Timing::kReversed; }
  [[nodiscard]] std::int64_t acknowledged() const { return std::ranges::count(errors, ""); }
};

void json_fields(JsonFields& json, TableChange& table);
void json_fields(JsonFields& json, ChangeReading& reading);
void json_fields(JsonFields& json, DatabaseCall& call);
void json_fields(JsonFields& json, RacePlay& play);

}  // namespace ordeal
