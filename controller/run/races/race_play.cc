#include "controller/run/races/race_play.h"

#include <array>

namespace ordeal {

static std::string_view timing_word(Timing timing) {
  constexpr std::array kWords = {"in-turn", "reversed", "at-once", "held", "lose-reply"};
  return kWords.at(static_cast<std::size_t>(timing));
}

std::string_view senders_word(Senders senders) {
  constexpr std::array kWords = {"nobody", "alone", "double-click", "two-users"};
  return kWords.at(static_cast<std::size_t>(senders));
}

void json_fields(JsonFields& json, TableChange& table) {
  json.field_if_set("added", table.added);
  json.field_if_set("removed", table.removed);
  json.field_if_set("values", table.values);
  json.field_if_set("changes", table.changes);
  json.field("rows", table.rows);
}

void json_fields(JsonFields& json, ChangeReading& reading) {
  json.field("change", reading.change);
  json.field_if_set("left_out", reading.left_out);
  json.field_if_set("caches", reading.caches);
  json.field_if_set("atomic", reading.atomic);
  json.field_if_set("set_aside", reading.set_aside);
  json.field_if_set("unlike", reading.is_unlike);
}

void json_fields(JsonFields& json, DatabaseCall& call) {
  json.field("node", call.node);
  json.field("text", call.text);
  json.field("number", call.number);
  json.field_if_set("may_write", call.may_write);
}

void json_fields(JsonFields& json, RacePlay& play) {
  json.field("round", play.round);
  json.field("request", play.request);
  if (json.word("senders", play.senders, Senders::kTwoMarks, senders_word) ||
      json.word("timing", play.timing, Timing::kLostReply, timing_word))
    json.refuse("it is an attempt of an unknown kind");
  json.field_if_set("sample", play.is_sample);
  json.field_if(play.call.has_value(), "call", play.call);
  json.field("began", play.began);
  json.field_if_set("problem", play.problem);
  json.field("errors", play.errors);
  json.field("took", play.took);
  json.field_if_set("held", play.held);
  json.field_if_set("second_waited", play.second_waited);
  json.field_if_set("shared_connection", play.shared_connection);
  json.field_if_set("calls", play.calls);
  json.field_if_set("settled", play.settled);
  json_fields(json, play.reading);
}

}  // namespace ordeal
