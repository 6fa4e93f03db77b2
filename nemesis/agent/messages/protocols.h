#pragma once
// What faults on messages need to know of HTTP, TLS, MySQL and DNS. Pure, and safe for any bytes.

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

namespace ordeal::agent {

inline constexpr std::size_t kRequestLineBytesMax = 8 << 10;
inline constexpr std::size_t kRepeatedBytesMax = 1 << 20;

struct RequestLine {
  std::string method;
  std::string path;  ///< without a host and a query
};
/// None: the bytes do not begin with a whole request line of HTTP/1.
[[nodiscard]] std::optional<RequestLine> read_request_line(std::string_view bytes);
/// The length of the HTTP request with which the bytes begin. 0: it is not whole, or asks for an upgrade.
[[nodiscard]] std::size_t whole_request_size(std::string_view bytes);
/// "100 Continue" and its like, after which the real reply is still to come.
[[nodiscard]] bool is_interim_reply(std::string_view bytes);
/// Whether the bytes begin an HTTP/1 reply whose length its server knows already.
[[nodiscard]] bool is_reply_with_length(std::string_view bytes);
/// A reply without a body, after which the connection ends.
[[nodiscard]] std::string error_reply(std::uint32_t status);

/// The length of the records of a TLS handshake with which the bytes begin. The last may go on beyond them.
/// `is_unfinished`: the caller has begun a handshake. In TLS 1.3, its last record looks like data.
[[nodiscard]] std::size_t tls_handshake_size(std::string_view bytes, bool& is_unfinished);

/// The length of the messages with which the bytes begin, and to which a MySQL server sends no reply.
[[nodiscard]] std::size_t unanswered_size(std::string_view bytes);

struct DnsQuery {
  std::string name;           ///< in lower case, without the last dot
  std::string_view question;  ///< the message, up to the end of its question
};
/// None: it is not a standard query with one question.
[[nodiscard]] std::optional<DnsQuery> read_dns_query(std::string_view bytes);
/// NXDOMAIN or SERVFAIL.
[[nodiscard]] std::string dns_error(const DnsQuery& query, bool is_not_found);

}  // namespace ordeal::agent
