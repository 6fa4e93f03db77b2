#include "controller/run/commands/error_replies.h"

#include "common/text_parts.h"
#include "common/user_text.h"

#include <algorithm>
#include <array>
#include <cctype>
#include <optional>
#include <set>

namespace ordeal {
namespace {

using ReplyWords = std::set<std::string>;

/// A stem may be a part of a longer word, as in `errorMessage`.
constexpr std::array kErrorStems = {"error",  "exception", "fail",     "fatal",   "faultcode",   "denied",
                                    "refuse", "reject",    "invalid",  "timeout", "unavailable", "cannot",
                                    "couldn", "unable",    "exceeded", "starting"};
constexpr std::array kStatusNames = {"code", "status", "statuscode", "status_code"};
constexpr std::array kSuccessNames = {"ok", "success", "successful", "succeeded", "saved"};
/// After a name such as `errors`, these say that there was none.
constexpr std::array kNoErrorValues = {"null", "none", "nil", "false", "0"};

/// Returns the words in their order and in lower case. An empty text, list or object becomes the word "null",
/// so that `"errors": []` states no error.
std::vector<std::string> words_of_reply(const std::string& reply) {
  std::string text = ascii_lower(reply);
  for (const char* empty : {"\"\"", "''", "[]", "{}"}) text = replace_all(text, empty, " null ");
  std::ranges::replace_if(
      text, [](unsigned char c) { return std::isalnum(c) == 0 && c != '_'; }, ' ');
  return split_at<std::string>(text, " ");
}

bool states_error(const std::string& word, const std::string& next) {
  const bool is_number = !next.empty() && next.find_first_not_of("0123456789") == std::string::npos;
  const auto has = [&](const char* stem) { return word.find(stem) != std::string::npos; };
  if (has("timeout") && is_number) return false;  // A number shows a setting, not an error.
  if (word.starts_with("err") || std::ranges::any_of(kErrorStems, has))
    return std::ranges::count(kNoErrorValues, next) == 0;
  if (std::ranges::count(kStatusNames, word) > 0)
    return is_number && next.size() == 3 && (next[0] == '4' || next[0] == '5');
  if (std::ranges::count(kSuccessNames, word) > 0) return next == "false";
  return word == "could" && next == "not";
}

/// Returns each error with the word that follows it, so that `"error": "busy"` differs from `"error": "ok"`.
ReplyWords stated_errors(const std::string& reply) {
  const std::vector<std::string> words = words_of_reply(reply);
  ReplyWords errors;
  for (std::size_t i = 0; i < words.size(); ++i) {
    std::string next = i + 1 < words.size() ? words[i + 1] : "";
    const bool is_error = states_error(words[i], next);
    // An id or a mark would make each reply unique.
    if (next.find_first_of("0123456789") != std::string::npos) next.clear();
    if (is_error) errors.insert(words[i] + " " + next);
  }
  return errors;
}

/// Returns the words that all replies of the baseline have, which is how the system says that a write
/// succeeded.
ReplyWords words_of_success(const Footprints& footprints, const WriteReplies& replies) {
  std::optional<ReplyWords> common;
  for (const auto& [number, reply] : replies) {
    if (number > footprints.last_of_baseline()) break;
    const std::vector<std::string> words = words_of_reply(reply);
    if (!common) common.emplace(words.begin(), words.end());
    // Words with digits are left out, because even a date changes during the run.
    std::erase_if(*common, [&](const std::string& word) {
      return std::ranges::count(words, word) == 0 || word.find_first_of("0123456789") != std::string::npos;
    });
  }
  return common.value_or(ReplyWords());
}

}  // namespace

std::vector<std::int64_t> find_refused_writes(const Footprints& footprints, const WriteReplies& replies) {
  std::set<std::int64_t> missing;
  for (const Footprints::WrongWrite& wrong : footprints.wrong()) {
    // A write that was once seen whole was not refused, whatever its reply says.
    if (wrong.defect != Footprints::Defect::kDoubled && !wrong.last_seen) missing.insert(wrong.number);
  }
  struct Fates {
    std::int64_t arrived = 0;
    std::int64_t missing = 0;
  };
  std::map<std::string, Fates> by_error;
  for (const auto& [number, reply] : replies) {
    for (const std::string& error : stated_errors(reply)) {
      if (missing.contains(number)) {
        ++by_error[error].missing;
      } else {
        ++by_error[error].arrived;
      }
    }
  }
  const ReplyWords success = words_of_success(footprints, replies);
  std::vector<std::int64_t> refused;
  for (const auto& [number, reply] : replies) {
    if (!missing.contains(number)) continue;
    const std::vector<std::string> words = words_of_reply(reply);
    const bool states_success = std::ranges::includes(ReplyWords(words.begin(), words.end()), success);
    // An error in place of the usual reply may follow a commit whose answer was lost, so a few of those
    // writes arrive. An error beside the usual reply is only a warning if any of them does.
    const auto is_refusal = [&](const std::string& error) {
      const Fates& fates = by_error.at(error);
      return fates.arrived <= (states_success ? 0 : fates.missing);
    };
    if (std::ranges::any_of(stated_errors(reply), is_refusal)) refused.push_back(number);
  }
  return refused;
}

}  // namespace ordeal
