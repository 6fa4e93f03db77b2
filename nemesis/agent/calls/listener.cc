#include "nemesis/agent/calls/listener.h"

#include "common/byte_text.h"
#include "nemesis/agent/wait.h"
#include "os/clocks.h"
#include "os/json.h"

#include <fcntl.h>
#include <fmt/format.h>
#include <poll.h>
#include <signal.h>
#include <spdlog/spdlog.h>
#include <sys/eventfd.h>
#include <sys/ioctl.h>
#include <sys/resource.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <cstring>

namespace ordeal::agent {
namespace {

/// Linux 6.6: the listener runs on the caller's processor, which halves the cost of a call.
constexpr unsigned kSetListenerFlags = _IOW('!', 4, std::uint64_t);
constexpr Duration kTellEmptyAfter = seconds(1);
constexpr Duration kNextSyncWait = milliseconds(200);
/// Longer than it takes to stop and kill a node.
constexpr Duration kPowerLossLimit = seconds(8);
constexpr std::int64_t kHoldMsMax = 100'000'000;

/// The old content of each unsynced file and name is held by a descriptor.
void raise_descriptor_limit() {
  rlimit limit{};
  getrlimit(RLIMIT_NOFILE, &limit);
  limit.rlim_cur = std::max(limit.rlim_cur, std::min<rlim_t>(limit.rlim_max, 1 << 15));
  setrlimit(RLIMIT_NOFILE, &limit);  // Ignored: what cannot be opened counts as synced.
}

}  // namespace

Result<WantedHolds> parse_wanted_holds(std::string_view body) {
  const boost::json::value root = os::read_json(body);
  const std::int64_t elapsed = os::number_at(root, "/elapsed_ms");
  const std::int64_t lease = os::number_at(root, "/ttl_ms");
  if (lease < 1 || lease > kHoldMsMax || elapsed < 0 || elapsed > INT32_MAX)
    return invalid_argument(
        fmt::format("expected an object with ttl_ms from 1 to {}, and elapsed_ms from 0 on", kHoldMsMax));
  WantedHolds wanted{milliseconds(elapsed), milliseconds(lease), {}, {}};
  for (const boost::json::value& point : os::list_at(root, "/points"))
    wanted.points.push_back(
        {os::text_at(point, "/call"), os::text_at(point, "/file"), os::text_at(point, "/follows")});
  for (const boost::json::value& send : os::list_at(root, "/sends")) wanted.sends.emplace_back(send);
  wanted.lists_sends = os::flag_at(root, "/list_sends");
  for (const boost::json::value& hold : os::list_at(root, "/release"))
    wanted.released.push_back(os::number_at(hold, ""));
  return wanted;
}

void FileCallListener::stop() {
  if (!thread_.joinable()) return;
  {
    const std::scoped_lock lock(mutex_);
    is_stopping_ = true;
  }
  eventfd_write(wake_.get(), 1);
  thread_.join();
  tell_ = nullptr;
  server_.close();
  for (const Waiting& waiting : waiting_)
    os::answer_file_call(calls_.get(), waiting.call.seen.id, waiting.written);
  // Ignored: no replica runs.
  static_cast<void>(os::send_byte(supervisor_.get(), os::kStopsListening));
}

void FileCallListener::start(const std::string& pid_file, Status possible) {
  const sockaddr_un address = os::file_call_address(pid_file);
  server_ = os::Fd(socket(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC | SOCK_NONBLOCK, 0));
  wake_ = os::Fd(eventfd(0, EFD_CLOEXEC | EFD_NONBLOCK));
  if (bind(server_.get(), reinterpret_cast<const sockaddr*>(&address), sizeof address) != 0 ||
      listen(server_.get(), 4) != 0) {
    spdlog::warn("cannot listen for the node's file calls: {}", std::strerror(errno));
    return;
  }
  possible_ = std::move(possible);
  if (!possible_) listening_ = possible_;
  last_hold_ = os::monotonic_now().ns();  // An earlier agent's numbers must not come again.
  thread_ = std::thread([this] { serve(); });
}

void FileCallListener::serve() {
  sigset_t all;
  sigfillset(&all);
  pthread_sigmask(SIG_BLOCK, &all, nullptr);
  std::unique_lock lock(mutex_);
  while (!is_stopping_) {
    std::array ready = {pollfd{calls_.get(), POLLIN, 0}, pollfd{server_.get(), POLLIN, 0},
                        pollfd{wake_.get(), POLLIN, 0}, pollfd{greeted_.get(), POLLIN, 0}};
    const std::optional<MonotonicTime> deadline = next_deadline();
    const std::int64_t ns = deadline ? std::max<std::int64_t>((*deadline - os::monotonic_now()).ns(), 0) : 0;
    const timespec limit{ns / 1'000'000'000, ns % 1'000'000'000};
    lock.unlock();
    ppoll(ready.data(), ready.size(), deadline ? &limit : nullptr, nullptr);
    lock.lock();
    if (eventfd_t ignored = 0; ready[2].revents != 0) eventfd_read(wake_.get(), &ignored);
    if ((ready[0].revents & POLLIN) != 0) take_call();
    if ((ready[0].revents & POLLHUP) != 0) end_replica();
    if (ready[3].revents != 0) accept_replica();
    if (ready[1].revents != 0) greet_replica();
    const MonotonicTime now = os::monotonic_now();
    release([&](const Waiting& waiting) {
      if (now >= waiting.until && (waiting.stage == Stage::kHeld || waiting.stage == Stage::kSent)) {
        holds_.points.clear();
        holds_.sends.clear();
      }
      return now >= waiting.until;
    });
    release(
        [&](const Waiting& waiting) { return waiting.stage == Stage::kBehindSend && !has_sent_unsynced(); });
    if (tell_ && (!untold_.empty() || now >= tell_by_)) tell_held();
  }
}

std::optional<MonotonicTime> FileCallListener::next_deadline() const {
  std::optional<MonotonicTime> next = tell_ ? std::optional(tell_by_) : std::nullopt;
  for (const Waiting& waiting : waiting_) next = std::min(next.value_or(waiting.until), waiting.until);
  return next;
}

void FileCallListener::greet_replica() {
  os::Fd connection(accept4(server_.get(), nullptr, nullptr, SOCK_CLOEXEC));
  ucred peer{};
  socklen_t size = sizeof peer;
  // A process outside of our process namespace, such as another user's on the same machine, has no number.
  if (getsockopt(connection.get(), SOL_SOCKET, SO_PEERCRED, &peer, &size) != 0 || peer.pid == 0 ||
      !possible_ || !os::send_byte(connection.get(), os::kWillListen))
    return;
  greeted_ = std::move(connection);
  root_ = link_target(AT_FDCWD, fmt::format("/proc/{}/root", peer.pid));
  if (root_ == "/") root_.clear();
}

void FileCallListener::accept_replica() {
  os::Fd connection = std::move(greeted_);
  std::optional<os::ReceivedByte> answer = os::receive_byte(connection.get());
  if (!answer) return;
  if (answer->byte == os::kHasFailed) {
    if (!has_started_ && ring_ == Ring::kRefused && os::send_byte(connection.get(), os::kTryAgain))
      ring_ = Ring::kAllowed;
    return;
  }
  if (!answer->descriptor.open()) {
    listening_ = Error{ErrorCode::kUnsupported, os::explain_filter_error(answer->byte)};
    return spdlog::warn("cannot follow the node's file calls: {}", listening_.error().message);
  }
  if (calls_.open()) end_replica();
  raise_descriptor_limit();
  supervisor_ = std::move(connection);
  calls_ = std::move(answer->descriptor);
  ioctl(calls_.get(), kSetListenerFlags, 1UL);  // Ignored: an older kernel is only slower.
  listening_ = Status();
  evidence_.node_started();
  points_.node_started();
  changes_.node_started();
}

void FileCallListener::end_replica() {
  waiting_.clear();
  calls_.close();
  supervisor_.close();
  holds_syncs_until_ = {};
  changes_.node_ended();
}

void FileCallListener::take_call() {
  seccomp_notif seen{};
  // It fails if the caller was interrupted or has died. Otherwise only SIGKILL frees it before the answer.
  if (ioctl(calls_.get(), SECCOMP_IOCTL_NOTIF_RECV, &seen) != 0) return;
  const MonotonicTime now = os::monotonic_now();
  evidence_.count_call(seen.id, now);
  if (seen.data.nr == SYS_io_uring_setup) {
    if (ring_ == Ring::kUnused) ring_ = has_started_ ? Ring::kAllowed : Ring::kRefused;
    if (ring_ == Ring::kRefused) return os::answer_file_call(calls_.get(), seen.id, -EPERM);
  }
  FileCall call = read_file_call(seen, data_, root_, links_);
  if (const std::string_view name = call.name(); !name.empty()) {
    const FilePoint point =
        points_.pass(name, call.path, load_start_ ? std::optional(now - *load_start_) : std::nullopt);
    if (std::ranges::any_of(holds_.points, [&](const FilePoint& wanted) { return wanted.matches(point); })) {
      untold_.emplace_back(points_.describe(point)).as_object()["hold"] = ++last_hold_;
      waiting_.push_back({std::move(call), Stage::kHeld, now + holds_.lease, last_hold_});
      return call_waits_.notify_all();
    }
  }
  if (hold_send(call, now)) return;
  const std::optional<CallFate> fate = faults_.judge(call, now, false);
  judge(std::move(call), fate);
}

bool FileCallListener::has_sent_unsynced() const {
  return std::ranges::count(waiting_, Stage::kSent, &Waiting::stage) > 0;
}

bool FileCallListener::hold_send(FileCall& call, MonotonicTime now) {
  const std::optional<Send> send =
      holds_.sends.empty() && !holds_.lists_sends ? std::nullopt : sends_.read(call);
  if (!send) return false;
  if (holds_.lists_sends) points_.count(send_points_.name(*send, now), now - *load_start_);
  for (const WantedSend& wanted : holds_.sends) {
    const std::string file = wanted.unsynced ? changes_.find_unsynced(wanted.file) : "";
    if ((wanted.unsynced && file.empty()) || !wanted.matches(*send)) continue;
    untold_.push_back({{"hold", ++last_hold_},
                       {"event", wanted.event},
                       {"peer", send->peer()},
                       {"bytes", send->size},
                       {"unsynced", printable(file)}});
    // An early acknowledgement does harm only once it has left.
    if (wanted.unsynced) os::answer_file_call(calls_.get(), call.seen.id);
    waiting_.push_back(
        {std::move(call), wanted.unsynced ? Stage::kSent : Stage::kHeld, now + holds_.lease, last_hold_});
    call_waits_.notify_all();
    return true;
  }
  return false;
}

void FileCallListener::judge(FileCall call, std::optional<CallFate> fate) {
  if (!fate || fate->delay == Duration()) return finish(std::move(call), fate.value_or(CallFate()));
  waiting_.push_back({std::move(call), Stage::kDelayed, os::monotonic_now() + fate->delay, 0, *fate});
}

void FileCallListener::finish(FileCall call, const CallFate& fate) {
  const int calls = calls_.get();
  const std::uint64_t id = call.seen.id;
  if (fate.error != 0) {
    changes_.before_failure(call);
    return os::answer_file_call(calls, id, -fate.error);
  }
  if (fate.finds_no_space) return os::answer_file_call(calls, id, report_no_space(call, data_));
  if (os::monotonic_now() < holds_syncs_until_ && waits_for_disk(call)) {
    waiting_.push_back({std::move(call), Stage::kBeforePowerLoss, holds_syncs_until_});
    write_without_return(waiting_.back());
    return call_waits_.notify_all();
  }
  if ((call.name() == "sync" || call.kind == FileCallKind::kSyncAll) && has_sent_unsynced())
    return waiting_.push_back(
        {std::move(call), Stage::kBehindSend, os::monotonic_now() + holds_.lease, 0, fate});
  if (evidence_.awaits_syncs() && waits_for_disk(call)) evidence_.count_sync(call.path);
  changes_.before(call);
  if (fate.part == 0) return os::answer_file_call(calls, id);
  os::answer_file_call(calls, id, write_part(call, range_of_write(call), fate.part));
}

void FileCallListener::write_without_return(Waiting& waiting) {
  constexpr std::int64_t kCopiedBytesMax = 64 << 20;
  if (waiting.call.name() != "write" || waiting.written || waiting.fate.error != 0) return;
  const WriteRange range = range_of_write(waiting.call);
  if (!range.is_durable || range.buffers.empty() || range.size > kCopiedBytesMax) return;
  changes_.before(waiting.call);
  changes_.set_withheld(waiting.call, true);
  waiting.written = write_part(waiting.call, range, range.size);
  waiting.stage = Stage::kBeforePowerLoss;
  waiting.until = holds_syncs_until_;
}

void FileCallListener::release(const std::function<bool(const Waiting&)>& is_due) {
  if (waiting_.empty()) return;
  std::list<Waiting> due;
  for (auto waiting = waiting_.begin(); waiting != waiting_.end();) {
    const auto one = waiting++;
    if (is_due(*one)) due.splice(due.end(), waiting_, one);
  }
  for (Waiting& waiting : due) {
    // The number of a thread that has died may be another's by now.
    if (waiting.stage == Stage::kSent ||
        ioctl(calls_.get(), SECCOMP_IOCTL_NOTIF_ID_VALID, &waiting.call.seen.id) != 0)
      continue;
    if (waiting.written) {
      changes_.set_withheld(waiting.call, false);
      os::answer_file_call(calls_.get(), waiting.call.seen.id, waiting.written);
      continue;
    }
    if (waiting.stage != Stage::kHeld) {
      finish(std::move(waiting.call), waiting.fate);
      continue;
    }
    const std::optional<CallFate> fate = faults_.judge(waiting.call, os::monotonic_now(), false);
    // Other threads may have changed what its paths stand for.
    judge(read_file_call(waiting.call.seen, data_, root_, links_), fate);
  }
}

Status FileCallListener::is_listening() const {
  const std::scoped_lock lock(mutex_);
  return listening_;
}

std::string_view FileCallListener::end_start() {
  const std::scoped_lock lock(mutex_);
  has_started_ = true;
  changes_.begin();  // A sync that fails drops bytes that were written before its fault.
  return ring_ == Ring::kUnused ? "unused" : ring_ == Ring::kRefused ? "refused" : "allowed";
}

void FileCallListener::set_holds(const WantedHolds& wanted) {
  const std::scoped_lock lock(mutex_);
  if (!load_start_) load_start_ = os::monotonic_now() - wanted.elapsed;
  holds_ = wanted;
  if (std::ranges::any_of(wanted.sends, &WantedSend::unsynced)) changes_.begin();
  release([&](const Waiting& waiting) {
    return std::ranges::count(wanted.released, waiting.hold) > 0 &&
           (waiting.stage == Stage::kHeld || waiting.stage == Stage::kSent);
  });
  eventfd_write(wake_.get(), 1);
}

void FileCallListener::await_held(std::function<void(const boost::json::object&)> tell) {
  const std::scoped_lock lock(mutex_);
  if (tell_) std::exchange(tell_, nullptr)({});
  tell_ = std::move(tell);
  tell_by_ = os::monotonic_now() + kTellEmptyAfter;
  if (!untold_.empty() || !thread_.joinable()) tell_held();
  eventfd_write(wake_.get(), 1);
}

void FileCallListener::tell_held() {
  std::exchange(tell_, nullptr)({{"held", std::exchange(untold_, {})}, {"armed", load_start_.has_value()}});
}

boost::json::object FileCallListener::counts() const {
  const std::scoped_lock lock(mutex_);
  boost::json::object counts = points_.counts();
  counts["interrupted"] = evidence_.interrupted();
  counts["just_interrupted"] = evidence_.was_just_interrupted();
  counts["synced_again"] = evidence_.has_synced_again();
  return counts;
}

void FileCallListener::set_faults(const std::vector<WantedFault>& faults, bool has_other_new) {
  const std::scoped_lock lock(mutex_);
  evidence_.set_disk_fault(!faults.empty());
  if (!faults_.set(faults) && !has_other_new) return;
  release([](const Waiting& waiting) { return waiting.stage == Stage::kSent; });
  const MonotonicTime now = os::monotonic_now();
  for (Waiting& waiting : waiting_) {
    if (waiting.stage != Stage::kHeld) continue;
    waiting.fate = faults_.judge(waiting.call, now, true).value_or(CallFate());
    waiting.stage = Stage::kDelayed;
    waiting.until = now + waiting.fate.delay;
  }
  eventfd_write(wake_.get(), 1);
}

FaultSeen FileCallListener::observe(const std::string& fault) const {
  const std::scoped_lock lock(mutex_);
  return faults_.observe(fault);
}

void FileCallListener::hold_next_sync() {
  std::unique_lock lock(mutex_);
  holds_syncs_until_ = os::monotonic_now() + kPowerLossLimit;
  for (Waiting& waiting : waiting_) write_without_return(waiting);
  call_waits_.wait_for(lock, to_chrono(kNextSyncWait), [this] { return !waiting_.empty(); });
}

}  // namespace ordeal::agent
