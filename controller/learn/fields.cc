#include "controller/learn/fields.h"

#include "os/files.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <charconv>
#include <utility>

namespace ordeal::learn {

Result<Fields> Fields::read(const std::filesystem::path& file, const std::string& name) {
  const Result<std::string> text = os::read_file(file, 1 << 20);
  if (!text.ok()) return text.error();
  Result<YamlTree> tree = read_yaml(*text, name);
  if (!tree.ok()) return tree.error();
  auto shared = std::make_shared<File>(File{name, *std::move(tree), {}});
  const Value* root = &shared->tree.value;
  return Fields(std::move(shared), root, "");
}

Fields::Fields(std::shared_ptr<File> file, const Value* value, std::string path)
    : file_(std::move(file)), value_(value), path_(std::move(path)) {}

const Value* Fields::find(const std::string& key) const {
  const Value* found = value_ != nullptr ? value_->find(key) : nullptr;
  return found != nullptr && !found->is_nil() ? found : nullptr;
}

std::string Fields::path_of(const std::string& key) const {
  return path_.empty() ? key : path_ + "." + key;
}

void Fields::refuse(const std::string& key, const std::string& message) const {
  if (!file_->status.ok()) return;
  const std::string path = path_of(key);
  file_->status =
      invalid_argument(fmt::format("{}:{}: {} {}", file_->name, file_->tree.line(path), path, message));
}

void Fields::allow(const std::vector<std::string>& keys) const {
  for (const std::string& key : this->keys()) {
    if (std::find(keys.begin(), keys.end(), key) == keys.end())
      refuse(key, fmt::format("is not a known key. Allowed: {}", fmt::join(keys, ", ")));
  }
}

void Fields::require(const std::vector<std::string>& keys) const {
  for (const std::string& key : keys) {
    if (!has(key)) refuse(key, "is missing");
  }
}

bool Fields::has(const std::string& key) const {
  return find(key) != nullptr;
}

std::vector<std::string> Fields::keys() const {
  std::vector<std::string> names;
  if (value_ == nullptr || value_->as_map() == nullptr) return names;
  for (const auto& member : *value_->as_map()) names.push_back(member.first);
  return names;
}

std::string Fields::text(const std::string& key) const {
  const Value* value = find(key);
  if (value == nullptr) return "";
  if (value->as_string() != nullptr) return *value->as_string();
  refuse(key, "must be a single value");
  return "";
}

std::uint64_t Fields::number(const std::string& key, std::uint64_t absent) const {
  if (!has(key)) return absent;
  const std::string digits = text(key);
  std::uint64_t parsed = 0;
  const auto [end, error] = std::from_chars(digits.data(), digits.data() + digits.size(), parsed);
  if (error == std::errc() && end == digits.data() + digits.size() && parsed <= 1'000'000) return parsed;
  refuse(key, "must be a whole number from 0 to 1000000");
  return absent;
}

std::vector<std::string> Fields::texts(const std::string& key) const {
  const Value* value = find(key);
  if (value == nullptr) return {};
  if (value->as_list() == nullptr) return {text(key)};
  std::vector<std::string> items;
  for (const Value& item : *value->as_list()) {
    if (item.as_string() == nullptr) {
      refuse(key, "must be a list of single values");
      return {};
    }
    items.push_back(*item.as_string());
  }
  return items;
}

std::map<std::string, std::string> Fields::pairs(const std::string& key) const {
  const Fields inner = map(key);
  std::map<std::string, std::string> result;
  for (const std::string& name : inner.keys()) result[name] = inner.text(name);
  return result;
}

Fields Fields::map(const std::string& key) const {
  const Value* value = find(key);
  if (value != nullptr && value->as_map() == nullptr) refuse(key, "must be a map, such as {key: value}");
  return {file_, value, path_of(key)};
}

std::vector<Fields> Fields::maps(const std::string& key) const {
  std::vector<Fields> items;
  const Value* value = find(key);
  if (value == nullptr) return items;
  if (value->as_list() == nullptr) {
    refuse(key, "must be a list");
    return items;
  }
  for (const Value& item : *value->as_list()) {
    const std::string place = fmt::format("{}[{}]", key, items.size());
    if (item.as_map() == nullptr) refuse(place, "must be a map, such as {key: value}");
    items.push_back({file_, &item, path_of(place)});
  }
  return items;
}

}  // namespace ordeal::learn
