#pragma once
// Typed access to one map of a YAML file. The first mistake is kept with its file and line, and later calls
// return empty values, so a reader needs no error handling between fields.

#include "common/result.h"
#include "controller/plan/yaml_tree.h"

#include <cstdint>
#include <filesystem>
#include <map>
#include <memory>
#include <string>
#include <vector>

namespace ordeal::learn {

class Fields {
 public:
  /// `name` is the file's name in messages.
  [[nodiscard]] static Result<Fields> read(const std::filesystem::path& file, const std::string& name);

  /// Any other key is a mistake.
  void allow(const std::vector<std::string>& keys) const;
  void require(const std::vector<std::string>& keys) const;
  void refuse(const std::string& key, const std::string& message) const;

  [[nodiscard]] bool has(const std::string& key) const;
  [[nodiscard]] std::vector<std::string> keys() const;
  /// Empty when absent.
  [[nodiscard]] std::string text(const std::string& key) const;
  /// From 0 to a million.
  [[nodiscard]] std::uint64_t number(const std::string& key, std::uint64_t absent = 0) const;
  /// A single value counts as a list of one.
  [[nodiscard]] std::vector<std::string> texts(const std::string& key) const;
  [[nodiscard]] std::map<std::string, std::string> pairs(const std::string& key) const;
  [[nodiscard]] Fields map(const std::string& key) const;
  [[nodiscard]] std::vector<Fields> maps(const std::string& key) const;

  /// The first mistake in the whole file so far.
  [[nodiscard]] Status status() const { return file_->status; }

 private:
  struct File {
    std::string name;
    YamlTree tree;
    Status status;
  };

  Fields(std::shared_ptr<File> file, const Value* value, std::string path);
  [[nodiscard]] const Value* find(const std::string& key) const;
  [[nodiscard]] std::string path_of(const std::string& key) const;

  std::shared_ptr<File> file_;
  const Value* value_;  ///< into file_; null: an absent map
  std::string path_;
};

}  // namespace ordeal::learn
