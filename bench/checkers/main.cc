// bench-checkers: our checkers beside others on the same files, and ours alone on long histories. Called
// without a subcommand it compares; the subcommands are the processes that it starts, one side and round
// each.

#include <fmt/format.h>
#include <stdlib.h>

#include <CLI/CLI.hpp>

#include <cstdio>
#include <filesystem>
#include <string>

#include "bench/checkers/comparisons.h"
#include "bench/checkers/register_alone.h"
#include "bench/checkers/transaction_load.h"

namespace ordeal::bench {
namespace {

struct Options {
  Comparing comparing;
  RegisterAlone alone;
  bool keep = false;
};

CLI::Option* add_peer(CLI::App& app, const std::string& flag, std::string& program) {
  return app.add_option(flag, program, "Run this program as that checker. See bench/README.md.")
      ->check(CLI::ExistingFile);
}

void add_peer_with_data(CLI::App& app, const std::string& flag, std::string& program, std::string& data) {
  CLI::Option* peer = add_peer(app, flag, program);
  CLI::Option* folder =
      app.add_option(flag + "-data", data, "Take that checker's histories from this folder.");
  folder->check(CLI::ExistingDirectory)->needs(peer);
  peer->needs(folder);
}

void add_options(CLI::App& app, Options& options) {
  Peers& peers = options.comparing.peers;
  add_peer_with_data(app, "--porcupine", peers.porcupine, peers.porcupine_data);
  add_peer_with_data(app, "--knossos", peers.knossos, peers.knossos_data);
  add_peer(app, "--awdit", peers.awdit);
  add_peer(app, "--plume", peers.plume);
  app.add_option("--history", peers.histories, "file in Plume's format to compare on as well")
      ->check(CLI::ExistingFile);
  app.add_option("--transactions", options.comparing.transaction_operations,
                 "operations of the generated histories of transactions")
      ->delimiter(',')
      ->default_val("200000,1000000,5000000")
      ->force_callback();
  app.add_option("--plume-max", options.comparing.plume_operations_max,
                 "operations of the largest history that Plume is given")
      ->default_val(1'000'000)
      ->force_callback();
  app.add_option("--registers", options.alone.operations,
                 "operations of the histories of one register; 0: none")
      ->delimiter(',')
      ->default_val("1000000,10000000")
      ->force_callback();
  app.add_option("--clients", options.alone.clients, "clients of one register")
      ->delimiter(',')
      ->default_val("5,20,50")
      ->force_callback();
  app.add_option("--rounds", options.comparing.rounds.count, "interleaved rounds")->check(CLI::Range(1, 100));
  app.add_option("--seconds", options.comparing.rounds.seconds_max, "time limit of one process");
  app.add_option("--work", options.comparing.directory,
                 "Write histories and errors.log to this folder, and keep it. Default: a temporary one.");
}

int compare_and_measure(Options& options, const std::string& program) {
  Comparing& comparing = options.comparing;
  options.keep = !comparing.directory.empty();
  std::error_code error;
  if (options.keep) {
    std::filesystem::create_directories(comparing.directory, error);
  } else {
    comparing.directory = (std::filesystem::temp_directory_path() / "ordeal-bench-XXXXXX").string();
    if (mkdtemp(comparing.directory.data()) == nullptr)
      return fmt::print(stderr, "{} cannot be made\n", comparing.directory), 255;
  }
  comparing.program = options.alone.program = program;
  comparing.checker = options.alone.checker =
      (std::filesystem::path(program).parent_path() / "bench-check-files").string();
  comparing.rounds.log = comparing.directory + "/errors.log";
  options.alone.directory = comparing.directory;
  std::erase(options.alone.operations, 0U);
  std::size_t compared = compare_all(comparing);
  if (!options.alone.operations.empty()) compared += measure_registers(options.alone, comparing.rounds);
  if (!options.keep) std::filesystem::remove_all(comparing.directory, error);
  if (compared == 0) fmt::print(stderr, "nothing could be compared; see --help for what to give\n");
  return compared == 0 ? 1 : 0;
}

/// OPERATIONS CLIENTS good|bad.
void add_shape(CLI::App& app, RegisterShape& shape, std::string& kind) {
  app.add_option("operations", shape.operations)->required();
  app.add_option("clients", shape.clients)->required()->check(CLI::PositiveNumber);
  app.add_option("kind", kind)->required()->check(CLI::IsMember({"good", "bad"}));
}

int run(int argc, char** argv) {
  CLI::App app("Our checkers beside others, on the same files in the same run", "bench-checkers");
  Options options;
  add_options(app, options);
  RegisterShape shape;
  std::string kind;
  CLI::App* in_memory = app.add_subcommand("register-check", "one register, made in memory");
  CLI::App* monitor = app.add_subcommand("register-monitor", "the same, shown to the monitor");
  add_shape(*in_memory, shape, kind);
  CLI::App* live = app.add_subcommand("register-live", "the same, with texts for values, as a run shows it");
  add_shape(*monitor, shape, kind);
  add_shape(*live, shape, kind);
  TransactionShape transactions;
  std::string path;
  CLI::App* write = app.add_subcommand("write-transactions", "a history of transactions into a file");
  write->add_option("operations", transactions.operations)->required();
  write->add_option("sessions", transactions.sessions)->required()->check(CLI::PositiveNumber);
  write->add_option("kind", kind)->required()->check(CLI::IsMember({"good", "bad"}));
  write->add_option("path", path)->required();
  try {
    app.parse(argc, argv);
  } catch (const CLI::ParseError& error) {
    return app.exit(error) == 0 ? 0 : 254;
  }
  shape.bad = transactions.bad = kind == "bad";
  if (in_memory->parsed()) return check_in_memory(shape);
  if (monitor->parsed()) return monitor_in_memory(shape);
  if (live->parsed()) return follow_in_memory(shape);
  if (write->parsed()) {
    const Status written = write_transactions(transactions, path);
    return written ? 0 : (fmt::print(stderr, "{}\n", written.error().message), 1);
  }
  return compare_and_measure(options, argv[0]);
}

}  // namespace
}  // namespace ordeal::bench

int main(int argc, char** argv) {
  return ordeal::bench::run(argc, argv);
}
