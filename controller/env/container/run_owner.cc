#include "controller/env/container/run_owner.h"

#include "common/check.h"

#include <fmt/format.h>

#include <sys/random.h>
#include <unistd.h>

#include <cstdint>
#include <filesystem>
#include <fstream>
#include <sstream>

namespace ordeal::env::docker {
namespace {

/// Within which the numbers of processes mean the same.
std::string process_space() {
  std::ifstream boot("/proc/sys/kernel/random/boot_id");
  std::string id;
  std::getline(boot, id);
  std::error_code error;
  return id + "/" + std::filesystem::read_symlink("/proc/self/ns/pid", error).string();
}

/// When a process started, in the kernel's ticks; empty when it is gone.
std::string start_of(const std::string& pid) {
  std::ifstream file("/proc/" + pid + "/stat");
  std::string text;
  std::getline(file, text);
  // The name in parentheses may hold anything.
  const std::size_t name_end = text.rfind(')');
  if (name_end == std::string::npos) return {};
  std::istringstream fields(text.substr(name_end + 1));
  constexpr int kStartTime = 20;  // counted from the state, which comes next
  std::string field;
  if (!(fields >> field) || field == "Z") return {};  // dead, though its parent has not noticed
  for (int i = 1; i < kStartTime; ++i) fields >> field;
  return field;
}

}  // namespace

std::string draw_run_name() {
  std::uint32_t number = 0;
  ORDEAL_CHECK(::getrandom(&number, sizeof number, 0) == sizeof number);
  return fmt::format("ordeal-{:08x}", number);
}

std::string controller_name() {
  const std::string pid = std::to_string(::getpid());
  return fmt::format("{} {} {}", process_space(), pid, start_of(pid));
}

Life life_of(std::string_view controller) {
  std::istringstream words{std::string(controller)};
  std::string space;
  std::string pid;
  std::string start;
  if (!(words >> space >> pid >> start) || space != process_space()) return Life::kUnknown;
  return start_of(pid) == start ? Life::kAlive : Life::kDead;
}

}  // namespace ordeal::env::docker
