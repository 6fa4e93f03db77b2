#include "controller/maelstrom/carriers.h"

#include "common/text_parts.h"

#include <algorithm>

namespace ordeal::maelstrom {
namespace {

template <class Visit>
void for_each_number(const Value& value, const std::string& path, const Visit& visit) {
  const auto visit_text = [&](const std::string& text) {
    if (const auto number = to_number<std::int64_t>(text)) visit(path, *number);
  };
  if (const std::int64_t* number = value.as_int()) visit(path, *number);
  if (const std::string* text = value.as_string()) visit_text(*text);
  if (const Value::List* list = value.as_list()) {
    for (const Value& item : *list) for_each_number(item, path, visit);
  }
  if (value.as_map() == nullptr) return;
  for (const auto& [name, member] : *value.as_map()) {
    visit_text(name);
    std::string inner = path.empty() ? name : path;
    if (!path.empty() && name.find_first_of("0123456789") == std::string::npos)
      inner.append(".").append(name);
    for_each_number(member, inner, visit);
  }
}

}  // namespace

std::set<std::string> members_with(const Value& body, std::int64_t element) {
  std::set<std::string> paths;
  for_each_number(body, "", [&](const std::string& path, std::int64_t number) {
    if (number == element) paths.insert(path);
  });
  return paths;
}

void CarrierSearch::observe(Duration sent, const Value& body) {
  std::map<std::string, Member>& members = members_[body.member("type")];
  for_each_number(body, "", [&](const std::string& path, std::int64_t number) {
    const auto added = added_.find(number);
    if (added == added_.end()) return;
    Member& member = members[path];
    member.elements.insert(number);
    member.too_early = member.too_early || sent < added->second;
  });
}

std::set<std::string> CarrierSearch::carriers() const {
  std::set<std::string> paths;
  for (const auto& [type, members] : members_) {
    std::size_t most = 0;
    for (const auto& [path, member] : members)
      most = std::max(most, member.too_early ? 0 : member.elements.size());
    for (const auto& [path, member] : members) {
      if (!member.too_early && 4 * member.elements.size() > 3 * most) paths.insert(path);
    }
  }
  return paths;
}

}  // namespace ordeal::maelstrom
