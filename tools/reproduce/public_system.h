#pragma once
// Finds the part of a system's folder that starts its nodes and its client. A file belongs to it only if
// system.yaml leads to it by name.

#include "common/value.h"
#include "controller/systems/external/description.h"
#include "tools/reproduce/private.h"

#include <filesystem>
#include <map>
#include <optional>
#include <set>
#include <string>

namespace ordeal::reproduce {

/// Empty if the file is large or unreadable.
[[nodiscard]] std::string text_of(const std::filesystem::path& file);
/// Of a file that is one word, which is often a password. Otherwise empty.
[[nodiscard]] std::string_view only_word_of(std::string_view text);
/// Of a file that is private wherever it is.
[[nodiscard]] std::optional<Private> kind_of(const std::filesystem::path& file);
/// Of a file that the nodes or the client read. None: it is a program or a setting.
[[nodiscard]] std::optional<Private> kind_of_named(const std::filesystem::path& file);

/// The files that the texts in `settings` name, and then the programs and settings that those programs name.
/// `files` maps each path within the system's folder to where the file is. With `by_any_word`, a mention is
/// enough for any kind of file.
[[nodiscard]] std::set<std::filesystem::path> files_named_by(
    const Value& settings, const Words& words,
    const std::map<std::filesystem::path, std::filesystem::path>& files, bool by_any_word = false);

/// The `files` of any kind whose paths one of the `readers` mentions. Requires: `files` has each reader.
[[nodiscard]] std::set<std::filesystem::path> files_mentioned_in(
    const std::set<std::filesystem::path>& readers,
    const std::map<std::filesystem::path, std::filesystem::path>& files);

/// The options of a system.yaml that only its `commands` use. Their values are as private as the commands.
[[nodiscard]] std::set<std::string> options_of_commands(Value system);

/// The tree of a system.yaml as YAML without comments. Each of its `commands` is a program that does not
/// exist, so that a run stops until the receiver has supplied it. The options of the commands lose their
/// values.
[[nodiscard]] std::string print_without_commands(Value system);

}  // namespace ordeal::reproduce
