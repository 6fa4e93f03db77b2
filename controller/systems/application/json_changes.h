#pragma once
// Changes parts of a document that the user wrote. As in os/json.h, a part is named by a JSON pointer, and
// one that is missing or of another type is left alone.

#include <boost/json/value.hpp>

#include <algorithm>
#include <span>
#include <string_view>

namespace ordeal::env {

[[nodiscard]] inline boost::json::value* part_to_change(boost::json::value& root, std::string_view pointer) {
  boost::system::error_code missing;
  return root.find_pointer({pointer.data(), pointer.size()}, missing);
}

[[nodiscard]] inline boost::json::object* object_to_change(boost::json::value& root,
                                                           std::string_view pointer) {
  boost::json::value* part = part_to_change(root, pointer);
  return part == nullptr ? nullptr : part->if_object();
}

/// The object at this path of members. Unlike the others, this makes each part that is not an object one.
[[nodiscard]] inline boost::json::object& made_object(boost::json::value& root,
                                                      std::initializer_list<const char*> path) {
  boost::json::object* object = root.is_object() ? &root.get_object() : &root.emplace_object();
  for (const char* member : path) object = &made_object((*object)[member], {});
  return *object;
}

[[nodiscard]] inline std::span<boost::json::value> items_to_change(boost::json::value& root,
                                                                   std::string_view pointer) {
  boost::json::value* part = part_to_change(root, pointer);
  if (part == nullptr || !part->is_array()) return {};
  return {part->get_array().data(), part->get_array().size()};
}

/// False: the list had no such item.
template <class Fits>
bool erase_items(boost::json::value& root, std::string_view pointer, const Fits& fits) {
  const std::span<boost::json::value> items = items_to_change(root, pointer);
  if (std::ranges::none_of(items, fits)) return false;
  boost::json::array& list = part_to_change(root, pointer)->get_array();
  list.erase(std::remove_if(list.begin(), list.end(), fits), list.end());
  return true;
}

}  // namespace ordeal::env
