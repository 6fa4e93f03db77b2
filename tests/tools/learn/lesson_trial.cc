#include "tests/tools/learn/lesson_trial.h"

#include "tests/paths.h"
#include "tools/learn/variables.h"

#include <gmock/gmock.h>

#include <deque>
#include <filesystem>
#include <fstream>

namespace ordeal::test {
namespace {

namespace fs = std::filesystem;
using ::testing::HasSubstr;

constexpr std::chrono::seconds kCheckLimit(240);

std::string advice_named(const learn::Lesson& lesson, const std::string& name) {
  for (const learn::Step& step : lesson.steps) {
    for (const learn::Advice& advice : step.advice) {
      if (advice.name == name) return advice.say;
    }
  }
  return "(the lesson has no advice called " + name + ")";
}

}  // namespace

const learn::Syllabus& shipped_syllabus() {
  static const learn::Syllabus syllabus =
      learn::load_syllabus(std::string(ORDEAL_SOURCE_DIR) + "/lessons").value();
  return syllabus;
}

Finished ordeal_learn(std::vector<std::string> arguments) {
  arguments.insert(arguments.begin(), {"ordeal", "learn"});
  return run_program(std::move(arguments), kCheckLimit);
}

TrialStudent::TrialStudent(const std::string& name, std::uint32_t lesson, const std::string& course)
    : course_(course.empty() ? temporary_.path() + "/course" : course),
      work_(learn::work_of(shipped_syllabus(), *shipped_syllabus().find(lesson).value(), course_, name)) {
  const Finished started =
      ordeal_learn({"start", std::to_string(lesson), "--course", course_, "--name", name});
  EXPECT_EQ(started.exit_code, 0) << started.err;
}

void TrialStudent::adopt(const std::string& folder) const {
  const learn::Variables variables = learn::variables_of(work_).value();
  for (const fs::directory_entry& file : fs::directory_iterator(work_.lesson->folder / folder))
    write(file.path().filename(), learn::expand(read_file(file.path()), variables));
}

void TrialStudent::write(const std::string& name, const std::string& text) const {
  std::ofstream(work_.folder / name) << text;
}

std::string TrialStudent::read(const std::string& name) const {
  return read_file(work_.folder / name);
}

void TrialStudent::edit(const std::string& name, const std::string& before, const std::string& after) const {
  std::string text = read(name);
  ASSERT_THAT(text, HasSubstr(before));
  write(name, text.replace(text.find(before), before.size(), after));
}

std::vector<std::string> TrialStudent::command(const std::string& action) const {
  return {"ordeal", "learn", action, std::to_string(work_.lesson->number), "--course", course_};
}

Finished TrialStudent::run(const std::string& action) const {
  return run_program(command(action), kCheckLimit);
}

void expect_start_to_fail(std::uint32_t lesson) {
  const TrialStudent student("Ada", lesson);
  std::size_t predictions = 0;
  for (const learn::Step& step : student.work().lesson->steps) {
    const auto* prediction = std::get_if<learn::PredictStep>(&step.task);
    if (prediction == nullptr) break;
    student.edit("answers.yaml", prediction->answer + ":",
                 prediction->answer + ": " + prediction->choices.front());
    ++predictions;
  }
  ASSERT_GT(predictions, 0U);
  const Finished checked = student.run("check");
  EXPECT_EQ(checked.exit_code, 1) << checked.out << checked.err;
  EXPECT_THAT(checked.out, HasSubstr(student.work().lesson->steps[predictions].title + " ... NOT YET"));
}

void expect_solution_to_pass(std::uint32_t lesson, const std::vector<std::string>& names) {
  std::deque<TrialStudent> students;
  std::deque<Program> checks;
  for (const std::string& name : names) {
    students.emplace_back(name, lesson).adopt("solution");
    checks.emplace_back(students.back().command("check"));
  }
  for (std::size_t i = 0; i < names.size(); ++i) {
    const Finished checked = checks[i].wait(kCheckLimit);
    EXPECT_EQ(checked.exit_code, 0) << names[i] << ": " << checked.out << checked.err;
  }
}

void expect_advice_for_wrong_answers(std::uint32_t lesson) {
  const learn::Lesson& source = *shipped_syllabus().find(lesson).value();
  std::vector<std::string> names;
  std::deque<TrialStudent> students;
  std::deque<Program> checks;
  for (const fs::directory_entry& folder : fs::directory_iterator(source.folder / "wrong")) {
    names.push_back(folder.path().filename());
    students.emplace_back("Ada", lesson).adopt("solution");
    students.back().adopt("wrong/" + names.back());
    checks.emplace_back(students.back().command("check"));
  }
  EXPECT_GE(names.size(), 2U);
  for (std::size_t i = 0; i < names.size(); ++i) {
    const Finished checked = checks[i].wait(kCheckLimit);
    EXPECT_EQ(checked.exit_code, 1) << names[i] << ": " << checked.err;
    EXPECT_THAT(checked.out, HasSubstr("Hint: " + advice_named(source, names[i]))) << names[i];
  }
}

}  // namespace ordeal::test
