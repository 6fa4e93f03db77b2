#include "common/text_parts.h"
#include "common/user_text.h"
#include "common/yaml/fields.h"
#include "tools/learn/step.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <sstream>

namespace ordeal::learn {
namespace {

std::string with_replaced(std::string text, std::initializer_list<std::string_view> marks,
                          std::string_view by) {
  for (const std::string_view mark : marks) text = replace_all(std::move(text), mark, by);
  return text;
}

/// Undoes what web pages, word processors and East Asian keyboards make of plain characters.
std::string in_plain_characters(std::string text) {
  text = with_replaced(std::move(text), {"\u00a0", "\u2009", "\u202f", "\u3000", "\t"}, " ");
  text = with_replaced(std::move(text), {"\u200b", "\ufeff"}, "");
  text = with_replaced(std::move(text), {"\u2010", "\u2011", "\u2013", "\u2212"}, "-");
  text = with_replaced(std::move(text), {"\uff0c", "\u3001"}, ",");
  text = with_replaced(std::move(text), {"\r\n", "\r"}, "\n");
  return with_replaced(std::move(text), {"\uff1a"}, ":");
}

bool is_answer_key(const std::string& written, const std::string& key) {
  const auto plain = [](const std::string& text) {
    return with_replaced(ascii_lower(text), {" ", "_", "-"}, "");
  };
  return plain(written) == plain(key);
}

/// Reads each line with this key alone, so that a slip in one answer does not cost the others.
std::vector<YamlNode> answers_by_line(const std::string& text, const std::string& key) {
  std::vector<std::string> lines;
  std::istringstream in(text);
  for (std::string line; std::getline(in, line);) lines.push_back(line.erase(0, line.find_first_not_of(' ')));
  std::vector<YamlNode> entries;
  for (std::size_t at = 0; at < lines.size(); ++at) {
    const std::size_t colon = lines[at].find_first_of(":=");
    if (colon == std::string::npos || !is_answer_key(lines[at].substr(0, colon), key)) continue;
    const std::size_t first = at;
    std::string value = lines[at].substr(colon + 1);
    while (at + 1 < lines.size() && lines[at + 1].starts_with("- ")) value += "\n" + lines[++at];
    const Result<YamlNode> loaded = load_yaml_map("answer: " + value, kAnswersFile);
    YamlNode entry =
        loaded.ok() ? loaded->at("answer") : YamlNode{.kind = YamlNode::Kind::kScalar, .text = value};
    entry.file = kAnswersFile;
    entry.line = static_cast<int>(first + 1);
    entries.push_back(std::move(entry));
  }
  return entries;
}

/// A list of the answers to this key.
YamlNode find_answers(const std::string& text, const std::string& key) {
  YamlNode found{.kind = YamlNode::Kind::kList, .items = answers_by_line(text, key), .file = kAnswersFile};
  const Result<YamlNode> whole = load_yaml_map(text, kAnswersFile);
  if (!whole.ok()) return found;
  // Proper YAML may spread an answer over lines. A plain text with a colon has swallowed the next answer.
  const YamlNode& entry = whole->at(key);
  const bool swallowed = entry.plain && entry.text.find(':') != std::string::npos && !found.items.empty();
  if (entry.is_list() || (entry.is_scalar() && !swallowed)) {
    std::erase_if(found.items, [&](const YamlNode& other) {
      const auto is_member = [&](const YamlNode& member) { return member.line == other.line; };
      return other.line == entry.line || std::ranges::none_of(whole->items, is_member);
    });
    found.items.push_back(entry);
  }
  return found;
}

}  // namespace

std::vector<std::string> answer_words(const std::string& text) {
  std::string plain = with_replaced(ascii_lower(in_plain_characters(text)),
                                    {",", ";", "-->", "->", "=>", "\u2192", "`", "\"", "'", "\u2018",
                                     "\u2019", "\u201c", "\u201d", "\u201e"},
                                    " ");
  plain = with_replaced(with_replaced(std::move(plain), {"<"}, " < "), {">"}, " > ");
  plain.erase(plain.find_last_not_of(". \n") + 1);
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
  const Result<YamlNode> loaded = find_answers(in_plain_characters(to_utf8(*text).value_or(*text)), key);
  const std::string offer =
      choices.empty() ? "" : fmt::format(" Write one of: {}.", fmt::join(choices, ", "));
  return yaml::read_document(loaded, [&](const YamlNode& found) {
    std::string answer;
    for (const YamlNode& entry : found.items) {
      const std::string given =
          entry.is_null() ? "" : fmt::format("{}", fmt::join(yaml::read_texts(entry, key), " "));
      if (answer_words(given).empty()) continue;
      if (!choices.empty() && !is_among(given, choices, {}))
        yaml::fail(entry, fmt::format("{} is '{}'.{}", key, terminal_text(given), offer));
      if (!answer.empty() && answer_words(given) != answer_words(answer))
        yaml::fail(entry, key + " has two different answers. Keep one.");
      answer = given;
    }
    if (found.items.empty())
      yaml::fail(found, fmt::format("{0} has no answer yet. Add the line `{0}: ANSWER`.{1}", key, offer));
    if (answer.empty()) yaml::fail(found.items.front(), key + " has no answer yet." + offer);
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
