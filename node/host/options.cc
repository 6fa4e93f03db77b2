#include "node/host/options.h"

#include "node/host/peer_frame.h"
#include "node/protocols/catalog.h"
#include "node/protocols/twin_settings.h"
#include "os/files.h"
#include "os/version.h"

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <CLI/CLI.hpp>

#include <algorithm>
#include <array>
#include <cctype>
#include <functional>
#include <map>

namespace ordeal::host {
namespace {

template <class T, class Target>
Status set(Result<T> parsed, Target& target) {
  if (!parsed.ok()) return parsed.error();
  target = std::move(*parsed);
  return {};
}

Result<NodeId> parse_node(const std::string& text) {
  const NodeId node = parse_node_name(text);
  if (node == kNoNode)
    return invalid_argument(fmt::format("'{}' is not a node name. Write n1, n2, ...", text));
  return node;
}

/// Its place among the words, as a `Choice`.
template <class Choice>
Result<Choice> parse_word(const std::string& text, std::initializer_list<std::string_view> words) {
  const auto* word = std::ranges::find(words, text);
  if (word != words.end()) return static_cast<Choice>(word - words.begin());
  return invalid_argument(fmt::format("'{}' is not one of {}", text, fmt::join(words, ", ")));
}

Status set_path(const std::string& text, std::string& target) {
  if (text.empty()) return invalid_argument("the value is empty");
  target = text;
  return {};
}

Status add_peer(const std::string& text, NodeOptions& options) {
  auto peer = parse_peer(text);
  if (!peer.ok()) return peer.error();
  const NodeId node = peer->node;
  if (!options.peers.emplace(node, std::move(*peer)).second)
    return invalid_argument(fmt::format("{} is given twice", node_name(node)));
  return {};
}

Status add_voter(const std::string& text, NodeOptions& options) {
  return set(parse_node(text), options.voters.emplace_back());
}

Status add_plant(const std::string& text, NodeOptions& options) {
  options.plants.push_back(text);
  return {};
}

Status set_log_level(const std::string& text, NodeOptions& options) {
  const auto known = parse_word<int>(text, {"trace", "debug", "info", "warn", "error", "off"});
  if (!known.ok()) return known.error();
  options.log_level = text;
  return {};
}

/// A setting that takes text, as a flag or in the file.
struct Setting {
  std::string name;
  std::string help;
  bool repeatable = false;
  std::function<Status(const std::string& text, NodeOptions& options)> apply;
};

/// Of the process, whatever protocol it runs.
std::vector<Setting> host_settings() {
  using Text = const std::string&;
  using Options = NodeOptions&;
  return {
      {"id", "Name this node, such as n1. Required.", false,
       [](Text t, Options o) { return set(parse_node(t), o.id); }},
      {"cluster", "Name the cluster. Nodes of other clusters are refused. Required.", false,
       [](Text t, Options o) { return set_path(t, o.cluster); }},
      {"data", "Keep the data in this folder. Required with RocksDB.", false,
       [](Text t, Options o) { return set_path(t, o.data); }},
      {"listen", "Listen for clients at IP:PORT. Required.", false,
       [](Text t, Options o) { return set(parse_address(t), o.listen); }},
      {"peer-listen", "Listen for peers at IP:PORT. Required.", false,
       [](Text t, Options o) { return set(parse_address(t), o.peer_listen); }},
      {"peer", "Add a member, as n1=HOST:PEERPORT/HOST:APIPORT. Repeat for each member, including this node.",
       true, add_peer},
      {"voter", "Make this peer a voter of the new cluster. May be repeated. Default: every peer.", true,
       add_voter},
      {"join", "Wait to be added to an existing cluster: true or false. Default: false.", false,
       [](Text t, Options o) { return set(parse_switch(t), o.join); }},
      {"protocol",
       fmt::format("Run this protocol: {}. Default: {}.", protocol_names(), NodeOptions().protocol), false,
       [](Text t, Options o) { return set_path(t, o.protocol); }},
      {"plant", "Switch on a planted bug, such as R5. May be repeated.", true, add_plant},
      {"signing-key", "Sign with this Ed25519 seed, 32 bytes in base64. Required if the protocol signs.",
       false, [](Text t, Options o) { return set(parse_key(t), o.keys.own); }},
      {"public-key", "Add a member's public key, as n1=BASE64. Repeat for each member, including this node.",
       true, [](Text t, Options o) { return add_public_key(t, o.keys); }},
      {"on-follower", "Choose how a follower handles requests: forward or redirect. Default: forward.", false,
       [](Text t, Options o) {
         return set(parse_word<OnFollower>(t, {"forward", "redirect"}), o.on_follower);
       }},
      {"request-timeout", "Give up on a request after this time. Default: 5s.", false,
       [](Text t, Options o) { return set(parse_node_duration(t), o.request_timeout); }},
      {"receive-timeout", "Answer 408 if a request takes longer than this to arrive. Default: 10s.", false,
       [](Text t, Options o) { return set(parse_node_duration(t), o.receive_timeout); }},
      {"idle-timeout", "Close a connection after this time without a request. Default: 60s.", false,
       [](Text t, Options o) { return set(parse_node_duration(t), o.idle_timeout); }},
      {"clients-max", "Answer 503 beyond this number of client connections. Default: 1000.", false,
       [](Text t, Options o) { return set(parse_count(t), o.clients_max); }},
      {"storage", "Choose the storage: rocksdb or memory. Default: rocksdb.", false,
       [](Text t, Options o) {
         return set(parse_word<StorageKind>(t, {"rocksdb", "memory"}), o.storage);
       }},
      {"disk-reserve-mib", "Refuse writes below this much free disk space, in MiB. Default: 64.", false,
       [](Text t, Options o) { return set(parse_count(t), o.disk_reserve_mib); }},
      {"log-level", "Log at this level: trace, debug, info, warn, error or off. Default: info.", false,
       set_log_level},
      {"seed", "Seed the protocol's random choices, such as service times. Default: a random seed.", false,
       [](Text t, Options o) { return set(parse_count(t), o.seed); }},
      {"pid-file", "Write the process IDs of the supervisor and the node to this file.", false,
       [](Text t, Options o) { return set_path(t, o.pid_file); }},
  };
}

/// Which protocol it is may come later: whether that has such a setting is checked at the end.
Setting core_setting(const CoreSetting& core) {
  std::string help = fmt::format("{}. Default: {}.", core.help, core.usual);
  help.front() = static_cast<char>(std::toupper(static_cast<unsigned char>(help.front())));
  return {std::string(core.name), std::move(help), false,
          [&core](const std::string& text, NodeOptions& options) {
            options.core[std::string(core.name)] = text;
            return check_value(core, text);
          }};
}

const std::vector<Setting>& settings() {
  static const std::vector<Setting> all = [] {
    std::vector<Setting> made = host_settings();
    for (const ProtocolRow* row : protocol_rows()) {
      for (const CoreSetting& core : row->settings) {
        const bool known = std::ranges::count(made, core.name, &Setting::name) > 0;
        if (!known) made.push_back(core_setting(core));
      }
    }
    for (const CoreSetting& core : twin_settings()) made.push_back(core_setting(core));
    return made;
  }();
  return all;
}

/// `place`: file and line, or empty for a flag.
Status apply(const std::string& name, const std::string& place, const std::vector<std::string>& values,
             NodeOptions& options) {
  const auto& all = settings();
  const auto setting = std::ranges::find(all, name, &Setting::name);
  if (setting == all.end()) {
    std::string allowed;
    for (const Setting& known : all) allowed += (allowed.empty() ? "" : ", ") + known.name;
    return invalid_argument(fmt::format("{}: unknown setting '{}'; allowed: {}", place, name, allowed));
  }
  const std::string where = place.empty() ? "--" + name : fmt::format("{}: {}", place, name);
  if (!setting->repeatable && values.size() != 1)
    return invalid_argument(fmt::format("{} takes one value", where));
  for (const std::string& value : values) {
    if (const Status status = setting->apply(value, options); !status.ok())
      return invalid_argument(fmt::format("{}: {}", where, status.error().message));
  }
  return {};
}

/// `given`: the settings that flags set; they outrank the file.
Status apply_file(const std::string& file, const std::map<std::string, std::vector<std::string>>& given,
                  NodeOptions& options) {
  const auto text = os::read_file(file, os::kNoSizeLimit, os::Pipes::kWait);
  if (!text.ok()) return invalid_argument(fmt::format("--config: cannot read {}", file));
  const auto entries = parse_config(*text, file);
  if (!entries.ok()) return entries.error();
  NodeOptions discarded;
  for (const ConfigEntry& entry : *entries) {
    NodeOptions& target = given.contains(entry.name) ? discarded : options;
    if (Status status = apply(entry.name, entry.place, entry.values, target); !status.ok()) return status;
  }
  return {};
}

Status check_complete(NodeOptions& options) {
  const auto missing = [](std::string_view flag) {
    return invalid_argument(fmt::format("--{} is missing", flag));
  };
  if (options.command == NodeCommand::kBackup) return {};
  if (options.id == kNoNode) return missing("id");
  if (options.cluster.empty()) return missing("cluster");
  if (options.data.empty() && options.storage == StorageKind::kRocksdb) return missing("data");
  if (options.command != NodeCommand::kServe) return {};
  if (options.listen.host.empty()) return missing("listen");
  if (options.peer_listen.host.empty()) return missing("peer-listen");
  if (!options.peers.contains(options.id))
    return invalid_argument(fmt::format("--peer for {} itself is missing", node_name(options.id)));
  for (const NodeId voter : options.voters) {
    if (!options.peers.contains(voter))
      return invalid_argument(fmt::format("--voter {} has no --peer", node_name(voter)));
  }
  if (options.join && !options.voters.empty())
    return invalid_argument("--join true cannot be combined with --voter. Remove one of them");
  if (options.voters.empty() && !options.join) {
    for (const auto& [node, peer] : options.peers) options.voters.push_back(node);
  }
  if (options.supervised && options.pid_file.empty()) return missing("pid-file");
  for (const auto& [flag, length] : {std::pair{"request-timeout", options.request_timeout},
                                     {"receive-timeout", options.receive_timeout},
                                     {"idle-timeout", options.idle_timeout}}) {
    if (length <= Duration(0)) return invalid_argument(fmt::format("--{} must be greater than zero", flag));
  }
  if (options.clients_max == 0) return invalid_argument("--clients-max must be at least 1");
  return {};
}

void add_commands(CLI::App& app, NodeOptions& options) {
  const auto add = [&](NodeCommand command, const char* name, const char* help) {
    CLI::App* added = app.add_subcommand(name, help);
    added->fallthrough()->callback([&options, command] { options.command = command; });
    return added;
  };
  const auto add_operand = [&](CLI::App* command, const char* name, const char* help) {
    return command->add_option_function<std::string>(
        name, [&options](const std::string& text) { options.operands.push_back(text); }, help);
  };
  app.require_subcommand(0, 1);
  add(NodeCommand::kInit, "init", "Make this empty node a new cluster, without waiting for its peers.");
  CLI::App* carry_on =
      add(NodeCommand::kContinue, "continue",
          "Make this stopped node a new cluster with its data. Writes that it lacks are lost.");
  add_operand(carry_on, "COPY", "Take the data from this folder, such as one that was moved aside.");
  CLI::App* restore =
      add(NodeCommand::kRestore, "restore", "Make this empty node a new cluster with a backup's data.");
  add_operand(restore, "FILE", "Read this backup.")->required();
  CLI::App* backup = add(NodeCommand::kBackup, "backup", "Take a consistent backup of a running cluster.");
  add_operand(backup, "ADDRESS", "Ask the node whose API is at HOST:PORT.")->required();
  add_operand(backup, "FILE", "Write the backup to this new file.")->required();
}

}  // namespace

Result<CommandLine> parse_command_line(int argc, const char* const* argv) {
  CLI::App app("Run one node of a cluster with a built-in protocol.", "ordeal-node");
  app.set_version_flag("--version", std::string("ordeal-node ") + os::version_and_commit());
  std::map<std::string, std::vector<std::string>> given;
  NodeOptions options;
  std::string config;
  app.add_option("--config", config,
                 "Read settings from this YAML file, whose keys are the flags' names. Flags override it.")
      ->type_name("FILE");
  app.add_flag("--supervised", options.supervised,
               "Run the node as a child of a supervisor process. Needs --pid-file.");
  for (const Setting& setting : settings()) {
    app.add_option_function<std::vector<std::string>>(
           "--" + setting.name,
           [&given, name = setting.name](const std::vector<std::string>& values) { given[name] = values; },
           setting.help)
        ->type_name("TEXT")
        ->expected(1, setting.repeatable ? 1000 : 1)
        ->take_all();
  }
  add_commands(app, options);
  try {
    app.parse(argc, argv);
  } catch (const CLI::CallForHelp&) {
    return CommandLine{std::nullopt, app.help()};
  } catch (const CLI::CallForVersion&) {
    return CommandLine{std::nullopt, app.version() + "\n"};
  } catch (const CLI::ParseError& error) {
    return invalid_argument(error.what());
  }
  if (!config.empty()) {
    if (Status status = apply_file(config, given, options); !status.ok()) return status.error();
  }
  for (const auto& [name, values] : given) {
    if (Status status = apply(name, "", values, options); !status.ok()) return status.error();
  }
  if (Status status = check_complete(options); !status.ok()) return status.error();
  return CommandLine{std::move(options), {}};
}

}  // namespace ordeal::host
