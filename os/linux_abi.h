#pragma once
// The parts of the kernel's interface that are newer than the headers of glibc 2.28, which the portable
// archive is built with. The kernel that runs the program decides whether they work. All are the same on
// x86-64 and arm64.

#include <linux/seccomp.h>
#include <sys/ioctl.h>
#include <sys/ptrace.h>
#include <sys/syscall.h>

#include <cstdint>

#ifndef SYS_pidfd_open
#define SYS_pidfd_open 434
#endif
#ifndef SYS_pidfd_getfd
#define SYS_pidfd_getfd 438
#endif

#ifndef SECCOMP_RET_USER_NOTIF
#define SECCOMP_RET_USER_NOTIF 0x7fc00000U
#define SECCOMP_FILTER_FLAG_NEW_LISTENER 8UL
#define SECCOMP_USER_NOTIF_FLAG_CONTINUE 1UL
#define SECCOMP_IOCTL_NOTIF_RECV _IOWR('!', 0, seccomp_notif)
#define SECCOMP_IOCTL_NOTIF_SEND _IOWR('!', 1, seccomp_notif_resp)
#define SECCOMP_IOCTL_NOTIF_ID_VALID _IOW('!', 2, __u64)

struct seccomp_notif {
  __u64 id;
  __u32 pid, flags;
  seccomp_data data;
};

struct seccomp_notif_resp {
  __u64 id;
  __s64 val;
  __s32 error;
  __u32 flags;
};
#endif
static_assert(SECCOMP_IOCTL_NOTIF_RECV == 0xc0502100 && SECCOMP_IOCTL_NOTIF_SEND == 0xc0182101);

#ifndef PTRACE_GET_SYSCALL_INFO
#define PTRACE_GET_SYSCALL_INFO static_cast<__ptrace_request>(0x420e)
#define PTRACE_SYSCALL_INFO_ENTRY 1

/// As far as the entry into a call fills it.
struct __ptrace_syscall_info {
  std::uint8_t op;
  std::uint32_t arch;
  std::uint64_t instruction_pointer, stack_pointer;
  struct {
    std::uint64_t nr, args[6];
  } entry;
};
#endif
