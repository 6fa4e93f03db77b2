#include "controller/systems/commands/command_client.h"

#include "checkers/detail_members.h"
#include "checkers/formats/json_text.h"
#include "common/byte_text.h"
#include "common/duration.h"
#include "common/text_parts.h"
#include "common/user_text.h"
#include "controller/clients/program_client.h"
#include "controller/env/credentials.h"
#include "controller/guesses/guesses.h"
#include "controller/run/commands/command_terms.h"
#include "controller/run/commands/same_error.h"
#include "controller/systems/commands/command_shell.h"
#include "controller/systems/commands/databases.h"
#include "controller/systems/commands/race_commands.h"
#include "controller/systems/http/http_client.h"
#include "controller/systems/http/http_command.h"
#include "os/clocks.h"
#include "os/files.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <netdb.h>
#include <sys/socket.h>

#include <chrono>
#include <cstring>
#include <thread>

namespace ordeal::commands {

static void json_fields(JsonFields& json, CountRequest& request) {
  json.field("last", request.last);
  json.field("places", request.places);
  json.field("watched", request.watched);
  json.field("values", request.values);
  json.field("all_tables", request.all_tables);
  json.field("all_rows", request.all_rows);
  json.field("surveys", request.surveys);
  json.field("marks", request.marks);
  json.field("shows_rows", request.shows_rows);
}

namespace {

constexpr Duration kReadTimeout = seconds(30);
/// The read of one mark is repeated after a pause that doubles from the first of these up to the second.
constexpr std::chrono::milliseconds kReadPauseMin(25);
constexpr std::chrono::milliseconds kReadPauseMax(800);
constexpr std::size_t kTestOutputBytesMax = 8000;
constexpr std::size_t kReplyBytesMax = 2000;
constexpr std::size_t kWitnessBytesMax = 2000;
/// The first `setup` ends this much before Ordeal's own wait, so that its message is the one that counts.
constexpr Duration kBeforeStartLimit = milliseconds(800);

Result<Settings> read_settings(const std::string& file) {
  const Result<std::string> text = os::read_file(file);
  const Result<Value> json = text.ok() ? parse_json(*text) : text.error();
  if (!json.ok()) return json.error();
  if (json->as_map() == nullptr) return invalid_argument("only a run starts this command");
  return JsonFields::read<Settings>(*json->as_map());
}

Value::Map ok_with(Value value) {
  return {{"type", "ok"}, {"value", std::move(value)}};
}

/// A command that fails may have done its work.
Value::Map outcome_of(const std::string& error) {
  return error.empty() ? Value::Map{{"type", Value("ok")}} : Value::Map{{"type", "info"}, {"error", error}};
}

Value::Map outcome_of(const CommandResult& result) {
  Value::Map answer = outcome_of(result.error());
  const std::string reply =
      result.ok() ? "exit code 0\n" + result.batch.output.substr(0, kReplyBytesMax) : result.error();
  answer["calls"] = Value::List{
      Value::Map{{"command", result.command}, {"reply", printable(env::mask_credentials(reply))}}};
  return answer;
}

std::string connect_to(const std::string& address, const std::string& port, Duration timeout) {
  addrinfo hints{};
  hints.ai_flags = AI_NUMERICHOST | AI_NUMERICSERV;
  hints.ai_socktype = SOCK_STREAM;
  addrinfo* found = nullptr;
  if (::getaddrinfo(address.c_str(), port.c_str(), &hints, &found) != 0)
    return "the option `port` is not a number";
  const std::unique_ptr<addrinfo, void (*)(addrinfo*)> peer(found, &::freeaddrinfo);
  const os::Fd socket(::socket(peer->ai_family, SOCK_STREAM | SOCK_CLOEXEC, 0));
  if (socket.get() < 0) return fmt::format("cannot open a socket: {}", std::strerror(errno));
  const timeval limit{timeout.ms() / 1000, timeout.ms() % 1000 * 1000 + 1};
  ::setsockopt(socket.get(), SOL_SOCKET, SO_SNDTIMEO, &limit, sizeof limit);
  if (::connect(socket.get(), peer->ai_addr, peer->ai_addrlen) == 0) return {};
  return errno == EINPROGRESS ? "timeout" : fmt::format("cannot connect: {}", std::strerror(errno));
}

class CommandClient {
 public:
  CommandClient(std::string file, Settings settings)
      : file_(std::move(file)),
        settings_(std::move(settings)),
        databases_(ContainerShell(environment_, settings_.scratch)) {}

  Value::Map answer(const Value& request) {
    const std::string f = detail_text(request, "f");
    // A container may have been replaced. Ignored: a command there then fails, and says so.
    if (Result<Settings> latest = settings_.containers.empty() ? Error() : read_settings(file_); latest.ok())
      settings_ = *std::move(latest);
    const CommandShell shell(settings_, request, environment_);
    const MonotonicTime deadline = os::monotonic_now() + milliseconds(detail_number(request, "timeout_ms"));
    if (f == "setup") return set_up(request);
    if (f == kWriteCommand) return write(shell, f, detail_text(request, "value"), deadline);
    if (f == kSendRequest) return send_request(shell, request, deadline);
    if (f == kBeginPlay || f == kReadChange) return ok_with(races_.answer(shell, request, deadline));
    if (f == kTryRead) {
      const Result<CommandResult> tried = read_absent(shell, request.member("value"), deadline);
      return outcome_of(tried.ok() ? "" : tried.error().message);
    }
    if (f == kRunCheck) return check(shell, deadline);
    if (f == kReach) return outcome_of(reach(request, deadline));
    if (f == kSetUpAgain && shell.has("setup")) return outcome_of(shell.run("setup", "", deadline).error());
    if (f == kCountMarks) return count(shell, request.find("value"), deadline);
    if (f != kTestCommand) return {{"type", "fail"}, {"error", "unsupported"}};
    const CommandResult test = shell.run(f, "", deadline);
    const std::string& output = test.batch.errors;
    return ok_with(Value::Map{
        {"error", test.error()},
        {"output", printable(output.substr(output.size() - std::min(output.size(), kTestOutputBytesMax)))}});
  }

 private:
  [[nodiscard]] Result<http_system::Settings> http_settings() const {
    std::vector<std::string> options = {"verify=no"};
    for (const auto& [name, value] : settings_.options) options.push_back(fmt::format("{}={}", name, value));
    return http_system::parse_settings(options, "");
  }

  /// Some servers answer every request with the status 200 while they start. But the usual reply to a write
  /// may say that a job is starting. Until another reply has ruled that out, the server's root must say it
  /// too.
  [[nodiscard]] bool met_starting_page(const CommandShell& shell, const CommandResult& write) {
    if (!write.ok()) return false;
    const bool says_so = guesses::says_starting(write.batch.output);
    Result<http_system::Settings> root = http_settings();
    if (root.ok()) root->path = "/";
    starting_is_unusual_ =
        starting_is_unusual_ || !says_so || (root.ok() && http_system::says_starting(*root, shell.address()));
    return says_so && starting_is_unusual_;
  }

  [[nodiscard]] Value::Map write(const CommandShell& shell, const std::string& name, const std::string& mark,
                                 MonotonicTime deadline) {
    const CommandResult result = shell.run(name, mark, deadline);
    Value::Map answer = outcome_of(result);
    if (met_starting_page(shell, result)) {
      answer["type"] = "info";
      answer["error"] = "the page says that the server is starting";
    }
    return answer;
  }

  [[nodiscard]] Value::Map send_request(const CommandShell& shell, const Value& request,
                                        MonotonicTime deadline) {
    std::string name = request_command(detail_text(request, "key"));
    if (request.member("value").find("second") != nullptr && shell.has(name + kAgainstSuffix))
      name += kAgainstSuffix;
    return write(shell, name, detail_text(request.member("value"), "mark"), deadline);
  }

  [[nodiscard]] Value::Map check(const CommandShell& shell, MonotonicTime deadline) const {
    const Command& command = settings_.commands.at(kCheckCommand);
    const CommandResult result = shell.run(kCheckCommand, "", deadline);
    std::string_view output = result.batch.output;
    output.remove_suffix(output.size() - (output.find_last_not_of(" \t\r\n") + 1));
    Value::Map value{
        {"name", command_name(kCheckCommand, command)},
        {"error", result.error()},
        {"output", printable(env::mask_credentials(std::string(output.substr(0, kWitnessBytesMax))))}};
    if (result.batch.is_missing) value["advice"] = missing_advice(command);
    if (!result.is_bounded()) value["advice"] = "It must end by itself, within expect.recovery";
    return ok_with(std::move(value));
  }

  /// As the HTTP check does if the system has a `path`, and otherwise by a connection alone.
  [[nodiscard]] std::string reach(const Value& request, MonotonicTime deadline) {
    // Only races allow that. Their own requests show whether the node serves.
    if (!settings_.options.contains("port")) return {};
    if (!settings_.options.contains("path"))
      return connect_to(CommandShell(settings_, request, environment_).address(),
                        settings_.options.at("port"), deadline - os::monotonic_now());
    Value get = request;
    set_detail(get, "f", http_system::kGetNode);
    if (!http_) http_.emplace(http_settings());
    return detail_text(http_->answer(get), "error");
  }

  /// A page that says so for half of the time for the start is taken for the ordinary one.
  [[nodiscard]] bool awaits_starting_page(const CommandShell& shell, MonotonicTime end) const {
    const Result<http_system::Settings> http = http_settings();
    return settings_.options.contains("path") && http.ok() && http->text.empty() &&
           os::monotonic_now() + settings_.start_limit / 2 < end &&
           http_system::says_starting(*http, shell.address());
  }

  /// kInvalidArgument: trying again will not help.
  [[nodiscard]] Status try_command(const CommandShell& shell, const std::string& name, MonotonicTime end) {
    const Command& command =
        name == "prepare" ? settings_.prepare.at(prepared_) : settings_.commands.at(name);
    const CommandResult result = shell.run(
        name, command, "", name == "read" ? std::min(end, os::monotonic_now() + kReadTimeout) : end);
    if (name == kWriteCommand && met_starting_page(shell, result))
      return Error{ErrorCode::kUnavailable,
                   fmt::format("`{}` got a page that says that the server is starting", name)};
    // Without its output, which is often a token.
    if (name == "setup") set_up_calls_ = {Value::Map{{"command", result.command}}};
    // The history has no reads, so the steps of an export get this one as a function.
    if (name == "read")
      read_call_ = Value::Map{{"command", fmt::format("read_mark() {{ {}; }}",
                                                      replace_all(result.command, "MARK= ", "MARK=$1 "))}};
    // A `read` may fail for a mark that does not exist.
    if (result.ok() || (name == "read" && result.is_bounded() && !result.batch.is_missing)) return {};
    const std::string text = fmt::format("{} {}", command_name(name, command), result.error());
    if (result.batch.is_missing) return invalid_argument(text + ". " + missing_advice(command));
    if (!result.is_bounded() && (name == "read" || os::monotonic_now() < end))
      return invalid_argument(text + ". It must end by itself");
    return Error{ErrorCode::kUnavailable, text};
  }

  /// The system is up once any request works, or any step before. The run tells of those that do not.
  [[nodiscard]] Status try_request(const CommandShell& shell, MonotonicTime end) {
    const std::string name = request_command(settings_.requests.at(setups_ % settings_.requests.size()));
    return try_command(shell, shell.has(name + kBeforeSuffix) ? name + kBeforeSuffix : name, end);
  }

  [[nodiscard]] Status try_all(const Value& request, MonotonicTime end) {
    const CommandShell shell(settings_, request, environment_);
    for (; prepared_ < settings_.prepare.size(); ++prepared_) {
      if (Status status = try_command(shell, "prepare", end); !status.ok()) return status;
    }
    if (Status status = shell.has("setup") ? try_command(shell, "setup", end) : Status(); !status.ok())
      return status;
    if (settings_.workload == kTestCommand) {
      const std::string error = reach(request, std::min(end, os::monotonic_now() + seconds(5)));
      if (error.empty() && awaits_starting_page(shell, end))
        return Error{ErrorCode::kUnavailable, "the entry's page says that it is starting"};
      if (error.empty()) return {};
      return Error{ErrorCode::kUnavailable,
                   "the entry does not answer at the options `port` and `path`: " + error};
    }
    if (Status status =
            settings_.workload == kRaces ? try_request(shell, end) : try_command(shell, kWriteCommand, end);
        !status.ok())
      return status;
    if (Status status = shell.has("read") ? try_command(shell, "read", end) : Status(); !status.ok())
      return status;
    if (Status status = databases_.survey(settings_, end); !status.ok()) return status;
    return databases_.check_statements(settings_);
  }

  /// Ordeal repeats this request until it succeeds.
  Value::Map set_up(Value request) {
    if (!setup_end_) setup_end_ = os::monotonic_now() + settings_.start_limit - kBeforeStartLimit;
    // Some nodes may only redirect.
    std::vector<std::string> nodes = detail_texts(request, "entries");
    for (const auto& [variable, node] : settings_.addressed) {
      if (request.find("entries") == nullptr) nodes.push_back(node);
    }
    if (!nodes.empty()) set_detail(request, "node", nodes[setups_++ % nodes.size()]);
    const Status status = try_all(request, *setup_end_);
    if (status.ok()) {
      std::vector<std::string> notes = databases_.describe();
      if (std::ranges::any_of(settings_.commands,
                              [](const auto& each) { return each.second.component.empty(); }))
        notes.insert(notes.begin(), "the commands run on this machine, outside the isolation of the nodes");
      if (!read_call_.is_nil()) set_up_calls_.push_back(std::exchange(read_call_, {}));
      const Value note = notes.empty() ? Value() : Value(fmt::to_string(fmt::join(notes, ". ")));
      return {{"type", "ok"}, {"note", note}, {"calls", set_up_calls_}};
    }
    // The last try has little time, so what an earlier one said tells more.
    if (os::monotonic_now() < *setup_end_ || setup_error_.empty()) setup_error_ = status.error().message;
    if (status.error().code == ErrorCode::kInvalidArgument)
      return {{"type", "fail"}, {"error", setup_error_}, {"fatal", true}};
    if (os::monotonic_now() + kBeforeStartLimit < *setup_end_)
      return {{"type", "fail"}, {"error", setup_error_}};
    return {{"type", "fail"},
            {"error", fmt::format("before any fault, {}. If the system only needs more than {} to start, "
                                  "raise start_timeout in system.yaml",
                                  setup_error_, print_duration(settings_.start_limit))},
            {"fatal", true}};
  }

  [[nodiscard]] std::string mark_of(std::int64_t number) const {
    return fmt::format("{}{:0{}}", settings_.mark_prefix, number, kMarkDigits);
  }

  [[nodiscard]] CommandResult read_mark(const CommandShell& shell, std::int64_t number,
                                        MonotonicTime deadline) const {
    return shell.run("read", mark_of(number), std::min(deadline, os::monotonic_now() + kReadTimeout));
  }

  /// Without what differs from mark to mark, and from node to node. Empty after a success.
  [[nodiscard]] std::string refusal_of(const CommandShell& shell, const CommandResult& result,
                                       std::int64_t number) const {
    return replace_all(replace_all(result.error(), mark_of(number), ""), shell.address(), "");
  }

  /// The mark 0 was never written, so it shows what `read` says of a lost write: a page that repeats the
  /// question, or an error. Any other error than the baseline's, which is `absent` in the request, is a
  /// failure.
  [[nodiscard]] Result<CommandResult> read_absent(const CommandShell& shell, const Value& request,
                                                  MonotonicTime deadline) const {
    CommandResult result = read_mark(shell, 0, deadline);
    // The first may have been refused by chance.
    if (!result.ok() && result.is_bounded()) result = read_mark(shell, 0, deadline);
    const std::string* usual = request.member("absent").as_string();
    if (!result.is_bounded() ||
        (!result.ok() && usual != nullptr && !is_same_error(*usual, refusal_of(shell, result, 0))))
      return Error{ErrorCode::kUnavailable, result.error()};
    return result;
  }

  /// Of what `read` prints.
  [[nodiscard]] Result<Value::List> read_marks(const CommandShell& shell, const CountRequest& request,
                                               const CommandResult& absent, MonotonicTime deadline) const {
    const auto occurrences = [&](const CommandResult& result, std::int64_t number) {
      const std::string lower = ascii_lower(result.batch.output);
      std::int64_t count = 0;
      for (std::size_t at = 0; (at = lower.find(mark_of(number), at)) != std::string::npos; ++at) ++count;
      return count;
    };
    std::map<std::int64_t, std::int64_t> counts;
    find_marks(absent.batch.output, settings_.mark_prefix, [&](std::int64_t number) { ++counts[number]; });
    Value::List runs;
    if (!counts.empty() && !shell.names_mark("read")) {
      for (std::int64_t n = 1; n <= request.last; ++n) add_to_runs(runs, n, counts[n]);
      return runs;
    }
    counts.clear();
    bool has_succeeded = absent.ok();
    const MonotonicTime enough = os::monotonic_now() + (deadline - os::monotonic_now()) / 4;
    for (const std::int64_t number : request.marks) {
      if (os::monotonic_now() > enough) break;
      CommandResult result = read_mark(shell, number, deadline);
      const auto is_refused = [&] {
        return !result.ok() &&
               !is_same_error(refusal_of(shell, result, number), refusal_of(shell, absent, 0));
      };
      for (auto pause = kReadPauseMin; is_refused() && result.is_bounded() && pause <= kReadPauseMax;
           pause *= 2) {
        std::this_thread::sleep_for(pause);
        result = read_mark(shell, number, deadline);
      }
      if (is_refused()) return Error{ErrorCode::kUnavailable, result.error()};
      has_succeeded = has_succeeded || result.ok();
      counts[number] = std::max<std::int64_t>(occurrences(result, number) - occurrences(absent, 0), 0);
    }
    if (!has_succeeded) return Error{ErrorCode::kUnavailable, absent.error()};
    for (const auto& [number, count] : counts) add_to_runs(runs, number, count);
    return runs;
  }

  Value::Map count(const CommandShell& shell, const Value* asked, MonotonicTime deadline) {
    const Result<CountRequest> request = JsonFields::read<CountRequest>(
        asked != nullptr && asked->as_map() != nullptr ? *asked->as_map() : Value::Map());
    const MonotonicTime began = os::monotonic_now();
    FoundMarks found(settings_, *request);
    if (const Status counted = databases_.count(settings_, *request, deadline, found); !counted.ok())
      return outcome_of(counted.error().message);
    Value::Map answer = found.answer();
    answer["database_ms"] = (os::monotonic_now() - began).ms();
    const bool reads = request->wants(kReadPlace);
    if (shell.has("read") && reads && !request->shows_rows) {
      const Result<CommandResult> absent = read_absent(shell, asked != nullptr ? *asked : Value(), deadline);
      if (absent.ok()) answer["absent"] = refusal_of(shell, *absent, 0);
      Result<Value::List> runs =
          absent.ok() ? read_marks(shell, *request, *absent, deadline) : absent.error();
      if (!runs.ok()) return ok_with(Value::Map{{"read_error", runs.error().message}});
      set_detail(answer["places"], kReadPlace, *std::move(runs));
    }
    if (settings_.atomic) answer["atomic"] = true;
    answer["acknowledged"] = Value::List(settings_.acknowledged.begin(), settings_.acknowledged.end());
    return ok_with(std::move(answer));
  }

  std::string file_;
  Settings settings_;
  std::vector<std::string> environment_ = take_environment();
  Databases databases_;
  RaceCommands races_{settings_, databases_};
  std::optional<MonotonicTime> setup_end_;
  std::size_t setups_ = 0;
  std::size_t prepared_ = 0;  ///< steps that have succeeded
  std::string setup_error_;
  Value::List set_up_calls_;
  Value read_call_;
  std::optional<http_system::Client> http_;
  bool starting_is_unusual_ = false;  ///< in the reply to a write
};

}  // namespace

Status run_client(const std::string& file) {
  Result<Settings> settings = read_settings(file);
  if (!settings.ok()) return settings.error();
  CommandClient client(file, *std::move(settings));
  return http_system::answer_requests([&](const Value& request) { return client.answer(request); });
}

}  // namespace ordeal::commands
