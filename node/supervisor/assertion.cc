#include "node/supervisor/assertion.h"

#include <boost/json.hpp>

namespace ordeal::supervisor {
namespace {

constexpr std::string_view kAssertionKey = "\"antithesis_assert\"";
/// With these, a record is short enough for one write to a pipe that the node's program shares.
constexpr std::size_t kAssertionTextMax = 400;
constexpr std::size_t kAssertionDetailsMax = 1500;

boost::json::value parse_leniently(const std::string& text) {
  boost::json::parse_options options;
  options.allow_invalid_utf8 = true;
  boost::system::error_code error;  // Ignored: the value is then null.
  return boost::json::parse(text, error, {}, options);
}

const boost::json::value& member_at(const boost::json::value& line, std::string_view path) {
  static const boost::json::value missing;
  boost::system::error_code ignored;  // Ignored: nothing is found.
  const boost::json::value* found = line.find_pointer("/antithesis_assert/" + std::string(path), ignored);
  return found == nullptr ? missing : *found;
}

std::string short_text_at(const boost::json::value& line, const std::string& path) {
  const boost::json::string* text = member_at(line, path).if_string();
  if (text == nullptr) return {};
  if (text->size() <= kAssertionTextMax) return std::string(*text);
  std::size_t end = kAssertionTextMax - 3;
  while (end > 0 && (static_cast<unsigned char>((*text)[end]) & 0xC0U) == 0x80U) --end;
  return std::string(text->data(), end) + "...";
}

/// The comma or bracket that ends the value, or the member, that begins at `from`. npos: the text ends first.
std::size_t end_of_value(std::string_view text, std::size_t from) {
  std::size_t depth = 0;
  bool is_quoted = false;
  for (std::size_t at = from; at < text.size(); ++at) {
    const char letter = text[at];
    if (letter == '\\') ++at;
    if (letter == '"') is_quoted = !is_quoted;
    if (is_quoted) continue;
    const bool closes = letter == '}' || letter == ']';
    if (depth == 0 && (closes || letter == ',')) return at;
    if (closes) --depth;
    if (letter == '{' || letter == '[') ++depth;
  }
  return std::string_view::npos;
}

/// Leaves out a last member that is cut, and the details. Those are the user's, and may be deep or have a
/// NaN.
boost::json::value parse_members(const std::string& text) {
  boost::json::object members;
  for (std::size_t at = text.find('{', 1); at != std::string::npos && text[at] != '}';) {
    const std::size_t end = end_of_value(text, at + 1);
    const std::string member = text.substr(at + 1, end - at - 1);
    at = end;
    if (member.find("\"details\"") == member.find_first_not_of(' ')) continue;
    const boost::json::value parsed = parse_leniently("{" + member + "}");
    // A mixture of two lines could look like a broken assertion.
    if (parsed.is_null() && end != std::string::npos) return nullptr;
    if (parsed.is_object()) members.insert(parsed.get_object().begin(), parsed.get_object().end());
  }
  return boost::json::object{{"antithesis_assert", std::move(members)}};
}

}  // namespace

AssertionLine read_assertion(std::string_view line) {
  // Two processes with one file write over each other, so the rest of an older line may come first.
  const std::size_t key = line.rfind(kAssertionKey);
  if (key == std::string_view::npos) {
    const std::size_t last = line.find_last_not_of(" \r");
    return {{}, last != std::string_view::npos && (line.front() != '{' || line[last] != '}')};
  }
  const std::string text = "{" + std::string(line.substr(key));
  boost::json::value parsed = parse_leniently(text);
  if (parsed.is_null()) parsed = parse_members(text);
  Assertion read;
  read.type = short_text_at(parsed, "assert_type");
  if (read.type != "always" && read.type != "sometimes" && read.type != "reachability") return {{}, true};
  for (const auto& [name, flag] :
       {std::pair("hit", &read.hit), {"must_hit", &read.must_hit}, {"condition", &read.condition}}) {
    if (!member_at(parsed, name).is_bool()) return {{}, true};
    *flag = member_at(parsed, name).get_bool();
  }
  read.id = short_text_at(parsed, "id");
  read.message = short_text_at(parsed, "message");
  if (read.id.empty()) read.id = read.message;
  if (read.message.empty()) read.message = read.id;
  read.file = short_text_at(parsed, "location/file");
  if (const std::int64_t* number = member_at(parsed, "location/begin_line").if_int64()) read.line = *number;
  const boost::json::value& details = member_at(parsed, "details");
  if (read.is_broken() && !details.is_null()) read.details = boost::json::serialize(details);
  if (read.details == "{}" || read.details.size() > kAssertionDetailsMax) read.details.clear();
  return {read};
}

std::string damage_record(std::string_view line, bool has_newline) {
  const bool is_open = end_of_value(std::string(line) + ",", 0) == std::string_view::npos;
  if (is_open && !has_newline) return std::string(kAssertionRecord) + "damaged";
  return std::string(kUnreadRecord) +
         "a line is not in the SDKs' format. If processes start at the same moment, let each append its "
         "process ID to " +
         kAssertionVariable;
}

std::string print_assertion(const Assertion& assertion) {
  const boost::json::object members{{"assert_type", assertion.type},
                                    {"hit", assertion.hit},
                                    {"must_hit", assertion.must_hit},
                                    {"condition", assertion.condition},
                                    {"id", assertion.id},
                                    {"message", assertion.message},
                                    {"location", {{"file", assertion.file}, {"begin_line", assertion.line}}},
                                    {"details", parse_leniently(assertion.details)}};
  return "{" + std::string(kAssertionKey) + ":" + boost::json::serialize(members) + "}";
}

}  // namespace ordeal::supervisor
