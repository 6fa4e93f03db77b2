#include "controller/systems/http/http_command.h"

#include "checkers/formats/json_text.h"
#include "checkers/formats/jsonl.h"
#include "common/quantity.h"
#include "controller/systems/http/http_checker.h"
#include "controller/systems/http/http_client.h"
#include "controller/systems/http/service_client.h"
#include "os/process.h"

#include <fmt/format.h>

#include <algorithm>
#include <csignal>
#include <cstdio>
#include <iostream>
#include <utility>

namespace ordeal::http_system {
namespace {

Result<std::uint64_t> number_in_variable(const char* name) {
  Result<std::uint64_t> number = parse_whole_number(os::variable(name));
  if (number.ok()) return number;
  return invalid_argument(fmt::format("the environment variable {} must be a whole number", name));
}

Status run_client(const std::vector<std::string>& options) {
  Client client(parse_settings(options, os::variable("ORDEAL_HTTP_HEADER")));
  return answer_requests([&](const Value& request) { return client.answer(request); });
}

Status run_generator(const std::vector<std::string>& options) {
  const Result<std::uint64_t> count = number_in_variable("ORDEAL_COUNT");
  if (!count.ok()) return count.error();
  // The client refuses a wrong URL, with a better message than a workload program can give.
  const bool has_url = std::ranges::any_of(
      options, [](const std::string& option) { return option.starts_with("url=") && option != "url="; });
  const auto print = [](bool to_url, bool final) {
    fmt::print("{{\"f\":\"{}\"{}{}}}\n", to_url ? kGetUrl : kGetNode, to_url ? R"(,"key":"url")" : "",
               final ? R"(,"final":true)" : "");
  };
  // Clients take turns and keep to their nodes. With a fixed rhythm, some would only ever ask the URL.
  std::uint64_t state = 1;
  for (std::uint64_t i = 0; i < *count; ++i) {
    state = state * 6364136223846793005U + 1442695040888963407U;
    print(has_url && (state >> 63U) != 0, false);
  }
  print(false, true);  // The first is also the run's recovery probe, which must reach a given node.
  if (has_url) print(true, true);
  return {};
}

Status run_checker(const std::vector<std::string>& options) {
  const Result<Settings> settings = parse_settings(options, "");
  if (!settings.ok()) return settings.error();
  const Result<std::uint64_t> nodes = number_in_variable("ORDEAL_NODES");
  if (!nodes.ok()) return nodes.error();
  const Result<std::uint64_t> recovery_ms = number_in_variable("ORDEAL_RECOVERY_MS");
  if (!recovery_ms.ok()) return recovery_ms.error();
  HistoryTable history;
  for (std::string line; std::getline(std::cin, line);) {
    const Result<Op> op = parse_jsonl_op(line);
    if (!op.ok()) return op.error();
    if (Status added = history.add(*op); !added.ok()) return added;
  }
  if (Status formed = history.check_well_formed(); !formed.ok()) return formed;
  const Result<std::vector<NodeId>> entries = parse_node_list(os::variable("ORDEAL_ENTRY_NODES"));
  const Value verdict(check(history, *settings, static_cast<std::uint32_t>(*nodes),
                            milliseconds(static_cast<std::int64_t>(*recovery_ms)),
                            entries.ok() ? *entries : std::vector<NodeId>()));
  fmt::print("{}\n", print_json(verdict));
  return {};
}

}  // namespace

Status answer_requests(const std::function<Value::Map(const Value& request)>& answer) {
  std::signal(SIGPIPE, SIG_IGN);  // A node that is killed may close a TLS connection while we write.
  for (std::string line; std::getline(std::cin, line);) {
    const Result<Value> request = parse_json(line);
    if (!request.ok() || request->find("id") == nullptr)
      return invalid_argument("a request must be a JSON object with an id");
    Value::Map reply = answer(*request);
    reply["id"] = *request->find("id");
    fmt::print("{}\n", print_json(Value(std::move(reply))));
    std::fflush(stdout);
  }
  return {};
}

Status run_program(const std::vector<std::string>& words) {
  const std::string role = words.empty() ? std::string() : words.front();
  const std::vector<std::string> options(words.begin() + (words.empty() ? 0 : 1), words.end());
  if (role == "client") return run_client(options);
  if (role == "generate") return run_generator(options);
  if (role == "load") return run_service_load(options);
  if (role == "check") return run_checker(options);
  return invalid_argument("only a run starts this command. Use `ordeal run --system http`");
}

}  // namespace ordeal::http_system
