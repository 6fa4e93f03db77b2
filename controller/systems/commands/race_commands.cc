#include "controller/systems/commands/race_commands.h"

#include "checkers/detail_members.h"
#include "controller/run/commands/command_terms.h"

#include <fmt/format.h>

#include <chrono>
#include <thread>

namespace ordeal::commands {
namespace {

/// What the request's step before has printed. None: it has no such step.
Result<std::optional<std::string>> run_before(const CommandShell& shell, const std::string& request,
                                              const std::string& mark, MonotonicTime deadline) {
  constexpr std::size_t kBeforeBytesMax = 4096;
  const std::string name = request_command(request) + kBeforeSuffix;
  if (!shell.has(name)) return std::optional<std::string>();
  const CommandResult result = shell.run(name, mark, deadline);
  const std::string& output = result.batch.output;
  if (!result.ok()) return Error{ErrorCode::kUnavailable, fmt::format("`{}` {}", name, result.error())};
  if (output.size() > kBeforeBytesMax || output.find('\0') != std::string::npos)
    return invalid_argument(
        fmt::format("`{}` printed binary data or over {} bytes. Let it print only what $BEFORE should hold",
                    name, kBeforeBytesMax));
  return std::optional(output.substr(0, output.find_last_not_of("\r\n") + 1));
}

}  // namespace

Result<Dump> RaceCommands::dump(const CommandShell& shell, MonotonicTime deadline) {
  Result<Dump> dump = databases_.dump(settings_, deadline);
  // Beside a database, a `read` of the application would only show some of the same rows.
  if (!dump.ok() || !shell.has("read") ||
      (dump->has_database && settings_.commands.at("read").component.empty()))
    return dump;
  const bool takes_mark = shell.names_mark("read");
  for (const std::string& mark : std::set(marks_.begin(), takes_mark ? marks_.end() : marks_.begin() + 1)) {
    const CommandResult result = shell.run("read", mark, deadline);
    // It may fail for a mark that does not exist.
    if (!result.ok() && (!takes_mark || !result.is_bounded()))
      return Error{ErrorCode::kUnavailable, "`read` " + result.error()};
    if (result.ok()) add_read_output(result.batch.output, *dump);
  }
  return dump;
}

Result<Value::Map> RaceCommands::begin_play(const CommandShell& shell, const Value& request,
                                            MonotonicTime deadline) {
  const Value& order = request.member("value");
  marks_ = detail_texts(order, "marks");
  before_ = std::exchange(latest_, std::nullopt);
  const auto output = order.member("idle") == Value(true)
                          ? std::optional<std::string>()
                          : run_before(shell, detail_text(request, "key"), marks_.at(0), deadline);
  if (!output.ok()) return output.error();
  if (*output) std::this_thread::sleep_for(std::chrono::milliseconds(detail_number(order, "rest_ms")));
  if (!before_ || *output || (shell.has("read") && shell.names_mark("read"))) {
    Result<Dump> now = dump(shell, deadline);
    if (!now.ok()) return now.error();
    before_ = *std::move(now);
  }
  return Value::Map{{"before", JsonFields::value_of(*output)}};
}

Result<Value::Map> RaceCommands::read_change(const CommandShell& shell, const Value& request,
                                             MonotonicTime deadline) {
  latest_.reset();
  if (!before_) return Error{ErrorCode::kUnavailable, "the program that reads the databases was replaced"};
  Result<Dump> now = dump(shell, deadline);
  if (!now.ok()) return now.error();
  latest_ = *std::move(now);
  ChangeReading reading = change_between(*before_, *latest_, marks_, settings_);
  reading.is_unlike = shell.has(request_command(detail_text(request, "key")) + kAgainstSuffix);
  return Value::Map{{"reading", JsonFields::value_of(reading)}};
}

Value::Map RaceCommands::answer(const CommandShell& shell, const Value& request, MonotonicTime deadline) {
  Result<Value::Map> value = detail_text(request, "f") == kBeginPlay ? begin_play(shell, request, deadline)
                                                                     : read_change(shell, request, deadline);
  return value.ok() ? *std::move(value) : Value::Map{{"error", value.error().message}};
}

}  // namespace ordeal::commands
