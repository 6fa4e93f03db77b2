#include "tools/learn/trials.h"

#include "common/yaml/fields.h"
#include "os/files.h"
#include "tools/learn/check.h"
#include "tools/learn/start.h"

#include <fmt/format.h>

#include <algorithm>

namespace ordeal::learn {
namespace {

namespace fs = std::filesystem;

Result<std::vector<Trial>> read_edits(const fs::path& file, const Trial& pattern) {
  return yaml::read_document(load_yaml_file(file), [&](const YamlNode& root) {
    std::vector<Trial> trials;
    for (const YamlNode& member : root.items) {
      Trial& trial = trials.emplace_back(pattern);
      trial.name = member.key;
      yaml::read_map(
          member, member.key,
          {yaml::text_field("says", trial.says), yaml::map_field("replace", trial.edits, yaml::read_text)});
      if (trial.edits.empty())
        yaml::fail(member, member.key + " needs `replace`, a map from old texts to new ones");
    }
    return trials;
  });
}

std::string advice_called(const Lesson& lesson, const std::string& name) {
  for (const Step& step : lesson.steps) {
    const auto advice = std::ranges::find(step.advice, name, &Advice::name);
    if (advice != step.advice.end()) return advice->say;
  }
  return "";
}

using Files = std::map<std::string, std::string>;

Status add_files(const fs::path& folder, Files& files) {
  for (const fs::path& file : os::list_folder(folder)) {
    if (std::error_code ignored; !fs::is_regular_file(file, ignored)) continue;
    const Result<std::string> text = os::read_file(file);
    if (!text.ok()) return text.error();
    files[file.filename()] = *text;
  }
  return {};
}

Status edit_files(const std::string& before, const std::string& after, Files& files) {
  std::vector<std::pair<std::string*, std::size_t>> places;
  for (auto& [name, text] : files) {
    for (auto at = text.find(before); at != std::string::npos; at = text.find(before, at + 1))
      places.emplace_back(&text, at);
  }
  if (places.size() != 1)
    return invalid_argument(fmt::format("The solution must have this text once, but has it {} times:\n{}",
                                        places.size(), before));
  places.front().first->replace(places.front().second, before.size(), after);
  return {};
}

Status prepare_trial(const Trial& trial, const Work& work, const Variables& variables) {
  if (const Result<Copied> copied = start_lesson(work, variables); !copied.ok()) return copied.error();
  Files files;
  Status status = trial.kind == Trial::Kind::kStarter ? Status() : add_files(work.part("solution"), files);
  if (status.ok() && !trial.files.empty()) status = add_files(trial.files, files);
  for (const auto& [before, after] : trial.edits) {
    if (status.ok()) status = edit_files(before, after, files);
  }
  for (const auto& [name, text] : files) {
    if (status.ok()) status = os::replace_file(work.folder / name, expand(text, variables), os::Durable::kNo);
  }
  return status;
}

}  // namespace

std::string Trial::title() const {
  return fmt::format("{}{}: {}", lesson->number, language.empty() ? "" : " " + language,
                     kind == Kind::kStarter    ? "starter"
                     : kind == Kind::kSolution ? "solution"
                                               : fmt::format("wrong answer '{}'", name));
}

Result<std::vector<Trial>> trials_of(const Lesson& lesson) {
  std::vector<std::string> languages = languages_of(lesson);
  languages.insert(languages.begin(), "");
  std::vector<Trial> trials;
  for (const std::string& language : languages) {
    const Work work{&lesson, {}, 0, 0, language};
    std::error_code ignored;
    if (!fs::is_directory(work.part("solution"), ignored)) {
      return invalid_argument(
          fmt::format("{} is missing. Write the solution there, or name other lessons with --only.",
                      work.part("solution").string()));
    }
    trials.push_back({&lesson, language, Trial::Kind::kStarter});
    trials.push_back({&lesson, language, Trial::Kind::kSolution});
    for (const fs::path& path : os::list_folder(work.part("wrong"))) {
      Trial wrong{&lesson, language, Trial::Kind::kWrong};
      if (fs::is_directory(path, ignored)) {
        wrong.name = path.filename();
        wrong.files = path;
        wrong.says = advice_called(lesson, wrong.name);
        trials.push_back(std::move(wrong));
      } else if (path.filename() == "edits.yaml") {
        const Result<std::vector<Trial>> edited = read_edits(path, wrong);
        if (!edited.ok()) return edited.error();
        trials.insert(trials.end(), edited->begin(), edited->end());
      }
    }
  }
  return trials;
}

TrialResult run_trial(const Syllabus& syllabus, const Trial& trial, const fs::path& course,
                      const std::string& salt) {
  Work work = work_of(syllabus, *trial.lesson, course, "Ada", salt);
  work.language = trial.language;
  const Result<Variables> variables = variables_of(work);
  const Status prepared = variables.ok() ? prepare_trial(trial, work, *variables) : variables.error();
  if (!prepared.ok()) return {false, true, prepared.error().message};
  const bool must_pass = trial.kind == Trial::Kind::kSolution;
  for (std::size_t i = 0; i < trial.lesson->steps.size(); ++i) {
    const Step& step = trial.lesson->steps[i];
    if (std::holds_alternative<PredictStep>(step.task) && trial.kind == Trial::Kind::kStarter) continue;
    const StepResult result = check_step(work, step, *variables, Leave::kNothing);
    if (result.outcome == Outcome::kPassed) continue;
    if (result.outcome == Outcome::kCannotRun) return {false, false, result.message};
    const std::string told = result.message + "\n" + result.hint;
    const std::string says = expand(trial.says, *variables);
    const std::string fails = fmt::format("fails step {}", i + 1);
    if (must_pass) return {false, true, fmt::format("{}:\n{}", fails, told)};
    if (told.find(says) != std::string::npos) return {true, true, fails};
    return {false, true, fmt::format("{}, but the student is not told '{}':\n{}", fails, says, told)};
  }
  return {must_pass, true, "passes"};
}

}  // namespace ordeal::learn
