#include "tools/reproduce/public_system.h"

#include "checkers/formats/json_text.h"
#include "common/text_parts.h"
#include "common/user_text.h"
#include "controller/env/credentials.h"
#include "controller/systems/external/system_secrets.h"
#include "os/files.h"
#include "tools/reproduce/redactor.h"

#include <fmt/format.h>
#include <fnmatch.h>

#include <algorithm>

namespace ordeal::reproduce {
namespace {

namespace fs = std::filesystem;

constexpr std::uint64_t kTextBytesMax = std::uint64_t{1} << 20U;
constexpr std::string_view kLetters = "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789_-";

bool has_word(std::string_view text, const std::string& word) {
  const auto is_letter = [&](std::size_t at) {
    return at < text.size() && kLetters.find(text[at]) != std::string_view::npos;
  };
  for (std::size_t at = 0; !word.empty() && (at = text.find(word, at)) != std::string_view::npos; ++at) {
    if (!is_letter(at - 1) && !is_letter(at + word.size())) return true;
  }
  return false;
}

bool is_settings_file(const fs::path& file) {
  static const std::set<fs::path> extensions = {".cfg",        ".cnf",  ".conf", ".config", ".hcl", ".ini",
                                                ".properties", ".toml", ".xml",  ".yaml",   ".yml"};
  return extensions.contains(file.extension());
}

/// Whether it has each part of the path, so that `old/server.py` does not come along with `server.py`.
bool names_path(std::string_view text, const fs::path& path) {
  return !path.empty() && std::all_of(path.begin(), path.end(), [&](const fs::path& part) {
    return part == ".." || has_word(text, part);
  });
}

/// `pkg/wire` for `pkg/wire.py`, and `pkg` for `pkg/__init__.py`.
fs::path module_of(fs::path file) {
  const bool is_entry = file.stem() == "__init__" || file.stem() == "__main__" || file.stem() == "index";
  return is_entry ? file.parent_path() : file.replace_extension();
}

struct ProgramText {
  std::string code;  ///< without the lines that are comments
  std::string imports;
};

ProgramText read_program(const fs::path& file) {
  ProgramText program;
  for (const std::string text = text_of(file); const std::string_view whole : split_at(text, "\n")) {
    const std::string_view line = without_blanks(whole);
    if (line.starts_with("# ") || line.starts_with("//")) continue;
    program.code.append(line) += '\n';
    for (const char* keyword : {"import", "from", "require", "require_relative", "use"}) {
      if (has_word(line, keyword)) program.imports.append(line) += '\n';
    }
  }
  return program;
}

std::string texts_in(const Value& value) {
  std::string texts = value.as_string() == nullptr ? "" : *value.as_string() + " ";
  if (const Value::List* list = value.as_list()) {
    for (const Value& item : *list) texts += texts_in(item);
  } else if (const Value::Map* map = value.as_map()) {
    for (const auto& [name, member] : *map) texts += texts_in(member);
  }
  return texts;
}

std::string yaml_of(const Value::Map& map, const std::string& indent) {
  std::string text;
  for (const auto& [name, value] : map) {
    const bool is_block = value.as_map() != nullptr && !value.as_map()->empty();
    text += fmt::format(
        "{}{}:{}", indent, name.find_first_not_of(kLetters) == std::string::npos ? name : print_json(name),
        is_block ? "\n" + yaml_of(*value.as_map(), indent + "  ") : " " + print_json(value) + "\n");
  }
  return text;
}

}  // namespace

std::string text_of(const fs::path& file) {
  const Result<std::string> text = os::read_file(file, kTextBytesMax);
  return text.ok() ? *text : "";
}

std::string_view only_word_of(std::string_view text) {
  const std::string_view line = text.substr(0, text.find_last_not_of(" \r\n") + 1);
  const bool has_syntax = line.find_first_of(" \t\n{<[") != std::string_view::npos ||
                          (line.find('=') != std::string_view::npos && !line.ends_with('='));
  return has_syntax ? "" : line;
}

std::optional<Private> kind_of_named(const fs::path& file) {
  static const std::set<fs::path> tables = {".csv", ".jsonl", ".ndjson", ".tsv"};
  if (env::is_program(file)) return std::nullopt;
  if (env::names_credential(file.stem().string()) || file.extension() == ".key") return Private::kEnv;
  if (file.extension() == ".log") return Private::kLogs;
  const std::string text = ascii_lower(text_of(file));
  if (!only_word_of(text).empty()) return Private::kEnv;
  if (file.extension() == ".json" && text.starts_with('[')) return Private::kRows;
  const bool has_rows =
      text.empty() || text.find("insert ") != std::string::npos || text.find("copy ") != std::string::npos;
  if (tables.contains(file.extension()) || (file.extension() == ".sql" && has_rows)) return Private::kRows;
  return std::nullopt;
}

std::optional<Private> kind_of(const fs::path& file) {
  const auto is_named = [&](std::initializer_list<const char*> patterns) {
    return std::ranges::any_of(patterns, [&](const char* each) {
      return ::fnmatch(each, file.filename().c_str(), FNM_CASEFOLD) == 0;
    });
  };
  if (is_named({"system.y*ml"})) return std::nullopt;
  if (is_named({"*compose*.y*ml", "*values*.y*ml"})) return Private::kApplication;
  if (env::is_database_file(file)) return Private::kData;
  return env::is_credential_file(file) ? std::optional(Private::kEnv) : std::nullopt;
}

std::set<fs::path> files_named_by(const Value& settings, const Words& words,
                                  const std::map<fs::path, fs::path>& files, bool by_any_word) {
  const std::string text = fill_in(texts_in(settings), words);
  std::vector<fs::path> found;
  std::map<fs::path, bool> candidates;  // Whether each is a program.
  for (const auto& [path, file] : files) {
    const bool runs = env::is_program(file);
    const bool may_follow = by_any_word || runs || is_settings_file(path);
    // A file named `token` is not meant wherever that word stands.
    const bool is_named = has_word(text, may_follow || path.has_extension() ? path : "{{folder}}" / path);
    const bool is_in_named_folder =
        text.find(fmt::format("{{{{folder}}}}/{} ", path.begin()->string())) != std::string::npos;
    const bool is_module = runs && has_word(text, "-m " + replace_all(module_of(path), "/", "."));
    if (is_named || is_module || (may_follow && is_in_named_folder)) {
      found.push_back(path);
    } else if (may_follow) {
      candidates[path] = runs;
    }
  }
  for (std::size_t next = 0; next < found.size(); ++next) {
    const fs::path from = found[next];
    const ProgramText program = read_program(files.at(from));
    std::erase_if(candidates, [&](const auto& candidate) {
      const fs::path near = ("." / candidate.first).lexically_relative("." / from.parent_path());
      const bool is_named =
          names_path(program.code, near) || (candidate.second && near.extension() == from.extension() &&
                                             names_path(program.imports, module_of(near)));
      if (is_named) found.push_back(candidate.first);
      return is_named;
    });
  }
  return {found.begin(), found.end()};
}

std::set<fs::path> files_mentioned_in(const std::set<fs::path>& readers,
                                      const std::map<fs::path, fs::path>& files) {
  std::set<fs::path> found;
  for (const fs::path& reader : readers) {
    // Even the names in a private file are private.
    if (kind_of_named(files.at(reader))) continue;
    const std::string code = read_program(files.at(reader)).code;
    for (const auto& [path, file] : files) {
      if (path.has_extension() && names_path(code, path)) found.insert(path);
    }
  }
  return found;
}

std::set<std::string> options_of_commands(Value system) {
  // Ordeal reads these itself, to reach the nodes.
  static const std::set<std::string> built_in = {"hostname", "https", "path", "port", "status"};
  const std::string commands = texts_in(system.member("commands"));
  system.as_map()->erase("commands");
  const std::string rest = texts_in(system);
  std::set<std::string> names;
  const Value::Map* options = system.member("options").as_map();
  if (options == nullptr) return names;
  for (const auto& [name, values] : *options) {
    const Words blank = {{name, ""}};
    const auto is_used_in = [&](const std::string& text) {
      return fill_in(text, blank) != fill_in(text, {});
    };
    const bool is_secret = values.as_map() != nullptr;  // Its declaration has no value.
    if (!is_secret && !built_in.contains(name) && is_used_in(commands) && !is_used_in(rest))
      names.insert(name);
  }
  return names;
}

/// It keeps its component. Of several commands, the first stands for all.
static Value without_command(const Value& command) {
  const Value::List* list = command.as_list();
  const Value* component = (list == nullptr || list->empty() ? command : list->front()).find("in");
  const Value blank = "SUPPLY-THIS-COMMAND";
  return component == nullptr ? blank : Value::Map{{"in", *component}, {"run", blank}};
}

std::string print_without_commands(Value system) {
  Value::Map& keys = *system.as_map();
  for (const std::string& name : options_of_commands(system)) (*keys["options"].as_map())[name] = kRedacted;
  if (Value::Map* commands = keys.contains("commands") ? keys["commands"].as_map() : nullptr) {
    const Value::Map all = std::exchange(*commands, {});
    for (const char* name : {"prepare", "setup", "write", "read", "test", "check"}) {
      if (all.contains(name)) (*commands)[name] = without_command(all.at(name));
    }
    if (const Value::Map* requests = all.contains("requests") ? all.at("requests").as_map() : nullptr) {
      Value::Map blanks;
      for (const auto& [name, command] : *requests) blanks[name] = without_command(command);
      (*commands)["requests"] = std::move(blanks);
    }
    for (const char* name : {"footprint", "values", "ignore", "atomic", "acknowledged"}) {
      if (all.contains(name)) (*commands)[name] = all.at(name);
    }
  }
  return yaml_of(keys, "");
}

}  // namespace ordeal::reproduce
