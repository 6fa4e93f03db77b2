#pragma once
// Reads the keys of an experiment file. Each function throws a yaml::FieldError that names the line, which
// parse_experiment catches.

#include "tools/experiments/tree.h"

#include <string>
#include <string_view>
#include <vector>

namespace ordeal::experiments {

using Words = std::vector<std::string_view>;

void allow_keys(const Tree& tree, const std::string& what, const Words& keys);
const Tree& required(const Tree& tree, std::string_view key, std::string_view what);
[[nodiscard]] std::string text_of(const Tree& tree);
/// Empty if the key is absent.
[[nodiscard]] std::string optional_text(const Tree& tree, std::string_view key);
std::size_t choice_of(const Tree& tree, const Words& choices);
/// `a,b` or `[a, b]`.
[[nodiscard]] std::vector<std::string> names_of(const Tree& tree);

}  // namespace ordeal::experiments
