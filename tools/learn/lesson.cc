#include "tools/learn/lesson.h"

#include "checkers/driver/models.h"
#include "common/text_parts.h"
#include "common/yaml/fields.h"
#include "os/files.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <array>
#include <charconv>

namespace ordeal::learn {
namespace {

namespace fs = std::filesystem;
using yaml::fail, yaml::Field, yaml::list_field, yaml::map_field, yaml::read_text, yaml::read_texts,
    yaml::text_field, yaml::value_field;
using Task = decltype(Step::task);

/// Names the line of the member, or else of the map that lacks it.
[[noreturn]] void refuse(const YamlNode& map, const std::string& path, std::string_view key,
                         std::string_view why) {
  fail(map.find(key) != nullptr ? map.at(key) : map,
       fmt::format("{}{}{} {}", path, path.empty() ? "" : ".", key, why));
}

/// Unlike read_map, it skips a key without a value, and it reads in the order of `fields`, so that a field
/// may depend on those before it.
void read_keys(const YamlNode& node, const std::string& path, const std::vector<std::string_view>& required,
               const std::vector<Field>& fields) {
  std::vector<std::string_view> keys;
  keys.reserve(fields.size());
  for (const Field& field : fields) keys.push_back(field.first);
  for (const YamlNode& member : yaml::members_of(node, path)) {
    if (std::find(keys.begin(), keys.end(), member.key) == keys.end())
      refuse(node, path, member.key, fmt::format("is not a known key. Allowed: {}", fmt::join(keys, ", ")));
  }
  for (const std::string_view key : required) {
    if (node.at(key).is_null()) refuse(node, path, key, "is missing");
  }
  for (const auto& [key, read] : fields) {
    const YamlNode& member = node.at(key);
    if (!member.is_null()) read(member, path.empty() ? member.key : path + "." + member.key);
  }
}

/// A file name that stays inside the folder that it is joined to. With `folder`, the file must exist there.
std::string read_name(const YamlNode& node, const std::string& path, const fs::path& folder) {
  const std::string& name = read_text(node, path);
  if (name.empty() || name.front() == '.' || name.find('/') != std::string::npos)
    fail(node, path + " must be a file name without a folder");
  if (std::error_code ignored; !folder.empty() && !fs::is_regular_file(folder / name, ignored))
    fail(node, fmt::format("{} names {}, which is not in {}/", path, name, folder.filename().string()));
  return name;
}

std::vector<std::string> read_names(const YamlNode& node, const std::string& path) {
  if (!node.is_list()) return {read_name(node, path, {})};
  for (const YamlNode& item : node.items) read_name(item, path, {});
  return read_texts(node, path);
}

std::string read_model(const YamlNode& node, const std::string& path) {
  if (!make_model_checker(read_text(node, path)).ok())
    fail(node, path + " is not a model. `ordeal list models` shows them");
  return node.text;
}

std::uint32_t read_number(const YamlNode& node, const std::string& path) {
  const std::optional<std::uint32_t> number = node.is_null() ? 0 : parse_small_number(node.text);
  if (!number) fail(node, path + " must be a whole number from 0 to 1000000");
  return *number;
}

std::uint32_t read_count(const YamlNode& node, const std::string& path) {
  const std::uint32_t count = read_number(node, path);
  if (count == 0) fail(node, path + " must be at least 1");
  return count;
}

std::string read_text_or_nothing(const YamlNode& node, const std::string& path) {
  return node.is_null() ? "" : read_text(node, path);
}

report::RunVerdict read_expected(const YamlNode& node, const std::string& path) {
  if (node.text != "valid" && node.text != "invalid") fail(node, path + " must be valid or invalid");
  return node.text == "valid" ? report::RunVerdict::kValid : report::RunVerdict::kInvalid;
}

/// Where the plan of a step must be: in start/ if the student may change only a part of it.
fs::path plan_folder(const YamlNode& task, const Lesson& lesson) {
  return task.at("may_change").is_null() ? fs::path() : lesson.folder / "start";
}

Task read_predict(const YamlNode& node, const std::string& path, const Lesson& /*lesson*/) {
  PredictStep step;
  read_keys(node, path, {"answer", "choices"},
            {text_field("answer", step.answer), value_field("choices", step.choices, read_texts),
             text_field("outcome", step.outcome)});
  return step;
}

Task read_answers(const YamlNode& node, const std::string& path, const Lesson& /*lesson*/) {
  AnswersStep step;
  read_keys(node, path, {},
            {map_field("expect", step.expect, read_texts), value_field("choices", step.choices, read_texts)});
  if (step.expect.empty()) refuse(node, path, "expect", "must name at least one answer");
  return step;
}

Task read_order(const YamlNode& node, const std::string& path, const Lesson& lesson) {
  OrderStep step;
  read_keys(node, path, {"answer", "history"},
            {text_field("answer", step.answer),
             value_field("history", step.history, read_name, lesson.folder / "start")});
  return step;
}

ExpectedVerdict read_verdict_row(const YamlNode& node, const std::string& path, const fs::path& folder) {
  ExpectedVerdict row;
  read_keys(node, path, {"history", "model", "is"},
            {value_field("history", row.history, read_name, folder),
             value_field("model", row.model, read_model), value_field("is", row.verdict, read_expected)});
  return row;
}

Task read_verdict_step(const YamlNode& node, const std::string& path, const Lesson& lesson) {
  VerdictStep step;
  const fs::path folder = node.at("labels").items.empty() ? fs::path() : lesson.folder / "start";
  read_keys(node, path, {},
            {map_field("labels", step.labels, read_text_or_nothing),
             list_field("expect", step.expect, read_verdict_row, folder), text_field("part_of", step.part_of),
             list_field("differs_from", step.differs_from, read_name, lesson.folder / "start"),
             value_field("operations_min", step.operations_min, read_number),
             value_field("operations_max", step.operations_max, read_number)});
  if (step.expect.empty()) refuse(node, path, "expect", "must list at least one verdict");
  const auto named = [&](const Sample& sample) { return sample.name == step.part_of; };
  if (!step.part_of.empty() && std::none_of(lesson.samples.begin(), lesson.samples.end(), named))
    refuse(node, path, "part_of", "is not the name of a sample");
  return step;
}

Task read_separates(const YamlNode& node, const std::string& path, const Lesson& lesson) {
  SweepStep step{{}, "", 20};
  const auto read_seeds = [](const YamlNode& seeds, const std::string& inner) {
    return seeds.text == "own" ? 0 : read_count(seeds, inner);
  };
  read_keys(
      node, path, {"plant", "plan"},
      {value_field("plan", step.plan.file, read_name, plan_folder(node, lesson)),
       value_field("may_change", step.plan.may_change, read_texts), text_field("plant", step.plant),
       value_field("seeds", step.seeds, read_seeds), value_field("found_min", step.found_min, read_count),
       value_field("shrunk_from", step.shrunk_from, read_name, lesson.folder / "start"),
       value_field("faults_max", step.faults_max, read_number),
       value_field("operations_max", step.operations_max, read_number)});
  const std::uint64_t runs = std::max<std::uint64_t>(step.seeds, 1);
  if (step.found_min == 0) step.found_min = runs;
  if (step.found_min > runs) refuse(node, path, "found_min", "must not exceed the number of seeds");
  return step;
}

Task read_holds(const YamlNode& node, const std::string& path, const Lesson& lesson) {
  SweepStep step{{}, "", 20};
  read_keys(node, path, {"plan"},
            {value_field("plan", step.plan.file, read_name, plan_folder(node, lesson)),
             value_field("may_change", step.plan.may_change, read_texts),
             value_field("seeds", step.seeds, read_count)});
  return step;
}

Task read_agrees(const YamlNode& node, const std::string& path, const Lesson& lesson) {
  AgreesStep step{{}, {}, "", "", 40};
  read_keys(node, path, {"command", "files", "model", "plan"},
            {value_field("command", step.command, read_texts), value_field("files", step.files, read_names),
             value_field("plan", step.plan, read_name, lesson.folder / "given"),
             value_field("without", step.without, read_names), value_field("model", step.model, read_model),
             value_field("histories", step.histories, read_count)});
  if (step.command.empty()) refuse(node, path, "command", "must name a program");
  return step;
}

Task read_runs(const YamlNode& node, const std::string& path, const Lesson& lesson) {
  RunsStep step;
  step.runs = 3;
  read_keys(
      node, path, {"plan", "is"},
      {value_field("plan", step.plan.file, read_name, lesson.folder / "start"),
       value_field("may_change", step.plan.may_change, read_texts),
       value_field("files", step.files, read_names), map_field("set", step.options, read_text_or_nothing),
       value_field("is", step.verdict, read_expected), value_field("runs", step.runs, read_count),
       value_field("faults_min", step.faults_min, read_number), map_field("ok_min", step.ok_min, read_number),
       map_field("fail_min", step.fail_min, read_number)});
  return step;
}

Task read_script(const YamlNode& node, const std::string& path, const Lesson& /*lesson*/) {
  ScriptStep step;
  list_field("", step.scenarios, script::read_scenario).second(node, path);
  if (step.scenarios.empty()) fail(node, path + " must list at least one scenario");
  return step;
}

Task read_cluster(const YamlNode& node, const std::string& path, const Lesson& lesson) {
  ClusterStep step;
  read_keys(node, path, {"plan"},
            {value_field("plan", step.plan, read_name, lesson.folder / "start"),
             value_field("runs", step.runs, read_count)});
  return step;
}

Task read_search(const YamlNode& node, const std::string& path, const Lesson& lesson) {
  SearchStep step{{}, 30'000, ""};
  std::string plan;
  read_keys(node, path, {"plan"},
            {value_field("plan", plan, read_name, lesson.folder / "start"),
             value_field("steps", step.steps, read_count),
             value_field("varied_steps", step.varied_steps, read_number),
             value_field("real_time", step.real_time, read_name, lesson.folder / "start")});
  const ticks::Schedule schedule =
      yaml::value_or_fail(ticks::load_schedule(lesson.folder / "start" / plan), node, path + ".plan");
  if (schedule.steps) refuse(node, path, "plan", "lists steps, but a search draws its own. Remove them");
  step.setup = schedule.setup;
  return step;
}

struct TaskReader {
  const char* key;
  Task (*read)(const YamlNode& node, const std::string& path, const Lesson& lesson);
};

constexpr std::array kTaskReaders = {
    TaskReader{"predict", read_predict},     TaskReader{"answers", read_answers},
    TaskReader{"order", read_order},         TaskReader{"verdict", read_verdict_step},
    TaskReader{"separates", read_separates}, TaskReader{"holds", read_holds},
    TaskReader{"agrees", read_agrees},       TaskReader{"runs", read_runs},
    TaskReader{"script", read_script},       TaskReader{"cluster", read_cluster},
    TaskReader{"search", read_search}};

Advice read_advice(const YamlNode& node, const std::string& path) {
  Advice advice;
  std::vector<std::string_view> required = {"name", "say"};
  if (!node.at("answer").is_null() || !node.at("is").is_null())
    required.insert(required.end(), {"answer", "is"});
  read_keys(node, path, required,
            {text_field("name", advice.name), text_field("problem", advice.problem),
             text_field("shows", advice.shows), text_field("answer", advice.answer),
             text_field("is", advice.is), text_field("say", advice.say)});
  return advice;
}

Step read_step(const YamlNode& node, const std::string& path, const Lesson& lesson) {
  const auto has = [&](std::string_view key) { return !node.at(key).is_null(); };
  Step step;
  step.points = has("predict") ? 0 : 1;
  std::uint32_t limit = has("runs") || has("script") || has("cluster") || has("search") ? 180 : 60;
  std::vector<Field> fields;
  std::vector<std::string_view> kinds;
  for (const TaskReader& reader : kTaskReaders) {
    fields.push_back(value_field(reader.key, step.task, reader.read, std::cref(lesson)));
    kinds.emplace_back(reader.key);
  }
  fields.insert(
      fields.end(),
      {text_field("title", step.title), value_field("points", step.points, read_number),
       value_field("seconds", limit, read_count), yaml::boolean_field("needs_previous", step.needs_previous),
       value_field("hints", step.hints, read_texts), list_field("advice", step.advice, read_advice)});
  read_keys(node, path, {"title"}, fields);
  if (std::count_if(kinds.begin(), kinds.end(), has) != 1)
    refuse(node, path, "title",
           fmt::format("needs exactly one of these beside it: {}", fmt::join(kinds, ", ")));
  if (has("predict") && has("points")) refuse(node, path, "points", "cannot be given to a prediction");
  step.time_limit = seconds(limit);
  if (step.needs_previous && lesson.steps.empty())
    refuse(node, path, "needs_previous", "cannot be on the first step");
  return step;
}

Sample read_sample(const YamlNode& node, const std::string& path, const fs::path& given) {
  Sample sample;
  read_keys(node, path, {"name", "plan"},
            {value_field("name", sample.name, read_name, fs::path()),
             value_field("plan", sample.plan, read_name, given), text_field("violation", sample.violation),
             value_field("violates", sample.violates, read_model),
             value_field("satisfies", sample.satisfies, read_model)});
  return sample;
}

Result<Lesson> load_lesson(const fs::path& folder, std::uint32_t number) {
  Result<Lesson> loaded =
      yaml::read_document(load_yaml_file(folder / "lesson.yaml"), [&](const YamlNode& root) {
        if (root.at("version").text != "1") refuse(root, "", "version", "must be 1");
        Lesson lesson{folder, number, "", {}, {}};
        std::string version;
        read_keys(root, "", {"title"},
                  {text_field("version", version), text_field("title", lesson.title),
                   yaml::boolean_field("optional", lesson.optional),
                   yaml::boolean_field("require_virtual_time", lesson.needs_virtual_time),
                   list_field("samples", lesson.samples, read_sample, folder / "given"),
                   list_field("steps", lesson.steps, read_step, std::cref(lesson))});
        if (lesson.steps.empty()) refuse(root, "", "steps", "must list at least one step");
        return lesson;
      });
  if (std::error_code ignored; loaded.ok() && !fs::is_regular_file(folder / "lesson.md", ignored))
    return invalid_argument(
        fmt::format("{} has no lesson.md. Write the lesson's text there.", folder.string()));
  return loaded;
}

Result<std::string> read_course_name(const fs::path& file) {
  if (std::error_code ignored; !fs::exists(file, ignored)) return std::string();
  return yaml::read_document(load_yaml_file(file), [](const YamlNode& root) {
    std::string name;
    read_keys(root, "", {}, {text_field("name", name)});
    return name;
  });
}

}  // namespace

Result<YamlNode> load_yaml_file(const fs::path& file) {
  const Result<std::string> text = os::read_file(file, YamlLimits().bytes);
  return text.ok() ? load_yaml_map(*text, file.string()) : text.error();
}

std::optional<std::uint32_t> parse_small_number(const std::string& text) {
  const auto number = to_number<std::uint32_t>(text);
  return number && *number <= 1'000'000 ? number : std::nullopt;
}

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
