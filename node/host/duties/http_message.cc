#include "node/host/duties/http_message.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <iterator>

namespace ordeal::host {
namespace {

constexpr std::array kRows = {
    ApiErrorRow{307, "not_leader", true},
    ApiErrorRow{400, "bad_request", true},
    ApiErrorRow{400, "unsupported", true},
    ApiErrorRow{404, "not_found", true},
    ApiErrorRow{405, "method_not_allowed", true},
    ApiErrorRow{408, "request_timeout", true},
    ApiErrorRow{409, "session_expired", false},
    ApiErrorRow{409, "sequence_too_old", false},
    ApiErrorRow{409, "membership_busy", true},
    ApiErrorRow{413, "too_large", true},
    ApiErrorRow{431, "header_too_large", true},
    ApiErrorRow{500, "internal", false},
    ApiErrorRow{503, "no_leader", true},
    ApiErrorRow{503, "not_leader", true},
    ApiErrorRow{503, "overloaded", true},
    ApiErrorRow{503, "stopping", true},
    ApiErrorRow{503, "leadership_lost", false},
    ApiErrorRow{504, "timeout", false},
    ApiErrorRow{507, "disk_full", true},
    ApiErrorRow{503, "behind", true},
    ApiErrorRow{409, "aborted", true},
};
static_assert(kRows.size() == static_cast<std::size_t>(ApiError::kAborted) + 1);

std::string_view reason_of(int status) {
  using Reason = std::pair<int, std::string_view>;
  static constexpr std::array<Reason, 12> kReasons = {{
      {200, "OK"},
      {307, "Temporary Redirect"},
      {400, "Bad Request"},
      {404, "Not Found"},
      {405, "Method Not Allowed"},
      {408, "Request Timeout"},
      {409, "Conflict"},
      {413, "Content Too Large"},
      {431, "Request Header Fields Too Large"},
      {503, "Service Unavailable"},
      {504, "Gateway Timeout"},
      {507, "Insufficient Storage"},
  }};
  const auto* known = std::ranges::find(kReasons, status, &Reason::first);
  return known == kReasons.end() ? "Internal Server Error" : known->second;
}

}  // namespace

const ApiErrorRow& row_of(ApiError error) {
  return kRows[static_cast<std::size_t>(error)];
}

void append_json_string(std::string_view text, std::string& out) {
  constexpr std::string_view kHex = "0123456789abcdef";
  out.push_back('"');
  for (const char c : text) {
    const auto byte = static_cast<unsigned char>(c);
    if (c == '"' || c == '\\') {
      out.push_back('\\');
      out.push_back(c);
    } else if (byte < 0x20) {
      out.append("\\u00");
      out.push_back(kHex[byte >> 4]);
      out.push_back(kHex[byte & 15]);
    } else {
      out.push_back(c);
    }
  }
  out.push_back('"');
}

std::string make_response(int status, std::string_view content_type, std::string_view body, bool keep_alive,
                          std::string_view headers) {
  std::string out;
  out.reserve(body.size() + headers.size() + 160);
  fmt::format_to(std::back_inserter(out), "HTTP/1.1 {} {}\r\nContent-Type: {}\r\nContent-Length: {}\r\n",
                 status, reason_of(status), content_type, body.size());
  if (!keep_alive) out.append("Connection: close\r\n");
  out.append(headers);
  out.append("\r\n");
  out.append(body);
  return out;
}

std::string print_fault(const HttpFault& fault) {
  const ApiErrorRow& row = row_of(fault.error);
  std::string body = R"({"error":{"code":")";
  body.append(row.code);
  body.append(R"(","message":)");
  append_json_string(fault.message, body);
  body.append(row.definite ? R"(,"outcome":"definite")" : R"(,"outcome":"indefinite")");
  if (fault.leader != kNoNode)
    fmt::format_to(std::back_inserter(body), R"(,"leader":"{}")", node_name(fault.leader));
  if (!fault.endpoint.empty()) {
    body.append(R"(,"endpoint":)");
    append_json_string(fault.endpoint, body);
  }
  body.append("}}");
  return body;
}

std::string make_response(const HttpFault& fault, bool keep_alive) {
  return make_response(row_of(fault.error).status, "application/json", print_fault(fault), keep_alive,
                       fault.headers);
}

}  // namespace ordeal::host
