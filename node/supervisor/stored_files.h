#pragma once
// Looks for an application's data among the files of its container, so that the image needs no shell. Each
// function prints lines of fields in hexadecimal, with tabs between them, because a file may have any name.

#include <cstdint>
#include <filesystem>
#include <ostream>
#include <string>
#include <vector>

namespace ordeal::supervisor {

struct Mount {
  std::filesystem::path folder;
  bool is_writable = false;
};

/// Returns the mounts of this container, without those of the kernel.
[[nodiscard]] std::vector<Mount> container_mounts();

/// Prints the inode, the size and the path of each database of SQLite that is open or has a usual name.
void print_sqlite_files(const std::vector<Mount>& mounts, std::ostream& out);

/// Prints an identity and the path of each mounted folder in which the application may keep files. Containers
/// that share a volume print the same identity.
void print_volumes(const std::vector<Mount>& mounts, std::ostream& out);

struct FileSearch {
  std::filesystem::path volume;
  std::string mark;  ///< Each mark has the lower-case letters of this one, and then as many digits.
  std::uint64_t files_max = 100'000;
  std::uint64_t bytes_max = std::uint64_t{256} << 20U;
};

/// Prints the mark, the path and the size of each file that belongs to one write. Such a file has the mark in
/// its name, or is a text with no other mark. So a log or a database belongs to none. A folder with a mark in
/// its name counts as one file. Returns what went wrong, or nothing.
[[nodiscard]] std::string print_marked_files(const std::vector<Mount>& mounts, const FileSearch& search,
                                             std::ostream& out);

}  // namespace ordeal::supervisor
