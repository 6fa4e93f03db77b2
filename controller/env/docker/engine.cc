#include "controller/env/docker/engine.h"

#include "common/user_text.h"
#include "controller/env/docker/context.h"
#include "os/json.h"
#include "os/percent.h"

#include <curl/curl.h>
#include <fmt/format.h>

#include <unistd.h>

#include <cerrno>
#include <cstring>
#include <ctime>

namespace ordeal::env::docker {
namespace {

constexpr std::string_view kUsualSocket = "/var/run/docker.sock";

std::size_t append_to(char* bytes, std::size_t, std::size_t size, void* text) {
  static_cast<std::string*>(text)->append(bytes, size);
  return size;
}

using Easy = std::unique_ptr<CURL, decltype(&curl_easy_cleanup)>;

/// A request that gives its answer's body to `received`.
Easy make_request(const std::string& socket, const std::string& url, std::string& received) {
  Easy easy(curl_easy_init(), &curl_easy_cleanup);
  ORDEAL_CHECK(easy != nullptr);
  curl_easy_setopt(easy.get(), CURLOPT_UNIX_SOCKET_PATH, socket.c_str());
  curl_easy_setopt(easy.get(), CURLOPT_URL, url.c_str());
  curl_easy_setopt(easy.get(), CURLOPT_NOSIGNAL, 1L);
  curl_easy_setopt(easy.get(), CURLOPT_NOPROXY, "*");
  curl_easy_setopt(easy.get(), CURLOPT_WRITEFUNCTION, &append_to);
  curl_easy_setopt(easy.get(), CURLOPT_WRITEDATA, &received);
  return easy;
}

/// The engine's own words, {"message": "..."}; else the first of what it sent.
std::string words_of(std::string_view body) {
  const boost::json::value root = os::read_json(body);
  if (const auto* message = os::part_at(root, "/message").if_string()) return std::string(*message);
  constexpr std::size_t kShown = 200;
  return std::string(body.substr(0, kShown));
}

/// Why nobody answers at this socket, and what to do.
std::string why_silent(const Engine& engine, const char* reason) {
  const std::string where = engine.description();
  if (::access(engine.socket().c_str(), F_OK) != 0)
    return fmt::format(
        "no Docker engine was found at {}. Install and start one (apt-get install docker.io), or set "
        "DOCKER_HOST to its socket, such as unix:///srv/docker.sock",
        where);
  if (::access(engine.socket().c_str(), R_OK | W_OK) != 0)
    return fmt::format("cannot access {}: {}. Run as root, or join the group that owns this socket", where,
                       std::strerror(errno));
  return fmt::format("the Docker engine at {} does not answer: {}", where, reason);
}

}  // namespace

Result<std::string> socket_of(std::string_view docker_host) {
  constexpr std::string_view kUnix = "unix://";
  if (docker_host.empty()) return std::string(kUsualSocket);
  if (docker_host.starts_with(kUnix) && docker_host.size() > kUnix.size())
    return std::string(docker_host.substr(kUnix.size()));
  return Error{
      ErrorCode::kUnsupported,
      fmt::format("DOCKER_HOST is {}, but Ordeal needs a local Docker engine, because it connects to the "
                  "containers and shares files with them. Run `ordeal` on that host, or unset DOCKER_HOST",
                  docker_host)};
}

Status judge_engine_answer(std::string_view what, int status, std::string_view body) {
  constexpr int kUnchanged = 304;  // started, stopped or paused already
  if ((status >= 200 && status < 300) || status == kUnchanged) return {};
  const std::string message = fmt::format("Docker refused {} ({}): {}", what, status, words_of(body));
  switch (status) {
    case 404:
      return Error{ErrorCode::kNotFound, message};
    case 403:
      return Error{ErrorCode::kPermissionDenied, message};
    case 409:
      return Error{ErrorCode::kUnavailable, message};
    default:
      return Error{ErrorCode::kInternal, message};
  }
}

Result<Engine> Engine::find() {
  static const Result<EngineChoice> choice = choose_engine(EngineVariables::read());
  if (!choice.ok()) return choice.error();
  Engine engine(choice->socket, choice->context);
  if (const Status agreed = engine.agree_on_version(); !agreed.ok()) return agreed.error();
  return engine;
}

Status Engine::agree_on_version() {
  const auto answer = ask("GET", "/version", {}, seconds(10));
  if (!answer.ok()) return answer.error();
  // What we ask for is in every version, and the engine's own is the one that it surely serves.
  const std::string version = os::text_at(os::read_json(*answer), "/ApiVersion");
  if (!version.empty()) version_ = "/v" + os::percent_encode(version);
  return {};
}

std::string Engine::description() const {
  constexpr std::size_t kPathMax = 4096;
  const std::string path = terminal_text(socket_, kPathMax);
  return context_.empty() ? path : fmt::format("{} (Docker context '{}')", path, terminal_text(context_));
}

Result<std::string> Engine::ask(const std::string& method, const std::string& path, std::string_view body,
                                Duration limit) const {
  std::string received;
  const Easy easy = make_request(socket_, url_of(path), received);
  curl_easy_setopt(easy.get(), CURLOPT_TIMEOUT_MS, static_cast<long>(limit.ms()));
  curl_slist* headers = curl_slist_append(nullptr, "Expect:");
  headers = curl_slist_append(headers, method == "PUT" || path.starts_with("/images/")
                                           ? "Content-Type: application/x-tar"
                                           : "Content-Type: application/json");
  const std::unique_ptr<curl_slist, decltype(&curl_slist_free_all)> owned(headers, &curl_slist_free_all);
  curl_easy_setopt(easy.get(), CURLOPT_HTTPHEADER, headers);
  if (method != "GET") {
    curl_easy_setopt(easy.get(), CURLOPT_POSTFIELDSIZE_LARGE, static_cast<curl_off_t>(body.size()));
    curl_easy_setopt(easy.get(), CURLOPT_POSTFIELDS, body.empty() ? "" : body.data());
    curl_easy_setopt(easy.get(), CURLOPT_CUSTOMREQUEST, method.c_str());
  }
  if (const CURLcode done = curl_easy_perform(easy.get()); done != CURLE_OK)
    return Error{ErrorCode::kUnsupported, why_silent(*this, curl_easy_strerror(done))};
  long status = 0;
  curl_easy_getinfo(easy.get(), CURLINFO_RESPONSE_CODE, &status);
  const std::string what = method + " " + path.substr(0, path.find('?'));
  if (Status judged = judge_engine_answer(what, static_cast<int>(status), received); !judged.ok())
    return judged.error();
  return received;
}

struct EngineStream::Transfer {
  std::string received;
  Easy easy;
  CURLM* multi = curl_multi_init();

  Transfer(const Engine& engine, const std::string& path)
      : easy(make_request(engine.socket(), engine.url_of(path), received)) {
    curl_multi_add_handle(multi, easy.get());
  }
  Transfer(const Transfer&) = delete;
  Transfer& operator=(const Transfer&) = delete;
  ~Transfer() {
    curl_multi_remove_handle(multi, easy.get());
    curl_multi_cleanup(multi);
  }
};

EngineStream::EngineStream(const Engine& engine, const std::string& path)
    : transfer_(std::make_unique<Transfer>(engine, path)) {}

EngineStream::~EngineStream() = default;

std::string& EngineStream::received() {
  // One call takes only a part of what waits, and a container may print much.
  constexpr int kCallsMax = 64;
  std::string& received = transfer_->received;
  std::size_t before = std::string::npos;
  for (int calls = 0, running = 0; calls < kCallsMax && received.size() != before; ++calls) {
    before = received.size();
    // Ignored: an engine that has gone says nothing more, and the agents in its containers do not answer.
    curl_multi_perform(transfer_->multi, &running);
  }
  return received;
}

EngineEvents::EngineEvents(const Engine& engine, std::string_view filters)
    : stream_(engine,
              fmt::format("/events?since={}&filters={}", ::time(nullptr), os::percent_encode(filters))) {}

std::vector<std::string> EngineEvents::take() {
  std::vector<std::string> events;
  std::string& received = stream_.received();
  for (std::size_t end = 0; (end = received.find('\n')) != std::string::npos; received.erase(0, end + 1))
    events.push_back(received.substr(0, end));
  return events;
}

}  // namespace ordeal::env::docker
