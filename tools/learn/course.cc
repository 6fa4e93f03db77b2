#include "tools/learn/course.h"

#include "checkers/formats/json_text.h"
#include "common/prng.h"
#include "common/yaml/fields.h"
#include "os/files.h"

#include <fmt/format.h>
#include <algorithm>

namespace ordeal::learn {
namespace {

namespace fs = std::filesystem;

constexpr const char* kStudentFile = "student.yaml";
constexpr const char* kProgressFile = "progress.yaml";

/// Whole thousands, so that a range of seeds is easy to type.
std::uint64_t seed_from(const std::string& text) {
  return (1 + stable_hash(text) % 99'999) * 1000;
}

}  // namespace

bool is_course(const fs::path& folder) {
  std::error_code ignored;
  return fs::exists(folder / kStudentFile, ignored);
}

fs::path find_course(const fs::path& from) {
  for (fs::path folder = from; folder != folder.parent_path(); folder = folder.parent_path()) {
    if (is_course(folder)) return folder;
  }
  return from / "course";
}

Result<Student> read_student(const fs::path& course) {
  return yaml::read_document(load_yaml_file(course / kStudentFile), [](const YamlNode& root) {
    if (root.at("name").is_null()) yaml::fail(root, "name is missing");
    const YamlNode& version = root.at("ordeal");
    return Student{yaml::read_text(root.at("name"), "name"),
                   version.is_null() ? "" : yaml::read_text(version, "ordeal")};
  });
}

Status write_student(const fs::path& course, const Student& student) {
  if (Status made = os::make_folder(course); !made.ok()) return made;
  return os::replace_file(
      course / kStudentFile,
      fmt::format("# Your seeds depend on this name. Do not change it.\nname: {}\nordeal: {}\n",
                  print_json(student.name), print_json(student.version)));
}

Work work_of(const Syllabus& syllabus, const Lesson& lesson, const fs::path& course,
             const std::string& student, const std::string& salt) {
  const std::string identity = fmt::format("{}\n{}\n{}", syllabus.name, student, lesson.number);
  return {&lesson, course / fmt::format("{:02}", lesson.number), seed_from(identity),
          seed_from(salt.empty() ? identity : identity + "\n" + salt)};
}

fs::path Work::part(const std::string& name) const {
  const bool has_own = std::ranges::count(languages_of(*lesson), language) > 0;
  return lesson->folder / (has_own ? name + "-" + language : name);
}

std::vector<std::string> languages_of(const Lesson& lesson) {
  constexpr std::string_view kPrefix = "start-";
  std::vector<std::string> languages;
  for (const fs::path& path : os::list_folder(lesson.folder)) {
    const std::string name = path.filename();
    if (std::error_code ignored;
        name.starts_with(kPrefix) && name != kPrefix && fs::is_directory(path, ignored))
      languages.push_back(name.substr(kPrefix.size()));
  }
  return languages;
}

Progress read_progress(const fs::path& course) {
  const Result<YamlNode> root = load_yaml_file(course / kProgressFile);
  if (!root.ok()) return {};
  const auto number = [](const YamlNode& node) { return parse_small_number(node.text).value_or(0); };
  Progress progress{root->at("lessons").text, number(root->at("current")), {}, root->at("language").text};
  if (!root->at("started").is_list()) return progress;
  for (const YamlNode& row : root->at("started").items)
    progress.by_lesson[number(row.at("lesson"))] = {number(row.at("steps_passed")),
                                                    number(row.at("hints_shown"))};
  return progress;
}

Status write_progress(const fs::path& course, const Progress& progress) {
  std::string text = fmt::format(
      "# Written by `ordeal learn`. Grading ignores it.\nlessons: {}\nlanguage: {}\ncurrent: {}\nstarted:\n",
      print_json(progress.lessons), print_json(progress.language), progress.current);
  for (const auto& [number, state] : progress.by_lesson) {
    text += fmt::format("  - {{lesson: {}, steps_passed: {}, hints_shown: {}}}\n", number, state.steps_passed,
                        state.hints_shown);
  }
  return os::replace_file(course / kProgressFile, text, os::Durable::kNo);
}

}  // namespace ordeal::learn
