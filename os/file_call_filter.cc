#include "os/file_call_filter.h"

#include "os/process.h"

#include <fmt/format.h>

#include <fcntl.h>
#include <linux/audit.h>
#include <linux/filter.h>
#include <linux/seccomp.h>
#include <sys/ioctl.h>
#include <sys/prctl.h>
#include <sys/socket.h>
#include <sys/syscall.h>
#include <sys/uio.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <climits>
#include <cstddef>
#include <cstring>
#include <filesystem>

namespace ordeal::os {
namespace {

/// Linux 5.19. Without it, any signal would free a thread that is being held, and Go sends many.
constexpr unsigned kWaitKillable = 1U << 5U;
/// Linux 6.6: the listener runs on the caller's processor, which halves the cost of a call.
constexpr unsigned kSetListenerFlags = _IOW('!', 4, std::uint64_t);

#ifdef __x86_64__
constexpr std::uint32_t kArchitecture = AUDIT_ARCH_X86_64;
#else
constexpr std::uint32_t kArchitecture = AUDIT_ARCH_AARCH64;
#endif

constexpr int kNoArgument = -1;

/// The numbers are places among the call's arguments.
struct FilteredCall {
  std::uint32_t number;
  std::string_view name;
  int descriptor;  ///< of the file, or of the folder if there is a path
  int path = kNoArgument;
  int open_flags = kNoArgument;
};

constexpr std::array kFilteredCalls = {
    FilteredCall{SYS_write, "write", 0},
    FilteredCall{SYS_pwrite64, "write", 0},
    FilteredCall{SYS_writev, "write", 0},
    FilteredCall{SYS_pwritev, "write", 0},
    FilteredCall{SYS_pwritev2, "write", 0},
    FilteredCall{SYS_fsync, "sync", 0},
    FilteredCall{SYS_fdatasync, "sync", 0},
    FilteredCall{SYS_ftruncate, "resize", 0},
    FilteredCall{SYS_fallocate, "resize", 0},
    FilteredCall{SYS_truncate, "resize", kNoArgument, 0},
    FilteredCall{SYS_renameat, "rename", 2, 3},
    FilteredCall{SYS_renameat2, "rename", 2, 3},
    FilteredCall{SYS_unlinkat, "unlink", 0, 1},
    FilteredCall{SYS_mkdirat, "mkdir", 0, 1},
    FilteredCall{SYS_linkat, "create", 2, 3},
    FilteredCall{SYS_openat, "create", 0, 1, 2},
#ifdef __x86_64__
    FilteredCall{SYS_rename, "rename", kNoArgument, 1},
    FilteredCall{SYS_unlink, "unlink", kNoArgument, 0},
    FilteredCall{SYS_rmdir, "unlink", kNoArgument, 0},
    FilteredCall{SYS_mkdir, "mkdir", kNoArgument, 0},
    FilteredCall{SYS_link, "create", kNoArgument, 1},
    FilteredCall{SYS_creat, "create", kNoArgument, 0},
    FilteredCall{SYS_open, "create", kNoArgument, 0, 1},
#endif
};

constexpr sock_filter statement(int code, std::size_t value) {
  return {static_cast<std::uint16_t>(code), 0, 0, static_cast<std::uint32_t>(value)};
}

constexpr sock_filter skip_unless(int test, std::uint32_t value, std::uint8_t count) {
  return {static_cast<std::uint16_t>(BPF_JMP | test | BPF_K), 0, count, value};
}

/// Gives the listener, or -1 with errno set.
int load_filter() {
  constexpr int kLoad = BPF_LD | BPF_W | BPF_ABS;
  constexpr sock_filter kAllow = statement(BPF_RET | BPF_K, SECCOMP_RET_ALLOW);
  constexpr sock_filter kReport = statement(BPF_RET | BPF_K, SECCOMP_RET_USER_NOTIF);
  std::array<sock_filter, 5 * (kFilteredCalls.size() + 1)> code{};
  std::size_t size = 0;
  const auto add = [&](std::initializer_list<sock_filter> steps) {
    for (const sock_filter& step : steps) code[size++] = step;
  };
  add({statement(kLoad, offsetof(seccomp_data, arch)),
       {BPF_JMP | BPF_JEQ | BPF_K, 1, 0, kArchitecture},
       kAllow,
       statement(kLoad, offsetof(seccomp_data, nr))});
  for (const FilteredCall& call : kFilteredCalls) {
    if (call.open_flags == kNoArgument) {
      add({skip_unless(BPF_JEQ, call.number, 1), kReport});
      continue;
    }
    const std::size_t flags = offsetof(seccomp_data, args) + 8 * static_cast<std::size_t>(call.open_flags);
    add({skip_unless(BPF_JEQ, call.number, 4), statement(kLoad, flags),
         skip_unless(BPF_JSET, O_CREAT | O_TRUNC, 1), kReport, kAllow});
  }
  add({kAllow});
  const sock_fprog program{static_cast<std::uint16_t>(size), code.data()};
  return static_cast<int>(::syscall(SYS_seccomp, SECCOMP_SET_MODE_FILTER,
                                    SECCOMP_FILTER_FLAG_NEW_LISTENER | kWaitKillable, &program));
}

/// One byte that carries a descriptor.
struct DescriptorMessage {
  char byte = 0;
  iovec data{&byte, 1};
  alignas(cmsghdr) std::array<char, CMSG_SPACE(sizeof(int))> control{};
  msghdr header{nullptr, 0, &data, 1, control.data(), control.size(), 0};
};

std::string path_of_descriptor(pid_t thread, int descriptor) {
  const std::string link = descriptor == AT_FDCWD ? fmt::format("/proc/{}/cwd", thread)
                                                  : fmt::format("/proc/{}/fd/{}", thread, descriptor);
  std::array<char, PATH_MAX> buffer;
  const ssize_t length = ::readlink(link.c_str(), buffer.data(), buffer.size());
  if (length <= 0 || buffer[0] != '/') return {};
  const std::string_view path(buffer.data(), static_cast<std::size_t>(length));
  return std::string(path.ends_with(" (deleted)") ? "" : path);
}

std::string text_in_process(pid_t thread, std::uint64_t address) {
  constexpr std::size_t kPageBytes = 4096;
  std::array<char, 2 * kPageBytes> buffer{};
  const iovec here{buffer.data(), buffer.size() - 1};
  // Page by page, because the next one may not be mapped.
  const std::size_t first = kPageBytes - address % kPageBytes;
  // NOLINTNEXTLINE(performance-no-int-to-ptr): an address in another process
  char* const start = reinterpret_cast<char*>(address);
  const std::array there = {iovec{start, first}, iovec{start + first, kPageBytes}};
  return ::process_vm_readv(thread, &here, 1, there.data(), there.size(), 0) > 0 ? buffer.data() : "";
}

std::string path_of_call(const FilteredCall& call, const seccomp_notif& seen) {
  const auto thread = static_cast<pid_t>(seen.pid);
  const int descriptor =
      call.descriptor == kNoArgument ? AT_FDCWD : static_cast<int>(seen.data.args[call.descriptor]);
  if (call.path == kNoArgument) return path_of_descriptor(thread, descriptor);
  std::filesystem::path path = text_in_process(thread, seen.data.args[call.path]);
  if (path.empty()) return {};
  if (path.is_relative()) path = path_of_descriptor(thread, descriptor) / path;
  if (!path.has_filename()) path = path.parent_path();
  // Descriptors are named without symbolic links, and both names of a file must agree.
  std::error_code ignored;
  return path.is_absolute() ? std::filesystem::weakly_canonical(path.parent_path(), ignored) / path.filename()
                            : "";
}

}  // namespace

Status check_file_call_filter() {
  const pid_t child = ::fork();
  if (child == 0) ::_exit(::prctl(PR_SET_NO_NEW_PRIVS, 1, 0, 0, 0) == 0 && load_filter() >= 0 ? 0 : 1);
  if (child > 0 && wait_for_child(child) == 0) return {};
  return Error{ErrorCode::kUnsupported, "it needs seccomp user notification, as of Linux 5.19"};
}

bool install_file_call_filter(int socket) {
  const int listener = load_filter();
  if (listener < 0) return false;
  DescriptorMessage message;
  cmsghdr* const rights = CMSG_FIRSTHDR(&message.header);
  rights->cmsg_len = CMSG_LEN(sizeof listener);
  rights->cmsg_level = SOL_SOCKET;
  rights->cmsg_type = SCM_RIGHTS;
  std::memcpy(CMSG_DATA(rights), &listener, sizeof listener);
  const bool sent = ::sendmsg(socket, &message.header, MSG_NOSIGNAL) == 1;
  ::close(listener);
  return sent;
}

Result<FileCallListener> FileCallListener::receive(int socket) {
  DescriptorMessage message;
  ssize_t length = -1;
  while ((length = ::recvmsg(socket, &message.header, MSG_CMSG_CLOEXEC)) < 0 && errno == EINTR) {
  }
  const cmsghdr* const rights = length == 1 ? CMSG_FIRSTHDR(&message.header) : nullptr;
  if (rights == nullptr)
    return Error{ErrorCode::kUnsupported, "cannot filter the file calls of a node. Run `ordeal doctor`"};
  int listener = -1;
  std::memcpy(&listener, CMSG_DATA(rights), sizeof listener);
  // Ignored: an older kernel is only slower.
  ::ioctl(listener, kSetListenerFlags, 1UL);
  return FileCallListener(Fd(listener));
}

std::optional<TrappedCall> FileCallListener::next() const {
  seccomp_notif seen{};
  if (::ioctl(listener_.get(), SECCOMP_IOCTL_NOTIF_RECV, &seen) != 0) return std::nullopt;
  const auto* const call =
      std::ranges::find(kFilteredCalls, static_cast<std::uint32_t>(seen.data.nr), &FilteredCall::number);
  std::string path = path_of_call(*call, seen);
  // Many programs pass O_CREAT whenever they open a file.
  if (call->open_flags != kNoArgument && (seen.data.args[call->open_flags] & O_TRUNC) == 0 &&
      ::access(path.c_str(), F_OK) == 0)
    path.clear();
  return TrappedCall{seen.id, static_cast<pid_t>(seen.pid), call->name, std::move(path)};
}

void FileCallListener::resume(std::uint64_t id) const {
  seccomp_notif_resp answer{id, 0, 0, SECCOMP_USER_NOTIF_FLAG_CONTINUE};
  // Ignored otherwise: the caller has died.
  while (::ioctl(listener_.get(), SECCOMP_IOCTL_NOTIF_SEND, &answer) != 0 && errno == EINTR) {
  }
}

}  // namespace ordeal::os
