#include "tools/search/name_mask.h"

#include <algorithm>

namespace ordeal::search {
namespace {

constexpr std::size_t kOddWordsMax = 5;
constexpr std::size_t kPlainWordsMax = 40;
constexpr const char* kSeparators = "/._-";

bool looks_random(const std::string& word) {
  const auto has_any = [&](const char* characters, std::size_t from) {
    return word.find_first_of(characters, from) != std::string::npos;
  };
  return has_any("#*", 0) || word.find_first_not_of("abcdef") == std::string::npos ||
         (has_any("ABCDEFGHIJKLMNOPQRSTUVWXYZ", 1) && has_any("abcdefghijklmnopqrstuvwxyz", 0));
}

/// Gives the name with each word replaced by `change`, which also gets the changed name before that word.
template <class Change>
std::string change_words(std::string file, const Change& change) {
  // Python's temporary files have random separators too, and their letters may look like words.
  const std::size_t name = file.rfind('/') + 1;
  if (file.substr(name).starts_with("tmp") && file.size() > name + 5 &&
      file.find('.', name) == std::string::npos)
    file.replace(name + 3, std::string::npos, "*");
  std::string changed;
  for (std::size_t begin = 0, end = 0; begin < file.size(); begin = end + 1) {
    end = std::min(file.find_first_of(kSeparators, begin), file.size());
    if (end > begin) changed += change(changed, file.substr(begin, end - begin));
    changed += file.substr(end, 1);
  }
  return changed;
}

std::string folder_of(const std::string& file) {
  const std::size_t slash = file.rfind('/');
  return slash == std::string::npos ? "." : file.substr(0, slash);
}

}  // namespace

bool NameMask::Words::varies(const std::string& word) const {
  return plain.size() > kPlainWordsMax ||
         (looks_random(word) && (odd.size() > kOddWordsMax || odd.contains("*")));
}

bool NameMask::learn(const std::string& file) {
  bool has_grown = false;
  change_words(file, [&](const std::string& before, const std::string& word) -> std::string {
    Words& words = after_[before];
    if (words.varies(word)) return "*";
    (looks_random(word) ? words.odd : words.plain).insert(word);
    if (!words.varies(word)) return word;
    has_grown = true;
    return "*";
  });
  return has_grown;
}

std::string NameMask::apply(const std::string& file) const {
  return change_words(file, [&](const std::string& before, const std::string& word) {
    const auto words = after_.find(before);
    return words != after_.end() && words->second.varies(word) ? "*" : word;
  });
}

FilePoint NameMask::apply(FilePoint call) const {
  call.file = apply(call.file);
  const std::size_t space = call.follows.find(' ');
  if (space == std::string::npos) return call;
  const std::string changed = apply(call.follows.substr(space + 1));
  const bool is_near = folder_of(changed) == folder_of(call.file) || folder_of(changed) == call.file;
  call.follows = is_near ? call.follows.substr(0, space + 1) + changed : "";
  return call;
}

}  // namespace ordeal::search
