#include "os/file_call_filter.h"
#include "os/linux_abi.h"

#include <fcntl.h>
#include <linux/audit.h>
#include <linux/filter.h>
#include <sys/ioctl.h>
#include <sys/mman.h>
#include <sys/prctl.h>
#include <sys/syscall.h>
#include <sys/wait.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <cstddef>
#include <cstring>

namespace ordeal::os {
namespace {
namespace filter {

using enum FileCallKind;

/// Linux 5.19. Without it, any signal would free a thread that is being held, and Go sends many.
constexpr unsigned kWaitKillable = 1U << 5U;

#ifdef __x86_64__
constexpr std::uint32_t kArchitecture = AUDIT_ARCH_X86_64;
#else
constexpr std::uint32_t kArchitecture = AUDIT_ARCH_AARCH64;
#endif

constexpr int kNone = FilteredCall::kNone;
/// Of send_byte. The second flag means nothing to a stream, so no program passes these two.
constexpr int kOwnSendFlags = MSG_NOSIGNAL | MSG_CONFIRM;

constexpr std::array kCalls = {
    FilteredCall{SYS_write, kWrite, 0},
    FilteredCall{SYS_pwrite64, kWrite, 0},
    FilteredCall{SYS_writev, kWrite, 0},
    FilteredCall{SYS_pwritev, kWrite, 0},
    FilteredCall{SYS_pwritev2, kWrite, 0},
    FilteredCall{SYS_sendfile, kWrite, 0},
    FilteredCall{SYS_splice, kWrite, 2},
    FilteredCall{SYS_copy_file_range, kWrite, 2},
    FilteredCall{SYS_read, kRead, 0},
    FilteredCall{SYS_pread64, kRead, 0},
    FilteredCall{SYS_readv, kRead, 0},
    FilteredCall{SYS_preadv, kRead, 0},
    FilteredCall{SYS_preadv2, kRead, 0},
    FilteredCall{SYS_sendto, kSend, 0},
    FilteredCall{SYS_sendmsg, kSend, 0},
    FilteredCall{SYS_sendmmsg, kSend, 0},
    FilteredCall{SYS_fsync, kSync, 0},
    FilteredCall{SYS_fdatasync, kSync, 0},
    FilteredCall{SYS_ftruncate, kResize, 0},
    FilteredCall{SYS_fallocate, kResize, 0},
    FilteredCall{SYS_truncate, kResize, kNone, 0},
    FilteredCall{SYS_renameat, kRename, 2, 3},
    FilteredCall{SYS_renameat2, kRename, 2, 3},
    FilteredCall{SYS_unlinkat, kUnlink, 0, 1},
    FilteredCall{SYS_mkdirat, kMkdir, 0, 1},
    FilteredCall{SYS_linkat, kLink, 2, 3},
    FilteredCall{SYS_symlinkat, kSymlink, 1, 2},
    FilteredCall{SYS_openat, kOpen, 0, 1, 2, O_CREAT | O_TRUNC},
    FilteredCall{SYS_openat2, kOpen, 0, 1},
    FilteredCall{SYS_sync, kSyncAll},
    FilteredCall{SYS_syncfs, kSyncAll},
    FilteredCall{SYS_mmap, kMap, 4, kNone, 3, MAP_SHARED},
    FilteredCall{SYS_msync, kSyncMap, kNone, kNone, 2, MS_SYNC},
    FilteredCall{SYS_io_uring_setup, kQueue},
    FilteredCall{SYS_io_setup, kQueue},
    FilteredCall{SYS_statfs, kSpace, kNone, 0},
    FilteredCall{SYS_fstatfs, kSpace, 0},
#ifdef __x86_64__
    FilteredCall{SYS_rename, kRename, kNone, 1},
    FilteredCall{SYS_unlink, kUnlink, kNone, 0},
    FilteredCall{SYS_rmdir, kUnlink, kNone, 0},
    FilteredCall{SYS_mkdir, kMkdir, kNone, 0},
    FilteredCall{SYS_link, kLink, kNone, 1},
    FilteredCall{SYS_symlink, kSymlink, kNone, 1},
    FilteredCall{SYS_creat, kOpen, kNone, 0},
    FilteredCall{SYS_open, kOpen, kNone, 0, 1, O_CREAT | O_TRUNC},
#endif
};

constexpr sock_filter statement(int code, std::size_t value) {
  return {static_cast<std::uint16_t>(code), 0, 0, static_cast<std::uint32_t>(value)};
}

constexpr sock_filter skip_unless(int test, std::uint32_t value, std::uint8_t count) {
  return {static_cast<std::uint16_t>(BPF_JMP | test | BPF_K), 0, count, value};
}

int load(std::string_view wanted) {
  constexpr int kLoad = BPF_LD | BPF_W | BPF_ABS;
  constexpr sock_filter kAllow = statement(BPF_RET | BPF_K, SECCOMP_RET_ALLOW);
  constexpr sock_filter kReport = statement(BPF_RET | BPF_K, SECCOMP_RET_USER_NOTIF);
  std::array<sock_filter, 5 * (kCalls.size() + 1)> code{};
  std::size_t size = 0;
  const auto add = [&](std::initializer_list<sock_filter> steps) {
    for (const sock_filter& step : steps) code[size++] = step;
  };
  add({statement(kLoad, offsetof(seccomp_data, arch)),
       {BPF_JMP | BPF_JEQ | BPF_K, 1, 0, kArchitecture},
       kAllow,
       statement(kLoad, offsetof(seccomp_data, nr))});
  for (const FilteredCall& call : kCalls) {
    if (call.kind == kRead && wanted.find(kFilterReads) == std::string_view::npos) continue;
    if (call.kind == kSend && wanted.find(kFilterSends) == std::string_view::npos) continue;
    if (call.number == SYS_sendmsg) {
      // Whoever loads the filter has yet to send its listener away, so nobody would answer that call.
      add({skip_unless(BPF_JEQ, call.number, 4), statement(kLoad, offsetof(seccomp_data, args) + 16),
           skip_unless(BPF_JEQ, kOwnSendFlags, 1), kAllow, kReport});
      continue;
    }
    if (call.flags == kNone) {
      add({skip_unless(BPF_JEQ, call.number, 1), kReport});
      continue;
    }
    const std::size_t flags = offsetof(seccomp_data, args) + 8 * static_cast<std::size_t>(call.flags);
    add({skip_unless(BPF_JEQ, call.number, 4), statement(kLoad, flags),
         skip_unless(BPF_JSET, call.flags_mask, 1), kReport, kAllow});
  }
  add({kAllow});
  const sock_fprog program{static_cast<std::uint16_t>(size), code.data()};
  return static_cast<int>(::syscall(SYS_seccomp, SECCOMP_SET_MODE_FILTER,
                                    SECCOMP_FILTER_FLAG_NEW_LISTENER | kWaitKillable, &program));
}

/// One byte that may carry a descriptor.
struct Message {
  char byte = 0;
  iovec data{&byte, 1};
  alignas(cmsghdr) std::array<char, CMSG_SPACE(sizeof(int))> control{};
  msghdr header{nullptr, 0, &data, 1, control.data(), control.size(), 0};
};

}  // namespace filter
}  // namespace

const FilteredCall& filtered_call(std::uint32_t number) {
  return *std::ranges::find(filter::kCalls, number, &FilteredCall::number);
}

int load_file_call_filter(std::string_view wanted) {
  const int listener = filter::load(wanted);
  if (listener >= 0 || errno != EACCES) return listener;
  return ::prctl(PR_SET_NO_NEW_PRIVS, 1, 0, 0, 0) == 0 ? filter::load(wanted) : -1;
}

int try_file_call_filter() {
  const pid_t child = ::fork();
  if (child < 0) return errno;
  // Not _exit, in which a sanitizer may make calls that nobody answers.
  if (child == 0) ::syscall(SYS_exit_group, load_file_call_filter(kFilterChanges) >= 0 ? 0 : errno);
  int status = 0;
  while (::waitpid(child, &status, 0) < 0 && errno == EINTR) {
  }
  return WIFEXITED(status) ? WEXITSTATUS(status) : EPERM;
}

std::string explain_filter_error(int error) {
  if (error == EBUSY)
    return "another seccomp listener already watches these processes, and Linux allows only one. WSL 2 has "
           "one if its networkingMode is mirrored";
  if (error == EINVAL || error == ENOSYS) return "it needs seccomp user notification, as of Linux 5.19";
  return std::string("a seccomp filter cannot be loaded: ") + std::strerror(error);
}

void answer_file_call(int listener, std::uint64_t id, std::optional<std::int64_t> result) {
  seccomp_notif_resp answer{id, std::max<std::int64_t>(result.value_or(0), 0),
                            static_cast<std::int32_t>(std::min<std::int64_t>(result.value_or(0), 0)),
                            result ? 0 : static_cast<std::uint32_t>(SECCOMP_USER_NOTIF_FLAG_CONTINUE)};
  // Ignored otherwise: the caller has died.
  while (::ioctl(listener, SECCOMP_IOCTL_NOTIF_SEND, &answer) != 0 && errno == EINTR) {
  }
}

sockaddr_un file_call_address(std::string_view pid_file) {
  sockaddr_un address{AF_UNIX, {}};
  // Its end tells the nodes of two runs on one machine apart.
  constexpr std::size_t kBytesMax = sizeof address.sun_path - 1;
  pid_file.remove_prefix(pid_file.size() - std::min(pid_file.size(), kBytesMax));
  std::ranges::copy(pid_file, address.sun_path + 1);
  return address;
}

bool send_byte(int socket, char byte, int descriptor) {
  filter::Message message;
  message.byte = byte;
  cmsghdr* const rights = CMSG_FIRSTHDR(&message.header);
  rights->cmsg_len = CMSG_LEN(sizeof descriptor);
  rights->cmsg_level = SOL_SOCKET;
  rights->cmsg_type = SCM_RIGHTS;
  std::memcpy(CMSG_DATA(rights), &descriptor, sizeof descriptor);
  if (descriptor < 0) message.header.msg_controllen = 0;
  return ::sendmsg(socket, &message.header, filter::kOwnSendFlags) == 1;
}

std::optional<ReceivedByte> receive_byte(int socket) {
  filter::Message message;
  ssize_t length = -1;
  while ((length = ::recvmsg(socket, &message.header, MSG_CMSG_CLOEXEC)) < 0 && errno == EINTR) {
  }
  if (length != 1) return std::nullopt;
  int descriptor = -1;
  if (const cmsghdr* const rights = CMSG_FIRSTHDR(&message.header))
    std::memcpy(&descriptor, CMSG_DATA(rights), sizeof descriptor);
  return ReceivedByte{message.byte, Fd(descriptor)};
}

}  // namespace ordeal::os
