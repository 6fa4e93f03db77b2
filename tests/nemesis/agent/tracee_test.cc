// Code must not be patched while a thread may return into it.

#include "nemesis/agent/trace/tracee.h"

#include <gtest/gtest.h>
#include <signal.h>
#include <sys/wait.h>
#include <ucontext.h>
#include <unistd.h>

#include <array>
#include <cstdint>

namespace ordeal::agent {
namespace {

#if defined(__x86_64__)
std::array<int, 2> address_pipe;

void tell_address_and_wait(int /*signal*/, siginfo_t* /*info*/, void* context) {
  const greg_t address = static_cast<ucontext_t*>(context)->uc_mcontext.gregs[REG_RIP];
  while (write(address_pipe[1], &address, sizeof address) > 0) pause();
}

TEST(Tracee, SeesWhereAHandlerReturnsThatBlocksNoSignal) {
  ASSERT_EQ(pipe(address_pipe.data()), 0);
  const pid_t child = fork();
  ASSERT_GE(child, 0);
  if (child == 0) {
    const stack_t none{nullptr, SS_DISABLE, 0};
    sigaltstack(&none, nullptr);
    struct sigaction action {};
    action.sa_sigaction = tell_address_and_wait;
    action.sa_flags = SA_SIGINFO | SA_NODEFER;
    sigaction(SIGUSR1, &action, nullptr);
    _exit(raise(SIGUSR1));
  }
  close(address_pipe[1]);
  std::uint64_t interrupted = 0;
  EXPECT_GT(read(address_pipe[0], &interrupted, sizeof interrupted), 0);
  sigset_t of_children;
  sigemptyset(&of_children);
  sigaddset(&of_children, SIGCHLD);
  sigprocmask(SIG_BLOCK, &of_children, nullptr);
  Tracee tracee({[](pid_t) { return true; }, [](const SystemCall&) { return CallVerdict(); }});
  const bool is_seized = tracee.seize(child).ok();
  const auto may_patch = [&](std::uint64_t code) {
    return tracee
        .while_still(
            child, [&](std::uint64_t address) { return address == code; }, [] { return Status(); })
        .ok();
  };
  EXPECT_EQ(may_patch(interrupted + 1), is_seized);
  EXPECT_FALSE(may_patch(interrupted));
  kill(child, SIGKILL);
  waitpid(child, nullptr, 0);
  close(address_pipe[0]);
  sigprocmask(SIG_UNBLOCK, &of_children, nullptr);
}
#endif

}  // namespace
}  // namespace ordeal::agent
