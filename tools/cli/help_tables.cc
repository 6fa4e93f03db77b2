#include "tools/cli/help.h"

#include <map>

namespace ordeal::cli {
namespace {

using ExampleTable = std::map<std::string_view, std::vector<HelpExample>>;

ExampleTable examples_of_testing() {
  return {
      {"",
       {{"ordeal init mydb --like postgresql", "Begin to test your database, with an included client."},
        {"ordeal init shop --from compose.yaml",
         "Begin to test your application, from a compose file or a Helm chart."},
        {"ordeal tour", "Compare four protocols under five faults."},
        {"ordeal run", "Test five built-in nodes for 60 seconds."},
        {"ordeal sim --plant R5 --seeds 1..100", "Find a planted bug in the simulator. It needs no root."},
        {"ordeal learn", "List the lessons of the course."}}},
      {"run",
       {{"ordeal run --time-limit 20s --nemesis partition", "Partition the built-in nodes for 20 seconds."},
        {"ordeal run plants/R9 --stop-at-violation", "Catch the stale read of a planted bug."},
        {"ordeal run --system mydb",
         "Test the system in the folder mydb, which `ordeal init mydb` creates."}}},
      {"tour",
       {{"ordeal tour", "Compare the protocols as real processes on this machine."},
        {"ordeal tour redlock --env sim", "Simulate only the lock, with and without fencing."}}},
      {"init",
       {{"ordeal init mydb --like postgresql",
         "Create a system for a SQL database, with an included client."},
        {"ordeal init shop --from compose.yaml", "Create a system for the application in a compose file."},
        {"ordeal init mydb", "Create a template, for a database that needs a client of your own."}}},
      {"doctor",
       {{"ordeal doctor", "Say what this machine can run."},
        {"ordeal doctor --clean", "Clean up after a killed run."}}},
      {"search",
       {{"ordeal search --system mydb --for 8h --jobs 2", "Search the system in the folder mydb overnight."},
        {"ordeal search --system mydb --recheck", "Check which of its problems are fixed."},
        {"ordeal search --plant R5 --for 15m", "Search the built-in nodes for a planted bug."}}},
      {"races",
       {{"ordeal races --system shop", "Test each request in shop/system.yaml for races."},
        {"ordeal races --system shop --only 'sign-up *'", "Test only one request."}}},
      {"sim",
       {{"ordeal sim quick --seed 7", "Simulate an included plan once, and write its report."},
        {"ordeal sim --protocol crdt --seeds 1..10", "Try ten random plans on another protocol."},
        {"ordeal sim --plant R5 --seeds 1..100 --shrink small.yaml",
         "Find a planted bug, and write a small plan that repeats it."}}},
      {"merge",
       {{"ordeal sim --seeds 1..4 --shard 1/2 --store one", "Run half of the seeds."},
        {"ordeal sim --seeds 1..4 --shard 2/2 --store two", "Run the other half, on any machine."},
        {"ordeal merge one two", "Print the summary of all four."}}},
      {"experiment",
       {{"ordeal experiment experiment.yaml --dry-run", "List the runs, and estimate their time."},
        {"ordeal experiment experiment.yaml --env sim", "Decide the question in the simulator."}}},
      {"claims",
       {{"ordeal claims S1.E05", "Show what was measured for one episode."},
        {"ordeal claims run lock-survives-pause --env sim", "Test one claim in the simulator."},
        {"ordeal claims report --published", "Write a page of the published results."}}},
      {"claims run",
       {{"ordeal claims run lock-survives-pause", "Test one claim in the simulator, then on real processes."},
        {"ordeal claims run --episode S1.E12 --env sim", "Test the claims of an episode in the simulator."}}},
  };
}

ExampleTable examples_of_the_rest() {
  const std::vector<HelpExample> maelstrom = {
      {"ordeal maelstrom test -w echo --bin ./echo.py --node-count 1 --time-limit 10", "Test an echo node."},
      {"ordeal maelstrom test --challenge 3c --bin ./gossip.py",
       "Test a broadcast node with the flags of a Gossip Glomers challenge."}};
  return {
      {"check",
       {{"ordeal check store/latest", "Check the latest run again."},
        {"ordeal check history.jsonl --model sequential", "Check a file against a model of your choice."},
        {"ordeal check history.jsonl --report report.html --minimise minimal.jsonl",
         "Explain a violation, and reduce the history to a few operations."}}},
      {"compare",
       {{"ordeal sim tour/redlock-unfenced --name before", "Make a run that loses an update."},
        {"ordeal sim tour/redlock --name after", "Make a run with the fix."},
        {"ordeal compare store/before/latest store/after/latest", "Show what the fix has changed."}}},
      {"convert",
       {{"ordeal convert store/latest --to edn --output history.edn",
         "Write the latest run for Jepsen's tools."},
        {"ordeal convert history.edn --to jsonl --output converted.jsonl",
         "Turn Jepsen's EDN into JSON lines."}}},
      {"learn",
       {{"ordeal learn start 1", "Show the first lesson, and copy its files to course/01."},
        {"ordeal learn check", "Check your work."},
        {"ordeal learn hint", "Get a hint."}}},
      {"replay",
       {{"ordeal replay store/latest", "Repeat the latest run, which `ordeal run --env vm` has made."},
        {"ordeal replay store/latest --until 14.9s --shell n2", "Stop it there, and open a shell in n2."}}},
      {"shrink",
       {{"ordeal shrink store/latest", "Shrink the latest run."},
        {"ordeal shrink store/latest --runs 20 --for 2h", "Measure its failure rate more exactly."}}},
      {"export",
       {{"ordeal export store/latest", "Write a report of the latest run."},
        {"ordeal export store/latest --verify", "Also try the report's script."},
        {"ordeal export store/latest --with application", "Also include the compose file or the chart."}}},
      {"maelstrom", maelstrom},
      {"maelstrom test", maelstrom},
      {"serve",
       {{"ordeal serve", "Serve the folder store on port 8080 of this machine."},
        {"ordeal serve --store nightly --port 9000", "Serve another folder on another port."}}},
      {"player",
       {{"ordeal player", "Write the player of the latest run."},
        {"ordeal player store/latest --from 2", "Begin two seconds into the run."}}},
      {"image",
       {{"ordeal image", "Write the image ordeal:local to ordeal-image.tar."},
        {"ordeal image --tag ordeal:etcd --with etcd", "Also pack this machine's etcd."}}},
  };
}

}  // namespace

std::vector<HelpGroup> command_groups() {
  return {{"Test a system", {"init", "run", "tour", "doctor"}},
          {"Search for bugs", {"search", "races", "sim"}},
          {"Report a bug", {"replay", "shrink", "export"}},
          {"Check a history", {"check", "convert"}},
          {"Test a claim", {"experiment", "claims"}},
          {"Learn", {"learn", "maelstrom"}},
          {"Look at results", {"compare", "merge", "serve", "player"}},
          {"Other commands", {"list", "image"}}};
}

std::vector<HelpGroup> flag_groups(std::string_view command) {
  const HelpGroup output = {
      "Output",
      {"--store", "--no-store", "--hashes", "--verbose", "--log-stderr", "--log-net-send", "--log-net-recv",
       "--metrics", "--metrics-wait", "--json", "--junit", "--summary"}};
  if (command == "run" || command == "sim") {
    return {
        {"Seeds",
         {"--seed", "--seeds", "--test-count", "--keep-going", "--jobs", "--budget", "--campaigns", "--shard",
          "--shrink", "--for-real-nodes"}},
        {"System", {"--protocol", "--plant", "--system", "--set", "--nodes"}},
        {"Load", {"--workload", "--fencing", "--concurrency", "--rate", "--open-loop", "--time-limit"}},
        {"Faults and checks",
         {"--nemesis", "--only", "--skip", "--tries", "--inspect", "--model", "--stop-at-violation",
          "--recovery", "--check-seconds"}},
        output,
        {"Docker and other environments", {"--env", "--attach", "--selector", "--record-replies", "--yes"}}};
  }
  if (command == "search") return {{"Check a fix", {"--recheck", "--problem"}}};
  if (command == "maelstrom test") {
    return {{"Nodes", {"--node-count", "--nodes", "--node", "--nodes-file", "--topology", "--init-timeout"}},
            {"Load",
             {"--time-limit", "--rate", "--concurrency", "--key-count", "--max-txn-length",
              "--max-writes-per-key", "--final-wait"}},
            {"Faults", {"--latency", "--latency-dist", "--nemesis", "--nemesis-interval"}},
            {"Checks",
             {"--consistency-models", "--availability", "--strict", "--max-msgs-per-op",
              "--max-median-latency", "--max-latency"}},
            output};
  }
  return {};
}

std::vector<std::string_view> common_flags(std::string_view command) {
  if (command == "run")
    return {"--system", "--plan",    "--protocol", "--env",     "--time-limit", "--nemesis", "--only",
            "--skip",   "--inspect", "--recovery", "--summary", "--seed",       "--dry-run", "--verbose"};
  if (command == "sim")
    return {"--plan",     "--protocol", "--plant",      "--seed",    "--seeds", "--shrink", "--bin",
            "--workload", "--nodes",    "--time-limit", "--nemesis", "--jobs",  "--verbose"};
  if (command == "search")
    return {"--system", "--set",      "--for",   "--recheck", "--jobs",
            "--env",    "--workload", "--store", "--summary", "--json"};
  return {};
}

bool is_unusable_flag(std::string_view command, std::string_view flag) {
  // The simulator runs only built-in protocols.
  if (command == "sim") return flag == "--system" || flag == "--set";
  // An experiment's controller stays on this machine, or in the pods of --parallel.
  return (command == "experiment" || command == "claims run") && flag == "--controller";
}

std::vector<HelpExample> help_examples(std::string_view command) {
  ExampleTable all = examples_of_testing();
  all.merge(examples_of_the_rest());
  return all[command];
}

}  // namespace ordeal::cli
