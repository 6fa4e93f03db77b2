#include "controller/systems/http/http_client.h"

#include "checkers/detail_members.h"
#include "common/byte_text.h"
#include "common/check.h"
#include "common/shell_word.h"
#include "common/text_parts.h"
#include "common/user_text.h"
#include "controller/guesses/guesses.h"
#include "os/certificates.h"
#include "os/clocks.h"

#include <curl/curl.h>
#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <array>
#include <cctype>
#include <cstring>
#include <memory>
#include <set>
#include <string>
#include <vector>

namespace ordeal::http_system {
namespace {

constexpr std::size_t kBodyBytesMax = std::size_t{1} << 20U;
constexpr std::size_t kReplyBytesMax = 2000;
constexpr const char* kStartingError = "the page says that it is starting";

struct Destination {
  std::string name;  ///< n1, or "the URL"
  std::string url;
  std::string route;  ///< for CURLOPT_CONNECT_TO; empty: the URL's own host
};

struct Failure {
  std::string error;
  const char* options = "";  ///< that are the likely cause if the very first requests fail
  bool is_unanswered = false;
};

Duration timeout_of(const Value& request) {
  const Value* limit = request.find("timeout_ms");
  return limit == nullptr || limit->as_int() == nullptr ? seconds(1) : milliseconds(*limit->as_int());
}

Destination destination_of_node(const Settings& settings, const std::string& name, std::string address) {
  if (address.find(':') != std::string::npos) address = "[" + address + "]";
  return {name,
          fmt::format("{}://{}:{}{}", settings.https ? "https" : "http",
                      settings.host.empty() ? address : settings.host, settings.port, settings.path),
          settings.host.empty() ? std::string() : fmt::format("::{}:", address)};
}

Destination destination_of_url(const Settings& settings) {
  return {"the URL", settings.url, ""};
}

std::size_t keep_body(char* bytes, std::size_t size, std::size_t count, void* into) {
  std::string& body = *static_cast<std::string*>(into);
  body.append(bytes, std::min(size * count, kBodyBytesMax - body.size()));
  return size * count;
}

/// Short and without addresses, because reports group requests by their error.
Failure failure_of_transfer(CURL* easy, CURLcode code) {
  long cause = 0;
  curl_easy_getinfo(easy, CURLINFO_OS_ERRNO, &cause);
  switch (code) {
    case CURLE_OPERATION_TIMEDOUT:
      return {"timeout", "port and https", true};
    case CURLE_COULDNT_CONNECT:
      return {
          fmt::format("cannot connect: {}", cause == 0 ? "no route" : std::strerror(static_cast<int>(cause))),
          "port and https"};
    case CURLE_GOT_NOTHING:
    case CURLE_PARTIAL_FILE:
    case CURLE_RECV_ERROR:
      return {curl_easy_strerror(code), "port and https", true};
    case CURLE_COULDNT_RESOLVE_HOST:
      return {"the host name is unknown", "hostname and url"};
    case CURLE_PEER_FAILED_VERIFICATION:
      return {"the certificate is not trusted, or is for another name", "hostname, ca and verify"};
    case CURLE_SSL_CACERT_BADFILE:
      return {"cannot read the trusted certificates", "ca and verify"};
    case CURLE_UNSUPPORTED_PROTOCOL:
      return {"the response is not HTTP", "port and https"};
    default:
      return {curl_easy_strerror(code), "port and https"};
  }
}

/// None: the response was as expected. `status` and `body` are set if there was a response.
std::optional<Failure> get(CURL* easy, const Settings& settings, const Destination& to, Duration timeout,
                           long& status, std::string& body) {
  using List = std::unique_ptr<curl_slist, void (*)(curl_slist*)>;
  const auto list_of = [](const std::string& line) {
    return List(line.empty() ? nullptr : curl_slist_append(nullptr, line.c_str()), &curl_slist_free_all);
  };
  const List headers = list_of(settings.header);
  const List route = list_of(to.route);
  ORDEAL_CHECK(easy != nullptr);
  curl_easy_setopt(easy, CURLOPT_URL, to.url.c_str());
  curl_easy_setopt(easy, CURLOPT_CONNECT_TO, route.get());
  curl_easy_setopt(easy, CURLOPT_HTTPHEADER, headers.get());
  curl_easy_setopt(easy, CURLOPT_PROXY, "");
  curl_easy_setopt(easy, CURLOPT_USERAGENT, "ordeal");
  curl_easy_setopt(easy, CURLOPT_NOSIGNAL, 1L);
#if LIBCURL_VERSION_NUM >= 0x075700
  // Without it, a resolver that hangs would hold the program beyond the timeout.
  curl_easy_setopt(easy, CURLOPT_QUICK_EXIT, 1L);
#endif
  curl_easy_setopt(easy, CURLOPT_TIMEOUT_MS, static_cast<long>(std::max<std::int64_t>(timeout.ms(), 1)));
  curl_easy_setopt(easy, CURLOPT_WRITEFUNCTION, &keep_body);
  curl_easy_setopt(easy, CURLOPT_WRITEDATA, &body);
  curl_easy_setopt(easy, CURLOPT_SSL_VERIFYPEER, settings.verifies ? 1L : 0L);
  curl_easy_setopt(easy, CURLOPT_SSL_VERIFYHOST, settings.verifies ? 2L : 0L);
  static const char* const kTrusted = os::system_certificates();
  if (const char* ca = settings.ca.empty() ? kTrusted : settings.ca.c_str())
    curl_easy_setopt(easy, CURLOPT_CAINFO, ca);
  if (const CURLcode code = curl_easy_perform(easy); code != CURLE_OK) return failure_of_transfer(easy, code);
  curl_easy_getinfo(easy, CURLINFO_RESPONSE_CODE, &status);
  if (status == 0) return std::nullopt;  // The handle only connects.
  if (!settings.expects(status))
    return Failure{fmt::format("HTTP status {}", status), status == 401 || status == 403 ? "header and status"
                                                          : status == 400 ? "hostname, path and status"
                                                                          : "path and status"};
  if (body.find(settings.text) == std::string::npos)
    return Failure{"the response lacks the expected text", "path and text"};
  return std::nullopt;
}

std::optional<Failure> get(const Settings& settings, const Destination& to, Duration timeout, long& status,
                           std::string& body) {
  const std::unique_ptr<CURL, void (*)(CURL*)> handle(curl_easy_init(), &curl_easy_cleanup);
  return get(handle.get(), settings, to, timeout, status, body);
}

std::string curl_command(const Settings& settings, const Destination& to) {
  return fmt::format("curl -i{}{}{} {}", settings.verifies ? "" : " -k",
                     settings.header.empty() ? "" : R"( -H "$HEADER")",
                     to.route.empty() ? "" : " --connect-to " + shell_word(to.route), shell_word(to.url));
}

Value::Map failed_with(const std::string& error) {
  return {{"type", "fail"}, {"error", error}};
}

Value::Map fatal_with(const std::string& error) {
  return {{"type", "fail"}, {"error", error}, {"fatal", true}};
}

Value::Map succeeded() {
  return {{"type", Value("ok")}};
}

/// An error status does so only if the user expects it apart from the range that starts at 200.
bool shows_service(const Settings& settings, long status) {
  return status < 400 || std::ranges::any_of(settings.statuses, [&](const auto& range) {
           return range.first > 200 && range.first <= status && status <= range.second;
         });
}

}  // namespace

bool StartingPages::is_one(const Settings& settings, const std::string& page) {
  const bool says_so = settings.text.empty() && guesses::says_starting(page);
  has_seen_other_ = has_seen_other_ || !says_so;
  return says_so && has_seen_other_;
}

std::string get_with(void* easy, const Settings& settings, const std::string& address, Duration timeout,
                     StartingPages& starting, long& status) {
  std::string body;
  const std::optional<Failure> failure =
      get(easy, settings, destination_of_node(settings, "", address), timeout, status, body);
  if (failure) return failure->error;
  return starting.is_one(settings, body) ? kStartingError : "";
}

bool says_starting(const Settings& settings, const std::string& address) {
  long status = 0;
  std::string body;
  // Ignored: such a page may have any status, and without a response there is no page.
  static_cast<void>(get(settings, destination_of_node(settings, "", address), seconds(1), status, body));
  return guesses::says_starting(body);
}

Value::Map Client::answer(const Value& request) {
  if (!settings_.ok()) return fatal_with(settings_.error().message);
  const std::string f = detail_text(request, "f");
  if (f == "setup") return set_up(request);
  if (f != kGetNode && f != kGetUrl) return failed_with("unsupported");
  const std::string node = detail_text(request, "node");
  const Value* nodes = request.find("nodes");
  const Destination to =
      f == kGetUrl ? destination_of_url(*settings_)
                   : destination_of_node(*settings_, node,
                                         nodes == nullptr ? std::string() : detail_text(*nodes, node));
  long status = 0;
  std::string body;
  std::optional<Failure> failure = get(*settings_, to, timeout_of(request), status, body);
  if (!failure && settings_->text.empty() && guesses::says_starting(body)) failure = Failure{kStartingError};
  Value::Map answer = succeeded();
  if (failure) answer = {{"type", failure->is_unanswered ? "info" : "fail"}, {"error", failure->error}};
  const std::string reply =
      status == 0 ? "" : fmt::format("{} {}", status, printable(body.substr(0, kReplyBytesMax)));
  answer["calls"] = Value::List{Value::Map{{"command", curl_command(*settings_, to)}, {"reply", reply}}};
  return answer;
}

Value::Map Client::set_up(const Value& request) {
  if (!first_setup_) first_setup_ = os::monotonic_now();
  std::vector<Destination> all;
  if (const Value* nodes = request.find("nodes"); nodes != nullptr && nodes->as_map() != nullptr) {
    const std::vector<std::string> entries = detail_texts(request, "entries");
    for (const auto& [name, address] : *nodes->as_map()) {
      if (entries.empty() || std::ranges::count(entries, name) > 0)
        all.push_back(destination_of_node(*settings_, name, detail_text(*nodes, name)));
    }
  }
  if (!settings_->url.empty()) all.push_back(destination_of_url(*settings_));
  std::set<long> statuses;
  for (const Destination& to : all) {
    long status = 0;
    std::string body;
    const std::optional<Failure> failure = get(*settings_, to, timeout_of(request), status, body);
    statuses.insert(status);
    const bool may_wait = os::monotonic_now() < *first_setup_ + settings_->wait;
    if (!failure && settings_->text.empty() && guesses::says_starting(body)) {
      const std::string why =
          fmt::format("{}: {}. If it always does, state its words with --set text", to.name, kStartingError);
      return may_wait ? failed_with(why) : fatal_with(why + ". If the server needs longer, raise --set wait");
    }
    if (!failure) continue;
    if (may_wait) return failed_with(fmt::format("{}: {}", to.name, failure->error));
    const bool by_url = &to == &all.back() && !settings_->url.empty();
    return fatal_with(fmt::format(
        "{} does not answer GET {} as expected, before any fault: {}. {} If the service is still starting, "
        "raise --set wait",
        to.name, to.url, failure->error,
        by_url ? std::string(
                     "The nodes do answer, so check --set url. To reach a Service, add --controller job.")
               : fmt::format("Check the options {} (--set NAME=VALUE).", failure->options)));
  }
  if (all.empty()) return succeeded();
  const std::string seen =
      fmt::format("GET {} gets HTTP status {}", settings_->path, fmt::join(statuses, " and "));
  if (std::ranges::none_of(statuses, [&](long status) { return shows_service(*settings_, status); }))
    return refuse_error_pages(seen);
  const char* next_step =
      *statuses.begin() / 100 == 3
          ? "Redirects are not followed. If this one leads to an installer or a login, "
            "the run tests little, so choose another page with --set path"
      : *statuses.begin() >= 400
          ? "An error page tests little, so choose another with --set path, or add a `write` command"
          : "To check data too, add a `write` command (docs/guides/your-application.md)";
  return {{"type", "ok"}, {"note", fmt::format("{}. {}", seen, next_step)}};
}

Value::Map Client::refuse_error_pages(const std::string& seen) {
  const MonotonicTime now = os::monotonic_now();
  if (!first_error_pages_) first_error_pages_ = now;
  // A server that already answers is seldom still starting, so the user need not sit out the whole wait.
  if (now < std::min(*first_error_pages_ + settings_->wait / 3, *first_setup_ + settings_->wait))
    return failed_with(seen);
  return fatal_with(
      fmt::format("{} before any fault, so the run would test only an error page. Check the options path, "
                  "hostname and header (--set NAME=VALUE). If that answer is right, name its code in --set "
                  "status. If the service is still starting, raise --set wait",
                  seen));
}

}  // namespace ordeal::http_system
