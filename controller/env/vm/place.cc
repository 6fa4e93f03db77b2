#include "controller/env/vm/place.h"

#include "controller/env/namespaces.h"
#include "controller/env/vm/kernel.h"
#include "controller/env/vm/qemu.h"
#include "os/process.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

namespace ordeal::env::vm {
namespace {

#ifdef __x86_64__
constexpr bool kHasGuestsPrograms = true;
#else
constexpr bool kHasGuestsPrograms = false;
#endif

/// Empty: nothing is missing.
std::string what_to_install(bool only_qemu) {
  if (!only_qemu && (!kHasGuestsPrograms || !os::find_program("dpkg-query")))
    return "use Debian or Ubuntu on x86-64, because the guest runs this machine's packages";
  std::vector<std::string> packages;
  for (const auto& [program, package] : {std::pair{kQemuProgram, "qemu-system-x86"},
                                         {"mkfs.erofs", "erofs-utils"},
                                         {"busybox", "busybox"},
                                         {"modprobe", "kmod"},
                                         {"mkfs.ext4", "e2fsprogs"},
                                         {"tc", "iproute2"},
                                         {"iptables", "iptables"},
                                         {"pgrep", "procps"}}) {
    if (!os::find_program(program)) packages.emplace_back(package);
    if (only_qemu) break;
  }
  std::vector<std::string> steps;
  if (!packages.empty())
    steps.push_back(fmt::format("apt-get install --no-install-recommends {}", fmt::join(packages, " ")));
  if (!only_qemu && find_kernel_file().empty()) steps.push_back(how_to_get_kernel());
  return fmt::format("{}", fmt::join(steps, "; "));
}

DoctorCheck look_for_guest() {
  const std::string remedy = what_to_install(false);
  return optional_check(
      "--env vm",
      remedy.empty() ? "QEMU and " + find_kernel_file().string() : "a program or the kernel is missing",
      remedy);
}

}  // namespace

Status check_tools(bool only_qemu) {
  const std::string remedy = what_to_install(only_qemu);
  if (remedy.empty()) return {};
  return Error{ErrorCode::kUnsupported, "this machine lacks what a guest needs. To fix this:\n" + remedy};
}

Place make_place() {
  Place place{"vm", "a virtual machine, whose runs `ordeal replay` repeats exactly", ask_agent_of_guest,
              run_in_these_namespaces, [](const ClusterOptions&) -> Result<std::unique_ptr<Cluster>> {
                return Error{ErrorCode::kInternal, "only the guest can start its nodes"};
              }};
  place.runs_commands = true;
  place.is_guest = true;
  place.look_for = look_for_guest;
  return place;
}

}  // namespace ordeal::env::vm
