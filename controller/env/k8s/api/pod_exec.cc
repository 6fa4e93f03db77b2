#include "controller/env/k8s/api/pod_exec.h"

#include "common/byte_text.h"
#include "controller/env/k8s/api/access.h"
#include "controller/env/k8s/api/json.h"
#include "os/percent.h"

#include <curl/curl.h>
#include <fmt/format.h>

#include <poll.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <cstdio>
#include <fstream>
#include <memory>

namespace ordeal::env::k8s {
namespace {

/// The first byte of each message.
enum ExecChannel : std::uint8_t {
  kExecInput = 0,
  kExecOutput = 1,
  kExecErrors = 2,
  kExecStatus = 3,
  kExecClose = 255
};
enum FrameKind : std::uint8_t { kContinuedFrame = 0, kBinaryFrame = 2, kPingFrame = 9, kPongFrame = 10 };

/// RFC 6455, 5.2. A client must mask its frames. Inside TLS, a mask of zeros does no harm.
std::string client_frame(FrameKind kind, std::string_view payload) {
  constexpr std::size_t kShortMax = 125;
  std::string frame = {static_cast<char>(0x80 | kind),
                       static_cast<char>(0x80 | std::min(payload.size(), kShortMax + 1))};
  if (payload.size() > kShortMax)
    frame += {static_cast<char>(payload.size() >> 8U), static_cast<char>(payload.size())};
  return frame.append(4, '\0').append(payload);
}

class ExecStream {
 public:
  explicit ExecStream(bool reads_input) : reads_input_(reads_input) {}

  Result<int> run(Access access, const std::string& path) {
    curl_blob authority{access.authority.data(), access.authority.size(), CURL_BLOB_COPY};
    curl_easy_setopt(easy_.get(), CURLOPT_URL, access.server.c_str());
    curl_easy_setopt(easy_.get(), CURLOPT_CAINFO_BLOB, &authority);
    curl_easy_setopt(easy_.get(), CURLOPT_CAPATH, nullptr);
    curl_easy_setopt(easy_.get(), CURLOPT_PROXY, "");
    curl_easy_setopt(easy_.get(), CURLOPT_HTTP_VERSION, static_cast<long>(CURL_HTTP_VERSION_1_1));
    curl_easy_setopt(easy_.get(), CURLOPT_CONNECT_ONLY, 1L);
    if (const CURLcode code = curl_easy_perform(easy_.get()); code != CURLE_OK)
      return Error{ErrorCode::kUnavailable,
                   fmt::format("no answer from Kubernetes: {}", curl_easy_strerror(code))};
    unsent_ = fmt::format(
        "GET {} HTTP/1.1\r\nHost: {}\r\nAuthorization: Bearer {}\r\nConnection: Upgrade\r\nUpgrade: "
        "websocket\r\n"
        "Sec-WebSocket-Version: 13\r\nSec-WebSocket-Key: {}\r\nSec-WebSocket-Protocol: "
        "v5.channel.k8s.io\r\n\r\n",
        path, access.server.substr(access.server.find("//") + 2), access.token,
        to_base64("sixteen bytes..."));
    while (exchange()) {
      if (is_open_) continue;
      const std::size_t end = received_.find("\r\n\r\n");
      if (end == std::string::npos) continue;
      if (!received_.starts_with("HTTP/1.1 101"))
        return Error{ErrorCode::kUnavailable, "Kubernetes refused to run a command: " +
                                                  printable(received_.substr(0, received_.find('\r')) + " " +
                                                            received_.substr(end + 4))};
      received_.erase(0, end + 4);
      is_open_ = true;
    }
    const json::value status = read_json(status_);
    if (text_at(status, "/status") == "Success") return 0;
    if (text_at(status, "/details/causes/0/reason") == "ExitCode")
      return static_cast<int>(std::strtol(text_at(status, "/details/causes/0/message").c_str(), nullptr, 10));
    return Error{ErrorCode::kUnavailable, status_.empty() ? "the connection to the pod was lost"
                                                          : printable(text_at(status, "/message"))};
  }

 private:
  /// Moves what it can in both directions. False: the command has ended, or the connection.
  bool exchange() {
    while (is_open_ && take_frame()) {
    }
    if (is_closed_ || read_json(status_).is_object()) return false;
    curl_socket_t socket = -1;
    curl_easy_getinfo(easy_.get(), CURLINFO_ACTIVESOCKET, &socket);
    std::array<pollfd, 2> waits = {
        {{socket, static_cast<short>(unsent_.empty() ? POLLIN : POLLIN | POLLOUT), 0},
         {is_open_ && reads_input_ && unsent_.empty() ? STDIN_FILENO : -1, POLLIN, 0}}};
    ::poll(waits.data(), waits.size(), -1);
    std::array<char, 32768> bytes{};
    if (waits[1].revents != 0) {
      const ssize_t got = ::read(STDIN_FILENO, bytes.data(), bytes.size());
      reads_input_ = got > 0;
      const std::string message =
          reads_input_ ? char{kExecInput} + std::string(bytes.data(), static_cast<std::size_t>(got))
                       : std::string{static_cast<char>(kExecClose), kExecInput};
      unsent_ = client_frame(kBinaryFrame, message);
    }
    std::size_t moved = 0;
    if (!unsent_.empty()) {
      const CURLcode sent = curl_easy_send(easy_.get(), unsent_.data(), unsent_.size(), &moved);
      // A command may end without reading its input.
      unsent_.erase(0, sent == CURLE_OK || sent == CURLE_AGAIN ? moved : std::string::npos);
    }
    CURLcode code = CURLE_OK;
    while ((code = curl_easy_recv(easy_.get(), bytes.data(), bytes.size(), &moved)) == CURLE_OK && moved > 0)
      received_.append(bytes.data(), moved);
    is_closed_ = code != CURLE_AGAIN;
    return true;
  }

  /// False: no whole frame has come.
  bool take_frame() {
    const auto byte = [&](std::size_t at) { return static_cast<std::uint8_t>(received_[at]); };
    if (received_.size() < 2) return false;
    std::size_t length = byte(1) & 0x7fU;
    const std::size_t header = length == 126 ? 4 : length == 127 ? 10 : 2;
    if (received_.size() < header) return false;
    for (std::size_t at = 2; at < header; ++at) length = (at == 2 ? 0 : length << 8U) | byte(at);
    if (received_.size() - header < length) return false;
    std::string_view payload = std::string_view(received_).substr(header, length);
    const unsigned kind = byte(0) & 0x0fU;
    if (kind == kPingFrame) unsent_ += client_frame(kPongFrame, payload);
    if (kind == kBinaryFrame && !payload.empty()) {
      channel_ = byte(header);
      payload.remove_prefix(1);
    }
    if (kind == kBinaryFrame || kind == kContinuedFrame) {
      if (channel_ == kExecStatus) status_ += payload;
      if (channel_ == kExecOutput || channel_ == kExecErrors)
        std::fwrite(payload.data(), 1, payload.size(), channel_ == kExecOutput ? stdout : stderr);
    } else if (kind != kPingFrame && kind != kPongFrame) {
      is_closed_ = true;
    }
    received_.erase(0, header + length);
    return true;
  }

  const std::unique_ptr<CURL, void (*)(CURL*)> easy_{curl_easy_init(), &curl_easy_cleanup};
  bool reads_input_;
  bool is_open_ = false;  ///< the server has switched to WebSocket
  bool is_closed_ = false;
  std::uint8_t channel_ = kExecClose;  ///< of the message that is arriving
  std::string unsent_;
  std::string received_;
  std::string status_;
};

}  // namespace

Result<int> run_pod_exec(const std::vector<std::string>& words) {
  const auto separator = std::ranges::find(words, "--");
  std::string pod;
  if (separator == words.end() || separator - words.begin() < 4 || !(std::ifstream(words[0]) >> pod))
    return invalid_argument("only a run starts this command");
  Result<Access> access = find_access(Settings());
  if (!access.ok()) return access.error();
  const bool reads_input = std::find(words.begin(), separator, "-i") != separator;
  std::string path = fmt::format(
      "/api/v1/namespaces/{}/pods/{}/exec?container={}&stdout=true&stderr=true&stdin={}",
      os::percent_encode(words[1]), os::percent_encode(pod), os::percent_encode(words[2]), reads_input);
  for (auto word = separator + 1; word != words.end(); ++word)
    path += "&command=" + os::percent_encode(*word);
  return ExecStream(reads_input).run(*std::move(access), path);
}

}  // namespace ordeal::env::k8s
