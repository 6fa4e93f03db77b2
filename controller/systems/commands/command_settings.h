#pragma once
// What the controller tells the client program of a system with `commands`. It is a JSON file in the run's
// work folder, because it holds secrets, and changes when a container is replaced.

#include "common/json_fields.h"

namespace ordeal::commands {

/// `ordeal command-client FILE`. Only a run starts it, so the help does not list it.
inline constexpr const char* kClientCommand = "command-client";

/// After the name of a request, this names the command that the second user runs in its place.
inline constexpr const char* kAgainstSuffix = ".against";

/// A replica of a component of the private copy.
struct Container {
  std::string component;
  std::vector<std::string> exec;  ///< the words that run a command in it, with standard input
  std::string node = {};          ///< "n1"

  friend bool operator==(const Container&, const Container&) = default;
};

/// As in SystemCommand, but filled in.
struct Command {
  std::vector<std::string> words;
  std::string component;
};

struct Settings {
  std::string workload;
  std::map<std::string, Command> commands;  ///< by name
  std::vector<Command> prepare;             ///< those that did not run while the copy started
  // As in SystemCommands.
  std::map<std::string, std::int64_t> footprint;
  std::map<std::string, std::map<std::string, std::string>> values;
  std::vector<std::string> ignore;
  bool atomic = false;
  std::vector<std::string> acknowledged;
  std::vector<std::string> requests;
  /// A wrong count in these places only differs, unless `footprint` names them.
  std::vector<std::string> soft_places;
  std::vector<std::string> stand_ins;     ///< their stores are not the application's data
  std::vector<std::string> with_volumes;  ///< the components that have one to write to

  std::string folder;                            ///< in which the commands work
  std::string scratch;                           ///< a folder for Ordeal's own files
  std::string assertions;                        ///< the file that collects those of the commands
  std::vector<std::string> secrets;              ///< NAME=VALUE
  std::vector<std::string> passed;               ///< NAME=VALUE, from the user's shell
  std::map<std::string, std::string> addressed;  ///< a variable, and the node whose address it has
  std::map<std::string, std::string> options;    ///< those of the HTTP check that the system has
  std::string mark_prefix;
  Duration start_limit;  ///< for the first `setup` and the first answer
  std::vector<Container> containers;
};

inline void json_fields(JsonFields& json, Container& container) {
  json.field("component", container.component);
  json.field("exec", container.exec);
  json.field("node", container.node);
}

inline void json_fields(JsonFields& json, Command& command) {
  json.field("words", command.words);
  json.field("component", command.component);
}

inline void json_fields(JsonFields& json, Settings& settings) {
  json.field("workload", settings.workload);
  json.field("commands", settings.commands);
  json.field("prepare", settings.prepare);
  json.field("footprint", settings.footprint);
  json.field("values", settings.values);
  json.field("soft_places", settings.soft_places);
  json.field("stand_ins", settings.stand_ins);
  json.field("with_volumes", settings.with_volumes);
  json.field("ignore", settings.ignore);
  json.field("atomic", settings.atomic);
  json.field("acknowledged", settings.acknowledged);
  json.field("requests", settings.requests);
  json.field("folder", settings.folder);
  json.field("scratch", settings.scratch);
  json.field("assertions", settings.assertions);
  json.field("secrets", settings.secrets);
  json.field("passed", settings.passed);
  json.field("addressed", settings.addressed);
  json.field("options", settings.options);
  json.field("mark_prefix", settings.mark_prefix);
  json.field("start_limit", settings.start_limit);
  json.field("containers", settings.containers);
}

}  // namespace ordeal::commands
