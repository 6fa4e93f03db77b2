// Reads a volume as one table without a name. Its rows are the files that belong to one write each, as
// node/supervisor/stored_files.h finds them.

#include "controller/run/commands/command_terms.h"
#include "controller/systems/commands/reader.h"

namespace ordeal::commands {
namespace {

class VolumeReader final : public Reader {
 public:
  // A retry may leave a file that nothing refers to, so a further one only differs.
  explicit VolumeReader(const ContainerShell& shell)
      : Reader(shell, {.name = "files", .kind = kLenientPlace, .reads_volumes = true}) {}

  Result<std::vector<Database>> find(const Container& container, Sighting& /*sighting*/) override {
    const Result<std::string> output = shell_.ask_supervisor(container, {"--list", "volumes"});
    if (!output.ok()) return output.error();
    std::vector<Database> volumes;
    for (const Fields& volume : parse_rows(*output)) {
      if (volume.size() == 2)
        volumes.push_back({.container = container, .reader = this, .name = volume[1], .inode = volume[0]});
    }
    return volumes;
  }

  Result<std::vector<Table>> list_tables(const Database& /*volume*/) override {
    return std::vector<Table>(1);
  }

  Result<std::vector<Row>> scan(const Database& volume, std::vector<Table>& /*tables*/,
                                const Scan& scan) override {
    std::vector<Row> rows;
    if (scan.due.empty()) return rows;
    const Result<std::string> output = shell_.ask_supervisor(
        volume.container, {"--list", "marked", volume.name, scan.prefix + std::string(kMarkDigits, '0')});
    if (!output.ok()) return output.error();
    for (const Fields& file : parse_rows(*output)) {
      if (file.size() != 3) continue;
      // The exact size may depend on a date or an id in the file.
      rows.push_back({0, {file[0]}, {{"file", file[1], true}, {"empty", file[2] == "0" ? "true" : "false"}}});
    }
    return rows;
  }
};

}  // namespace

std::unique_ptr<Reader> make_volume_reader(const ContainerShell& shell) {
  return std::make_unique<VolumeReader>(shell);
}

}  // namespace ordeal::commands
