#include "common/yaml/fields.h"
#include "controller/learn/step.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <cctype>
#include <sstream>

namespace ordeal::learn {

std::vector<std::string> answer_words(const std::string& text) {
  std::string plain = text;
  for (char& c : plain) c = c == ',' ? ' ' : static_cast<char>(std::tolower(static_cast<unsigned char>(c)));
  std::vector<std::string> words;
  std::istringstream in(plain);
  for (std::string word; in >> word;) {
    const bool numbered = word.size() > 1 && word.find_first_not_of("0123456789", 1) == std::string::npos;
    words.push_back(numbered && (word[0] == 'n' || word[0] == 'p') ? word.substr(1) : word);
  }
  return words;
}

bool is_among(const std::string& answer, const std::vector<std::string>& accepted,
              const Variables& variables) {
  for (const std::string& pattern : accepted) {
    for (const std::string& value : expand_all(pattern, variables)) {
      if (answer_words(value) == answer_words(answer)) return true;
    }
  }
  return false;
}

Result<std::string> read_answer(const Work& work, const std::string& key,
                                const std::vector<std::string>& choices) {
  const Result<std::string> text = read_work_file(work, kAnswersFile);
  if (!text.ok()) return text.error();
  const Result<YamlNode> loaded = load_yaml_map(*text, kAnswersFile);
  if (!loaded.ok()) {
    return invalid_argument(fmt::format(
        "{}\nWrite each answer as `key: value`, with a space after the colon.", loaded.error().message));
  }
  const std::string offer =
      choices.empty() ? "" : fmt::format(" Write one of: {}.", fmt::join(choices, ", "));
  return yaml::read_document(loaded, [&](const YamlNode& root) {
    const YamlNode& entry = root.at(key);
    std::string answer =
        entry.is_null() ? "" : fmt::format("{}", fmt::join(yaml::read_texts(entry, key), " "));
    if (answer_words(answer).empty())
      yaml::fail(root.find(key) != nullptr ? entry : YamlNode{.file = root.file},
                 key + " has no answer yet." + offer);
    if (!choices.empty() && !is_among(answer, choices, {}))
      yaml::fail(entry, fmt::format("{} is '{}'.{}", key, answer, offer));
    return answer;
  });
}

Result<StepResult> run_step(const PredictStep& step, const StepContext& context) {
  const Result<std::string> answer = read_answer(context.work, step.answer, step.choices);
  if (!answer.ok()) return answer.error();
  return passed(fmt::format("You predicted: {}.", *answer));
}

Result<StepResult> run_step(const AnswersStep& step, const StepContext& context) {
  std::vector<std::string> wrong;
  for (const auto& [key, accepted] : step.expect) {
    const Result<std::string> answer = read_answer(context.work, key, step.choices);
    if (!answer.ok()) return answer.error();
    if (!is_among(*answer, accepted, context.variables)) wrong.push_back(key);
  }
  if (wrong.empty()) return passed();
  // With two choices, the name of a wrong answer would be the right answer.
  if (step.choices.size() == 2 && step.expect.size() > 1) {
    return failed("wrong", fmt::format("{} of the {} answers {} not right yet.", wrong.size(),
                                       step.expect.size(), wrong.size() == 1 ? "is" : "are"));
  }
  return failed("wrong", fmt::format("Not right yet in {}: {}.", kAnswersFile, fmt::join(wrong, ", ")));
}

}  // namespace ordeal::learn
