#pragma once
// What a system needs of a virtual machine, as its system.yaml tells it.

#include <cstdint>
#include <set>
#include <string>
#include <vector>

namespace ordeal::env {

struct GuestNeeds {
  std::set<std::string> words;     ///< of its commands. Some name a program, or are a pattern of paths
  std::set<std::string> packages;  ///< as its advice on installing names them. They need not be installed
  std::vector<std::string> paths;  ///< further files and folders
  std::string user;                ///< who runs the nodes; empty: root
  std::uint32_t memory_mib = 2048;
};

}  // namespace ordeal::env
