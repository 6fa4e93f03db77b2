#include "nemesis/agent/trace/vdso.h"

#include "os/fd.h"

#include <dlfcn.h>
#include <fcntl.h>
#include <fmt/format.h>
#include <link.h>
#include <sys/auxv.h>
#include <unistd.h>

#include <array>
#include <cerrno>
#include <charconv>
#include <cstring>
#include <fstream>
#include <optional>
#include <string>
#include <vector>

#if defined(__x86_64__)
// Each asks the kernel, and adds two errors to what it says of the wall clock. One is what a tracer has put
// into r8 during that call. The other counts until its time is over, and VdsoClock::set writes both of those
// numbers behind the code. Registers are those that a call may
// change. The bits of 0x921 are the clocks of shim::is_wall. The kernel's time() is too short for that code,
// so ours calls clock_gettime, at a distance that find_vdso_time fills in.
asm(R"(
.pushsection .rodata
.balign 8
ordeal_clock_gettime:
  xorl %r8d, %r8d
  movl $228, %eax
  syscall
  testl %eax, %eax
  jne 3f
  cmpl $11, %edi
  ja 3f
  movl $0x921, %ecx
  btl %edi, %ecx
  jnc 3f
  imulq $1000000000, (%rsi), %rax
  addq 8(%rsi), %rax
  cmpq ordeal_clock_gettime_until(%rip), %rax
  jge 2f
  addq ordeal_clock_gettime_error(%rip), %rax
2:
  addq %r8, %rax
  cqto
  movl $1000000000, %ecx
  idivq %rcx
  movq %rax, (%rsi)
  movq %rdx, 8(%rsi)
  xorl %eax, %eax
3:
  ret
.balign 8
ordeal_clock_gettime_error: .quad 0
ordeal_clock_gettime_until: .quad 0
ordeal_clock_gettime_end:

.balign 8
ordeal_gettimeofday:
  xorl %r8d, %r8d
  movl $96, %eax
  syscall
  testl %eax, %eax
  jne 3f
  testq %rdi, %rdi
  je 3f
  imulq $1000000, (%rdi), %rax
  addq 8(%rdi), %rax
  imulq $1000, %rax, %rax
  cmpq ordeal_gettimeofday_until(%rip), %rax
  jge 2f
  addq ordeal_gettimeofday_error(%rip), %rax
2:
  addq %r8, %rax
  cqto
  movl $1000000000, %ecx
  idivq %rcx
  movq %rax, (%rdi)
  movq %rdx, %rax
  xorl %edx, %edx
  movl $1000, %ecx
  divq %rcx
  movq %rax, 8(%rdi)
  xorl %eax, %eax
3:
  ret
.balign 8
ordeal_gettimeofday_error: .quad 0
ordeal_gettimeofday_until: .quad 0
ordeal_gettimeofday_end:

ordeal_time:
  pushq %rdi
  subq $16, %rsp
  xorl %edi, %edi
  movq %rsp, %rsi
  call ordeal_time_called
ordeal_time_called:
  popq %rax
  popq %rdx
  popq %rdi
  testq %rdi, %rdi
  je 1f
  movq %rax, (%rdi)
1:
  ret
ordeal_time_end:
.popsection
)");
extern "C" {
extern const char ordeal_clock_gettime[];
extern const char ordeal_clock_gettime_error[];
extern const char ordeal_clock_gettime_end[];
extern const char ordeal_gettimeofday[];
extern const char ordeal_gettimeofday_error[];
extern const char ordeal_gettimeofday_end[];
extern const char ordeal_time[];
extern const char ordeal_time_called[];
extern const char ordeal_time_end[];
}
#endif

namespace ordeal::agent {
namespace {

/// A function of the vDSO and what takes its place.
struct VdsoFunction {
  std::uint64_t offset = 0;  ///< from the beginning of the vDSO
  std::string ours;          ///< the kernel's code, as long as what replaces it
  std::string replacement;
  std::size_t error = 0;  ///< where in it the two numbers are; its size: it has none
};

Error no_false_clock(std::string why) {
  return {ErrorCode::kUnsupported, std::move(why)};
}

#if defined(__x86_64__)
std::optional<VdsoFunction> find_vdso_function(const char* name, const char* begin, const char* error,
                                               const char* end) {
  static void* const library = dlopen("linux-vdso.so.1", RTLD_LAZY | RTLD_NOLOAD);
  const void* const found = library == nullptr ? nullptr : dlsym(library, name);
  Dl_info info{};
  void* entry = nullptr;
  if (found == nullptr || dladdr1(found, &info, &entry, RTLD_DL_SYMENT) == 0 || entry == nullptr)
    return std::nullopt;
  const auto size = static_cast<std::size_t>(end - begin);
  if (static_cast<const ElfW(Sym)*>(entry)->st_size < size) return std::nullopt;
  return VdsoFunction{reinterpret_cast<std::uint64_t>(found) - getauxval(AT_SYSINFO_EHDR),
                      std::string(static_cast<const char*>(found), size), std::string(begin, size),
                      static_cast<std::size_t>(error - begin)};
}

std::optional<VdsoFunction> find_vdso_time(const VdsoFunction& clock) {
  auto time = find_vdso_function("__vdso_time", ordeal_time, ordeal_time_end, ordeal_time_end);
  if (!time) return std::nullopt;
  const auto after_call = static_cast<std::size_t>(ordeal_time_called - ordeal_time);
  const auto distance = static_cast<std::int32_t>(clock.offset - (time->offset + after_call));
  std::memcpy(&time->replacement[after_call - sizeof distance], &distance, sizeof distance);
  return time;
}
#endif

/// Those of this kernel, which is the program's too. Empty: there is no way.
const std::vector<VdsoFunction>& vdso_functions() {
  static const std::vector<VdsoFunction> all = [] {
    std::vector<VdsoFunction> found;
#if defined(__x86_64__)
    const auto clock = find_vdso_function("__vdso_clock_gettime", ordeal_clock_gettime,
                                          ordeal_clock_gettime_error, ordeal_clock_gettime_end);
    const auto day = find_vdso_function("__vdso_gettimeofday", ordeal_gettimeofday, ordeal_gettimeofday_error,
                                        ordeal_gettimeofday_end);
    if (!clock || !day) return found;
    found = {*clock, *day};
    if (const auto time = find_vdso_time(*clock)) found.push_back(*time);
#endif
    return found;
  }();
  return all;
}

/// Where the process has its vDSO; {0, 0}: it has none.
std::array<std::uint64_t, 2> find_vdso(pid_t process) {
  std::ifstream maps(fmt::format("/proc/{}/maps", process));
  for (std::string line; std::getline(maps, line);) {
    if (line.find("[vdso]") == std::string::npos) continue;
    std::array<std::uint64_t, 2> range{};
    const char* const end = line.data() + line.size();
    const auto first = std::from_chars(line.data(), end, range[0], 16);
    std::from_chars(first.ptr + 1, end, range[1], 16);
    return range;
  }
  return {};
}

Status write_at(const os::Fd& memory, std::uint64_t address, const void* bytes, std::size_t size) {
  if (pwrite(memory.get(), bytes, size, static_cast<off_t>(address)) == static_cast<ssize_t>(size)) return {};
  return no_false_clock(fmt::format("cannot patch the program's clock functions: {}", std::strerror(errno)));
}

}  // namespace

Status VdsoClock::possible() {
  if (!vdso_functions().empty()) return {};
#if defined(__x86_64__)
  return no_false_clock(
      "clock faults for attached pods and for static and Go programs replace the clock functions of the "
      "kernel's vDSO, and this kernel has none that are large enough (on some kernels they are only jumps)");
#else
  return no_false_clock("clock faults for attached pods and for static and Go programs work only on x86-64");
#endif
}

Result<VdsoClock> VdsoClock::find(pid_t process) {
  if (Status usable = possible(); !usable) return usable.error();
  const auto [begin, end] = find_vdso(process);
  if (begin == 0) return no_false_clock("cannot inject a clock fault, because the program has no vDSO");
  os::Fd memory(open(fmt::format("/proc/{}/mem", process).c_str(), O_RDWR | O_CLOEXEC));
  if (!memory.open())
    return no_false_clock(fmt::format(
        "cannot open the program's memory: {}. The agent needs CAP_SYS_PTRACE and CAP_DAC_OVERRIDE",
        std::strerror(errno)));
  bool is_replaced = false;
  for (const VdsoFunction& function : vdso_functions()) {
    std::string there(function.ours.size(), '\0');
    const ssize_t size =
        pread(memory.get(), there.data(), there.size(), static_cast<off_t>(begin + function.offset));
    // What an engine left that was killed is ours too.
    const bool known = there == function.ours ||
                       there.compare(0, function.error, function.replacement, 0, function.error) == 0;
    if (size != static_cast<ssize_t>(there.size()) || !known)
      return no_false_clock(
          "cannot inject a clock fault, because the program's vDSO differs from the agent's");
    is_replaced = is_replaced || there != function.ours;
  }
  return VdsoClock(std::move(memory), begin, end, is_replaced);
}

Status VdsoClock::set_replaced(bool is_replaced) {
  for (const VdsoFunction& function : vdso_functions()) {
    const std::string& code = is_replaced ? function.replacement : function.ours;
    if (Status done = write_at(memory_, begin_ + function.offset, code.data(), code.size()); !done)
      return done;
  }
  is_replaced_ = is_replaced;
  return {};
}

Status VdsoClock::set(Duration error, WallTime until) {
  for (const VdsoFunction& function : vdso_functions()) {
    if (function.error == function.replacement.size()) continue;
    const std::uint64_t numbers = begin_ + function.offset + function.error;
    const std::int64_t ahead = error.ns();
    const std::int64_t end = until.ns();
    // Each by itself and aligned, so that a reader sees the old or the new one.
    if (Status done = write_at(memory_, numbers, &ahead, sizeof ahead); !done) return done;
    if (Status done = write_at(memory_, numbers + sizeof ahead, &end, sizeof end); !done) return done;
  }
  return {};
}

}  // namespace ordeal::agent
