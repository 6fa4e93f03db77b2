#include "nemesis/agent/links/engine_wire.h"

#include "os/json.h"

#include <boost/json/array.hpp>
#include <boost/json/parse.hpp>
#include <boost/json/serialize.hpp>
#include <boost/json/value.hpp>
#include <boost/json/value_from.hpp>

namespace ordeal::agent {
namespace {

Result<LinkFault> read_link(const boost::json::value& value) {
  if (!value.is_object()) return invalid_argument("expected a JSON object");
  JsonObject object(value.get_object());
  LinkFault link;
  link.peer = parse_node_name(object.text("peer"));
  link.addresses = object.texts("addresses");
  link.deadline = MonotonicTime(object.integer("deadline_ns", INT64_MIN, INT64_MAX));
  link.probe_port = static_cast<std::uint16_t>(object.integer_or("probe_port", 0, UINT16_MAX, 0));
  link.fault = object.text("fault");
  for (const std::string& text : object.texts("remotes")) {
    auto remote = parse_remote(text);
    if (!remote) return remote.error();
    link.remotes.push_back(*std::move(remote));
  }
  link.weather = read_weather(object);
  if (!object.status()) return object.status().error();
  return link;
}

}  // namespace

std::string print_links(const std::vector<LinkFault>& links) {
  boost::json::array array;
  for (const LinkFault& link : links) {
    boost::json::object object = to_json(link.weather);
    object["peer"] = node_name(link.peer);
    object["addresses"] = boost::json::value_from(link.addresses);
    boost::json::array& remotes = object["remotes"].emplace_array();
    for (const Remote& remote : link.remotes) remotes.emplace_back(with_port(remote.name, remote.port));
    object["deadline_ns"] = link.deadline.ns();
    object["probe_port"] = link.probe_port;
    object["fault"] = link.fault;
    array.emplace_back(std::move(object));
  }
  return boost::json::serialize(boost::json::object{{"links", std::move(array)}});
}

Result<std::optional<std::vector<LinkFault>>> parse_links(std::string_view text) {
  const boost::json::value root = os::read_json(text);
  if (!root.is_object()) return invalid_argument("a message to the packet engine is not a JSON object");
  const auto* links = root.get_object().if_contains("links");
  if (links == nullptr) return std::optional<std::vector<LinkFault>>();
  if (!links->is_array()) return invalid_argument("links must be an array");
  std::vector<LinkFault> all;
  for (const auto& value : links->get_array()) {
    auto link = read_link(value);
    if (!link) return link.error();
    all.push_back(*std::move(link));
  }
  return std::optional(std::move(all));
}

boost::json::object to_json(const LineCounts& counts) {
  boost::json::object object{{"seen", counts.seen}};
  const auto add = [&](const char* name, std::uint64_t count) {
    if (count != 0) object[name] = count;
  };
  add("lost", counts.lost);
  add("duplicated", counts.duplicated);
  add("early", counts.early);
  add("corrupted", counts.corrupted);
  add("overflowed", counts.overflowed);
  return object;
}

boost::json::object to_json(const Lateness& lateness) {
  return {
      {"p50", lateness.percentile_us(50)}, {"p99", lateness.percentile_us(99)}, {"max", lateness.max_us()}};
}

}  // namespace ordeal::agent
