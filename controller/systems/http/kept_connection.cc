#include "controller/systems/http/kept_connection.h"

#include "common/check.h"
#include "controller/systems/http/http_client.h"
#include "os/clocks.h"

#include <curl/curl.h>

#include <linux/tcp.h>
#include <netinet/in.h>
#include <sys/socket.h>
#include <unistd.h>

#include <optional>

namespace ordeal::http_system {
namespace {

/// A server that has decided to close an idle connection may still read a request that arrives just then.
constexpr Duration kClosingRace = milliseconds(10);

tcp_info counters_of(int socket) {
  tcp_info info{};
  socklen_t size = sizeof info;
  ::getsockopt(socket, IPPROTO_TCP, TCP_INFO, &info, &size);  // Ignored: zeros accuse nobody.
  return info;
}

}  // namespace

/// What libcurl's callbacks see of one `get`.
struct KeptConnection::Watch {
  int socket = -1;
  std::optional<MonotonicTime> sent;  ///< the request, on `socket`
  tcp_info before{};                  ///< at that time
  bool was_cut = false;

  /// A socket that is closed with unread bytes, or before they arrive, answers them with a reset. Only a
  /// server that has read the request both acknowledges it and sends a FIN, which counts as a byte.
  [[nodiscard]] bool has_dropped_request() const {
    const tcp_info now = counters_of(socket);
    if (!sent || now.tcpi_bytes_acked == before.tcpi_bytes_acked ||
        now.tcpi_bytes_received == before.tcpi_bytes_received)
      return false;
    // By the kernel's time of the FIN, because this thread may have woken up late.
    const Duration held = os::monotonic_now() - milliseconds(now.tcpi_last_ack_recv) - *sent;
    return held > kClosingRace + microseconds(now.tcpi_min_rtt);
  }

  static curl_socket_t open(void* data, curlsocktype /*purpose*/, curl_sockaddr* address) {
    Watch& watch = *static_cast<Watch*>(data);
    if (watch.was_cut) return CURL_SOCKET_BAD;  // It would be for a repetition.
    return watch.socket = ::socket(address->family, address->socktype | SOCK_CLOEXEC, address->protocol);
  }

  static int send(void* data, char* /*peer*/, char* /*own*/, int /*peer_port*/, int /*own_port*/) {
    Watch& watch = *static_cast<Watch*>(data);
    watch.sent = os::monotonic_now();
    watch.before = counters_of(watch.socket);
    return CURL_PREREQFUNC_OK;
  }

  static int close(void* data, curl_socket_t closed) {
    Watch& watch = *static_cast<Watch*>(data);
    if (closed == watch.socket) {
      watch.was_cut = watch.has_dropped_request();
      watch.sent.reset();
    }
    return ::close(closed);
  }
};

KeptConnection::KeptConnection(bool only_connects)
    : watch_(std::make_unique<Watch>()), easy_(curl_easy_init()) {
  ORDEAL_CHECK(easy_ != nullptr);
  curl_easy_setopt(easy_, CURLOPT_CONNECT_ONLY, only_connects ? 1L : 0L);
  curl_easy_setopt(easy_, CURLOPT_HTTP_VERSION, static_cast<long>(CURL_HTTP_VERSION_1_1));
  curl_easy_setopt(easy_, CURLOPT_OPENSOCKETFUNCTION, &Watch::open);
  curl_easy_setopt(easy_, CURLOPT_PREREQFUNCTION, &Watch::send);
  curl_easy_setopt(easy_, CURLOPT_CLOSESOCKETFUNCTION, &Watch::close);
  for (const CURLoption option : {CURLOPT_OPENSOCKETDATA, CURLOPT_PREREQDATA, CURLOPT_CLOSESOCKETDATA})
    curl_easy_setopt(easy_, option, watch_.get());
}

KeptConnection::~KeptConnection() {
  curl_easy_cleanup(easy_);
}

KeptConnection::Outcome KeptConnection::get(const Settings& settings, const std::string& address,
                                            Duration timeout) {
  const MonotonicTime end = os::monotonic_now() + timeout;
  watch_->was_cut = false;
  Outcome outcome;
  outcome.error = get_with(easy_, settings, address, timeout, starting_, outcome.status);
  watch_->sent.reset();
  outcome.was_cut =
      watch_->was_cut && outcome.status == 0 && !outcome.error.empty() && os::monotonic_now() < end;
  if (outcome.was_cut) outcome.error = "the server closed the connection without a response";
  return outcome;
}

}  // namespace ordeal::http_system
