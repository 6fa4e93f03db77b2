#include "nemesis/agent/messages/protocols.h"

#include "common/user_text.h"
#include "nemesis/agent/messages/segment.h"

#include <fmt/format.h>
#include <boost/beast/http/empty_body.hpp>
#include <boost/beast/http/parser.hpp>
#include <boost/beast/http/string_body.hpp>

#include <cctype>

namespace ordeal::agent {
namespace {

constexpr std::size_t kTlsHeaderBytes = 5;
constexpr std::size_t kDnsHeaderBytes = 12;
constexpr std::size_t kDnsLabelBytesMax = 63;
constexpr std::size_t kDnsNameBytesMax = 253;

using RequestParser = boost::beast::http::request_parser<boost::beast::http::string_body>;

/// How many bytes the whole request has. 0: they are none.
std::size_t parse_request(RequestParser& parser, std::string_view bytes) {
  parser.header_limit(kRepeatedBytesMax);
  parser.body_limit(kRepeatedBytesMax);
  std::size_t done = 0;
  for (boost::beast::error_code error; !parser.is_done();) {
    const std::size_t taken = parser.put(boost::asio::buffer(bytes.substr(done)), error);
    if (error || taken == 0) return 0;
    done += taken;
  }
  return done;
}

}  // namespace

std::optional<RequestLine> read_request_line(std::string_view bytes) {
  const std::size_t end = bytes.substr(0, kRequestLineBytesMax).find("\r\n");
  RequestParser parser;
  // The headers may go on in the next packet.
  if (end == std::string_view::npos ||
      parse_request(parser, fmt::format("{}\r\n\r\n", bytes.substr(0, end))) == 0)
    return std::nullopt;
  std::string path(parser.get().target());
  path = path.substr(0, path.find('?'));
  // RFC 9112, 3.2.2: a request to a proxy names the scheme and the host too.
  if (const std::size_t scheme = path.find("://"); !path.starts_with('/') && scheme != std::string::npos) {
    const std::size_t slash = path.find('/', scheme + 3);
    path = slash == std::string::npos ? "/" : path.substr(slash);
  }
  return RequestLine{std::string(parser.get().method_string()), path};
}

std::size_t whole_request_size(std::string_view bytes) {
  RequestParser parser;
  const std::size_t size = parse_request(parser, bytes);
  return size > 0 && !parser.upgrade() ? size : 0;
}

bool is_interim_reply(std::string_view bytes) {
  return bytes.starts_with("HTTP/1.1 10") && !bytes.starts_with("HTTP/1.1 101") &&
         bytes.ends_with("\r\n\r\n") && bytes.find("\r\n\r\n") + 4 == bytes.size();
}

bool is_reply_with_length(std::string_view bytes) {
  return bytes.starts_with("HTTP/1.") &&
         ascii_lower(std::string(bytes.substr(0, bytes.find("\r\n\r\n")))).find("\r\ncontent-length:") !=
             std::string::npos;
}

std::string error_reply(std::uint32_t status) {
  namespace http = boost::beast::http;
  return fmt::format("HTTP/1.1 {} {}\r\nContent-Length: 0\r\nConnection: close\r\n\r\n", status,
                     std::string(http::obsolete_reason(http::int_to_status(status))));
}

std::size_t tls_handshake_size(std::string_view bytes, bool& is_unfinished) {
  constexpr std::uint32_t kChangeCipherSpec = 0x1403;
  constexpr std::uint32_t kHandshake = 0x1603;
  constexpr std::uint32_t kData = 0x1703;
  std::size_t size = 0;
  for (std::uint32_t before = 0; size + kTlsHeaderBytes <= bytes.size();) {
    const std::uint32_t type = number_in(bytes, size, 2);
    if (type != kChangeCipherSpec && type != kHandshake && !(type == kData && is_unfinished)) break;
    if (type != kChangeCipherSpec) is_unfinished = type == kHandshake && before != kChangeCipherSpec;
    before = type;
    size += kTlsHeaderBytes + number_in(bytes, size + 3, 2);
  }
  return size;
}

std::size_t unanswered_size(std::string_view bytes) {
  // COM_STMT_CLOSE, which the number of a statement follows.
  constexpr std::string_view kClose("\x05\0\0\0\x19", 5);
  constexpr std::size_t kCloseBytes = 9;
  std::size_t size = 0;
  while (size + kCloseBytes <= bytes.size() && bytes.substr(size).starts_with(kClose)) size += kCloseBytes;
  return size;
}

std::optional<DnsQuery> read_dns_query(std::string_view bytes) {
  constexpr std::uint32_t kReplyOrOpcode = 0xF8;
  if (bytes.size() < kDnsHeaderBytes || (number_in(bytes, 2, 1) & kReplyOrOpcode) != 0 ||
      number_in(bytes, 4, 2) != 1)
    return std::nullopt;
  DnsQuery query;
  std::size_t at = kDnsHeaderBytes;
  for (std::size_t size = 0; at < bytes.size() && (size = number_in(bytes, at, 1)) > 0; at += 1 + size) {
    if (size > kDnsLabelBytesMax) return std::nullopt;
    if (!query.name.empty()) query.name += '.';
    for (const char c : bytes.substr(at + 1, size))
      query.name += static_cast<char>(std::tolower(static_cast<unsigned char>(c)));
  }
  at += 5;  // the end of the name, the type and the class
  if (at > bytes.size() || query.name.size() > kDnsNameBytesMax) return std::nullopt;
  query.question = bytes.substr(0, at);
  return query;
}

std::string dns_error(const DnsQuery& query, bool is_not_found) {
  std::string reply(query.question);
  reply[2] =
      static_cast<char>(0x80U | (number_in(reply, 2, 1) & 1U));  // a reply; recursion desired, as asked
  reply[3] = static_cast<char>(is_not_found ? 0x83 : 0x82);      // recursion available
  reply.replace(6, 6, 6, '\0');                                  // no records
  return reply;
}

}  // namespace ordeal::agent
