#include "controller/env/vm/packages.h"

#include "common/text_parts.h"
#include "controller/env/vm/cache.h"
#include "os/process.h"

#include <fmt/format.h>

namespace ordeal::env::vm {
namespace {

/// Of " python3:any (>= 3.11)".
std::string package_in(std::string_view relation) {
  const std::vector<std::string_view> words = split_at(relation, " :(");
  return std::string(words.empty() ? "" : words.front());
}

}  // namespace

Result<Packages> Packages::read() {
  const Result<std::string> table = run_tool({"dpkg-query", "--show", "--showformat",
                                              "${db:Status-Status}\t${Package}\t${Architecture}\t${Version}"
                                              "\t${Pre-Depends},${Depends}\t,${Provides}\n"});
  if (!table.ok()) return table.error();
  Packages packages;
  for (const std::string_view line : split_at(*table, "\n")) {
    const auto cells = split_at<std::string>(line, "\t");
    if (cells.size() != 6 || cells[0] != "installed" || (cells[2] != "all" && cells[2] != "amd64")) continue;
    packages.installed_[cells[1]] = {cells[2], cells[3], cells[4]};
    for (const std::string_view provided : split_at(cells[5], ","))
      packages.providers_.emplace(package_in(provided), cells[1]);
  }
  return packages;
}

std::map<std::string, std::string> Packages::owners(const std::set<std::string>& files) const {
  if (files.empty()) return {};
  std::vector<std::string> command = {"dpkg-query", "--search"};
  for (const std::string& file : files) {
    command.push_back(file);
    // A package may list /bin/ls, where /bin is a link to /usr/bin.
    if (file.starts_with("/usr/")) command.push_back(file.substr(4));
  }
  // It fails if any file has no package.
  const Result<os::CommandOutput> found = os::run_command(command);
  const std::string text = found.ok() ? found->text : "";
  std::map<std::string, std::string> owners;
  for (const std::string_view line : split_at(text, "\n")) {
    const std::size_t colon = line.find(": /");
    const std::string package = package_in(line.substr(0, std::min(colon, line.find(','))));
    if (colon == std::string_view::npos || !installed_.contains(package)) continue;
    const std::string path(line.substr(colon + 2));
    owners[files.contains(path) ? path : "/usr" + path] = package;
  }
  return owners;
}

std::map<std::string, std::string> Packages::closure(std::vector<std::string> names) const {
  std::map<std::string, std::string> found;
  while (!names.empty()) {
    const auto package = installed_.find(names.back());
    names.pop_back();
    if (package == installed_.end() || !found.emplace(package->first, package->second.version).second)
      continue;
    for (const std::string_view choices : split_at(package->second.depends, ",")) {
      for (const std::string_view choice : split_at(choices, "|")) {
        const std::string name = package_in(choice);
        if (!installed_.contains(name) && !providers_.contains(name)) continue;
        names.push_back(installed_.contains(name) ? name : providers_.at(name));
        break;
      }
    }
  }
  return found;
}

Result<std::vector<std::string>> Packages::paths(const std::map<std::string, std::string>& packages) const {
  std::vector<std::string> command = {"dpkg-query", "--listfiles"};
  for (const auto& [name, version] : packages)
    command.push_back(fmt::format("{}:{}", name, installed_.at(name).architecture));
  const Result<std::string> listed = run_tool(command);
  if (!listed.ok()) return listed.error();
  std::vector<std::string> paths = split_at<std::string>(*listed, "\n");
  std::erase_if(paths, [](const std::string& line) { return !line.starts_with('/'); });
  return paths;
}

}  // namespace ordeal::env::vm
