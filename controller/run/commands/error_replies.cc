#include "controller/run/commands/error_replies.h"

#include "common/text_parts.h"

#include <algorithm>
#include <cctype>
#include <iterator>
#include <map>
#include <set>

namespace ordeal {
namespace {

using ReplyWords = std::set<std::string>;

/// How a reply differs from those of the baseline.
struct ReplyShape {
  ReplyWords lacks;  ///< All replies of the baseline had these.
  ReplyWords adds;   ///< None of them had these.

  friend auto operator<=>(const ReplyShape&, const ReplyShape&) = default;
};

bool has_digit(const std::string& word) {
  return word.find_first_of("0123456789") != std::string::npos;
}

/// Bytes beyond ASCII belong to words, so that any language has them. A hyphen keeps an id in one piece.
ReplyWords words_of_reply(std::string reply) {
  std::ranges::replace_if(
      reply, [](unsigned char c) { return c < 0x80 && std::isalnum(c) == 0 && c != '_' && c != '-'; }, ' ');
  const std::vector<std::string> words = split_at<std::string>(reply, " ");
  return {words.begin(), words.end()};
}

class UsualReply {
 public:
  UsualReply(const WriteReplies& replies, std::int64_t last_of_baseline) {
    for (const auto& [number, reply] : replies) {
      const ReplyWords words = words_of_reply(reply);
      for (const std::string& word : words) ++replies_with_[word];
      if (number > last_of_baseline) continue;
      if (seen_.empty()) common_ = words;
      std::erase_if(common_, [&](const std::string& word) { return !words.contains(word); });
      seen_.insert(words.begin(), words.end());
    }
    // Words that change from reply to reply, as random names do, would give each reply a shape of its own.
    varies_ = std::ranges::any_of(
        seen_, [&](const auto& word) { return !has_digit(word) && !common_.contains(word); });
  }

  [[nodiscard]] ReplyShape shape_of(const std::string& reply) const {
    const ReplyWords words = words_of_reply(reply);
    ReplyShape shape;
    std::ranges::set_difference(common_, words, std::inserter(shape.lacks, shape.lacks.end()));
    for (const std::string& word : words) {
      const bool may_be_random = has_digit(word) || (varies_ && replies_with_.at(word) == 1);
      if (!may_be_random && !seen_.contains(word)) shape.adds.insert(word);
    }
    return shape;
  }

 private:
  ReplyWords common_;
  ReplyWords seen_;
  std::map<std::string, std::int64_t> replies_with_;  ///< The key is a word.
  bool varies_ = false;
};

}  // namespace

std::vector<std::int64_t> find_refused_writes(const Footprints& footprints, const WriteReplies& replies,
                                              const std::vector<std::string>& acknowledgements) {
  std::set<std::int64_t> missing;
  for (const Footprints::WrongWrite& wrong : footprints.wrong()) {
    // A write that was once seen whole was not refused, whatever its reply says.
    if (wrong.defect != Footprints::Defect::kDoubled && !wrong.last_seen) missing.insert(wrong.number);
  }
  const UsualReply usual(replies, footprints.last_of_baseline());
  std::map<ReplyShape, std::vector<std::int64_t>> by_shape;
  for (const auto& [number, reply] : replies) {
    const std::string_view text = reply;
    const auto is_in_reply = [text](const std::string& each) {
      return text.find(each) != std::string_view::npos;
    };
    if (std::ranges::none_of(acknowledgements, is_in_reply))
      by_shape[usual.shape_of(reply)].push_back(number);
  }
  by_shape.erase(ReplyShape());
  std::vector<std::int64_t> refused;
  for (auto& [shape, numbers] : by_shape) {
    const std::size_t arrived =
        std::erase_if(numbers, [&](std::int64_t each) { return !missing.contains(each); });
    // A reply in place of the usual one may follow a commit whose answer was lost, so a few of those writes
    // arrive. A reply that only adds to the usual one, or has another date, is a warning if any write
    // arrives.
    const bool is_other_reply = !std::ranges::all_of(shape.lacks, has_digit);
    if (arrived <= (is_other_reply ? numbers.size() : 0))
      refused.insert(refused.end(), numbers.begin(), numbers.end());
  }
  std::ranges::sort(refused);
  return refused;
}

}  // namespace ordeal
