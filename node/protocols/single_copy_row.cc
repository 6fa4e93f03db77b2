// The example without a leader, a term or a log.

#include "node/protocols/rows.h"
#include "node/single_copy/single_copy.h"

#include <fmt/format.h>

#include <array>

namespace ordeal {
namespace {

constexpr std::array<CoveragePoint, 1> kSingleCopyPoints = {{{"request-repeated", "request arrived twice"}}};
constexpr std::array<std::string_view, 2> kSingleCopyMessages = {"ask", "tell"};

Result<std::unique_ptr<Protocol>> make_single_copy_core(const CoreConfig& core, const StoreView& store,
                                                        LogIndex /*applied*/, Now /*now*/, Rng& rng) {
  return single_copy::make_single_copy(
      {core.self, core.voters, core.forward, core.request_timeout, core.plants}, store, rng);
}

Endurance endurance_of_clients(const CoreConfig& core) {
  return {.patience = core.request_timeout};
}

std::optional<MessageWords> read_single_copy_message(std::string_view payload) {
  const auto message = single_copy::decode_message(payload);
  if (!message) return std::nullopt;
  if (const auto* ask = std::get_if<single_copy::Ask>(&*message)) {
    return MessageWords{"ask", fmt::format("ask {}", ask->number),
                        fmt::format("number {}, {} bytes", ask->number, ask->command.size())};
  }
  const auto& tell = std::get<single_copy::Tell>(*message);
  return MessageWords{"tell", fmt::format("tell {}", tell.number),
                      fmt::format("number {}, {} bytes", tell.number, tell.reply.size())};
}

RandomSetup random_single_copy_setup(Rng& rng, std::uint32_t /*nodes*/, std::string_view /*workload*/) {
  RandomSetup setup;
  setup.settings["request-timeout"] = fmt::format("{}ms", rng.between(300, 1000));
  return setup;
}

}  // namespace

const ProtocolRow& single_copy_row() {
  static const ProtocolRow row = {
      .name = "single-copy",
      .text =
          "each key is stored on one node, and the others forward requests to it (no leader, term or log)",
      .promise = "each key is linearizable, and available while its node is up and reachable",
      .workload = "register",
      .model = "linearizable",
      .example = true,
      .powers = {.spans_nodes = false},
      .plants = single_copy::plants(),
      .coverage = kSingleCopyPoints,
      .message_kinds = kSingleCopyMessages,
      .make = make_single_copy_core,
      .endurance = endurance_of_clients,
      .read_message = read_single_copy_message,
      .random_setup = random_single_copy_setup,
  };
  return row;
}

}  // namespace ordeal
