#include "tools/serve/request_rules.h"

#include <boost/beast/core/string.hpp>
#include <boost/beast/http/field.hpp>

#include <algorithm>

namespace ordeal::report {
namespace beast = boost::beast;
namespace http = boost::beast::http;

std::optional<Refusal> find_refusal(const RequestHeader& request) {
  const std::size_t hosts = request.count(http::field::host);
  if (hosts > 1) return Refusal{400, "the request has more than one Host\n"};
  if (hosts == 0 && request.version() >= 11) return Refusal{400, "the request has no Host\n"};
  if (request.count(http::field::transfer_encoding) == 0) return std::nullopt;
  if (request.version() < 11) return Refusal{400, "HTTP/1.0 has no Transfer-Encoding\n"};
  if (request.count(http::field::content_length) > 0)
    return Refusal{400, "the request has Transfer-Encoding and Content-Length\n"};
  const bool chunked = request.count(http::field::transfer_encoding) == 1 &&
                       beast::iequals(request[http::field::transfer_encoding], "chunked");
  if (!chunked) return Refusal{501, "the only Transfer-Encoding here is chunked\n"};
  return std::nullopt;
}

bool expects_continue(const RequestHeader& request) {
  return request.version() >= 11 && beast::iequals(request[http::field::expect], "100-continue");
}

RequestTarget target_of(const RequestHeader& request) {
  const std::string target(request.target());
  RequestTarget asked{target, std::string(request[http::field::host])};
  constexpr std::string_view kScheme = "http://";
  if (!beast::iequals(target.substr(0, kScheme.size()), kScheme)) return asked;
  const std::size_t end = std::min(target.find_first_of("/?", kScheme.size()), target.size());
  asked.host = target.substr(kScheme.size(), end - kScheme.size());
  asked.path = target.substr(end);
  if (!asked.path.starts_with('/')) asked.path.insert(0, "/");
  return asked;
}

}  // namespace ordeal::report
