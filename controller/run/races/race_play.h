#pragma once
// A play is the unit of the workload `races`: one request or a pair, and the change that it left in the
// stores. Each is a line of the history. docs/guides/races.md explains the method.

#include "common/json_fields.h"

namespace ordeal {

/// In the values of a change, these stand for the marks of the two requests, so that plays with other marks
/// compare equal.
inline constexpr const char* kFirstMark = "$MARK_A";
inline constexpr const char* kSecondMark = "$MARK_B";

struct TableChange {
  std::int64_t added = 0;  ///< This and `removed` count rows.
  std::int64_t removed = 0;
  /// For each column, these are the sorted values of the added rows, without nulls.
  std::map<std::string, std::vector<std::string>> values;
  /// For each column, these are the changes of existing rows: a step such as "+2" for a number, and otherwise
  /// the new value.
  std::map<std::string, std::vector<std::string>> changes;
  std::vector<std::string> rows;  ///< The report shows these examples.
};
/// The key is the name of a table. Tables that did not change are left out.
using StoreChange = std::map<std::string, TableChange>;

/// The answer to kReadChange.
struct ChangeReading {
  StoreChange change;
  std::map<std::string, std::string> left_out;  ///< Maps a table or a store to why it was not read.
  std::vector<std::string> caches;  ///< These changed too, but may be caches, so `change` lacks them.
  bool atomic = false;              ///< The user says that a refused request is never half done.
  /// These columns changed too, but were taken for times or ids. Each is written as TABLE.COLUMN.
  std::vector<std::string> set_aside = {};
  bool is_unlike = false;  ///< The second request of a pair is another command than the first.
};

enum class Senders : std::uint8_t { kNobody, kOne, kSameMark, kTwoMarks };
enum class Timing : std::uint8_t { kInTurn, kReversed, kAtOnce, kHeld, kLostReply };
/// Returns the word that the names of rounds use, such as "double-click".
[[nodiscard]] std::string_view senders_word(Senders senders);

struct DatabaseCall {
  NodeId node;
  std::string text;
  std::uint32_t number = 1;  ///< It counts the calls with the same text.
  bool may_write = false;

  friend bool operator==(const DatabaseCall&, const DatabaseCall&) = default;
};

struct RacePlay {
  std::string round;  ///< This is the round's name.
  std::string request;
  Senders senders = Senders::kOne;
  Timing timing = Timing::kInTurn;
  bool is_sample = false;  ///< A sample is sent in turn, and shows what is right.
  /// This call is held, or its reply is lost. A sample may hold it too, but then the other request waits.
  std::optional<DatabaseCall> call = {};

  // The player fills in the other members.
  Duration began = {};       ///< This is a time of the history.
  std::string problem = {};  ///< It says why the play proves nothing, and is empty if it counts.
  /// Each request has an entry, which is empty if it was acknowledged.
  std::vector<std::string> errors = {};
  Duration took = {};                    ///< The first request took this long.
  Duration held = {};                    ///< It is zero if the call did not come.
  bool second_waited = false;            ///< The first was released before the second had ended.
  std::vector<DatabaseCall> calls = {};  ///< They are in order, and end at the release.
  Duration settled = {};                 ///< The change was whole this long after the last reply.
  ChangeReading reading = {};
  /// The second request waited because its own call stood behind the held one, on the same connection.
  bool shared_connection = false;

  [[nodiscard]] bool is_trial() const { return timing > Timing::kReversed; }
  [[nodiscard]] std::int64_t acknowledged() const { return std::ranges::count(errors, ""); }
};

void json_fields(JsonFields& json, TableChange& table);
void json_fields(JsonFields& json, ChangeReading& reading);
void json_fields(JsonFields& json, DatabaseCall& call);
void json_fields(JsonFields& json, RacePlay& play);

}  // namespace ordeal
