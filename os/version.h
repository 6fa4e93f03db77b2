#pragma once
// Which build of Ordeal this is. The definitions are generated into a library of their own,
// ordeal::os_version, so that a new commit recompiles only them. It depends on nothing, so every program can
// link it.

namespace ordeal::os {

/// The release, as in "0.4.0". The top CMakeLists.txt sets it.
[[nodiscard]] const char* version();

/// The short hash, with "-dirty" if tracked files differ from it. Empty if the sources were not in Git.
[[nodiscard]] const char* commit();

/// What --version prints after the program's name, as in "0.4.0 (commit 165d3392a)".
[[nodiscard]] const char* version_and_commit();

}  // namespace ordeal::os
