#pragma once
// Parts of the API's objects by JSON pointer ("/metadata/name"). Kubernetes leaves out what is empty, so a
// part that is missing, or of another type, reads as empty.

#include <boost/json.hpp>

#include <cstdint>
#include <string>
#include <string_view>

namespace ordeal::env::k8s {

namespace json = boost::json;

/// Null when it is not JSON.
inline json::value read_json(std::string_view text) {
  boost::system::error_code error;
  return json::parse(text, error);
}

inline const json::value& part_at(const json::value& root, std::string_view pointer) {
  static const json::value missing;
  boost::system::error_code error;
  const json::value* found = root.find_pointer(pointer, error);
  return found == nullptr ? missing : *found;
}

inline std::string text_at(const json::value& root, std::string_view pointer) {
  const json::string* text = part_at(root, pointer).if_string();
  return text == nullptr ? std::string() : std::string(*text);
}

inline std::int64_t number_at(const json::value& root, std::string_view pointer) {
  const std::int64_t* number = part_at(root, pointer).if_int64();
  return number == nullptr ? 0 : *number;
}

inline bool flag_at(const json::value& root, std::string_view pointer) {
  const bool* flag = part_at(root, pointer).if_bool();
  return flag != nullptr && *flag;
}

inline const json::array& list_at(const json::value& root, std::string_view pointer) {
  static const json::array missing;
  const json::array* list = part_at(root, pointer).if_array();
  return list == nullptr ? missing : *list;
}

}  // namespace ordeal::env::k8s
