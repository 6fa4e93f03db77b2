// yaml-cpp throws, and so does the builder here, to stop it. No exception leaves this file.

#include "common/yaml/document.h"

#include "common/ids.h"
#include "common/user_text.h"

#include <fmt/format.h>
#include <yaml-cpp/eventhandler.h>
#include <yaml-cpp/exceptions.h>
#include <yaml-cpp/mark.h>
#include <yaml-cpp/parser.h>

#include <algorithm>
#include <map>
#include <optional>
#include <sstream>
#include <utility>

namespace ordeal {
namespace {

/// No UTF-8 has this byte.
constexpr char kHiddenQuestionMark = '\xf8';

using Kind = YamlNode::Kind;

struct YamlRefusal {
  int line;
  std::string message;
};

/// Far above the limit on depth, because brackets in quotes and comments are counted too.
constexpr std::size_t kOpenBracketsMax = 10'000;

constexpr std::string_view kBracesHint = "Put quotes around a text that contains {{, as in \"{{id}}\"";

/// What a node costs each time that an alias repeats it.
struct Weight {
  std::size_t values = 0;
  std::size_t bytes = 0;
  std::size_t depth = 0;
};

Weight weigh(const YamlNode& node) {
  Weight weight{1, node.key.size() + node.text.size(), 0};
  for (const YamlNode& item : node.items) {
    const Weight inner = weigh(item);
    weight = {weight.values + inner.values, weight.bytes + inner.bytes,
              std::max(weight.depth, inner.depth + 1)};
  }
  return weight;
}

/// Such as "n2", "n1,n2" or the link "n1>n2".
bool starts_with_node(std::string_view text) {
  return parse_node_name(text.substr(0, text.find_first_of(",>"))) != kNoNode;
}

/// Builds the tree from the parser's events, so that each limit applies before the memory is taken.
class Builder final : public YAML::EventHandler {
 public:
  Builder(std::string_view text, const YamlFile& file, const YamlLimits& limits)
      : text_(text), limits_(limits), root_{.file = file} {}

  [[nodiscard]] YamlNode take_root() { return std::move(root_); }
  /// Of the last scalar.
  [[nodiscard]] int last_line() const { return last_line_; }

  void OnDocumentStart(const YAML::Mark& mark) override {
    // At a stray token, such as a comma, yaml-cpp reports empty documents without end.
    if (mark.pos == document_at_)
      throw YAML::ParserException(mark, "unexpected character after the document");
    document_at_ = mark.pos;
  }
  void OnDocumentEnd() override {}

  void OnNull(const YAML::Mark& mark, YAML::anchor_t anchor) override {
    if (open_.empty()) return;
    finish(begin(Kind::kNull, mark), anchor);
  }
  void OnScalar(const YAML::Mark& mark, const std::string& tag, YAML::anchor_t anchor,
                const std::string& value) override {
    YamlNode node = begin(Kind::kScalar, mark);
    last_line_ = node.line;
    charge({0, value.size(), 0}, node.line);
    node.text = value;
    std::ranges::replace(node.text, kHiddenQuestionMark, '?');
    node.plain = tag == "?";
    if (!limits_.is_foreign && !open_.empty() && open_.back().node.is_list())
      check_comma(open_.back(), node, mark.pos);
    if (expects_key()) {
      const std::size_t next = text_.find_first_not_of(" \t\n", mark.pos + value.size());
      open_.back().merges = node.plain && value == "<<";
      open_.back().bare = node.plain && next < text_.size() && (text_[next] == ',' || text_[next] == '}');
    }
    finish(std::move(node), anchor);
  }
  void OnAlias(const YAML::Mark& mark, YAML::anchor_t anchor) override {
    const int line = mark.line + 1;
    const auto found = anchors_.find(anchor);
    if (found == anchors_.end())
      throw YamlRefusal{line, "this alias is inside its own anchor, so the value would never end"};
    charge(weigh(found->second), line);
    YamlNode copy = found->second;
    copy.line = line;
    finish(std::move(copy), YAML::NullAnchor);
  }

  void OnSequenceStart(const YAML::Mark& mark, const std::string& /*tag*/, YAML::anchor_t anchor,
                       YAML::EmitterStyle::value /*style*/) override {
    open_.push_back({begin(Kind::kList, mark), anchor});
  }
  void OnSequenceEnd() override { close(); }
  void OnMapStart(const YAML::Mark& mark, const std::string& /*tag*/, YAML::anchor_t anchor,
                  YAML::EmitterStyle::value /*style*/) override {
    open_.push_back({begin(Kind::kMap, mark), anchor});
  }
  void OnMapEnd() override { close(); }

 private:
  /// A list or a map whose end has not come yet.
  struct Open {
    YamlNode node;
    YAML::anchor_t anchor = YAML::NullAnchor;
    std::optional<YamlNode> key = {};      ///< that waits for its value
    bool merges = false;                   ///< that key is <<
    bool bare = false;                     ///< that key has no colon
    std::map<std::string, int> seen = {};  ///< the line of each key
    std::vector<YamlNode> merged = {};     ///< members that apply unless the map has its own
    bool spaced = false;                   ///< some item of this list follows a comma and a blank
    std::string grouped = {};              ///< two items that look like one number, such as 1,500
  };

  /// To YAML, [500, 10,000] has three items. [100,200,300] really has, so the other commas decide.
  void check_comma(Open& list, const YamlNode& item, std::size_t at) const {
    if (list.node.items.empty() || at == 0 || at > text_.size()) return;
    const auto digits = [](const YamlNode& node) {
      return node.plain ? std::min(node.text.find_first_not_of("0123456789"), node.text.size()) : 0;
    };
    const YamlNode& before = list.node.items.back();
    const bool tight = text_[at - 1] == ',';
    const bool grouped = tight && digits(item) == 3 && before.plain && before.text.size() <= 3 &&
                         digits(before) == before.text.size();
    if (grouped) list.grouped = before.text + "," + terminal_text(item.text);
    list.spaced |= text_.substr(0, at).ends_with(", ");
    if (list.grouped.empty() || !(list.spaced || (grouped && item.text.starts_with('0')))) return;
    throw YamlRefusal{
        item.line,
        fmt::format(
            "in a list, {} is two values. For one number, remove the comma. For two, put a space after it",
            list.grouped)};
  }

  [[nodiscard]] bool expects_key() const {
    return !open_.empty() && open_.back().node.is_map() && !open_.back().key;
  }

  void charge(const Weight& weight, int line) {
    const auto refuse = [&](std::size_t limit, std::string_view what) {
      throw YamlRefusal{line, fmt::format("the file has more than {} {}, counting each use of an alias. "
                                          "Make it smaller",
                                          limit, what)};
    };
    values_ += weight.values;
    bytes_ += weight.bytes;
    if (values_ > limits_.values) refuse(limits_.values, "values");
    if (bytes_ > limits_.expanded_bytes) refuse(limits_.expanded_bytes, "bytes of text");
    if (open_.size() + weight.depth > limits_.depth)
      throw YamlRefusal{line, fmt::format("nested too deeply. The limit is {} levels", limits_.depth)};
  }

  YamlNode begin(Kind kind, const YAML::Mark& mark) {
    const int line = std::max(mark.line + 1, 1);
    if (open_.empty() && !root_.is_null()) {
      throw YamlRefusal{line,
                        "a second document starts here, but the file must have only one. Remove the '---' "
                        "above, or check the indentation"};
    }
    charge({expects_key() ? 0U : 1U, 0, 0}, line);
    return {.kind = kind, .file = root_.file, .line = line};
  }

  void close() {
    Open done = std::move(open_.back());
    open_.pop_back();
    for (YamlNode& member : done.merged) {
      if (done.seen.emplace(member.key, member.line).second) done.node.items.push_back(std::move(member));
    }
    finish(std::move(done.node), done.anchor);
  }

  void finish(YamlNode node, YAML::anchor_t anchor) {
    if (anchor != YAML::NullAnchor) {
      charge(weigh(node), node.line);  // Nested anchors would otherwise multiply the memory.
      anchors_[anchor] = node;
    }
    if (open_.empty()) {
      root_ = std::move(node);
    } else if (open_.back().node.is_list()) {
      open_.back().node.items.push_back(std::move(node));
    } else if (expects_key()) {
      check_key(node);
      open_.back().key = std::move(node);
    } else {
      add_member(open_.back(), std::move(node));
    }
  }

  static void check_key(const YamlNode& key) {
    if (key.is_scalar()) return;
    const std::string what = key.is_map()    ? fmt::format("a map. {}", kBracesHint)
                             : key.is_list() ? "a list"
                                             : "nothing";
    throw YamlRefusal{key.line, "a key must be a single value, not " + what};
  }

  void add_member(Open& map, YamlNode value) const {
    value.key = std::move(map.key->text);
    value.line = map.key->line;
    map.key.reset();
    const bool merges = std::exchange(map.merges, false);
    std::vector<YamlNode>& members = map.node.items;
    // To YAML, {target: n1,n2} has a key n2 without a value. Its author means two nodes.
    if (std::exchange(map.bare, false) && value.is_null() && starts_with_node(value.key) &&
        !members.empty() && starts_with_node(members.back().text)) {
      members.back().text += "," + value.key;
      return;
    }
    if (const auto [first, is_new] = map.seen.emplace(value.key, value.line); !is_new) {
      if (!limits_.is_foreign)
        throw YamlRefusal{value.line, fmt::format("duplicate key '{}', first used in line {}",
                                                  terminal_text(value.key), first->second)};
      std::erase_if(members, [&](const YamlNode& earlier) { return earlier.key == value.key; });
    }
    if (merges) return merge(map, std::move(value));
    members.push_back(std::move(value));
  }

  /// The merge key of YAML 1.1: one map or a list of maps, of which earlier ones win.
  static void merge(Open& map, YamlNode value) {
    const int line = value.line;
    std::vector<YamlNode> sources;
    if (value.is_list()) {
      sources = std::move(value.items);
    } else {
      sources.push_back(std::move(value));
    }
    for (YamlNode& source : sources) {
      if (!source.is_map()) throw YamlRefusal{line, "<< must name a map, such as *base, or a list of maps"};
      for (YamlNode& member : source.items) map.merged.push_back(std::move(member));
    }
  }

  std::string_view text_;
  YamlLimits limits_;
  YamlNode root_;
  std::vector<Open> open_;
  std::map<YAML::anchor_t, YamlNode> anchors_;  ///< those whose node is complete
  std::size_t values_ = 0;
  std::size_t bytes_ = 0;
  int document_at_ = -1;
  int last_line_ = 1;
};

/// In UTF-8, with line feeds as line ends.
std::string decode_yaml(std::string_view bytes, const YamlLimits& limits) {
  if (bytes.size() > limits.bytes)
    throw YamlRefusal{1, fmt::format("the file is larger than {} bytes. Make it smaller", limits.bytes)};
  const std::optional<std::string> utf8 = to_utf8(bytes);
  if (!utf8) throw YamlRefusal{1, "the file is damaged UTF-16 or UTF-32. Save it as UTF-8"};
  std::string text;
  int line = 1;
  char before = 0;
  std::size_t brackets = 0;
  for (const char c : *utf8) {
    // yaml-cpp takes \x04 for the end of the text.
    if (c == '\0' || c == '\x04')
      throw YamlRefusal{line, fmt::format("not YAML: the line has the byte {}", terminal_text({&c, 1}))};
    // yaml-cpp scans all of these before its first event, which would take seconds.
    if (c == '[' || c == '{') ++brackets;
    if ((c == ']' || c == '}') && brackets > 0) --brackets;
    if (brackets > kOpenBracketsMax)
      throw YamlRefusal{line,
                        fmt::format("nested too deeply. More than {} brackets are open", kOpenBracketsMax)};
    if (std::exchange(before, c) == '\r' && c == '\n') continue;
    text += c == '\r' ? '\n' : c;
    if (text.back() == '\n') ++line;
  }
  return text;
}

/// What yaml-cpp is given.
std::string for_parser(std::string_view text) {
  // It notices a quote that is never closed only if the text does not end in a line break. Otherwise the
  // rest of the file silently becomes one value.
  const std::string_view trimmed = text.substr(0, text.find_last_not_of(" \t") + 1);
  // The byte order mark keeps it from guessing an encoding.
  std::string out = fmt::format("\xef\xbb\xbf{}{}", trimmed.ends_with('\n') ? trimmed : text,
                                trimmed.ends_with('\n') ? "#" : "");
  // Inside brackets, it ends a text at any question mark. Only one that stands alone begins a key.
  for (std::size_t at = out.find('?'); at != std::string::npos; at = out.find('?', at + 1)) {
    const std::size_t before = out.find_last_not_of(" \t", at - 1);
    const bool begins = before < 3 || std::string_view("\n[{,-:").find(out[before]) != std::string_view::npos;
    if (!begins || (at + 1 < out.size() && out.find_first_of(" \t\n", at) != at + 1))
      out[at] = kHiddenQuestionMark;
  }
  return out;
}

std::vector<std::string_view> yaml_lines(std::string_view text) {
  std::vector<std::string_view> lines;
  do {
    lines.push_back(text.substr(0, text.find('\n')));
    text.remove_prefix(std::min(lines.back().size() + 1, text.size()));
  } while (!text.empty());
  return lines;
}

/// A slip that the parser notices only in the next line. Empty if there is none.
std::string_view find_slip_in_key(std::string_view line) {
  constexpr std::string_view kKeyCharacters =
      "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789_-.";
  line.remove_prefix(std::min(line.find_first_not_of(' '), line.size()));
  const std::size_t colon = line.find_first_not_of(kKeyCharacters);
  if (colon == std::string_view::npos) return {};
  const std::string_view rest = line.substr(colon);
  if (rest.starts_with("\xc2\xa0") || rest.starts_with(":\xc2\xa0"))
    return "the line has a no-break space. Replace it with an ordinary space";
  const bool joined = colon > 0 && rest.size() > 1 && rest[0] == ':' && rest.find_first_of(" \t/", 1) != 1;
  return joined ? "a space is missing after the colon" : "";
}

/// Whether an unquoted value has a colon and a blank, as in `label: case one: fast`.
bool has_colon_in_value(std::string_view line) {
  for (std::size_t at = line.find(": "); at != std::string_view::npos;) {
    const std::size_t next = line.find(": ", at + 1);
    if (next < line.find_first_of(line.find('{') < at ? "{[\"#," : "{[\"#", at)) return true;
    at = next;
  }
  return false;
}

/// Names the usual causes, for which the parser's own words mean little, and shows the line.
YamlRefusal explain(const YAML::Exception& error, std::string_view text, int last_line) {
  const std::vector<std::string_view> lines = yaml_lines(text);
  const auto at = [&](std::size_t index, std::string_view why) {
    return YamlRefusal{static_cast<int>(index) + 1,
                       fmt::format("not YAML: {}\n  {} | {}", why, index + 1, terminal_text(lines[index]))};
  };
  const auto index_of = [&](int line) {
    return std::min(static_cast<std::size_t>(std::max(line, 1)), lines.size()) - 1;
  };
  if (error.msg == YAML::ErrorMsg::EOF_IN_SCALAR)
    return at(index_of(last_line), "a quote that opens in or after this line is never closed");
  const std::size_t index = index_of(error.mark.line + 1);
  const std::string_view line = lines[index];
  if (line.substr(0, line.find_first_not_of(" \t")).find('\t') != std::string_view::npos)
    return at(index, "the line is indented with a tab. Indent with spaces");
  for (std::size_t before = index; before-- > 0;) {
    if (const std::string_view slip = find_slip_in_key(lines[before]); !slip.empty()) return at(before, slip);
    if (lines[before].find_first_not_of(" \t") != std::string_view::npos) break;
  }
  if (const std::string_view slip = find_slip_in_key(line); !slip.empty()) return at(index, slip);
  if (has_colon_in_value(line)) return at(index, "a value contains a colon. Put quotes around the value");
  if (error.msg.starts_with(YAML::ErrorMsg::UNKNOWN_ANCHOR) || error.msg == YAML::ErrorMsg::ALIAS_NOT_FOUND ||
      error.msg == YAML::ErrorMsg::CHAR_IN_ALIAS)
    return at(index,
              "a value that starts with * refers to an anchor, and there is none of that name. If it is a "
              "pattern, put quotes around it, as in \"*.log\"");
  const std::string why = terminal_text(error.msg);
  return at(index, line.find("{{") == std::string_view::npos ? why : fmt::format("{}. {}", why, kBracesHint));
}

YamlNode build(const std::string& text, const YamlFile& file, const YamlLimits& limits) {
  std::istringstream stream(for_parser(text));
  Builder builder(text, file, limits);
  try {
    YAML::Parser parser(stream);
    while (parser.HandleNextDocument(builder)) {
    }
  } catch (const YAML::Exception& error) {
    throw explain(error, text, builder.last_line());
  }
  return builder.take_root();
}

/// The item that `path` starts with, whose name is taken off the path. Null if there is none.
const YamlNode* step_into(const YamlNode& node, std::string_view& path) {
  const YamlNode* found = nullptr;
  std::size_t length = 0;
  for (std::size_t i = 0; i < node.items.size(); ++i) {
    const std::string name = node.is_list() ? fmt::format("[{}]", i) : node.items[i].key;
    const bool fits = path.starts_with(name) &&
                      (path.size() == name.size() || path[name.size()] == '.' || path[name.size()] == '[');
    // A key may contain dots, as a file's name does, so the longest one counts.
    if (!fits || name.size() < length) continue;
    found = &node.items[i];
    length = name.size();
  }
  path.remove_prefix(length);
  if (path.starts_with('.')) path.remove_prefix(1);
  return found;
}

}  // namespace

const YamlNode* YamlNode::find(std::string_view name) const {
  if (!is_map()) return nullptr;
  const auto found = std::ranges::find(items, name, &YamlNode::key);
  return found == items.end() ? nullptr : &*found;
}

const YamlNode& YamlNode::at(std::string_view name) const {
  static const YamlNode absent;
  const YamlNode* member = find(name);
  return member != nullptr ? *member : absent;
}

std::string YamlNode::place() const {
  return fmt::format("{}:{}", file.name(), line);
}

Value yaml_value(const YamlNode& node) {
  if (node.is_scalar()) return node.text;
  if (node.is_list()) {
    Value::List items;
    items.reserve(node.items.size());
    for (const YamlNode& item : node.items) items.push_back(yaml_value(item));
    return items;
  }
  if (!node.is_map()) return {};
  Value::Map members;
  for (const YamlNode& member : node.items) members[member.key] = yaml_value(member);
  return members;
}

YamlPlace find_in_yaml(const YamlNode& root, std::string_view path) {
  YamlPlace place;
  for (const YamlNode* node = step_into(root, path); node != nullptr; node = step_into(*node, path)) {
    place = {node->line, path.empty() && !node->is_null()};
    if (path.empty()) break;
  }
  return place;
}

Result<YamlNode> load_yaml(std::string_view text, std::string_view name, const YamlLimits& limits) {
  try {
    return build(decode_yaml(text, limits), name, limits);
  } catch (const YamlRefusal& refusal) {
    return invalid_argument(fmt::format("{}:{}: {}", name, refusal.line, refusal.message));
  }
}

Result<YamlNode> load_yaml_map(std::string_view text, std::string_view name) {
  Result<YamlNode> root = load_yaml(text, name);
  if (!root.ok() || root->is_map()) return root;
  return invalid_argument(fmt::format("{}:1: must be one map, such as 'version: 1' and more keys", name));
}

}  // namespace ordeal
