#pragma once
// The browser of the store as a function from request to response: everything of `ordeal serve` but the
// sockets. It reads files of the store and nothing else, and never follows a symbolic link below the store's
// root.

#include "controller/store/store.h"
#include "tools/serve/run_metrics.h"

#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace ordeal::report {

struct BrowseRequest {
  std::string method;       ///< outside of the debugger, all but GET and HEAD is 405
  std::string target;       ///< path and query as sent
  std::string host;         ///< the Host header as sent
  std::string origin = {};  ///< the same
  std::string body = {};
};

/// An open regular file. Closed with its owner.
class OpenFile {
 public:
  OpenFile(int descriptor, std::uint64_t bytes) : descriptor_(descriptor), bytes_(bytes) {}
  OpenFile(const OpenFile&) = delete;
  OpenFile& operator=(const OpenFile&) = delete;
  ~OpenFile();

  /// None: it cannot be read to its end.
  [[nodiscard]] std::optional<std::string> read() const;
  /// Hands the descriptor over; the caller closes it.
  [[nodiscard]] int release() { return std::exchange(descriptor_, -1); }
  [[nodiscard]] std::uint64_t bytes() const { return bytes_; }

 private:
  int descriptor_;
  std::uint64_t bytes_;
};

struct BrowseResponse {
  int status = 200;
  std::vector<std::pair<std::string, std::string>> headers;
  std::string body;                ///< unless `file` is set
  std::unique_ptr<OpenFile> file;  ///< sent as it is, `bytes()` long

  [[nodiscard]] std::string_view header(std::string_view name) const;
};

/// The first part of the paths that belong to the debugger.
inline constexpr const char* kDebugRoute = "debug";
using DebugHandler = std::function<BrowseResponse(const BrowseRequest&)>;

class Browser {
 public:
  /// `hosts` are the names under which the server may be asked; empty: any. A page of another site that makes
  /// its own name point to this machine would otherwise read the store (DNS rebinding). With
  /// `only_metrics_of`, it serves the metrics of those runs and nothing else.
  Browser(Store store, std::vector<std::string> hosts, const RunChoice& only_metrics_of = {},
          DebugHandler debugger = nullptr)
      : store_(std::move(store)),
        hosts_(std::move(hosts)),
        debugger_(std::move(debugger)),
        only_metrics_(only_metrics_of != nullptr),
        run_metrics_(std::make_unique<RunMetrics>(store_, only_metrics_of)) {}

  [[nodiscard]] BrowseResponse handle(const BrowseRequest& request, WallTime now) const;
  /// Whether somebody scrapes the metrics, or is expected to, and has not had a run's final values.
  [[nodiscard]] bool awaits_scrape(WallTime now) const;
  /// Does a short piece of the next scrape's work. True: there may be more.
  [[nodiscard]] bool prepare_scrape() const { return run_metrics_->read_ahead(); }

 private:
  [[nodiscard]] BrowseResponse route(const BrowseRequest& request, WallTime now) const;
  [[nodiscard]] BrowseResponse list(std::string_view query, WallTime now) const;
  [[nodiscard]] BrowseResponse comparison(std::string_view query, WallTime now) const;
  [[nodiscard]] BrowseResponse latest(WallTime now) const;
  [[nodiscard]] BrowseResponse run(const std::vector<std::string>& parts, bool slash_at_end,
                                   WallTime now) const;
  [[nodiscard]] BrowseResponse download(const std::vector<std::string>& parts, WallTime now) const;
  [[nodiscard]] BrowseResponse metrics(bool head, WallTime now) const;

  Store store_;
  std::vector<std::string> hosts_;
  DebugHandler debugger_;
  bool only_metrics_;
  std::unique_ptr<RunMetrics> run_metrics_;  ///< changes with each scrape
};

/// A response of plain text, with the headers that every response has.
[[nodiscard]] BrowseResponse text_response(int status, std::string text);

/// The parts of a path, percent-decoded. None when one is empty, hidden, `.` or `..`, or holds a slash, a
/// backslash or a zero byte, or when the encoding is broken. A slash at the end adds no part.
[[nodiscard]] std::optional<std::vector<std::string>> split_path(std::string_view path);

/// Opens a regular file below `root`, going down part by part without following symbolic links.
[[nodiscard]] std::unique_ptr<OpenFile> open_below(const std::filesystem::path& root,
                                                   const std::vector<std::string>& parts);

}  // namespace ordeal::report
