#pragma once
// What RFC 9112 and 9110 ask of a server before it looks at what a request wants.

#include <boost/beast/http/message.hpp>

#include <optional>
#include <string>
#include <string_view>

namespace ordeal::report {

using RequestHeader = boost::beast::http::header<true, boost::beast::http::fields>;

struct Refusal {
  int status = 400;
  std::string_view why;  ///< with a line feed
};

/// Nothing when the request may be read on: one Host (9112, 3.2), and a body whose end is known to everybody
/// who passes it on (9112, 6.1 and 6.3).
[[nodiscard]] std::optional<Refusal> find_refusal(const RequestHeader& request);

/// Whether the client waits for a 100 before it sends the body (9110, 10.1.1). One of HTTP/1.0 never does.
[[nodiscard]] bool expects_continue(const RequestHeader& request);

/// Path and query, and the host that was asked: "GET http://HOST/path" outranks the Host header
/// (9112, 3.2.2).
struct RequestTarget {
  std::string path;
  std::string host;
};
[[nodiscard]] RequestTarget target_of(const RequestHeader& request);

}  // namespace ordeal::report
