#include "controller/env/pipes/envelope.h"

#include "common/byte_text.h"

#include <boost/json.hpp>

#include <algorithm>
#include <array>
#include <map>
#include <vector>

namespace ordeal::env::pipes {
namespace {

constexpr std::size_t kTypeBytesMax = 64;

const boost::json::string* string_in(const boost::json::object& object, const char* name) {
  const boost::json::value* member = object.if_contains(name);
  return member == nullptr ? nullptr : member->if_string();
}

/// Rewrites text that is known to be valid JSON of limited depth.
class Compactor {
 public:
  using Members = std::vector<std::pair<std::string, std::string>>;

  explicit Compactor(std::string_view text) : rest_(text) {}

  /// Of the object that comes next. Names keep their quotes. Of two equal names, the last value stays.
  Members members() {
    constexpr std::size_t kUsual = 4;
    Members all;
    all.reserve(kUsual);
    std::map<std::string, std::size_t> places;
    while (take() != '}') {
      if (peek() == '}') continue;
      std::string name;
      append_value(name);
      take();
      const std::size_t place = places.try_emplace(name, all.size()).first->second;
      if (place == all.size()) all.emplace_back(std::move(name), "");
      all[place].second.clear();
      append_value(all[place].second);
    }
    return all;
  }

 private:
  char peek() {
    while (static_cast<unsigned char>(rest_.front()) <= ' ') rest_.remove_prefix(1);
    return rest_.front();
  }
  char take() {
    const char c = peek();
    rest_.remove_prefix(1);
    return c;
  }

  void append_value(std::string& out) {
    if (peek() == '"') return append_string(out);
    if (peek() == '{') {
      out += '{';
      for (const auto& [name, value] : members())
        out.append(out.back() == '{' ? "" : ",").append(name).append(":").append(value);
      out += '}';
    } else if (peek() == '[') {
      for (out += take(); out.back() != ']'; out += take()) {
        if (peek() != ']') append_value(out);
      }
    } else {
      while (peek() != ',' && peek() != ']' && peek() != '}') out += take();
    }
  }

  /// Bytes that are not UTF-8 become U+FFFD, as in Java.
  void append_string(std::string& out) {
    for (out += take(); rest_.front() != '"';) {
      const std::size_t size = rest_.front() == '\\' ? 2 : utf8_sequence(rest_);
      out += size == 0 ? "\uFFFD" : rest_.substr(0, size);
      rest_.remove_prefix(std::max<std::size_t>(size, 1));
    }
    out += take();
  }

  std::string_view rest_;
};

std::size_t count_members(const boost::json::value& value) {
  std::size_t count = 0;
  if (const boost::json::array* items = value.if_array()) {
    for (const boost::json::value& item : *items) count += count_members(item);
  } else if (const boost::json::object* members = value.if_object()) {
    for (const boost::json::key_value_pair& member : *members) count += 1 + count_members(member.value());
  }
  return count;
}

/// Most messages only have to lose their blanks, which is several times faster than a rewrite. Empty if this
/// one needs more. `root` is the parsed line.
std::string strip_blanks(std::string_view line, const boost::json::value& root) {
  const boost::json::object& message = root.get_object();
  const boost::json::key_value_pair* member = message.begin();
  if (message.size() != 3 || member[0].key() != "src" || member[1].key() != "dest" ||
      member[2].key() != "body" || member[2].value().is_null())
    return {};
  std::string out(line.size(), ' ');
  char* end = out.data();
  std::size_t names = 0;
  bool quoted = false;
  bool escaped = false;
  for (const char c : line) {
    if (static_cast<unsigned char>(c) > '~') return {};
    if (c == '"' && !escaped) quoted = !quoted;
    escaped = c == '\\' && !escaped;
    if (c == ':' && !quoted) ++names;
    if (quoted || c > ' ') *end++ = c;
  }
  out.resize(names == count_members(root) ? static_cast<std::size_t>(end - out.data()) : 0);
  return out;
}

/// Sets `json`, and warns of the members that it leaves out.
void rewrite_message(std::string_view line, Envelope& envelope) {
  std::string_view src = "null";
  std::string_view dest = "null";
  std::string_view body = "{}";
  const Compactor::Members members = Compactor(line).members();
  for (const auto& [name, value] : members) {
    if (name == R"("src")") {
      src = value;
    } else if (name == R"("dest")") {
      dest = value;
    } else if (name == R"("body")") {
      if (value != "null") body = value;
    } else if (name != R"("id")" || value.find_first_not_of("-0123456789") != std::string::npos) {
      envelope.warning =
          "a message with members other than src, dest, body and an integer id, which Maelstrom refuses. "
          "Move them into the body";
    }
  }
  envelope.json.append(R"({"src":)").append(src).append(R"(,"dest":)").append(dest);
  envelope.json.append(R"(,"body":)").append(body).append("}");
}

}  // namespace

Result<Envelope> read_envelope(std::string_view line) {
  if (!line.starts_with('{'))
    return invalid_argument("a line that is not a JSON object. Print logs to standard error instead");
  std::array<unsigned char, 4096> memory;  // NOLINT: clearing it would take longer than most messages do
  boost::json::monotonic_resource resource(memory.data(), memory.size());
  boost::json::parse_options options;
  options.max_depth = 256;
  boost::system::error_code error;
  options.allow_invalid_utf8 = true;
  boost::json::value root = boost::json::parse({line.data(), line.size()}, error, &resource, options);
  Envelope envelope;
  if (error == boost::json::error::extra_data) {
    envelope.warning =
        "more than one message on a line, or other text after a message. Only the first is delivered. Write "
        "each message with its line feed in one call, under a lock";
  } else if (error) {
    return invalid_argument("a line that is not valid JSON. Each message must be one whole line");
  }
  if (!error) envelope.json = strip_blanks(line, root);
  if (envelope.json.empty()) {
    rewrite_message(line, envelope);
    // The rewritten text is what counts where a name was repeated.
    error.clear();
    root = boost::json::parse(envelope.json, error, &resource, options);
    ORDEAL_CHECK(!error);
  }
  const boost::json::object& message = root.get_object();
  const boost::json::string* src = string_in(message, "src");
  const boost::json::string* dest = string_in(message, "dest");
  const boost::json::value* body = message.if_contains("body");
  if (src == nullptr) return invalid_argument("a message whose \"src\" is missing or not a string");
  if (dest == nullptr) return invalid_argument("a message whose \"dest\" is missing or not a string");
  envelope.src.assign(src->data(), src->size());
  envelope.dest.assign(dest->data(), dest->size());
  if (const boost::json::object* members = body->if_object()) {
    if (const boost::json::string* type = string_in(*members, "type"))
      envelope.type.assign(type->data(), std::min(type->size(), kTypeBytesMax));
    const boost::json::value* reply = members->if_contains("in_reply_to");
    if (reply != nullptr && reply->is_int64()) envelope.in_reply_to = reply->get_int64();
  }
  return envelope;
}

}  // namespace ordeal::env::pipes
