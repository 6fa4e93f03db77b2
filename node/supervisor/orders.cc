#include "node/supervisor/orders.h"

#include <unistd.h>

#include <cerrno>
#include <cstdlib>
#include <cstring>
#include <filesystem>
#include <fstream>
#include <sstream>

namespace ordeal::supervisor {
namespace {

std::string lay_out(const Orders& orders) {
  namespace fs = std::filesystem;
  try {
    for (const std::string& folder : orders.folders) {
      if (fs::create_directories(folder)) fs::permissions(folder, fs::perms::all);
    }
    for (const auto& [from, to] : orders.copies) {
      fs::create_directories(fs::path(to).parent_path());
      fs::copy_file(from, to, fs::copy_options::overwrite_existing);
      fs::permissions(to, static_cast<fs::perms>(0755));
    }
    return {};
  } catch (const fs::filesystem_error& error) {
    return error.what();
  }
}

}  // namespace

std::string follow_orders(const std::string& file) {
  const std::ifstream stream(file);
  if (!stream) return std::strerror(errno);
  std::ostringstream text;
  text << stream.rdbuf();
  Orders orders;
  std::string problem = read_orders(text.str(), orders);
  if (!problem.empty()) return problem;
  constexpr useconds_t kLookAgain = 20'000;
  while (!orders.wait_for.empty() && access(orders.wait_for.c_str(), F_OK) != 0) usleep(kLookAgain);
  problem = lay_out(orders);
  if (!problem.empty()) return problem;
  for (const std::string& variable : orders.environment) {
    const std::size_t sign = variable.find('=');
    setenv(variable.substr(0, sign).c_str(), variable.substr(sign + 1).c_str(), 1);
  }
  std::vector<char*> words(orders.command.size() + 1);
  for (std::size_t i = 0; i < orders.command.size(); ++i) words[i] = orders.command[i].data();
  execvp(orders.command[0].c_str(), words.data());
  return "cannot run " + orders.command[0] + ": " + std::strerror(errno);
}

}  // namespace ordeal::supervisor
