#include "controller/campaign/guest/machine.h"

#include "common/byte_text.h"
#include "common/text_parts.h"
#include "controller/campaign/child_channel.h"
#include "controller/campaign/interrupt.h"
#include "controller/campaign/private_run.h"
#include "controller/env/vm/qemu.h"
#include "controller/store/live.h"
#include "controller/store/store.h"
#include "os/clocks.h"

#include <fmt/format.h>

#include <set>

namespace ordeal::campaign {
namespace {

namespace fs = std::filesystem;
namespace vm = env::vm;

constexpr vm::CacheKind kBootedGuests{"booted", 4};
constexpr vm::CacheKind kStartedGuests{"started", 6};
constexpr vm::CacheKind kTestedQemus{"tested", 16};
constexpr int kSelfTestRuns = 3;
/// Of virtual time, beyond that of the checkers. A controller tells its progress several times a second.
constexpr Duration kSilenceMax = seconds(600);

/// The guest's controller names the guest's paths, and its live.json stays there.
class HostObserver final : public ForwardingObserver {
 public:
  HostObserver(Observer& next, fs::path run) : ForwardingObserver(next), run_(std::move(run)) {}

  void started(const report::RunInfo& /*info*/, const fs::path& directory) override { in_guest_ = directory; }
  void note(NoteKind kind, const std::string& text) override {
    ForwardingObserver::note(kind, with_host_paths(text));
  }
  void progress(const RunProgress& progress) override {
    // Ignored: only `ordeal serve` reads it.
    static_cast<void>(report::write_live(run_, progress).ok());
    ForwardingObserver::progress(progress);
  }
  [[nodiscard]] std::string with_host_paths(const std::string& text) const {
    return in_guest_.empty() ? text : replace_all(text, in_guest_, run_.string());
  }

 private:
  fs::path run_;
  std::string in_guest_;
};

class Machine {
 public:
  Machine(Recording& recording, const GuestPlay& play, Observer& observer)
      : recording_(recording),
        play_(play),
        observer_(observer, play.output),
        boot_key_(vm::short_hash(
            fmt::format("{} {} {}", recording.qemu, play.image.hash, recording.needs.memory_mib))) {}

  Result<GuestEnding> play() {
    const Result<vm::CacheEntry> tested = vm::find_or_make_entry(
        kTestedQemus, vm::short_hash(recording_.qemu), [&](const fs::path&) { return test_qemu(); });
    const Result<vm::CacheEntry> started = tested.ok() ? start() : tested;
    if (!started.ok()) return started.error();
    has_seed_ = true;
    gates_ = heard_at_ = 0;
    const Status ran =
        run(started->folder, {}, {{Mail::Kind::kSeed, static_cast<std::int64_t>(recording_.seed)}});
    report::remove_live(play_.output);
    if (!ran.ok()) return ran.error();
    if (has_stopped_) return GuestEnding{std::nullopt, 0, ending_ ? static_cast<int>(ending_->number) : 0};
    recording_.ended_at = Duration(ending_->number);
    if (!channel_.outcome() || !channel_.outcome()->ok()) return failure();
    return GuestEnding{**channel_.outcome(), channel_.events()};
  }

 private:
  Result<vm::CacheEntry> boot() {
    return vm::find_or_make_entry(kBootedGuests, boot_key_, [&](const fs::path& folder) {
      observer_.note(NoteKind::kSetup, "booting the guest");
      return run({}, folder, {});
    });
  }

  Status test_qemu() {
    const Result<vm::CacheEntry> booted = boot();
    if (!booted.ok()) return booted.error();
    observer_.note(NoteKind::kSetup, "testing whether this QEMU repeats exactly");
    std::set<std::int64_t> hashes;
    for (int i = 0; i < kSelfTestRuns; ++i) {
      if (Status ran = run(booted->folder, {}, {{Mail::Kind::kTest}}); !ran.ok()) return ran;
      hashes.insert(ending_->number);
    }
    if (hashes.size() == 1) return {};
    return Error{
        ErrorCode::kUnsupported,
        fmt::format(
            "the self-test failed: {} equal runs had {} different clocks, so no replay would be exact. "
            "Use Debian 12's QEMU in place of {}",
            kSelfTestRuns, hashes.size(), recording_.qemu)};
  }

  Result<vm::CacheEntry> start() {
    const Result<std::deque<Mail>> mail = set_up_mail(recording_, play_.system);
    if (!mail.ok()) return mail.error();
    std::string key = boot_key_;
    for (std::deque<Mail> rest = *mail; !rest.empty();) key = vm::short_hash(key.append(take_mail(rest)));
    return vm::find_or_make_entry(kStartedGuests, key, [&](const fs::path& folder) -> Status {
      const Result<vm::CacheEntry> booted = boot();
      if (!booted.ok()) return booted.error();
      observer_.note(NoteKind::kSetup, "starting the cluster in the guest");
      Status ran = run(booted->folder, folder, *mail);
      if (!ran.ok() || !ending_) return ran;
      Error error = failure();
      if (!recording_.system_files.empty())
        error.message +=
            "\nThe guest has the stored copy of the system's folder, and the packages of the programs that "
            "system.yaml names. Add a further program to `needs`, and other files to `vm.paths`";
      return error;
    });
  }

  Error failure() {
    if (!channel_.outcome())
      return {ErrorCode::kInternal,
              "the run in the guest ended before it had a verdict: " + printable(ending_->bytes)};
    return {channel_.outcome()->error().code, observer_.with_host_paths(channel_.outcome()->error().message)};
  }

  Status run(const fs::path& restore, const fs::path& save, std::deque<Mail> mail) {
    outbox_ = std::move(mail);
    ending_.reset();
    return vm::Qemu::run(
        {play_.image.entry.folder, recording_.needs.memory_mib, restore, save},
        [&](std::string_view bytes) { return answer(bytes); },
        [&] { return interrupted() && (!has_seed_ || play_.is_replay); });
  }

  Result<std::optional<std::string>> answer(std::string_view bytes) {
    ++gates_;
    for (const Mail& mail : parse_mail(bytes)) {
      if (Status taken = take(mail); !taken.ok()) return taken.error();
    }
    if (ending_ || (has_stopped_ && !has_shell_)) return std::optional<std::string>();
    if (has_seed_ && !has_stopped_) {
      if (kGuestTick * static_cast<std::int64_t>(gates_ - heard_at_) > kSilenceMax + recording_.check_limit)
        return Error{ErrorCode::kInternal, "the run in the guest hangs, so it was ended"};
      if (!play_.is_replay && interrupted() && recording_.interrupted_at == 0)
        recording_.interrupted_at = gates_;
      if (recording_.interrupted_at == gates_) outbox_.push_back({Mail::Kind::kInterrupt});
    }
    return std::optional(take_mail(outbox_));
  }

  Status take(const Mail& mail) {
    switch (mail.kind) {
      case Mail::Kind::kFile:
        return take_file(mail);
      case Mail::Kind::kChannel:
        heard_at_ = gates_;
        channel_.replay(mail.bytes, observer_);
        return {};
      case Mail::Kind::kTick:
      case Mail::Kind::kEvents:
        return stop_if_due(mail);
      case Mail::Kind::kOutput:
        if (const auto keys =
                has_shell_ ? play_.stop->shell->converse(mail.bytes, mail.number != 0) : std::nullopt) {
          outbox_.push_back({Mail::Kind::kInput, 0, "", *keys});
        } else {
          has_shell_ = false;
        }
        return {};
      case Mail::Kind::kFull:
        return vm::out_of_memory(recording_.needs.memory_mib);
      case Mail::Kind::kEnded:
        ending_ = mail;
        return {};
      default:
        return Error{ErrorCode::kInternal, "the guest has sent what only the host may send"};
    }
  }

  /// The system's programs are root in the guest, and the run's copy of their folder may have links.
  Status take_file(const Mail& piece) {
    std::error_code error;
    const fs::path folder = fs::canonical(play_.output, error);
    const fs::path file = fs::weakly_canonical(folder / piece.name, error);
    if (error || !file.string().starts_with((folder / "").string())) return {};
    if (piece.name == report::file_names::kHistory) history_bytes_ = piece.number + std::ssize(piece.bytes);
    return write_piece(file, piece);
  }

  Status stop_if_due(const Mail& gate) {
    if (!play_.stop || Duration(gate.number) < play_.stop->at) return {};
    // A tick may come between an event and its line.
    if (gate.kind == Mail::Kind::kTick && std::cmp_less(history_bytes_, play_.stop->history_bytes)) return {};
    has_stopped_ = true;
    const std::optional<GuestShell>& shell = play_.stop->shell;
    has_shell_ = shell.has_value();
    if (shell && shell->commands) post_file(kGuestCommands, 0, *shell->commands, outbox_);
    if (shell)
      outbox_.push_back(
          {Mail::Kind::kShell, 0, node_name(shell->node), fmt::format("{} {}", shell->rows, shell->columns)});
    return play_.stop->reached();
  }

  Recording& recording_;
  const GuestPlay& play_;
  HostObserver observer_;
  const std::string boot_key_;
  ChildChannel channel_;
  std::deque<Mail> outbox_;
  std::optional<Mail> ending_;  ///< of the latest stage
  bool has_seed_ = false;
  bool has_stopped_ = false;
  bool has_shell_ = false;
  std::uint64_t gates_ = 0;
  std::uint64_t heard_at_ = 0;  ///< the gate of the controller's last message
  std::int64_t history_bytes_ = 0;
};

}  // namespace

Result<GuestEnding> play_guest(Recording& recording, const GuestPlay& play, Observer& observer) {
  return Machine(recording, play, observer).play();
}

}  // namespace ordeal::campaign
