#pragma once
// Cuts a byte stream into requests. A thin cover over Beast's parser that keeps only what the routes need, so
// that a request costs no allocation per header.

#include "node/host/duties/http_message.h"

#include <cstdint>
#include <memory>
#include <string_view>

namespace ordeal::host {

struct HttpLimits {
  std::uint32_t header_bytes_max = 8 * 1024;
  std::uint64_t body_bytes_max = 2 * 1024 * 1024;
};

class HttpParser {
 public:
  enum class State {
    kNeedMore,
    kNeedContinue,  ///< the client waits for "100 Continue" before it sends the body; said once
    kDone,
    kFault,  ///< fault() says why; the stream is of no use any more
  };

  explicit HttpParser(HttpLimits limits);
  HttpParser(const HttpParser&) = delete;
  HttpParser& operator=(const HttpParser&) = delete;
  ~HttpParser();

  /// Takes bytes from the head of `input` and says how many in `used`. To be called again with the rest and
  /// what came after. Requires: the state is kNeedMore or kNeedContinue.
  State feed(std::string_view input, std::size_t& used);
  /// For the next request of the stream.
  void reset();

  /// Some of a request was taken; empty lines before it do not count.
  [[nodiscard]] bool begun() const { return begun_; }
  /// The request is a HEAD: it is routed as GET, and its answer goes without the body.
  [[nodiscard]] bool head() const;
  [[nodiscard]] bool keep_alive() const;
  [[nodiscard]] HttpRequest& request() { return request_; }
  [[nodiscard]] const HttpFault& fault() const { return fault_; }

 private:
  class Collector;

  HttpLimits limits_;
  HttpRequest request_;
  std::unique_ptr<Collector> parser_;
  bool begun_ = false;
  int empty_lines_ = 0;  ///< before the request
  HttpFault fault_;
};

}  // namespace ordeal::host
