#include "os/json.h"

#include <boost/json/parse.hpp>

namespace ordeal::os {
namespace json = boost::json;
namespace {

template <class Integer>
Integer integer_or_zero(const json::value& value) {
  boost::system::error_code error;
  const auto number = value.to_number<Integer>(error);
  return error ? 0 : number;
}

}  // namespace

json::value read_json(std::string_view text) {
  boost::system::error_code error;
  return json::parse(text, error);
}

std::string text_at(const json::value& root, std::string_view pointer) {
  const json::string* text = part_at(root, pointer).if_string();
  return text == nullptr ? std::string() : std::string(*text);
}

std::int64_t number_at(const json::value& root, std::string_view pointer) {
  return integer_or_zero<std::int64_t>(part_at(root, pointer));
}

std::uint64_t count_at(const json::value& root, std::string_view pointer) {
  return integer_or_zero<std::uint64_t>(part_at(root, pointer));
}

bool flag_at(const json::value& root, std::string_view pointer) {
  const bool* flag = part_at(root, pointer).if_bool();
  return flag != nullptr && *flag;
}

const json::value& part_at(const json::value& root, std::string_view pointer) {
  static const json::value missing;
  boost::system::error_code error;
  const json::value* found = root.find_pointer(pointer, error);
  return found == nullptr ? missing : *found;
}

const json::array& list_at(const json::value& root, std::string_view pointer) {
  static const json::array missing;
  const json::array* list = part_at(root, pointer).if_array();
  return list == nullptr ? missing : *list;
}

const json::object& object_at(const json::value& root, std::string_view pointer) {
  static const json::object missing;
  const json::object* object = part_at(root, pointer).if_object();
  return object == nullptr ? missing : *object;
}

}  // namespace ordeal::os
