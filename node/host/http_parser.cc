#include "node/host/http_parser.h"

#include <boost/asio/buffer.hpp>
#include <boost/beast/core/string.hpp>
#include <boost/beast/http/basic_parser.hpp>
#include <boost/beast/http/error.hpp>

#include <fmt/format.h>

#include <algorithm>
#include <string>

namespace ordeal::host {
namespace {

constexpr int kEmptyLinesMax = 4;  ///< with more it is no client of ours

namespace asio = boost::asio;
namespace beast = boost::beast;
namespace http = boost::beast::http;

Method method_of(http::verb verb) {
  switch (verb) {
    case http::verb::get:
    case http::verb::head:  // RFC 9110 9.3.2: the same but for the body of the answer
      return Method::kGet;
    case http::verb::put:
      return Method::kPut;
    case http::verb::post:
      return Method::kPost;
    case http::verb::delete_:
      return Method::kDelete;
    default:
      return Method::kOther;
  }
}

/// RFC 9112 3.2.2: a server must also take a whole URL, which is what clients send to a proxy.
std::string path_of(beast::string_view target) {
  constexpr std::string_view kScheme = "http://";
  const std::string_view text(target.data(), target.size());
  if (!beast::iequals(text.substr(0, kScheme.size()), kScheme)) return std::string(text);
  const std::size_t path = std::min(text.find_first_of("/?", kScheme.size()), text.size());
  const std::string rest(text.substr(path));
  return rest.starts_with('/') ? rest : '/' + rest;
}

HttpFault fault_of(const beast::error_code& error, std::string_view objection, const HttpLimits& limits) {
  if (!objection.empty()) return {ApiError::kBadRequest, std::string(objection)};
  if (error == http::error::header_limit)
    return {
        ApiError::kHeaderTooLarge,
        fmt::format("the request header or a chunk header is longer than {} bytes", limits.header_bytes_max)};
  if (error == http::error::body_limit)
    return {ApiError::kTooLarge, fmt::format("the body is longer than {} bytes", limits.body_bytes_max)};
  return {ApiError::kBadRequest, "expected HTTP/1.1 without TLS: " + error.message()};
}

}  // namespace

/// What Beast finds, put where the routes look for it.
class HttpParser::Collector final : public http::basic_parser<true> {
 public:
  explicit Collector(HttpRequest& request) : request_(request) { eager(true); }

  [[nodiscard]] bool head() const { return head_; }
  [[nodiscard]] bool waits_for_continue() const { return continue_; }
  void said_continue() { continue_ = false; }
  /// What Beast lets pass and this server refuses; empty: nothing.
  [[nodiscard]] std::string_view objection() const { return objection_; }

 private:
  void on_request_impl(http::verb method, beast::string_view /*text*/, beast::string_view target, int version,
                       beast::error_code& error) override {
    request_.method = method_of(method);
    request_.target = path_of(target);
    head_ = method == http::verb::head;
    http_1_1_ = version == 11;
    error = {};
  }
  void on_response_impl(int /*code*/, beast::string_view /*reason*/, int /*version*/,
                        beast::error_code& error) override {
    error = {};
  }
  void on_field_impl(http::field name, beast::string_view /*text*/, beast::string_view value,
                     beast::error_code& error) override {
    error = {};
    // RFC 9110 10.1.1: a client of HTTP/1.0 would take it for the answer.
    if (name == http::field::expect && http_1_1_ && beast::iequals(value, "100-continue")) continue_ = true;
    if (name == http::field::host) ++hosts_;
    // RFC 9112 6.3: where such a body ends nobody can know. Beast takes it for empty, and then its bytes
    // would be the next request of the connection.
    if (name == http::field::transfer_encoding && !beast::iequals(value, "chunked"))
      object("only the chunked Transfer-Encoding is supported", error);
  }
  /// Not marked as an override, because Boost 1.81 does not have it.
  void on_trailer_field_impl(http::field /*name*/, beast::string_view /*text*/, beast::string_view /*value*/,
                             beast::error_code& /*error*/) {}
  void on_header_impl(beast::error_code& error) override {
    error = {};
    // RFC 9112 3.2.
    if (hosts_ > 1 || (http_1_1_ && hosts_ == 0)) object("send one Host header", error);
  }
  void on_body_init_impl(const boost::optional<std::uint64_t>& size, beast::error_code& error) override {
    if (size) request_.body.reserve(*size);
    error = {};
  }
  std::size_t on_body_impl(beast::string_view body, beast::error_code& error) override {
    request_.body.append(body.data(), body.size());
    error = {};
    return body.size();
  }
  void on_chunk_header_impl(std::uint64_t /*size*/, beast::string_view /*extensions*/,
                            beast::error_code& error) override {
    error = {};
  }
  std::size_t on_chunk_body_impl(std::uint64_t /*rest*/, beast::string_view body,
                                 beast::error_code& error) override {
    return on_body_impl(body, error);
  }
  void on_finish_impl(beast::error_code& error) override { error = {}; }

  void object(std::string_view why, beast::error_code& error) {
    objection_ = why;
    error = http::error::bad_field;
  }

  HttpRequest& request_;
  bool continue_ = false;
  bool head_ = false;
  bool http_1_1_ = false;
  int hosts_ = 0;  // Host headers so far
  std::string_view objection_;
};

HttpParser::HttpParser(HttpLimits limits) : limits_(limits), parser_(std::make_unique<Collector>(request_)) {
  reset();
}

HttpParser::~HttpParser() = default;

void HttpParser::reset() {
  request_.body.clear();
  begun_ = false;
  empty_lines_ = 0;
  // Beast's parser takes one request. The next is made in its place, which needs no allocation.
  std::destroy_at(parser_.get());
  std::construct_at(parser_.get(), request_);
  parser_->header_limit(limits_.header_bytes_max);
  parser_->body_limit(limits_.body_bytes_max);
}

HttpParser::State HttpParser::feed(std::string_view input, std::size_t& used) {
  used = 0;
  if (!begun_) {
    // RFC 9112 2.2: older clients send an empty line behind a body.
    for (; empty_lines_ < kEmptyLinesMax && input.substr(used).starts_with("\r\n"); ++empty_lines_) used += 2;
    if (input.substr(used).empty() || input.substr(used) == "\r") return State::kNeedMore;
    begun_ = true;
  }
  while (!parser_->is_done()) {
    beast::error_code error;
    const std::string_view rest = input.substr(used);
    used += parser_->put(asio::buffer(rest.data(), rest.size()), error);
    if (error == http::error::need_more) {
      // What is left is part of a header, of a chunk's header or of the trailer. Beast limits only the
      // first:
      // 1. a chunk's size is sent; 2. after it a ';' and bytes without end, all of which were kept.
      if (input.size() - used <= limits_.header_bytes_max) break;
      error = http::error::header_limit;
    }
    if (error) {
      fault_ = fault_of(error, parser_->objection(), limits_);
      return State::kFault;
    }
    if (used == input.size()) break;
  }
  if (parser_->is_done()) return State::kDone;
  if (!parser_->is_header_done() || !parser_->waits_for_continue()) return State::kNeedMore;
  parser_->said_continue();
  return State::kNeedContinue;
}

bool HttpParser::head() const {
  return parser_->head();
}

bool HttpParser::keep_alive() const {
  return parser_->keep_alive();
}

}  // namespace ordeal::host
