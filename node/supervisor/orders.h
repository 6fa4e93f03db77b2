#pragma once
// What a container is to run, for pods whose template is the same for every node and every run. The
// controller writes it, in JSON with these names; "copies" is a list of {"from", "to"}.

#include <string>
#include <utility>
#include <vector>

namespace ordeal::supervisor {

struct Orders {
  std::vector<std::string> folders;                         ///< made, for every user
  std::vector<std::pair<std::string, std::string>> copies;  ///< of files, which become executable
  std::string wait_for;                  ///< a file that must be there before the command runs; empty: none
  std::vector<std::string> environment;  ///< NAME=VALUE, added to ours
  std::vector<std::string> command;      ///< [0] is a path, or is looked for in PATH
};

/// Empty, or what is wrong. In task.cc, the one file that has JSON.
[[nodiscard]] std::string read_orders(const std::string& text, Orders& orders);
/// Becomes the command. Returns only when it cannot, with the reason.
[[nodiscard]] std::string follow_orders(const std::string& file);

}  // namespace ordeal::supervisor
