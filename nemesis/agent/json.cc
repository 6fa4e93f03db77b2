#include "nemesis/agent/json.h"

#include <fmt/format.h>
#include <boost/json/parse.hpp>
#include <boost/json/value.hpp>
#include <boost/json/value_to.hpp>

#include <algorithm>

namespace ordeal::agent {
namespace {

std::string names_of(const std::set<NodeId>& nodes) {
  std::string text;
  for (const NodeId node : nodes) text += (text.empty() ? "" : ", ") + member_name(node);
  return text;
}

}  // namespace

JsonObject JsonObject::parse(std::string_view text) {
  boost::system::error_code error;
  boost::json::value value = boost::json::parse(text, error);
  if (!error && value.is_object()) return JsonObject(std::move(value.get_object()));
  JsonObject none;
  none.refuse(error ? "invalid JSON: " + error.message() : "expected a JSON object");
  return none;
}

void JsonObject::refuse(std::string why, ErrorCode code) {
  if (status_) status_ = Error{code, std::move(why)};
}

const boost::json::value& JsonObject::ask(std::string_view name) {
  static const boost::json::value absent;
  asked_.emplace(name);
  if (const auto* value = object_.if_contains(name)) return *value;
  refuse(fmt::format("{} is missing", name));
  return absent;
}

std::int64_t JsonObject::integer(std::string_view name, std::int64_t low, std::int64_t high) {
  // Boost.JSON keeps integers above INT64_MAX apart; they are out of every range here.
  const std::int64_t* number = ask(name).if_int64();
  if (number != nullptr && *number >= low && *number <= high) return *number;
  refuse(fmt::format("{} must be an integer from {} to {}", name, low, high));
  return 0;
}

std::int64_t JsonObject::integer_or(std::string_view name, std::int64_t low, std::int64_t high,
                                    std::int64_t otherwise) {
  return has(name) ? integer(name, low, high) : otherwise;
}

bool JsonObject::flag(std::string_view name) {
  if (!has(name)) return false;
  if (const bool* flag = ask(name).if_bool()) return *flag;
  refuse(fmt::format("{} must be true or false", name));
  return false;
}

std::string JsonObject::text(std::string_view name) {
  if (const auto* text = ask(name).if_string()) return std::string(*text);
  refuse(fmt::format("{} must be a string", name));
  return {};
}

std::vector<std::string> JsonObject::texts(std::string_view name) {
  const boost::json::value& items = ask(name);
  if (items.is_array() && std::ranges::all_of(items.get_array(), &boost::json::value::is_string))
    return boost::json::value_to<std::vector<std::string>>(items);
  refuse(fmt::format("{} must be an array of strings", name));
  return {};
}

Status JsonObject::finish() {
  for (const auto& member : object_) {
    const std::string_view name = member.key();
    if (!asked_.contains(name)) refuse(fmt::format("unknown member {}", name));
  }
  return status_;
}

std::set<NodeId> read_nodes(JsonObject& object, std::string_view member, const std::set<NodeId>& allowed) {
  std::set<NodeId> nodes;
  for (const std::string& name : object.texts(member)) {
    const NodeId node = member_id(name);
    if (!allowed.contains(node))
      object.refuse(fmt::format("{} names {}, which is not a peer of this node. Its peers are {}", member,
                                name, names_of(allowed)));
    else if (!nodes.insert(node).second)
      object.refuse(fmt::format("{} names {} twice", member, name));
    if (!object.status()) break;
  }
  return nodes;
}

boost::json::array read_peer_names(JsonObject& object, std::string_view member,
                                   const std::set<NodeId>& allowed) {
  boost::json::array names;
  for (const NodeId node : read_nodes(object, member, allowed)) names.emplace_back(member_name(node));
  if (names.empty()) object.refuse(fmt::format("{} must name at least one member", member));
  return names;
}

std::set<NodeId> named_peers(const boost::json::value& names) {
  std::set<NodeId> peers;
  for (const auto& name : names.as_array()) peers.insert(member_id(name.as_string()));
  return peers;
}

boost::json::object by_family(const std::map<Family, std::uint64_t>& packets) {
  boost::json::object object;
  for (const auto& [family, count] : packets) object[to_text(family)] = count;
  return object;
}

}  // namespace ordeal::agent
