#include "tools/serve/browse.h"

#include "controller/report/page.h"
#include "controller/store/live.h"
#include "os/files.h"
#include "os/percent.h"
#include "tools/compare/page.h"
#include "tools/serve/pages.h"
#include "tools/serve/run_views.h"

#include <fcntl.h>
#include <sys/stat.h>
#include <unistd.h>

#include <fmt/format.h>
#include <algorithm>

namespace ordeal::report {
namespace {

// Each page has a policy of its own too, which names its scripts and styles by their hashes.
constexpr std::string_view kPagePolicy =
    "default-src 'none'; style-src 'unsafe-inline'; script-src 'unsafe-inline'; connect-src 'self'; "
    "form-action 'self'; base-uri 'none'; frame-ancestors 'none'";
// A stored page may have been copied from anywhere. It gets no origin, hence no way back here.
constexpr std::string_view kReportPolicy =
    "default-src 'none'; style-src 'unsafe-inline'; script-src 'unsafe-inline'; base-uri 'none'; form-action "
    "'none'; "
    "frame-ancestors 'none'; sandbox allow-scripts";
constexpr std::string_view kFilePolicy = "default-src 'none'; frame-ancestors 'none'; sandbox";

BrowseResponse response(int status, std::string_view type, std::string_view policy, std::string body) {
  BrowseResponse result;
  result.status = status;
  result.headers = {{"Content-Type", std::string(type)},
                    {"Content-Security-Policy", std::string(policy)},
                    {"X-Content-Type-Options", "nosniff"},
                    {"Referrer-Policy", "no-referrer"},
                    {"Cross-Origin-Resource-Policy", "same-origin"},
                    {"Cache-Control", "no-store"}};
  result.body = std::move(body);
  return result;
}

constexpr std::string_view kHtmlType = "text/html; charset=utf-8";

BrowseResponse html(int status, std::string body) {
  return response(status, kHtmlType, kPagePolicy, with_link_to_runs(std::move(body)));
}

BrowseResponse failure(int status, std::string_view message) {
  return html(status, error_page(status, message));
}

BrowseResponse redirect(std::string location) {
  BrowseResponse result = text_response(302, "");
  result.headers.emplace_back("Location", std::move(location));
  return result;
}

/// Without the port: "[::1]:8080" is "[::1]".
std::string_view host_name(std::string_view host) {
  const std::size_t bracket = host.find(']');
  const std::size_t colon = host.find(':', bracket == std::string_view::npos ? 0 : bracket);
  return host.substr(0, colon);
}

/// Anything that a browser might run is shown as text, but for the report.
std::string_view content_type(std::string_view name) {
  if (name.ends_with(".json")) return "application/json; charset=utf-8";
  if (name.ends_with(".png")) return "image/png";
  return "text/plain; charset=utf-8";
}

int status_of(const Error& error) {
  if (error.code == ErrorCode::kInvalidArgument) return 400;
  return error.code == ErrorCode::kNotFound ? 404 : 500;
}

/// `is_page`: Ordeal wrote it for a browser.
BrowseResponse file(const std::filesystem::path& folder, const std::vector<std::string>& parts,
                    bool is_page) {
  std::unique_ptr<OpenFile> opened = open_below(folder, parts);
  if (opened == nullptr) return failure(404, "file not found in this run");
  BrowseResponse result = is_page ? response(200, kHtmlType, kReportPolicy, "")
                                  : response(200, content_type(parts.back()), kFilePolicy, "");
  result.file = std::move(opened);
  return result;
}

bool is_page_of_run(std::string_view name) {
  return name == file_names::kReport || name == kPlayerFile || name == compare::kComparisonFile;
}

/// A stored page does not know that it is served, so its way back is added here.
BrowseResponse with_way_back(BrowseResponse response) {
  constexpr std::uint64_t kBytesMax = std::uint64_t{64} << 20U;
  if (!response.file || response.header("Content-Type") != kHtmlType || response.file->bytes() > kBytesMax)
    return response;
  if (std::optional<std::string> page = response.file->read()) {
    response.body = with_link_to_runs(*std::move(page));
    response.file.reset();
  }
  return response;
}

}  // namespace

OpenFile::~OpenFile() {
  if (descriptor_ >= 0) ::close(descriptor_);
}

std::optional<std::string> OpenFile::read() const {
  std::string text(bytes_, '\0');
  const ssize_t size = ::pread(descriptor_, text.data(), text.size(), 0);
  return size == std::ssize(text) ? std::optional(std::move(text)) : std::nullopt;
}

std::string_view BrowseResponse::header(std::string_view name) const {
  for (const auto& [key, value] : headers) {
    if (key == name) return value;
  }
  return {};
}

BrowseResponse text_response(int status, std::string text) {
  return response(status, "text/plain; charset=utf-8", kFilePolicy, std::move(text));
}

std::optional<std::vector<std::string>> split_path(std::string_view path) {
  if (path.empty() || path.front() != '/') return std::nullopt;
  path.remove_prefix(1);
  std::vector<std::string> parts;
  while (!path.empty()) {
    const std::size_t size = std::min(path.find('/'), path.size());
    std::optional<std::string> part = os::percent_decode(path.substr(0, size));
    const bool safe = part && !part->empty() && part->front() != '.' &&
                      part->find_first_of(std::string_view("/\\\0", 3)) == std::string::npos;
    if (!safe) return std::nullopt;
    parts.push_back(std::move(*part));
    path.remove_prefix(std::min(size + 1, path.size()));
  }
  return parts;
}

std::unique_ptr<OpenFile> open_below(const std::filesystem::path& root,
                                     const std::vector<std::string>& parts) {
  int directory = ::open(root.c_str(), O_PATH | O_DIRECTORY | O_CLOEXEC);
  for (std::size_t i = 0; i < parts.size() && directory >= 0; ++i) {
    const bool last = i + 1 == parts.size();
    // O_NONBLOCK: a pipe in the store must not hold the server up; it is refused below.
    const int flags = last ? O_RDONLY | O_NONBLOCK : O_PATH | O_DIRECTORY;
    const int next = ::openat(directory, parts[i].c_str(), flags | O_NOFOLLOW | O_CLOEXEC);
    ::close(directory);
    directory = next;
  }
  if (directory < 0) return nullptr;
  struct stat status {};
  if (!parts.empty() && ::fstat(directory, &status) == 0 && S_ISREG(status.st_mode)) {
    return std::make_unique<OpenFile>(directory, static_cast<std::uint64_t>(status.st_size));
  }
  ::close(directory);
  return nullptr;
}

BrowseResponse Browser::handle(const BrowseRequest& request, WallTime now) const {
  const bool debugs = debugger_ && request.target.starts_with(fmt::format("/{}/", kDebugRoute));
  if (!debugs && request.method != "GET" && request.method != "HEAD") {
    BrowseResponse result = text_response(405, "only GET and HEAD are served\n");
    result.headers.emplace_back("Allow", "GET, HEAD");
    return result;
  }
  const bool known =
      hosts_.empty() || std::find(hosts_.begin(), hosts_.end(), host_name(request.host)) != hosts_.end();
  if (!known) return text_response(421, "unknown host name. Use 127.0.0.1 in the URL\n");
  return debugs ? debugger_(request) : route(request, now);
}

BrowseResponse Browser::route(const BrowseRequest& request, WallTime now) const {
  const std::string_view target = request.target;
  const std::size_t mark = std::min(target.find('?'), target.size());
  const std::string_view path = target.substr(0, mark);
  const std::optional<std::vector<std::string>> parts = split_path(path);
  if (!parts) return failure(400, "this path is not allowed");
  if (*parts == std::vector<std::string>{"metrics"}) return metrics(request.method == "HEAD", now);
  if (only_metrics_) return text_response(404, "only /metrics is served here\n");
  const std::string_view query = target.substr(std::min(mark + 1, target.size()));
  if (parts->empty()) return list(query, now);
  if (path == kComparePath) return comparison(query, now);
  const std::string& first = parts->front();
  if (first == "runs" && parts->size() >= 3) return with_way_back(run(*parts, path.back() == '/', now));
  if (first == "files" && (parts->size() == 1 || parts->size() > 3)) return download(*parts, now);
  if (parts->size() > 1) return failure(404, "page not found");
  if (first == "latest") return latest(now);
  if (first == "healthz") return text_response(200, "ok\n");

  return failure(404, "page not found");
}

BrowseResponse Browser::list(std::string_view query, WallTime now) const {
  Result<std::vector<RunEntry>> runs = store_.list(now);
  if (!runs.ok()) return failure(500, runs.error().message);
  const std::size_t total = runs->size();
  const RunQuery wanted = parse_run_query(query);
  return html(200, list_page(select_runs(std::move(runs).value(), wanted), total, wanted,
                             list_result_pages(store_.root())));
}

BrowseResponse Browser::comparison(std::string_view query, WallTime now) const {
  Result<std::string> page = comparison_of(store_, parse_run_query(query).chosen, now);
  return page.ok() ? html(200, *std::move(page)) : failure(status_of(page.error()), page.error().message);
}

BrowseResponse Browser::latest(WallTime now) const {
  const Result<RunEntry> entry = store_.find(file_names::kLatest, now);
  if (!entry.ok()) return failure(status_of(entry.error()), "the store has no runs yet");
  return redirect("/runs/" + os::percent_encode(entry->id, os::Slash::kKeep) + "/");
}

BrowseResponse Browser::run(const std::vector<std::string>& parts, bool slash_at_end, WallTime now) const {
  const std::vector<std::string> below(parts.begin() + 1, parts.end());
  if (is_result_page(below)) return file(store_.root(), below, /*is_page=*/true);
  const std::size_t kept = kept_store_length(store_.root(), below);
  std::string prefix;
  for (std::size_t i = 0; i < kept; ++i) prefix += below[i] + "/";
  const Store store = kept == 0 ? store_ : Store(store_.root() / prefix);
  Result<RunEntry> entry = store.find(below[kept] + "/" + below[kept + 1], now);
  if (!entry.ok()) return failure(status_of(entry.error()), "run not found");
  const std::filesystem::path path = store.path_of(*entry);
  const std::vector<std::string> inner(below.begin() + static_cast<std::ptrdiff_t>(kept + 2), below.end());
  const std::optional<RunEntry> previous =
      inner.empty() && kept == 0 ? find_previous_run(store, *entry, now) : std::nullopt;
  entry->id.insert(0, prefix);
  // A search's page links to folders of a run. The run's page lists their files.
  const bool is_folder = inner.size() == 1 && is_plain_directory(path / inner[0]);
  const bool is_in_copy = inner.size() == 3 && inner[0] == file_names::kCopies;
  if (!inner.empty() && !(kept > 0 && is_folder))
    return file(path, inner, (inner.size() == 1 || is_in_copy) && is_page_of_run(inner.back()));
  // Links on the page and in the report are relative to the run's directory.
  if (!slash_at_end || is_folder)
    return redirect("/runs/" + os::percent_encode(entry->id, os::Slash::kKeep) + "/");
  std::optional<LiveRecord> live;
  if (entry->state == RunState::kRunning) {
    const Result<std::string> text = os::read_file(path / file_names::kLive);
    Result<LiveRecord> record = text.ok() ? parse_live(*text) : Result<LiveRecord>(text.error());
    if (record.ok()) live = *std::move(record);
    if (std::optional<std::string> so_far = report_so_far(path, *entry, live))
      return html(200, *std::move(so_far));
  }
  return html(200, run_page(*entry, list_files(path), live, previous));
}

/// For programs that copy the store: /files lists every file, oldest run first, and gives each below it as
/// mere bytes, since the proxy of Kubernetes rewrites what is served as HTML.
BrowseResponse Browser::download(const std::vector<std::string>& parts, WallTime now) const {
  if (parts.size() > 1) {
    BrowseResponse found = run(parts, false, now);
    if (found.file == nullptr) return found;
    BrowseResponse bytes = response(200, "application/octet-stream", kFilePolicy, "");
    bytes.file = std::move(found.file);
    return bytes;
  }
  const Result<std::vector<RunEntry>> runs = store_.list(now);
  if (!runs.ok()) return text_response(500, runs.error().message + "\n");
  std::string lines;
  for (auto entry = runs->rbegin(); entry != runs->rend(); ++entry) {
    for (const RunFile& listed : list_files(store_.path_of(*entry))) {
      const std::string path = os::percent_encode(entry->id + "/" + listed.path, os::Slash::kKeep);
      if (split_path("/" + path)) lines += path + "\n";
    }
  }
  return text_response(200, lines);
}

BrowseResponse Browser::metrics(bool head, WallTime now) const {
  std::string text;
  if (!only_metrics_) {
    const Result<std::vector<RunEntry>> runs = store_.list(now);
    if (!runs.ok()) return text_response(500, runs.error().message + "\n");
    text = metrics_text(*runs);
  }
  text += head ? run_metrics_->text(now) : run_metrics_->scrape(now);
  return response(200, "text/plain; version=0.0.4; charset=utf-8", kFilePolicy, std::move(text));
}

bool Browser::awaits_scrape(WallTime now) const {
  return (only_metrics_ || run_metrics_->ever_scraped()) && !run_metrics_->delivered(now);
}

}  // namespace ordeal::report
