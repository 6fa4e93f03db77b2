#include "tools/shards/shard_pod.h"

#include "common/quantity.h"
#include "controller/campaign/exit_code.h"
#include "controller/env/k8s/job/shard_job.h"
#include "controller/env/k8s/job/store_transfer.h"
#include "controller/env/namespaces.h"
#include "controller/store/machine.h"
#include "os/clocks.h"
#include "os/process.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <sys/wait.h>
#include <unistd.h>

#include <cerrno>
#include <csignal>
#include <cstdlib>
#include <cstring>
#include <sstream>

namespace ordeal::shards {
namespace {

/// A night, for a command that was killed in the evening. The pod holds its cores meanwhile.
constexpr Duration kStoreHeld = seconds(12 * 3600);

/// None: these are not the words of shard_pod_words, or this is not a pod of an Indexed Job.
std::optional<Shard> shard_of_this_pod(const std::string& count_word, const std::string& shards_word) {
  const Result<std::uint64_t> count = parse_whole_number(count_word);
  const Result<std::uint64_t> index = parse_whole_number(os::variable("JOB_COMPLETION_INDEX"));
  if (!count.ok() || !index.ok() || *count > kShardsMax) return std::nullopt;
  std::istringstream shards(shards_word);
  std::string word;
  for (std::uint64_t i = 0; i <= *index; ++i) {
    if (!std::getline(shards, word, ',')) return std::nullopt;
  }
  const Result<std::uint64_t> number = parse_whole_number(word);
  if (!number.ok() || *number == 0 || *number > *count) return std::nullopt;
  return Shard{static_cast<std::uint32_t>(*number), static_cast<std::uint32_t>(*count)};
}

/// Gives waitpid's status. As process 1, this passes SIGTERM on and reaps orphans.
int run_shard_process(const std::string& folder, std::vector<std::string> command, Observer& observer) {
  std::vector<char*> words(command.size() + 1);
  for (std::size_t i = 0; i < command.size(); ++i) words[i] = command[i].data();
  const pid_t child = ::fork();
  if (child == 0) {
    if (::chdir(folder.c_str()) == 0) ::execvp(words[0], words.data());
    observer.warn(fmt::format("cannot run {} in {}: {}", command[0], folder, std::strerror(errno)));
    ::_exit(kExitInternal);
  }
  int status = W_EXITCODE(kExitInternal, 0);
  for (bool told = false; child > 0 && ::waitpid(-1, &status, WNOHANG) != child; ::usleep(20'000)) {
    if (env::interrupts() > 0 && !std::exchange(told, true)) ::kill(child, SIGTERM);
  }
  return status;
}

Result<int> hold_store(const std::string& store, Observer& observer) {
  const auto access = env::k8s::find_access({});
  if (!access.ok()) return Error{ErrorCode::kInternal, access.error().message};
  env::k8s::Api api(*access);
  env::k8s::Inbox inbox(api, os::variable(env::kShardJobVariable), os::variable("POD"));
  env::k8s::StoreSender sender(store, [&](const std::string& line) { observer.note(line); });
  const MonotonicTime began = os::monotonic_now();
  for (MonotonicTime next_line = began, now = began; now < began + kStoreHeld; now = os::monotonic_now()) {
    if (env::interrupts() > 0) return env::k8s::kShardDisturbed;
    // Repeated, because the kubelet may rotate the log before anybody has read it.
    if (now >= next_line) {
      observer.note(env::k8s::kShardFinishedLine);
      next_line = now + seconds(15);
    }
    const std::optional<env::k8s::Letter> letter = inbox.take();
    if (letter && letter->text == env::k8s::kShardRelease) break;
    if (letter) sender.answer(*letter);
  }
  return kExitValid;
}

Result<int> run_pod_shard(const std::string& folder, const std::string& store, Shard shard,
                          std::vector<std::string> command, Observer& observer) {
  command.push_back(fmt::format("--shard={}/{}", shard.index, shard.count));
  command.push_back("--store=" + store);
  const std::string owner = os::variable("POD") + "/" + os::variable("POD_UID");
  ::setenv(env::k8s::kOwnerPodVariable, owner.c_str(), 1);  // NOLINT(concurrency-mt-unsafe): one thread
  if (const std::string file = env::k8s::application_file(shard.index); ::access(file.c_str(), R_OK) == 0)
    ::setenv(env::kApplicationVariable, file.c_str(), 1);  // NOLINT(concurrency-mt-unsafe): one thread
  const int status = run_shard_process(folder, std::move(command), observer);
  if (env::interrupts() > 0) return env::k8s::kShardDisturbed;
  if (shard_is_complete(store, shard)) return hold_store(store, observer);
  if (WIFEXITED(status))
    return WEXITSTATUS(status) == kExitArguments ? env::k8s::kShardRefused : kExitInternal;
  return Error{ErrorCode::kInternal, fmt::format("the shard was killed by signal {}", WTERMSIG(status))};
}

}  // namespace

std::vector<std::string> shard_pod_words(const ShardPodOrders& orders) {
  std::vector<std::string> words = {orders.build, orders.folder, orders.store, std::to_string(orders.count),
                                    fmt::format("{}", fmt::join(orders.shards, ","))};
  words.insert(words.end(), orders.command.begin(), orders.command.end());
  return words;
}

Result<int> shard_pod_command(const std::vector<std::string>& words, Observer& observer) {
  static_assert(env::k8s::kShardRefused == kExitArguments,
                "the Job must not retry after an invalid argument");
  constexpr std::size_t kCommandAt = 5;
  if (!words.empty() && words[0] != report::build_name())
    return invalid_argument(
        fmt::format("the image has Ordeal {}, but the command is Ordeal {}. Pack a new image with "
                    "`ordeal image`, under a new tag",
                    report::build_name(), words[0]));
  const std::optional<Shard> shard =
      words.size() > kCommandAt ? shard_of_this_pod(words[3], words[4]) : std::nullopt;
  if (!shard) return invalid_argument("this command is for the pods of --parallel. Use --shard I/N instead");
  env::catch_interrupts();
  return run_pod_shard(words[1], words[2], *shard, {words.begin() + kCommandAt, words.end()}, observer);
}

}  // namespace ordeal::shards
