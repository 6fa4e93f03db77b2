#pragma once
// Finds the students' course folders in what a teacher has collected, which may be folders or archives.

#include "common/result.h"
#include "tools/learn/isolate.h"

#include <filesystem>
#include <string>
#include <vector>

namespace ordeal::learn {

struct Submission {
  std::string label;                    ///< the name of the folder or archive that the student handed in
  std::filesystem::path course;         ///< empty: it has no course
  std::vector<std::string> notes = {};  ///< for the teacher, such as why an archive was not unpacked
};

struct Collected {
  std::vector<Submission> submissions;
  std::vector<std::string> ignored = {};  ///< the files beside them that are not archives
};

/// `path` is a folder or an archive. It is one course, or has a folder or an archive for each student.
/// Archives are unpacked into `scratch`. A student's bad archive is a note, not an error.
[[nodiscard]] Result<Collected> find_submissions(const std::filesystem::path& path, ScratchFolders& scratch);

}  // namespace ordeal::learn
