#include "tools/learn/submissions.h"

#include "os/files.h"
#include "tools/learn/course.h"
#include "tools/learn/unpack.h"

#include <fmt/format.h>

#include <algorithm>
#include <deque>
#include <set>

namespace ordeal::learn {
namespace {

namespace fs = std::filesystem;

constexpr UnpackBudget kStudentBudget{std::int64_t{256} << 20, 50'000};
constexpr UnpackBudget kClassBudget{std::int64_t{4} << 30, 1'000'000};
/// Of folders and archives between a submission and its course.
constexpr int kCourseDepthMax = 8;

/// Sorted, without hidden names and the folder that the zip program of macOS adds.
std::vector<fs::path> handed_in(const fs::path& folder) {
  std::vector<fs::path> entries = os::list_folder(folder);
  std::erase(entries, folder / "__MACOSX");
  return entries;
}

bool may_hold_work(const fs::path& path) {
  std::error_code ignored;
  return fs::is_directory(path, ignored) || is_archive(path);
}

/// The folder with the archive's files. Empty if the archive is at fault, and then `notes` says why.
Result<fs::path> open_archive(const fs::path& file, UnpackBudget& budget, ScratchFolders& scratch,
                              std::vector<std::string>& notes) {
  Result<fs::path> folder = scratch.make();
  if (!folder.ok()) return folder;
  const UnpackBudget before = budget;
  Result<std::vector<fs::path>> left_out = unpack(file, *folder, budget, ToolFolders::kKeep);
  if (budget.is_spent()) {
    for (std::error_code ignored; const fs::path& part : os::list_folder(*folder))
      fs::remove_all(part, ignored);
    left_out = unpack(file, *folder, budget = before, ToolFolders::kLeaveOut);
    if (left_out.ok()) {
      notes.push_back(fmt::format("{} is large, so folders such as target and node_modules were left out.",
                                  file.filename().string()));
    }
  }
  if (!left_out.ok()) {
    if (left_out.error().code != ErrorCode::kInvalidArgument) return left_out.error();
    notes.push_back(
        fmt::format("{} was not unpacked. {}", file.filename().string(), left_out.error().message));
    std::error_code ignored;
    fs::remove_all(*folder, ignored);
    return fs::path();
  }
  // Every store has links such as `latest`. Only one that stands for a lesson's file can cost points.
  const auto needed = std::ranges::find_if(*left_out, [](const fs::path& name) {
    return parse_small_number(name.parent_path().filename()).has_value();
  });
  if (needed != left_out->end())
    notes.push_back(fmt::format("{} is not a regular file, so it was left out.", needed->string()));
  return folder;
}

struct FoundFolder {
  fs::path path;
  fs::path shown;  ///< from the submission on, with the names of archives in place of temporary folders
  int depth = 0;
};

/// The nearest course comes first.
Result<std::vector<FoundFolder>> courses_in(const fs::path& path, ScratchFolders& scratch,
                                            std::vector<std::string>& notes) {
  UnpackBudget budget = kStudentBudget;
  std::vector<FoundFolder> courses;
  for (std::deque<FoundFolder> open = {{path, path.filename()}}; !open.empty(); open.pop_front()) {
    FoundFolder next = open.front();
    if (is_archive(next.path)) {
      if (budget.is_spent()) continue;  // The archive that used it up has a note.
      const Result<fs::path> folder = open_archive(next.path, budget, scratch, notes);
      if (!folder.ok()) return folder.error();
      if (folder->empty()) continue;
      next.path = *folder;
    }
    if (is_course(next.path)) {
      courses.push_back(next);
    } else if (next.depth < kCourseDepthMax) {
      for (const fs::path& inner : handed_in(next.path)) {
        // A link could lead to the work of another student.
        if (std::error_code ignored; !fs::is_symlink(inner, ignored) && may_hold_work(inner))
          open.push_back({inner, next.shown / inner.filename(), next.depth + 1});
      }
    }
  }
  return courses;
}

bool are_of_one_student(const std::vector<FoundFolder>& courses) {
  std::set<std::string> names;
  for (const FoundFolder& course : courses) {
    if (const Result<Student> student = read_student(course.path); student.ok()) names.insert(student->name);
  }
  return names.size() <= 1;
}

Result<Collected> collect(const fs::path& path, ScratchFolders& scratch, int depth);

/// Each folder or archive in `folder` is a student's, unless a single one wraps the whole class.
Result<Collected> collect_class(const fs::path& folder, ScratchFolders& scratch, int depth) {
  const std::vector<fs::path> entries = handed_in(folder);
  const bool may_wrap = std::ranges::count_if(entries, may_hold_work) == 1 && depth < kCourseDepthMax;
  Collected collected;
  for (const fs::path& entry : entries) {
    if (!may_hold_work(entry)) {
      collected.ignored.push_back(entry.filename());
      continue;
    }
    Submission submission{entry.filename(), {}};
    const Result<std::vector<FoundFolder>> courses = courses_in(entry, scratch, submission.notes);
    if (!courses.ok()) return courses.error();
    if (may_wrap && !are_of_one_student(*courses)) return collect(entry, scratch, depth + 1);
    if (!courses->empty()) submission.course = courses->front().path;
    if (courses->size() > 1) {
      submission.notes.push_back(fmt::format("The submission has {} courses. Only {} was graded.",
                                             courses->size(), courses->front().shown.string()));
    }
    collected.submissions.push_back(std::move(submission));
  }
  return collected;
}

Result<Collected> collect(const fs::path& path, ScratchFolders& scratch, int depth) {
  if (is_course(path)) return Collected{{Submission{path.filename(), path}}};
  if (std::error_code ignored; fs::is_directory(path, ignored)) return collect_class(path, scratch, depth);
  UnpackBudget budget = kClassBudget;
  std::vector<std::string> notes;
  const Result<fs::path> folder = open_archive(path, budget, scratch, notes);
  if (!folder.ok()) return folder.error();
  if (folder->empty() || is_course(*folder)) return Collected{{Submission{path.filename(), *folder, notes}}};
  Result<Collected> collected = collect_class(*folder, scratch, depth);
  if (collected.ok() && collected->submissions.size() == 1) {
    Submission& only = collected->submissions.front();
    only.label = path.filename();
    only.notes.insert(only.notes.end(), notes.begin(), notes.end());
  }
  return collected;
}

}  // namespace

Result<Collected> find_submissions(const fs::path& path, ScratchFolders& scratch) {
  std::error_code error;
  const fs::path whole = fs::canonical(path, error);
  if (error) return invalid_argument(os::path_error("read", path, error.value()).message);
  if (!may_hold_work(whole))
    return invalid_argument(fmt::format("{} must be a folder, a .zip or a .tar.gz.", path.string()));
  return collect(whole, scratch, 0);
}

}  // namespace ordeal::learn
