#include "controller/env/pipes/envelope.h"

#include <boost/json.hpp>

#include <algorithm>
#include <array>

namespace ordeal::env::pipes {
namespace {

constexpr std::size_t kTypeBytesMax = 64;

const boost::json::string* string_in(const boost::json::object& object, const char* name) {
  const boost::json::value* member = object.if_contains(name);
  return member == nullptr ? nullptr : member->if_string();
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
  const boost::json::value root = boost::json::parse({line.data(), line.size()}, error, &resource, options);
  if (error == boost::json::error::extra_data) {
    return invalid_argument(
        "more than one message on a line. Write each message with its line feed in one call, under a lock");
  }
  if (error) return invalid_argument("a line that is not valid JSON. Each message must be one whole line");
  const boost::json::object& message = root.get_object();
  const boost::json::string* src = string_in(message, "src");
  const boost::json::string* dest = string_in(message, "dest");
  const boost::json::value* body = message.if_contains("body");
  if (src == nullptr) return invalid_argument("a message whose \"src\" is missing or not a string");
  if (dest == nullptr) return invalid_argument("a message whose \"dest\" is missing or not a string");
  if (body == nullptr) return invalid_argument("a message without \"body\"");
  Envelope envelope;
  envelope.has_id = message.contains("id");
  if (message.size() > (envelope.has_id ? 4U : 3U))
    return invalid_argument("a message with members other than src, dest and body. Move them into the body");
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
