#include "controller/env/k8s/api/api.h"

#include "common/byte_text.h"
#include "controller/env/k8s/api/json.h"
#include "controller/env/k8s/api/proxy.h"
#include "os/certificates.h"
#include "os/clocks.h"

#include <curl/curl.h>
#include <fmt/format.h>

#include <algorithm>

namespace ordeal::env::k8s {
namespace {

/// As many as kubectl makes.
constexpr int kRetriesMax = 10;

std::size_t receive(char* bytes, std::size_t, std::size_t size, void* text) {
  static_cast<std::string*>(text)->append(bytes, size);
  return size;
}

const char* content_type_of(const Question& question) {
  if (question.method != "PATCH") return "Content-Type: application/json";
  if (question.path.find(kServerSideApply) != std::string::npos)
    return "Content-Type: application/apply-patch+yaml";
  return question.body.starts_with('[') ? "Content-Type: application/json-patch+json"
                                        : "Content-Type: application/strategic-merge-patch+json";
}

void set_credentials(CURL* easy, Access& access) {
  for (const auto& [option, pem] :
       {std::pair(CURLOPT_CAINFO_BLOB, &access.authority),
        std::pair(CURLOPT_SSLCERT_BLOB, &access.certificate), std::pair(CURLOPT_SSLKEY_BLOB, &access.key)}) {
    curl_blob blob{pem->data(), pem->size(), CURL_BLOB_COPY};
    if (!pem->empty()) curl_easy_setopt(easy, option, &blob);
  }
  if (!access.authority.empty()) curl_easy_setopt(easy, CURLOPT_CAPATH, nullptr);  // that one alone
  if (const char* trusted = access.authority.empty() ? os::system_certificates() : nullptr) {
    curl_easy_setopt(easy, CURLOPT_CAINFO, trusted);
    curl_easy_setopt(easy, CURLOPT_PROXY_CAINFO, trusted);
  }
  curl_easy_setopt(easy, CURLOPT_SSL_VERIFYPEER, access.insecure ? 0L : 1L);
  curl_easy_setopt(easy, CURLOPT_SSL_VERIFYHOST, access.insecure ? 0L : 2L);
}

/// Empty: none. find_access has refused a proxy that is invalid.
std::string proxy_of(const Access& access) {
  const auto proxy = choose_proxy(access.server, access.proxy, ProxyVariables::read());
  return proxy.ok() ? *proxy : std::string();
}

void set_proxy(CURL* easy, Access& access) {
  // Both are set even if empty, or libcurl would read the environment by its own rules.
  curl_easy_setopt(easy, CURLOPT_PROXY, proxy_of(access).c_str());
  curl_easy_setopt(easy, CURLOPT_NOPROXY, "");
  // kubectl checks an https:// proxy as it checks the server.
  curl_blob authority{access.authority.data(), access.authority.size(), CURL_BLOB_COPY};
  if (!access.authority.empty()) curl_easy_setopt(easy, CURLOPT_PROXY_CAINFO_BLOB, &authority);
  curl_easy_setopt(easy, CURLOPT_PROXY_SSL_VERIFYPEER, access.insecure ? 0L : 1L);
  curl_easy_setopt(easy, CURLOPT_PROXY_SSL_VERIFYHOST, access.insecure ? 0L : 2L);
}

Error silence_of(const Access& access, CURLcode code) {
  const std::string proxy = without_login(proxy_of(access));
  return {
      ErrorCode::kInternal,
      fmt::format("no answer from Kubernetes at {}{}: {}. Check that `kubectl get pods` works", access.server,
                  proxy.empty() ? "" : " through the proxy " + printable(proxy), curl_easy_strerror(code))};
}

/// libcurl checks the certificate against the URL's host. So where that has another name, the URL gets it,
/// and the list that is returned leads to the true host.
curl_slist* set_url(CURL* easy, const Access& access, const std::string& path) {
  std::string url = access.server + path;
  curl_slist* route = nullptr;
  if (!access.server_name.empty()) {
    const std::size_t begin = url.find("//") + 2;
    const std::size_t size = url.find_first_of(":/", url[begin] == '[' ? url.find(']') : begin) - begin;
    route = curl_slist_append(nullptr, fmt::format("::{}:", url.substr(begin, size)).c_str());
    url.replace(begin, size, access.server_name);
    curl_easy_setopt(easy, CURLOPT_CONNECT_TO, route);
  }
  curl_easy_setopt(easy, CURLOPT_URL, url.c_str());
  return route;
}

/// An expired certificate fails the handshake, so no 401 would say that it is time.
void renew_if_expired(Access& access) {
  if (!access.expires || os::now().wall < *access.expires) return;
  access.expires.reset();
  // Ignored: the server may still accept the old credentials. If not, its refusal says to log in.
  static_cast<void>(refresh_credentials(access, Login::kReuse).ok());
}

Error refusal_of(const Question& question, long status, const std::string& body) {
  constexpr std::size_t kShown = 200;
  std::string words = text_at(read_json(body), "/message");
  if (words.empty()) words = body.substr(0, std::min(kShown, body.find('\n')));
  const std::string message =
      fmt::format("Kubernetes refused {} {} ({}): {}", question.method,
                  question.path.substr(0, question.path.find('?')), status, printable(words));
  // Server-side apply answers with 500 if the object does not fit its schema.
  if (words.starts_with("failed to create typed patch object")) return {ErrorCode::kInvalidArgument, message};
  switch (status) {
    case 401:
      return {ErrorCode::kPermissionDenied,
              message + ". The credentials are wrong or have expired. Log in again"};
    case 403:
      return {ErrorCode::kPermissionDenied, message};
    case 404:
    case 410:
      return {ErrorCode::kNotFound, message};
    case 409:
    case 429:
      return {ErrorCode::kUnavailable, message};
    case 400:
    case 413:
    case 422:
      return {ErrorCode::kInvalidArgument, message};
    default:
      return {ErrorCode::kInternal, message};
  }
}

}  // namespace

struct Request::Transfer {
  CURLM* multi;
  CURL* easy = curl_easy_init();
  curl_slist* headers = nullptr;
  curl_slist* route = nullptr;
  std::string received;
  std::optional<CURLcode> end;

  Transfer(CURLM* all, Access& access, const Question& question) : multi(all) {
    ORDEAL_CHECK(easy != nullptr);
    route = set_url(easy, access, question.path);
    curl_easy_setopt(easy, CURLOPT_HTTP_VERSION, static_cast<long>(CURL_HTTP_VERSION_1_1));
    curl_easy_setopt(easy, CURLOPT_USERAGENT, "ordeal");
    curl_easy_setopt(easy, CURLOPT_NOSIGNAL, 1L);
    curl_easy_setopt(easy, CURLOPT_PRIVATE, this);
    curl_easy_setopt(easy, CURLOPT_WRITEFUNCTION, &receive);
    curl_easy_setopt(easy, CURLOPT_WRITEDATA, &received);
    curl_easy_setopt(easy, CURLOPT_CONNECTTIMEOUT, 15L);
    // A stream may be silent for hours, so the kernel has to find out that its server is gone.
    curl_easy_setopt(easy, CURLOPT_TCP_KEEPALIVE, 1L);
    curl_easy_setopt(easy, CURLOPT_TCP_KEEPIDLE, 5L);
    curl_easy_setopt(easy, CURLOPT_TCP_KEEPINTVL, 2L);
    curl_easy_setopt(easy, CURLOPT_LOW_SPEED_LIMIT, question.stream ? 0L : 1L);
    curl_easy_setopt(easy, CURLOPT_LOW_SPEED_TIME, 30L);
    set_credentials(easy, access);
    set_proxy(easy, access);
    for (const char* header : {"Expect:", content_type_of(question)})
      headers = curl_slist_append(headers, header);
    if (!access.token.empty())
      headers = curl_slist_append(headers, ("Authorization: Bearer " + access.token).c_str());
    curl_easy_setopt(easy, CURLOPT_HTTPHEADER, headers);
    if (question.method != "GET") {
      curl_easy_setopt(easy, CURLOPT_POSTFIELDS, question.body.c_str());
      curl_easy_setopt(easy, CURLOPT_CUSTOMREQUEST, question.method.c_str());
    }
    curl_multi_add_handle(multi, easy);
  }
  Transfer(const Transfer&) = delete;
  Transfer& operator=(const Transfer&) = delete;
  ~Transfer() {
    curl_multi_remove_handle(multi, easy);
    curl_easy_cleanup(easy);
    curl_slist_free_all(headers);
    curl_slist_free_all(route);
  }

  [[nodiscard]] long status() const {
    long code = 0;
    curl_easy_getinfo(easy, CURLINFO_RESPONSE_CODE, &code);
    return code;
  }
};

Request::Request(Api& api, Question question) : api_(api), question_(std::move(question)) {}

Request::~Request() = default;

std::optional<Result<std::string>> Request::poll() {
  if (os::monotonic_now() < next_try_) return std::nullopt;
  if (!transfer_) {
    renew_if_expired(api_.access_);
    transfer_ = std::make_unique<Transfer>(api_.multi_, api_.access_, question_);
  }
  int count = 0;
  curl_multi_perform(api_.multi_, &count);
  while (const CURLMsg* message = curl_multi_info_read(api_.multi_, &count)) {
    void* ended = nullptr;
    curl_easy_getinfo(message->easy_handle, CURLINFO_PRIVATE, &ended);
    static_cast<Transfer*>(ended)->end = message->data.result;
  }
  if (!transfer_->end) return std::nullopt;
  if (*transfer_->end != CURLE_OK) return silence_of(api_.access_, *transfer_->end);
  if (transfer_->status() / 100 == 2) return transfer_->received;
  if (!plan_retry()) return refusal_of(question_, transfer_->status(), transfer_->received);
  transfer_.reset();
  return std::nullopt;
}

bool Request::plan_retry() {
  if (transfer_->status() == 401)
    return !std::exchange(refreshed_, true) && refresh_credentials(api_.access_).ok();
  curl_header* header = nullptr;
  const bool invited =
      transfer_->status() / 100 == 5 &&
      curl_easy_header(transfer_->easy, "Retry-After", 0, CURLH_HEADER, -1, &header) == CURLHE_OK;
  // A quota counts each new object in its own status, and two requests may collide there.
  const bool collided = transfer_->status() == 409 &&
                        text_at(read_json(transfer_->received), "/details/kind") == "resourcequotas";
  const bool throttled = transfer_->status() == 429 && question_.repeats;
  if ((!throttled && !invited && !collided) || ++retries_ > kRetriesMax) return false;
  curl_off_t after = 0;
  curl_easy_getinfo(transfer_->easy, CURLINFO_RETRY_AFTER, &after);
  next_try_ = os::monotonic_now() + std::max(milliseconds(100), seconds(std::min<curl_off_t>(after, 10)));
  return true;
}

std::vector<std::string> Request::take_lines() {
  std::vector<std::string> lines;
  if (!transfer_ || transfer_->status() != 200) return lines;
  std::string& received = transfer_->received;
  std::size_t begin = 0;
  for (std::size_t end = 0; (end = received.find('\n', begin)) != std::string::npos; begin = end + 1)
    lines.push_back(received.substr(begin, end - begin));
  received.erase(0, begin);
  return lines;
}

Api::Api(Access access) : access_(std::move(access)), multi_(curl_multi_init()) {}

Api::~Api() {
  curl_multi_cleanup(multi_);
}

Result<std::string> Api::ask(Question question) {
  for (Request request(*this, std::move(question));; wait()) {
    if (auto result = request.poll()) return *std::move(result);
  }
}

Status Api::tell(const char* method, std::string_view resource, std::string body) {
  const auto answer = ask({method, path(resource), std::move(body)});
  return answer.ok() ? Status() : answer.error();
}

Result<json::value> Api::get(std::string_view resource) {
  const auto answer = ask({"GET", path(resource)});
  if (!answer.ok()) return answer.error();
  return read_json(*answer);
}

json::value Api::get_or_null(std::string_view resource) {
  Result<json::value> answer = get(resource);
  return answer.ok() ? *std::move(answer) : json::value();
}

Status Api::remove(std::string_view resource) {
  const Status done = tell("DELETE", resource, R"({"propagationPolicy":"Background"})");
  return done.ok() || done.error().code == ErrorCode::kNotFound ? Status() : done;
}

void Api::wait() {
  curl_multi_poll(multi_, nullptr, 0, 50, nullptr);
}

std::string Api::path(std::string_view resource) const {
  if (resource.starts_with('/')) return std::string(resource);
  const std::string_view group = group_of(resource);
  return fmt::format("{}{}/v1/namespaces/{}/{}", group.empty() ? "/api" : "/apis/", group, access_.name_space,
                     resource);
}

std::string_view group_of(std::string_view resource) {
  for (const char* workload : {"statefulsets", "deployments", "replicasets", "daemonsets"}) {
    if (resource.starts_with(workload)) return "apps";
  }
  if (resource.starts_with("networkpolicies")) return "networking.k8s.io";
  if (resource.starts_with("endpointslices")) return "discovery.k8s.io";
  if (resource.starts_with("poddisruptionbudgets")) return "policy";
  if (resource.starts_with("horizontalpodautoscalers")) return "autoscaling";
  if (resource.starts_with("jobs")) return "batch";
  return resource.starts_with("role") ? "rbac.authorization.k8s.io" : "";
}

}  // namespace ordeal::env::k8s
