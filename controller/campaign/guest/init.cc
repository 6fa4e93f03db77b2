#include "controller/campaign/guest/init.h"

#include "common/prng.h"
#include "common/text_parts.h"
#include "controller/campaign/child_run.h"
#include "controller/campaign/guest/mail.h"
#include "controller/campaign/make_plan.h"
#include "controller/env/own_machine.h"
#include "controller/env/places.h"
#include "controller/env/vm/layout.h"
#include "controller/store/store.h"
#include "os/clocks.h"
#include "os/files.h"
#include "os/process.h"

#include <fcntl.h>
#include <fmt/format.h>
#include <linux/random.h>
#include <poll.h>
#include <sched.h>
#include <sys/ioctl.h>
#include <sys/mman.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <sys/wait.h>
#include <termios.h>
#include <unistd.h>

#include <array>
#include <csignal>
#include <cstring>

namespace ordeal::campaign {
namespace {

const std::filesystem::path kGuestRun = "/store/latest";
constexpr const char* kControllerLog = "/controller.log";
constexpr std::int64_t kWantsSeed = -1;
constexpr Duration kShellTick = milliseconds(10);
/// Below this, a write to the disk might fail, and the system would be blamed.
constexpr std::uint64_t kAvailableKibMin = 40'000;

void nap(Duration length) {
  const timespec time{length.ns() / 1'000'000'000, length.ns() % 1'000'000'000};
  ::nanosleep(&time, nullptr);
}

void seed_kernel(Rng rng) {
  struct {
    int bits = 256;
    int bytes = 32;
    std::array<std::uint64_t, 4> words;
  } pool{.words = {rng.next(), rng.next(), rng.next(), rng.next()}};
  const os::Fd random(::open("/dev/urandom", O_WRONLY | O_CLOEXEC));
  ORDEAL_CHECK(::ioctl(random.get(), RNDADDENTROPY, &pool) == 0 && ::ioctl(random.get(), RNDRESEEDCRNG) == 0);
}

void set_real_time(int flags) {
  const sched_param highest{99};
  ORDEAL_CHECK(::sched_setscheduler(0, SCHED_FIFO | flags, &highest) == 0);
}

bool is_memory_full() {
  const Result<std::string> text = os::read_file("/proc/meminfo");
  const std::vector<std::string_view> words =
      split_at(text.ok() ? std::string_view(*text).substr(0, 120) : "", " \n");
  const auto name = std::ranges::find(words, "MemAvailable:");
  return words.end() - name > 1 && to_number<std::uint64_t>(name[1]).value_or(UINT64_MAX) < kAvailableKibMin;
}

/// One processor runs a thread until it blocks, which hides every race. So the time slices are short, and
/// change by the seed. Their timer is set only while two threads can run, so an idle guest pays nothing.
class TimeSlices {
 public:
  explicit TimeSlices(Rng rng) : rng_(rng) {
    ORDEAL_CHECK(write("features", "HRTICK"));
    write("min_granularity_ns", "10000");  // Ignored: Linux 6.6 has dropped this setting.
  }
  void vary() {
    const std::int64_t least = std::int64_t{10'000} << rng_.below(8);
    const std::string length = std::to_string(rng_.between(least, 2 * least));
    // The second is its name from Linux 6.6 on.
    if (!write("latency_ns", length)) ORDEAL_CHECK(write("base_slice_ns", length));
  }

 private:
  bool write(const std::string& setting, std::string_view value) {
    os::Fd& file = files_[setting];
    if (!file.open())
      file = os::Fd(::open(("/sys/kernel/debug/sched/" + setting).c_str(), O_WRONLY | O_CLOEXEC));
    return ::pwrite(file.get(), value.data(), value.size(), 0) > 0 ||
           ::write(file.get(), value.data(), value.size()) > 0;
  }

  Rng rng_;
  std::map<std::string, os::Fd> files_;
};

[[noreturn]] void be_controller(const Mail& order, int init, ChildChannel& channel) {
  const int log = ::open(kControllerLog, O_WRONLY | O_CREAT | O_CLOEXEC, 0644);
  ORDEAL_CHECK(log >= 0);
  ::dup2(log, STDERR_FILENO);
  const auto ask = [init](std::int64_t word) {
    ORDEAL_CHECK(::write(init, &word, sizeof word) == sizeof word);
    while (::read(init, &word, sizeof word) != sizeof word) ORDEAL_CHECK(errno == EINTR);
    return static_cast<std::uint64_t>(word);
  };
  const Result<MadePlan> made = make_plan({.plan_file = "/plan.yaml", .text = order.bytes});
  CampaignOptions options;
  if (made.ok()) std::tie(options.plan, options.system) = std::tie(made->plan, made->system);
  options.place = env::find_place(env::kDefaultPlace);
  options.store = kGuestRun.parent_path();
  options.is_brief = true;
  options.check_seconds = milliseconds(order.number).seconds();
  options.take_seed = [ask] { return ask(kWantsSeed); };
  options.before_events = [ask](Duration time) { ask(time.ns()); };
  const Status loaded = made.ok() ? load_system(options) : made.error();
  if (loaded.ok()) be_child(options, channel);
  channel.finished(loaded.error());
  ::_exit(0);
}

class Init {
 public:
  Status run() {
    const os::Fd memory(::open("/dev/mem", O_RDWR | O_CLOEXEC));
    mailbox_ = static_cast<char*>(::mmap(nullptr, env::vm::kMailboxBytes, PROT_READ | PROT_WRITE, MAP_SHARED,
                                         memory.get(), env::vm::kMailboxAddress));
    // The host knows this address, and saves the guest when it executes the code that is put there.
    // NOLINTBEGIN(performance-no-int-to-ptr,clang-analyzer-security.MmapWriteExec)
    save_points_ = static_cast<char*>(::mmap(reinterpret_cast<void*>(env::vm::kSavePoint), 2,
                                             PROT_READ | PROT_WRITE | PROT_EXEC,
                                             MAP_PRIVATE | MAP_ANONYMOUS | MAP_FIXED, -1, 0));
    // NOLINTEND(performance-no-int-to-ptr,clang-analyzer-security.MmapWriteExec)
    if (mailbox_ == MAP_FAILED || save_points_ == MAP_FAILED) return os::path_error("map", "/dev/mem", errno);
    std::memset(save_points_, 0xc3, 2);  // ret
    seed_kernel(Rng(0));
    set_real_time(SCHED_RESET_ON_FORK);
    const Mail order = be_saved(0);
    return order.kind == Mail::Kind::kTest ? test_clock() : supervise(order);
  }

 private:
  /// Gives the first order after the restore.
  Mail be_saved(int snapshot) {
    reinterpret_cast<void (*)()>(save_points_ + snapshot)();
    for (;;) {
      if (std::optional<Mail> order = pass_gate()) return *std::move(order);
    }
  }

  /// Sends all mail, takes the host's files, and gives its order if it has one.
  std::optional<Mail> pass_gate() {
    std::optional<Mail> order;
    for (bool has_more = true; has_more;) {
      const Bytes sent = take_mail(outbox_);
      auto size = static_cast<std::uint32_t>(sent.size());
      std::memcpy(mailbox_, &size, sizeof size);
      sent.copy(mailbox_ + sizeof size, size);
      ring();
      std::memcpy(&size, mailbox_, sizeof size);
      has_more = !outbox_.empty();
      for (Mail& mail : parse_mail({mailbox_ + sizeof size, size})) {
        if (!take_file(mail)) order = std::move(mail);
        has_more = !outbox_.empty() || !order;
      }
    }
    return order;
  }

  void ring() {
#ifdef __x86_64__
    if (!std::exchange(may_ring_, true)) ORDEAL_CHECK(::syscall(SYS_ioperm, env::vm::kGatePort, 1, 1) == 0);
    asm volatile("outb %0, %1; outb %0, %1" : : "a"('.'), "Nd"(env::vm::kGatePort) : "memory");
#else
    ORDEAL_CHECK(may_ring_);
#endif
  }

  static bool take_file(const Mail& mail) {
    std::error_code ignored;  // Ignored: the controller says what its system lacks.
    if (mail.kind == Mail::Kind::kFile) ORDEAL_CHECK(write_piece(mail.name, mail).ok());
    if (mail.kind == Mail::Kind::kFolder || mail.kind == Mail::Kind::kLink)
      std::filesystem::create_directories(mail.kind == Mail::Kind::kLink ? kGuestSystem : mail.name, ignored);
    if (mail.kind == Mail::Kind::kLink) std::filesystem::create_symlink(mail.bytes, mail.name, ignored);
    if (mail.kind == Mail::Kind::kMode) ::chmod(mail.name.c_str(), static_cast<mode_t>(mail.number));
    return mail.kind <= Mail::Kind::kMode;
  }

  /// The host never answers.
  Status end(std::int64_t number, std::string words = "") {
    outbox_.push_back({Mail::Kind::kEnded, number, "", std::move(words)});
    pass_gate();
    return Error{ErrorCode::kInternal, "the host went on after the guest's end"};
  }

  /// An error of one nanosecond in one sleep shows.
  Status test_clock() {
    std::uint64_t hash = 0;
    for (int i = 0; i < 6000; ++i) {
      nap(microseconds(20 + i % 97));
      hash = hash * 31 + static_cast<std::uint64_t>(os::monotonic_now().ns());
    }
    return end(static_cast<std::int64_t>(hash));
  }

  Status supervise(const Mail& order) {
    std::array<int, 2> link{};
    ORDEAL_CHECK(::socketpair(AF_UNIX, SOCK_SEQPACKET | SOCK_CLOEXEC, 0, link.data()) == 0);
    const pid_t controller = ::fork();
    if (controller == 0) be_controller(order, link[1], channel_);
    for (MonotonicTime tick = os::monotonic_now(); ::waitpid(controller, nullptr, WNOHANG) == 0;) {
      pollfd asked{link[0], POLLIN, 0};
      const timespec wait{0, std::max(tick - os::monotonic_now(), Duration()).ns()};
      std::int64_t word = 0;
      std::optional<Mail> wish;
      if (wait.tv_nsec > 0 && ::ppoll(&asked, 1, &wait, nullptr) > 0 &&
          ::read(link[0], &word, sizeof word) > 0) {
        if (word == kWantsSeed) {
          word = take_seed();
        } else {
          if (!origin_) origin_ = os::monotonic_now() - Duration(word);
          wish = tell(Mail::Kind::kEvents, word);
        }
        if (!wish || wish->kind != Mail::Kind::kShell) ORDEAL_CHECK(::write(link[0], &word, sizeof word) > 0);
      } else {
        tick = os::monotonic_now() + kGuestTick;
        wish = on_tick();
      }
      if (wish && wish->kind == Mail::Kind::kShell) return serve_shell(*wish);
      if (wish && wish->kind == Mail::Kind::kInterrupt) ::kill(controller, SIGINT);
    }
    const std::int64_t clock = os::monotonic_now().ns();
    sent_.clear();
    send_files("");
    outbox_.push_back({Mail::Kind::kChannel, 0, "", channel_.take_sent()});
    return end(clock, os::tail(kControllerLog));
  }

  std::int64_t take_seed() {
    const std::int64_t seed = be_saved(1).number;
    Rng rng = Rng(static_cast<std::uint64_t>(seed)).split("guest");
    seed_kernel(rng.split("kernel"));
    slices_.emplace(rng.split("slices"));
    send_files("nodes/");
    // The nodes' timers were set before the seed, and the load would always meet them in the same phase.
    nap(Duration(rng.between(0, milliseconds(100).ns())));
    return seed;
  }

  std::optional<Mail> on_tick() {
    if (++ticks_ % 2 == 0 && is_memory_full()) outbox_.push_back({Mail::Kind::kFull});
    // The notes and the logs of the set-up stay in the snapshot, for each run that starts from it.
    if (!slices_) return pass_gate();
    slices_->vary();
    // So the logs can tell why a guest has died.
    if (ticks_ % 20 == 0) send_files("nodes/");
    if (Bytes sent = channel_.take_sent(); !sent.empty())
      outbox_.push_back({Mail::Kind::kChannel, 0, "", std::move(sent)});
    return tell(Mail::Kind::kTick, origin_ ? (os::monotonic_now() - *origin_).ns() : -1);
  }

  std::optional<Mail> tell(Mail::Kind kind, std::int64_t time) {
    send_file(report::file_names::kHistory);
    outbox_.push_back({kind, time});
    return pass_gate();
  }

  /// What it has gained since it was last sent.
  void send_file(const std::string& name) {
    const bool is_new = !sent_.contains(name);
    auto& [file, offset] = sent_[name];
    if (!file.open()) file = os::Fd(::open((kGuestRun / name).c_str(), O_RDONLY | O_CLOEXEC));
    if (struct stat facts{}; ::fstat(file.get(), &facts) != 0 || (!is_new && facts.st_size <= offset)) return;
    const std::string more = os::read_to_end(file.get());
    post_file(name, offset, more, outbox_);
    offset += std::ssize(more);
  }

  void send_files(std::string_view prefix) {
    for (const report::RunFile& file : report::list_files(kGuestRun / prefix)) {
      const std::string name = std::string(prefix) + file.path;
      // The host has the system's folder, and a replay needs it as it was.
      if (std::error_code ignored;
          !name.starts_with("system/") || !std::filesystem::exists("/" + name, ignored))
        send_file(name);
    }
  }

  Status serve_shell(const Mail& order) {
    const os::Fd terminal(::posix_openpt(O_RDWR | O_NOCTTY | O_NONBLOCK | O_CLOEXEC));
    std::array<char, 64> path{};
    ORDEAL_CHECK(::unlockpt(terminal.get()) == 0 &&
                 ::ptsname_r(terminal.get(), path.data(), path.size()) == 0);
    const os::Fd other_end(::open(path.data(), O_RDWR | O_NOCTTY | O_CLOEXEC));
    const auto size = split_at<std::string>(order.bytes, " ");
    set_real_time(0);
    const Result<pid_t> shell =
        os::spawn({.name = "the shell",
                   .program = env::vm::kShellScript,
                   .command = {"shell", order.name, path.data(), size.at(0), size.at(1)},
                   .tied = true});
    if (!shell.ok()) return shell.error();
    std::string keys;
    for (int status = 0, quiet = 0;;) {
      nap(kShellTick);
      const bool has_ended = ::waitpid(*shell, &status, WNOHANG) != 0;
      std::string output = os::read_to_end(terminal.get());
      termios mode{};
      int unread = 0;
      ::tcgetattr(terminal.get(), &mode);
      ::ioctl(other_end.get(), FIONREAD, &unread);
      // A program that edits lines, such as bash or gdb, takes single keys only while it shows its prompt.
      quiet = output.empty() && keys.empty() && unread == 0 && (mode.c_lflag & ICANON) == 0 ? quiet + 1 : 0;
      outbox_.push_back({Mail::Kind::kOutput, quiet > 1 && !has_ended ? 1 : 0, "", std::move(output)});
      if (has_ended) return end(WIFEXITED(status) ? WEXITSTATUS(status) : 128 + WTERMSIG(status));
      keys += pass_gate().value_or(Mail()).bytes;
      if (!keys.empty()) quiet = 0;
      keys.erase(0, static_cast<std::size_t>(
                        std::max<ssize_t>(::write(terminal.get(), keys.data(), keys.size()), 0)));
    }
  }

  char* mailbox_ = nullptr;
  char* save_points_ = nullptr;
  bool may_ring_ = false;
  std::deque<Mail> outbox_;
  ChildChannel channel_;
  std::optional<TimeSlices> slices_;                             ///< from the seed on
  std::optional<MonotonicTime> origin_;                          ///< of the history's clock
  std::map<std::string, std::pair<os::Fd, std::int64_t>> sent_;  ///< each file, and how much of it
  std::uint64_t ticks_ = 0;
};

}  // namespace

Status be_guest_init() {
  if (::getpid() != 1 || os::variable(env::kGuestVariable).empty())
    return invalid_argument("only the guest of `ordeal run --env vm` runs this command");
  return Init().run();
}

}  // namespace ordeal::campaign
