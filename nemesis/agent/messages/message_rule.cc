#include "nemesis/agent/messages/message_rule.h"

#include "common/user_text.h"
#include "nemesis/agent/remotes/remote_rules.h"
#include "os/json.h"

#include <fmt/format.h>
#include <fnmatch.h>
#include <boost/json/value.hpp>
#include <boost/json/value_from.hpp>

#include <algorithm>
#include <array>
#include <sstream>

namespace ordeal::agent {
namespace {

constexpr std::int64_t kAllMessagesPpm = 1'000'000;

struct NamedShape {
  std::string_view name;
  MessageShape shape;
  bool of_requests;
  bool of_lookups;
};
constexpr std::array kMessageShapes = {NamedShape{"lose-reply", MessageShape::kLoseReply, true, false},
                                       NamedShape{"status", MessageShape::kStatus, true, false},
                                       NamedShape{"delay", MessageShape::kDelay, true, true},
                                       NamedShape{"repeat", MessageShape::kRepeat, true, false},
                                       NamedShape{"hold", MessageShape::kHold, true, false},
                                       NamedShape{"fail", MessageShape::kFail, false, true},
                                       NamedShape{"not-found", MessageShape::kNotFound, false, true},
                                       NamedShape{"timeout", MessageShape::kTimeout, false, true}};

bool fits_glob(const std::string& pattern, const std::string& text) {
  return fnmatch(pattern.c_str(), text.c_str(), FNM_NOESCAPE) == 0;
}

}  // namespace

boost::json::object read_message_fault(bool of_lookups, JsonObject& body) {
  const std::string shape = body.text("shape");
  const auto* const known = std::ranges::find(kMessageShapes, shape, &NamedShape::name);
  if (known == kMessageShapes.end() || !(of_lookups ? known->of_lookups : known->of_requests))
    body.refuse(of_lookups ? "shape must be fail, not-found, timeout or delay"
                           : "shape must be lose-reply, status, delay, repeat or hold");
  boost::json::object members{
      {"shape", shape},
      {"share_ppm", body.integer_or("share_ppm", 0, kAllMessagesPpm, kAllMessagesPpm)},
      {"calls_max", body.integer_or("calls_max", 0, INT64_MAX, 0)},
      {"delay_us", body.integer_or("delay_us", 0, seconds(60).us(), 0)},
      {"seed", body.integer_or("seed", 0, INT64_MAX, 0)}};
  if (of_lookups) {
    if (body.has("names")) members["names"] = boost::json::value_from(body.texts("names"));
    return members;
  }
  for (const char* name : {"method", "path"}) members[name] = body.has(name) ? body.text(name) : "";
  for (const char* name : {"silent", "reply"}) members[name] = body.flag(name);
  members["status"] = body.integer_or("status", 400, 599, 503);
  if (body.has("call")) {
    members["call"] = body.text("call");
    members["call_number"] = body.integer_or("call_number", 0, UINT32_MAX, 0);
  }
  read_remotes(body, members);
  return members;
}

MessageRule::MessageRule(const boost::json::object& members)
    : of_lookups(!members.contains("addresses")), rng(os::count_at(members, "/seed")) {
  const boost::json::value body = members;
  shape = std::ranges::find(kMessageShapes, os::text_at(body, "/shape"), &NamedShape::name)->shape;
  of_clients = os::flag_at(body, "/clients");
  if (!of_lookups) remotes = remote_rule("", members, RemoteRule::Action::kInspect).remotes;
  method = os::text_at(body, "/method");
  path = os::text_at(body, "/path");
  for (const boost::json::value& name : os::list_at(body, "/names")) {
    names.push_back(ascii_lower(os::text_at(name, "")));
    if (names.back().ends_with('.')) names.back().pop_back();
  }
  is_silent = os::flag_at(body, "/silent");
  delays_reply = os::flag_at(body, "/reply");
  delay = microseconds(os::number_at(body, "/delay_us"));
  status = static_cast<std::uint32_t>(os::count_at(body, "/status"));
  share_ppm = os::count_at(body, "/share_ppm");
  calls_max = os::count_at(body, "/calls_max");
  if (members.contains("call"))
    call = {os::text_at(body, "/call"), static_cast<std::uint32_t>(os::count_at(body, "/call_number"))};
}

void MessageRule::add_search_domains(const std::string& resolv_conf) {
  const std::vector<std::string> given = names;
  std::istringstream lines(ascii_lower(resolv_conf));
  for (std::string line; std::getline(lines, line);) {
    std::istringstream words(line);
    if (std::string key; !(words >> key) || (key != "search" && key != "domain")) continue;
    for (std::string domain; words >> domain;) {
      if (domain.ends_with('.')) domain.pop_back();
      for (const std::string& name : given) names.push_back(fmt::format("{}.{}", name, domain));
    }
  }
}

bool MessageRule::covers(const SocketAddress& remote) const {
  return std::ranges::any_of(remotes, [&](const Remote& each) {
    return each.contains(remote.host) && (each.port == 0 || each.port == remote.port);
  });
}

bool MessageRule::applies_to(const std::optional<RequestLine>& line) const {
  if (!line) return method.empty() && path.empty() && shape != MessageShape::kStatus;
  if (!method.empty() && method != line->method) return false;
  if (!path.empty()) return fits_glob(path, line->path);
  // Ordeal's own checks would use up `calls`.
  return line->method != "GET" ||
         std::ranges::none_of(
             std::array{"/health", "/healthz", "/healthy", "/healthcheck", "/livez", "/readyz", "/v1/status"},
             [&](const std::string& check) { return fits_glob(check + "[!a-zA-Z0-9]*", line->path + "/"); });
}

bool MessageRule::applies_to(const DnsQuery& query) const {
  return of_lookups && (names.empty() || std::ranges::any_of(names, [&](const std::string& name) {
                          return fits_glob(name, query.name);
                        }));
}

bool MessageRule::choose() {
  ++met;
  if (share_ppm == 0 || (calls_max > 0 && chosen == calls_max) ||
      (chosen > 0 && !rng.chance(share_ppm, kAllMessagesPpm)))
    return false;
  ++chosen;
  return true;
}

bool MessageRule::choose(const Statement& statement) {
  ++met;
  if (calls.size() == kCallsListedMax || is_list_closed) return false;
  calls.push_back(statement.text);
  if (!statement.may_write) reads.insert(statement.text);
  if (statement.text != call.value().text || std::ranges::count(calls, statement.text) != call->number)
    return false;
  ++chosen;
  return true;
}

}  // namespace ordeal::agent
