#pragma once
// The events of a run that the player shows, as JSON for assets/player_model.js. A recording takes any number
// of events, and keeps a window of them. An event may open or close a slot, such as a message in flight or a
// node's state. The events whose slots are open when the window begins are kept too.

#include "common/time.h"

#include <cstddef>
#include <cstdint>
#include <deque>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace ordeal::player {

struct Window {
  Duration from = {};             ///< nothing earlier is kept
  Duration focus{INT64_MAX};      ///< stays inside
  std::size_t lead_percent = 85;  ///< of a full window, the part up to the focus
};

struct Message {
  std::string_view label;
  std::string_view text;
  bool is_json = false;  ///< the page then makes the label of the text, if it can
  bool heartbeat = false;
  bool marked = false;                ///< its end is a key moment
  std::string_view contradicts = {};  ///< the label of an earlier message that its signer has sent too
};

/// A line of Maelstrom's protocol, which must outlive the result.
[[nodiscard]] inline Message json_message(std::string_view line) {
  return {.label = "message", .text = line, .is_json = true};
}

/// Any bytes as a printable JSON string, cut short with an ellipsis.
[[nodiscard]] std::string json_text(std::string_view text, std::size_t bytes_max = 300);

/// Tell it the events in the order of time.
class Recording {
 public:
  using Links = std::vector<std::pair<std::string, std::string>>;

  /// Any other name in a message is a client or a service.
  explicit Recording(std::vector<std::string> nodes, Window window = {})
      : nodes_(std::move(nodes)), window_(window) {}

  void sent(Duration at, std::uint64_t id, std::string_view from, std::string_view to,
            const Message& message);
  void arrived(Duration at, std::uint64_t id);
  void lost(Duration at, std::uint64_t id, std::string_view why);
  void logged(Duration at, std::string_view node, std::string_view line);
  void noted(Duration at, std::string_view node, std::string_view text);

  // These record only changes. At first, all nodes run and no link is cut.
  void started(Duration at, std::string_view node) { set(at, "life", node, R"("up")", R"("up")"); }
  void stopped(Duration at, std::string_view node) { set(at, "life", node, R"("down")", R"("up")"); }
  void paused(Duration at, std::string_view node) { set(at, "life", node, R"("paused")", R"("up")"); }
  void cut(Duration at, const Links& links);
  void set(Duration at, std::string_view what, std::string_view node, std::string_view json,
           std::string_view initial_json = "");

  /// `members` are JSON, without braces.
  void open(Duration at, std::string_view what, const std::string& slot, std::string_view members);
  void close(Duration at, std::string_view what, const std::string& slot, std::string_view members);

  /// All events of one instant are one step, whatever they are.
  void step_by_instants() { steps_by_instants_ = true; }
  /// May be called ahead of that time.
  void violated(Duration at);
  /// The source has no later events, although the run went on.
  void end_early() { full_ = true; }
  /// Later events are ignored.
  [[nodiscard]] bool full() const { return full_; }
  [[nodiscard]] const Window& window() const { return window_; }

  /// Drops a third of the window on each side of the focus.
  void shrink();
  /// Members of a JSON object, without braces.
  [[nodiscard]] std::string print() const;

 private:
  struct Line {
    Duration at;
    std::string slot;
    bool opens = false;
    std::string json;
  };

  void add(Duration at, std::string_view what, const std::string& slot, bool opens, std::string_view members);
  void drop_first();
  void drop_last();

  std::vector<std::string> nodes_;
  Window window_;
  std::optional<Duration> violation_;
  std::deque<Line> lines_;
  std::size_t weight_ = 0;                      ///< of `lines_`
  std::size_t lead_weight_ = 0;                 ///< of those up to the focus
  std::map<std::string, std::string> earlier_;  ///< by slot: what is open when the window begins
  std::size_t earlier_bytes_ = 0;
  bool overflowed_ = false;                         ///< `earlier_` had no room for something
  std::map<std::string, std::string> values_;       ///< by slot: as last set
  std::map<std::string, std::uint64_t> log_lines_;  ///< by node
  Duration now_;
  std::optional<Duration> dropped_until_;
  bool full_ = false;
  bool steps_by_instants_ = false;
};

}  // namespace ordeal::player
