// The `ordeal-agent` program. Exit codes: 0 ended cleanly, 254 bad arguments, 255 anything else.

#include "nemesis/agent/agent.h"
#include "nemesis/agent/capabilities.h"
#include "nemesis/agent/links/engine.h"
#include "nemesis/agent/mechanisms.h"
#include "nemesis/agent/options.h"
#include "nemesis/agent/trace/holder.h"
#include "nemesis/agent/trace/tracer.h"
#include "os/spawn.h"

#include <fmt/format.h>
#include <spdlog/sinks/stdout_sinks.h>
#include <spdlog/spdlog.h>
#include <unistd.h>

#include <csignal>
#include <cstdio>
#include <exception>
#include <string_view>

namespace ordeal::agent {
namespace {

constexpr int kExitArguments = 254;
constexpr int kExitFailure = 255;

int fail(const Error& error) {
  fmt::print(stderr, "ordeal-agent: {}\n", error.message);
  return error.code == ErrorCode::kInvalidArgument ? kExitArguments : kExitFailure;
}

int print_capabilities(const Options& options) {
  if (geteuid() != 0) enter_user_namespace();
  const TryWhere where = options.in_place ? TryWhere::kScratchOrPlace : TryWhere::kScratchOnly;
  const Capabilities capabilities = options.is_guest        ? guest_capabilities()
                                    : options.whole_machine ? find_machine_capabilities()
                                                            : find_capabilities(where);
  Metrics metrics("");
  Options nobody;
  nobody.own_network = options.own_network;
  fmt::print("{}\n", capabilities_body(capabilities, make_mechanisms(nobody, capabilities, metrics)));
  return 0;
}

int run_program(int argc, char** argv) {
  constexpr int kToAgent = os::kChannel;
  if (argc == 2 && std::string_view(argv[1]) == kEngineArgument) return run_packet_engine(kToAgent);
  if (argc == 2 && std::string_view(argv[1]) == kHolderArgument) return run_holder(kToAgent);
  if (const auto reach = argc == 4 ? tracer_reach_of(argv[1]) : std::nullopt)
    return run_tracer(*reach, argv[2], argv[3], kToAgent);
  const auto parsed = parse_options(argc, argv);
  if (!parsed) return fail(parsed.error());
  if (parsed->done) return 0;
  if (parsed->options.capabilities) return print_capabilities(parsed->options);
  // No thread of the logger: the guardian is forked from here.
  spdlog::set_default_logger(spdlog::stderr_logger_mt("agent"));
  spdlog::set_pattern("%Y-%m-%dT%H:%M:%S.%eZ ordeal-agent %l: %v", spdlog::pattern_time_type::utc);
  const Status ended = run_agent(parsed->options);
  return ended ? 0 : fail(ended.error());
}

}  // namespace
}  // namespace ordeal::agent

int main(int argc, char** argv) {
  // Some shells and supervisors start programs with SIGCHLD ignored: then every tool would seem to succeed.
  std::signal(SIGCHLD, SIG_DFL);
  try {
    return ordeal::agent::run_program(argc, argv);
  } catch (const std::exception& error) {
    fmt::print(stderr, "ordeal-agent: {}\n", error.what());
    return 255;
  }
}
