#include "tools/learn/handout.h"

#include "os/files.h"
#include "tools/learn/course.h"

#include <fmt/format.h>

namespace ordeal::learn {

Status write_handout(const std::filesystem::path& lessons, const std::filesystem::path& to) {
  namespace fs = std::filesystem;
  const Result<Syllabus> syllabus = load_syllabus(lessons);
  if (!syllabus.ok()) return syllabus.error();
  std::error_code ignored;
  if (fs::exists(fs::symlink_status(to, ignored)))
    return invalid_argument(fmt::format("{} exists already. Name a new folder.", to.string()));
  // Only what the format names, so that a teacher's notes and backups stay at home too.
  std::vector<fs::path> parts = {"course.yaml"};
  for (const Lesson& lesson : syllabus->lessons) {
    for (const char* name : {"lesson.md", "lesson.yaml", "start", "given"})
      parts.push_back(lesson.folder.filename() / name);
    for (const std::string& language : languages_of(lesson))
      parts.push_back(lesson.folder.filename() / ("start-" + language));
  }
  for (const fs::path& part : parts) {
    if (!fs::exists(lessons / part, ignored)) continue;
    std::error_code error;
    fs::create_directories((to / part).parent_path(), error);
    if (!error) fs::copy(lessons / part, to / part, fs::copy_options::recursive, error);
    if (!error) continue;
    fs::remove_all(to, ignored);
    return os::path_error("write", to / part, error.value());
  }
  return {};
}

}  // namespace ordeal::learn
