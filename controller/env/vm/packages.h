#pragma once
// The packages that are installed on this machine, as dpkg knows them. A program needs more than its
// libraries, such as modules that it loads only in a recovery. Its package and all that this depends on have
// everything.

#include "common/result.h"

#include <map>
#include <set>
#include <string>
#include <vector>

namespace ordeal::env::vm {

class Packages {
 public:
  [[nodiscard]] static Result<Packages> read();

  /// The package of each of the files that has one. Requires: their folders are canonical.
  [[nodiscard]] std::map<std::string, std::string> owners(const std::set<std::string>& files) const;
  /// Those of the names that are installed, and all that they depend on, each with its version.
  [[nodiscard]] std::map<std::string, std::string> closure(std::vector<std::string> names) const;
  /// Their files, links and folders.
  [[nodiscard]] Result<std::vector<std::string>> paths(
      const std::map<std::string, std::string>& packages) const;

 private:
  struct Package {
    std::string architecture;
    std::string version;
    std::string depends;
  };

  std::map<std::string, Package> installed_;
  std::map<std::string, std::string> providers_;  ///< of virtual packages
};

}  // namespace ordeal::env::vm
