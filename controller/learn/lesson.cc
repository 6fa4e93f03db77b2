#include "controller/learn/lesson.h"

#include "checkers/driver/models.h"
#include "controller/learn/fields.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <array>
#include <charconv>

namespace ordeal::learn {
namespace {

namespace fs = std::filesystem;
using Task = decltype(Step::task);

/// A file name that stays inside the folder that it is joined to.
void check_name(const Fields& fields, const std::string& key, const std::string& name) {
  if (name.empty() || name.front() == '.' || name.find('/') != std::string::npos)
    fields.refuse(key, "must be a file name without a folder");
}

/// With `folder`, the file must exist there.
std::string read_name(const Fields& fields, const std::string& key, const fs::path& folder = {}) {
  fields.require({key});
  std::string name = fields.text(key);
  check_name(fields, key, name);
  if (std::error_code ignored; !folder.empty() && !fs::is_regular_file(folder / name, ignored))
    fields.refuse(key, fmt::format("names {}, which is not in {}/", name, folder.filename().string()));
  return name;
}

std::vector<std::string> read_names(const Fields& fields, const std::string& key) {
  std::vector<std::string> names = fields.texts(key);
  for (const std::string& name : names) check_name(fields, key, name);
  return names;
}

std::string read_model(const Fields& fields, const std::string& key) {
  std::string model = fields.text(key);
  if (fields.has(key) && !make_model_checker(model).ok())
    fields.refuse(key, "is not a model. `ordeal list models` shows them");
  return model;
}

std::uint64_t read_count(const Fields& fields, const std::string& key, std::uint64_t absent) {
  const std::uint64_t count = fields.number(key, absent);
  if (count == 0) fields.refuse(key, "must be at least 1");
  return count;
}

report::RunVerdict read_expected(const Fields& fields) {
  const std::string verdict = fields.text("is");
  if (verdict != "valid" && verdict != "invalid") fields.refuse("is", "must be valid or invalid");
  return verdict == "valid" ? report::RunVerdict::kValid : report::RunVerdict::kInvalid;
}

StudentPlan read_student_plan(const Fields& fields, const Lesson& lesson) {
  const bool has_start = fields.has("may_change");
  return {read_name(fields, "plan", has_start ? lesson.folder / "start" : fs::path()),
          fields.texts("may_change")};
}

Task read_predict(const Fields& fields, const Lesson& /*lesson*/) {
  fields.allow({"answer", "choices", "outcome"});
  fields.require({"answer", "choices"});
  return PredictStep{fields.text("answer"), fields.texts("choices"), fields.text("outcome")};
}

Task read_answers(const Fields& fields, const Lesson& /*lesson*/) {
  fields.allow({"expect", "choices"});
  AnswersStep step{{}, fields.texts("choices")};
  const Fields expect = fields.map("expect");
  expect.require(expect.keys());
  for (const std::string& key : expect.keys()) step.expect[key] = expect.texts(key);
  if (step.expect.empty()) fields.refuse("expect", "must name at least one answer");
  return step;
}

Task read_order(const Fields& fields, const Lesson& lesson) {
  fields.allow({"answer", "history"});
  fields.require({"answer"});
  return OrderStep{fields.text("answer"), read_name(fields, "history", lesson.folder / "start")};
}

Task read_verdict_step(const Fields& fields, const Lesson& lesson) {
  fields.allow({"expect", "labels", "part_of", "operations_min", "operations_max"});
  VerdictStep step{{},
                   fields.pairs("labels"),
                   fields.text("part_of"),
                   fields.number("operations_min"),
                   fields.number("operations_max")};
  for (const Fields& row : fields.maps("expect")) {
    row.allow({"history", "model", "is"});
    row.require({"model"});
    step.expect.push_back(
        {read_name(row, "history", step.labels.empty() ? fs::path() : lesson.folder / "start"),
         read_model(row, "model"), read_expected(row)});
  }
  if (step.expect.empty()) fields.refuse("expect", "must list at least one verdict");
  const auto named = [&](const Sample& sample) { return sample.name == step.part_of; };
  if (!step.part_of.empty() && std::none_of(lesson.samples.begin(), lesson.samples.end(), named))
    fields.refuse("part_of", "is not the name of a sample");
  return step;
}

Task read_separates(const Fields& fields, const Lesson& lesson) {
  fields.allow({"plan", "may_change", "plant", "seeds", "found_min", "faults_max", "operations_max"});
  fields.require({"plant"});
  SweepStep step{read_student_plan(fields, lesson), fields.text("plant")};
  step.seeds = fields.text("seeds") == "own" ? 0 : read_count(fields, "seeds", 20);
  const std::uint64_t runs = std::max<std::uint64_t>(step.seeds, 1);
  step.found_min = read_count(fields, "found_min", runs);
  if (step.found_min > runs) fields.refuse("found_min", "must not exceed the number of seeds");
  step.faults_max = fields.number("faults_max");
  step.operations_max = fields.number("operations_max");
  return step;
}

Task read_holds(const Fields& fields, const Lesson& lesson) {
  fields.allow({"plan", "may_change", "seeds"});
  return SweepStep{read_student_plan(fields, lesson), "", read_count(fields, "seeds", 20)};
}

Task read_agrees(const Fields& fields, const Lesson& lesson) {
  fields.allow({"command", "files", "plan", "model", "histories"});
  fields.require({"command", "files", "model"});
  if (fields.texts("command").empty()) fields.refuse("command", "must name a program");
  return AgreesStep{fields.texts("command"), read_names(fields, "files"),
                    read_name(fields, "plan", lesson.folder / "given"), read_model(fields, "model"),
                    read_count(fields, "histories", 40)};
}

Task read_runs(const Fields& fields, const Lesson& lesson) {
  fields.allow({"plan", "may_change", "files", "set", "is", "runs", "faults_min", "ok_min", "fail_min"});
  const auto counts = [&fields](const std::string& key) {
    const Fields least = fields.map(key);
    std::map<std::string, std::uint64_t> result;
    for (const std::string& name : least.keys()) result[name] = least.number(name);
    return result;
  };
  return RunsStep{{read_name(fields, "plan", lesson.folder / "start"), fields.texts("may_change")},
                  read_names(fields, "files"),
                  fields.pairs("set"),
                  read_expected(fields),
                  read_count(fields, "runs", 3),
                  fields.number("faults_min"),
                  counts("ok_min"),
                  counts("fail_min")};
}

struct TaskReader {
  const char* key;
  Task (*read)(const Fields& fields, const Lesson& lesson);
};

constexpr std::array kTaskReaders = {
    TaskReader{"predict", read_predict},     TaskReader{"answers", read_answers},
    TaskReader{"order", read_order},         TaskReader{"verdict", read_verdict_step},
    TaskReader{"separates", read_separates}, TaskReader{"holds", read_holds},
    TaskReader{"agrees", read_agrees},       TaskReader{"runs", read_runs}};

Advice read_advice(const Fields& fields) {
  fields.allow({"name", "problem", "shows", "answer", "is", "say"});
  fields.require({"name", "say"});
  if (fields.has("answer") || fields.has("is")) fields.require({"answer", "is"});
  return {fields.text("name"),   fields.text("problem"), fields.text("shows"),
          fields.text("answer"), fields.text("is"),      fields.text("say")};
}

Step read_step(const Fields& fields, const Lesson& lesson) {
  std::vector<std::string> keys;
  keys.reserve(kTaskReaders.size());
  for (const TaskReader& reader : kTaskReaders) keys.emplace_back(reader.key);
  const std::string kinds = fmt::format("{}", fmt::join(keys, ", "));
  keys.insert(keys.end(), {"title", "points", "seconds", "needs_previous", "hints", "advice"});
  fields.allow(keys);
  fields.require({"title"});
  Step step;
  int tasks = 0;
  for (const TaskReader& reader : kTaskReaders) {
    if (!fields.has(reader.key)) continue;
    step.task = reader.read(fields.map(reader.key), lesson);
    ++tasks;
  }
  if (tasks != 1) fields.refuse("title", fmt::format("needs exactly one of these beside it: {}", kinds));
  step.title = fields.text("title");
  if (fields.has("predict") && fields.has("points"))
    fields.refuse("points", "cannot be given to a prediction");
  step.points = fields.number("points", fields.has("predict") ? 0 : 1);
  step.time_limit =
      seconds(static_cast<std::int64_t>(read_count(fields, "seconds", fields.has("runs") ? 180 : 60)));
  step.needs_previous = fields.text("needs_previous") == "true";
  if (fields.has("needs_previous") && (!step.needs_previous || lesson.steps.empty()))
    fields.refuse("needs_previous", "must be true or left out, and cannot be on the first step");
  step.hints = fields.texts("hints");
  for (const Fields& advice : fields.maps("advice")) step.advice.push_back(read_advice(advice));
  return step;
}

Result<Lesson> load_lesson(const fs::path& folder, std::uint32_t number) {
  const Result<Fields> fields = Fields::read(folder / "lesson.yaml", folder / "lesson.yaml");
  if (!fields.ok()) return fields.error();
  if (fields->text("version") != "1") fields->refuse("version", "must be 1");
  fields->allow({"version", "title", "samples", "steps"});
  fields->require({"title"});
  Lesson lesson{folder, number, fields->text("title"), {}, {}};
  for (const Fields& sample : fields->maps("samples")) {
    sample.allow({"name", "plan", "violation", "violates", "satisfies"});
    lesson.samples.push_back({read_name(sample, "name"), read_name(sample, "plan", folder / "given"),
                              sample.text("violation"), read_model(sample, "violates"),
                              read_model(sample, "satisfies")});
  }
  for (const Fields& step : fields->maps("steps")) lesson.steps.push_back(read_step(step, lesson));
  if (lesson.steps.empty()) fields->refuse("steps", "must list at least one step");
  if (!fields->status().ok()) return fields->status().error();
  if (std::error_code ignored; !fs::is_regular_file(folder / "lesson.md", ignored))
    return invalid_argument(
        fmt::format("{} has no lesson.md. Write the lesson's text there.", folder.string()));
  return lesson;
}

Result<std::string> read_course_name(const fs::path& file) {
  if (std::error_code ignored; !fs::exists(file, ignored)) return std::string();
  const Result<Fields> fields = Fields::read(file, file);
  if (!fields.ok()) return fields.error();
  fields->allow({"name"});
  std::string name = fields->text("name");
  if (!fields->status().ok()) return fields->status().error();
  return name;
}

}  // namespace

Result<const Lesson*> Syllabus::find(std::uint32_t number) const {
  std::vector<std::uint32_t> numbers;
  for (const Lesson& lesson : lessons) {
    if (lesson.number == number) return &lesson;
    numbers.push_back(lesson.number);
  }
  return invalid_argument(
      fmt::format("There is no lesson {}. Choose one of {}.", number, fmt::join(numbers, ", ")));
}

Result<Syllabus> load_syllabus(const fs::path& folder) {
  Result<std::string> course = read_course_name(folder / "course.yaml");
  if (!course.ok()) return course.error();
  std::map<std::uint32_t, fs::path> folders;
  std::error_code error;
  for (fs::directory_iterator at(folder, error), end; !error && at != end; at.increment(error)) {
    const std::string name = at->path().filename();
    std::uint32_t number = 0;
    std::from_chars(name.data(), name.data() + name.size(), number);
    if (std::error_code ignored; number == 0 || !at->is_directory(ignored)) continue;
    if (!folders.emplace(number, fs::absolute(at->path())).second)
      return invalid_argument(
          fmt::format("{} has two lessons with the number {}. Rename one.", folder.string(), number));
  }
  if (folders.empty()) {
    return invalid_argument(
        fmt::format("Found no lessons in {}. A lesson is a folder such as 01-name, with a lesson.yaml.",
                    folder.string()));
  }
  Syllabus syllabus{*std::move(course), {}};
  for (const auto& [number, path] : folders) {
    Result<Lesson> lesson = load_lesson(path, number);
    if (!lesson.ok()) return lesson.error();
    syllabus.lessons.push_back(*std::move(lesson));
  }
  return syllabus;
}

}  // namespace ordeal::learn
