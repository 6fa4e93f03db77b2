#include "controller/env/vm/qemu.h"

#include "common/byte_text.h"
#include "common/check.h"
#include "common/text_parts.h"
#include "common/time.h"
#include "controller/env/vm/layout.h"
#include "os/files.h"
#include "os/json.h"
#include "os/process.h"

#include <fcntl.h>
#include <fmt/format.h>
#include <poll.h>
#include <sys/ioctl.h>
#include <sys/mman.h>
#include <sys/socket.h>
#include <sys/wait.h>

#include <array>
#include <cerrno>
#include <csignal>
#include <ctime>
#include <numeric>

namespace ordeal::env::vm {
namespace {

namespace fs = std::filesystem;

constexpr const char* kMemoryFile = "memory";
constexpr const char* kDevicesFile = "devices";
/// Seconds between two gates. A busy machine reaches neither limit, because it gives QEMU some time, but
/// little.
constexpr int kIdleSecondsMax = 30;
constexpr int kProcessorSecondsMax = 180;

std::string path_of(const os::Fd& file) {
  return fmt::format("/proc/self/fd/{}", file.get());
}

/// The descriptors are QEMU's ends. It works in the cache folder, where no path has a comma to escape.
std::vector<std::string> qemu_command(const QemuOptions& options, int monitor, int debugger,
                                      const os::Fd& mailbox, const os::Fd& console) {
  const std::string image = options.image.filename();
  std::error_code ignored;  // Ignored: QEMU names a file that is missing.
  const std::uint64_t root_bytes = fs::file_size(options.image / kRootFile, ignored);
  // Recording locks QEMU's two threads together. Without it, idle time is skipped at moments that differ by
  // nanoseconds. That is a side effect, so each build of QEMU is tested for it.
  std::vector<std::string> command = split_at<std::string>(
      fmt::format(
          "{} -accel tcg,tb-size=512 -icount shift=0,sleep=off,rr=record,rrfile=/dev/null -smp 1 -cpu "
          "Nehalem -seed 1 "
          "-rtc base=2026-01-01T00:00:00,clock=vm -nodefaults -no-user-config -nic none -display none "
          "-no-reboot -S "
          "-machine pc,suppress-vmdesc=on,nvdimm=on,hpet=off,smm=off,i8042=off,memory-backend=ram "
          "-m {}M,slots=2,maxmem=256G -global migration.send-configuration=off "
          "-object memory-backend-file,id=ram,size={}M,mem-path={}/{},share={} "
          "-object memory-backend-file,id=box,size={},mem-path={},share=on -device nvdimm,memdev=box,addr={} "
          "-object memory-backend-file,id=root,size={},mem-path={}/{},share=on,readonly=on "
          "-device nvdimm,memdev=root,unarmed=on,addr={} -kernel {}/{} -initrd {}/{} "
          "-chardev file,id=console,path={},append=on -serial chardev:console "
          "-chardev stdio,id=gate -device isa-debugcon,iobase={},chardev=gate "
          "-chardev socket,id=monitor,fd={} -mon monitor,mode=control -chardev socket,id=gdb,fd={} -gdb "
          "chardev:gdb {}",
          kQemuProgram, options.memory_mib, options.memory_mib,
          (options.save.empty() ? options.restore : options.save).filename().string(), kMemoryFile,
          options.save.empty() ? "off" : "on", kMailboxBytes, path_of(mailbox), kMailboxAddress, root_bytes,
          image, kRootFile, kImageAddress, image, kKernelFile, image, kInitrdFile, path_of(console),
          kGatePort, monitor, debugger, options.restore.empty() ? "" : "-incoming defer"),
      " ");
  // With random addresses, QEMU would translate each program anew at each start. The timer of the APIC
  // would be calibrated by a loop that takes QEMU longer than all the rest of the boot.
  command.insert(
      command.end(),
      {"-append",
       fmt::format("console=ttyS0 quiet panic=-1 reboot=t nolapic_timer sysctl.vm.panic_on_oom=1 nokaslr "
                   "norandmaps nowatchdog noautogroup "
                   "no_timer_check tsc=reliable tsc_early_khz=1000000 cryptomgr.notests mitigations=off "
                   "init_on_alloc=0 "
                   "audit=0 lsm=capability iomem=relaxed memmap={}!{}",
                   root_bytes, kImageAddress)});
  return command;
}

/// Without the stack of a panic, which is always that of the first process's exit.
std::string last_words(const os::Fd& console) {
  const std::string text = replace_all(os::tail(path_of(console), 60), "\r", "");
  return printable(text.substr(0, text.find("Call Trace:")));
}

Duration processor_time(pid_t process) {
  clockid_t clock = 0;
  timespec time{};
  if (::clock_getcpuclockid(process, &clock) == 0) ::clock_gettime(clock, &time);
  return seconds(time.tv_sec) + Duration(time.tv_nsec);
}

}  // namespace

Result<std::string> describe_qemu() {
  const Result<std::string> version = run_tool({kQemuProgram, "--version"});
  const Result<std::string> hash =
      version.ok() ? hash_file(os::find_program(kQemuProgram).value_or("")) : version;
  return hash.ok() ? fmt::format("{}, {}", version->substr(0, version->find('\n')), *hash) : hash;
}

Status Qemu::run(const QemuOptions& options, const Gate& gate, const std::function<bool()>& gives_up) {
  if (!options.save.empty() && !options.restore.empty()) {
    const Result<std::string> copied =
        run_tool({"cp", "--sparse=always", options.restore / kMemoryFile, options.save});
    if (!copied.ok()) return copied.error();
  }
  Qemu qemu(options, gives_up);
  Status status = qemu.start();
  if (status.ok()) status = qemu.ask("qmp_capabilities");
  // On a busy machine a drift is so rare that the test of the clock can miss it.
  if (status.ok()) status = qemu.ask("query-replay");
  if (status.ok() && !options.restore.empty()) {
    status = qemu.ask("migrate-set-capabilities",
                      R"({"capabilities": [{"capability": "events", "state": true}]})");
    const std::string source =
        fmt::format(R"({{"uri": "exec:cat {}/{}"}})", options.restore.filename().string(), kDevicesFile);
    if (status.ok()) status = qemu.ask("migrate-incoming", source, "completed");
  }
  if (status.ok() && !options.save.empty()) status = qemu.set_breakpoint();
  if (status.ok()) status = qemu.ask("cont", "{}", "");
  return status.ok() ? qemu.converse(gate) : status;
}

Qemu::~Qemu() {
  if (pid_ > 0 && ::kill(pid_, SIGKILL) == 0) os::wait_for_child(pid_);
}

Status Qemu::start() {
  std::array<int, 6> ends{-1, -1, -1, -1, -1, -1};
  // A pipe of one packet has room for the gate's first byte, and not for its second.
  const bool made = ::socketpair(AF_UNIX, SOCK_STREAM, 0, ends.data()) == 0 &&
                    ::socketpair(AF_UNIX, SOCK_STREAM, 0, &ends[2]) == 0 &&
                    ::pipe2(&ends[4], O_DIRECT | O_CLOEXEC) == 0 && ::fcntl(ends[4], F_SETPIPE_SZ, 1) > 0;
  const std::array theirs{os::Fd(ends[1]), os::Fd(ends[3]), os::Fd(ends[5]),
                          os::Fd(::open("/dev/null", O_RDONLY | O_CLOEXEC))};
  monitor_ = os::Fd(ends[0]);
  debugger_ = os::Fd(ends[2]);
  gate_ = os::Fd(ends[4]);
  mailbox_ = os::Fd(::memfd_create("mailbox", 0));
  console_ = os::Fd(::memfd_create("console", 0));
  if (!made || ::ftruncate(mailbox_.get(), kMailboxBytes) != 0 ||
      ::fcntl(console_.get(), F_SETFL, O_APPEND) != 0)
    return os::path_error("start", kQemuProgram, errno);
  const Result<pid_t> pid =
      os::spawn({.name = kQemuProgram,
                 .program = fs::absolute(os::find_program(kQemuProgram).value_or(kQemuProgram)),
                 .command = qemu_command(options_, ends[1], ends[3], mailbox_, console_),
                 .input = theirs[3].get(),
                 .output = ends[5],
                 .errors = console_.get(),
                 .signals = os::Signals::kResetAll,
                 .tied = true,
                 .folder = cache_folder()});
  if (!pid.ok()) return pid.error();
  pid_ = *pid;
  const Result<std::string> greeting = read_monitor();
  // QEMU would poll the full pipe, which it has made non-blocking.
  ::fcntl(ends[5], F_SETFL, O_DIRECT);
  return greeting.ok() ? Status() : greeting.error();
}

Result<int> Qemu::wait_for(const std::vector<int>& descriptors) {
  std::vector<pollfd> polled;
  polled.reserve(descriptors.size());
  for (const int descriptor : descriptors) polled.push_back({descriptor, POLLIN, 0});
  const Duration began = processor_time(pid_);
  Duration used = began;
  for (int idle = 0; idle < kIdleSecondsMax && used - began < seconds(kProcessorSecondsMax);) {
    if (gives_up_()) return Error{ErrorCode::kUnavailable, "interrupted"};
    if (::poll(polled.data(), polled.size(), 1000) > 0)
      return std::ranges::find_if(polled, [](const pollfd& each) { return each.revents != 0; })->fd;
    const Duration before = std::exchange(used, processor_time(pid_));
    idle = used == before ? idle + 1 : 0;
  }
  return Error{
      ErrorCode::kInternal,
      fmt::format("the guest hangs, so it was ended. The end of its console:\n{}", last_words(console_))};
}

Error Qemu::ended() {
  const int status = os::wait_for_child(std::exchange(pid_, -1));
  const Result<std::string> console = os::read_file(path_of(console_));
  if (console.ok() && console->find("Out of memory") != std::string::npos)
    return out_of_memory(options_.memory_mib);
  if (WIFSIGNALED(status))
    return {ErrorCode::kInternal,
            fmt::format("the guest was killed by signal {}{}", WTERMSIG(status),
                        WTERMSIG(status) == SIGBUS
                            ? fmt::format(". Is the disk of {} full?", cache_folder().string())
                            : ". If nobody did that, see whether this machine has run out of memory")};
  return {ErrorCode::kInternal,
          fmt::format("the guest ended before its run. The end of its console:\n{}", last_words(console_))};
}

Result<std::string> Qemu::read_monitor() {
  std::string line;
  for (char byte = 0; byte != '\n'; line += byte) {
    if (const Result<int> ready = wait_for({monitor_.get()}); !ready.ok()) return ready.error();
    if (::read(monitor_.get(), &byte, 1) != 1) return ended();
  }
  const boost::json::value message = os::read_json(line);
  if (const std::string error = os::text_at(message, "/error/desc"); !error.empty())
    return Error{ErrorCode::kUnsupported, fmt::format("QEMU refused a command: {}. Use QEMU 7.2", error)};
  if (os::text_at(message, "/return/mode") == "none")
    return Error{ErrorCode::kUnsupported,
                 "the self-test failed: QEMU does not record, so its clock would drift. Use Debian 12's "
                 "QEMU, without a wrapper"};
  const std::string event = os::text_at(message, "/event");
  return event == "MIGRATION" ? os::text_at(message, "/data/status") : event.empty() ? "return" : event;
}

Status Qemu::ask(const std::string& command, const std::string& arguments, std::string_view until) {
  const std::string line = fmt::format(R"({{"execute": "{}", "arguments": {}}})"
                                       "\n",
                                       command, arguments);
  if (::send(monitor_.get(), line.data(), line.size(), MSG_NOSIGNAL) != std::ssize(line)) return ended();
  for (Result<std::string> heard = std::string(); *heard != until;) {
    if (heard = read_monitor(); !heard.ok()) return heard.error();
  }
  return {};
}

/// When the guest stops itself through a device, QEMU's main thread races its processor, and may or may not
/// skip to the next timer. At a breakpoint it always does.
Status Qemu::set_breakpoint() {
  const std::string text = fmt::format("Z0,{:x},1", kSavePoint + (options_.restore.empty() ? 0 : 1));
  const std::string packet =
      fmt::format("${}#{:02x}", text, std::accumulate(text.begin(), text.end(), 0) % 256);
  ::send(debugger_.get(), packet.data(), packet.size(), MSG_NOSIGNAL);
  for (std::string answer; !answer.ends_with("$OK#9a");) {
    if (const Result<int> ready = wait_for({debugger_.get()}); !ready.ok()) return ready.error();
    if (::read(debugger_.get(), &answer.append(1, 0).back(), 1) != 1) return ended();
  }
  return {};
}

/// The mailbox holds a length of four bytes, and as many bytes.
Status Qemu::converse(const Gate& gate) {
  for (;;) {
    const Result<int> ready = wait_for({monitor_.get(), gate_.get()});
    const Result<std::string> heard = !ready.ok()                ? ready.error()
                                      : *ready == monitor_.get() ? read_monitor()
                                                                 : std::string();
    if (!heard.ok()) return heard.error();
    // `migrate` aborts QEMU while it records. This command needs no Xen.
    if (*heard == "STOP")
      return ask("xen-save-devices-state", fmt::format(R"({{"filename": "{}/{}", "live": false}})",
                                                       options_.save.filename().string(), kDevicesFile));
    if (!heard->empty()) continue;
    std::uint32_t size = 0;
    if (::pread(mailbox_.get(), &size, sizeof size, 0) != sizeof size) return ended();
    std::string mail(std::min<std::uint64_t>(size, kMailboxBytes - sizeof size), '\0');
    if (int waiting = 0; ::ioctl(gate_.get(), FIONREAD, &waiting) != 0 || waiting == 0 ||
                         ::pread(mailbox_.get(), mail.data(), mail.size(), sizeof size) != std::ssize(mail))
      return ended();
    Result<std::optional<std::string>> answer = gate(mail);
    if (!answer.ok() || !*answer) return answer.ok() ? Status() : answer.error();
    size = static_cast<std::uint32_t>((*answer)->size());
    ORDEAL_CHECK(size + sizeof size <= kMailboxBytes);
    (*answer)->insert(0, reinterpret_cast<const char*>(&size), sizeof size);
    if (::pwrite(mailbox_.get(), (*answer)->data(), (*answer)->size(), 0) != std::ssize(**answer))
      return os::path_error("write", "the guest's mailbox", errno);
    for (char byte = 0, read = 0; read < 2; ++read) {
      if (const Result<int> passed = wait_for({gate_.get()}); !passed.ok()) return passed.error();
      if (::read(gate_.get(), &byte, 1) != 1) return ended();
    }
  }
}

Error out_of_memory(std::uint32_t memory_mib) {
  return {ErrorCode::kResourceExhausted,
          fmt::format("the guest has filled its {} MiB of memory, which also holds its disk. Raise vm.memory "
                      "in system.yaml, or shorten the run",
                      memory_mib)};
}

}  // namespace ordeal::env::vm
