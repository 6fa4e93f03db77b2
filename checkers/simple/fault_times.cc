#include "checkers/simple/fault_times.h"

#include "checkers/simple/platform_ends.h"

#include <algorithm>

namespace ordeal {
namespace {

constexpr std::string_view kKilledOutside = "killed";
constexpr std::string_view kCrash = "crash";

std::string text_of(const Value& value, std::string_view member) {
  const Value* found = value.find(member);
  if (found == nullptr) return {};
  return found->as_string() != nullptr ? *found->as_string() : to_text(*found);
}

/// What follows the verb: "partition" of "start-partition"; nothing when it is another word.
std::string kind_after(std::string_view verb, std::string_view f) {
  return f.starts_with(verb) ? std::string(f.substr(verb.size())) : std::string();
}

class Reader {
 public:
  explicit Reader(const HistoryTable& history)
      : history_(history), kills_(history.find_name("kill").has_value()) {}

  NemesisLines read() && {
    for (std::uint32_t i = 0; i < history_.size(); ++i) {
      if (history_.process(i) == kNemesisProcess) follow(i);
    }
    return {std::move(faults_), last_heal_, first_unknown_};
  }

 private:
  using Followed = FaultLines;

  void follow(std::uint32_t i) {
    const std::string& f = history_.f_text(i);
    if (f == kNodeStopped || f == kNodeServing) return follow_node(i, f == kNodeStopped);
    if (f == kNodeEnded) {
      faults_.push_back({{"", f, i, i, i}, false, true, ""});
      return date_back(faults_.back(), history_.pool().value(history_.value(i)).find("earliest"));
    }
    if (f == "heal" || f == "stop" || f.starts_with("stop-")) last_heal_ = i;
    if (f == "heal") return end_all(i);
    if (f == "stop") return end(i, "fault", /*all_else=*/true);
    if (f == "resume") return end(i, "pause", /*all_else=*/false);
    if (const std::string kind = kind_after("stop-", f); !kind.empty()) return end(i, kind, false);
    // Jepsen's databases are killed and started, its partitions started and stopped.
    if (f == "start" && kills_ && history_.find_name("stop")) first_unknown_ = first_unknown_.value_or(i);
    if (f == "start" && kills_) return end(i, "kill", false);
    if (f == "start") return begin(i, "fault");
    if (f == "kill" || f == "pause" || f == kKilledOutside) return begin(i, f);
    if (const std::string kind = kind_after("start-", f); !kind.empty()) return begin(i, kind);
    first_unknown_ = first_unknown_.value_or(i);
  }

  void follow_node(std::uint32_t i, bool stopped) {
    const std::string node = text_of(history_.pool().value(history_.value(i)), "node");
    for (Followed& fault : faults_) {
      if (fault.kind == kNodeStopped && fault.stopped_node == node && !fault.end) fault.end = i;
    }
    if (stopped) faults_.push_back({{"", std::string(kNodeStopped), i, std::nullopt, i}, false, true, node});
  }

  /// The invocation begins it; what completes that may only say that nothing was done.
  void begin(std::uint32_t i, const std::string& kind) {
    const Value value = history_.pool().value(history_.value(i));
    const std::string id = text_of(value, "fault");
    Followed* open = find_last(kind, id, is_open);
    // The final heal may overtake an answer. Only an id then tells whose answer it is.
    const bool is_answer = history_.type(i) != OpType::kInvoke && (open != nullptr || !id.empty());
    if (Followed* asked = is_answer ? find_last(kind, id, is_asked) : nullptr) asked->starts.push_back(i);
    if (is_answer && open != nullptr) {
      open->never = value.find("skipped") != nullptr || value.find("unsupported") != nullptr;
      if (open->never) open->end = i;
      if (value.find("came_back") != nullptr) date_back(*open, value.find("earliest"));
      return;
    }
    if (open != nullptr && id.empty()) return open->stops.clear();  // Struck again, while it was in force.
    faults_.push_back({{id, kind, i, std::nullopt, i}, false, value.find("lasting") != nullptr, ""});
    if (!is_answer && history_.f_text(i) != kKilledOutside) faults_.back().starts = {i};
  }

  void date_back(Followed& fault, const Value* earliest) const {
    if (earliest == nullptr || earliest->as_int() == nullptr || !history_.has_times()) return;
    while (fault.start > 0 && history_.time(fault.start) > nanoseconds(*earliest->as_int())) --fault.start;
  }

  void end(std::uint32_t i, const std::string& kind, bool all_else) {
    const std::string id = text_of(history_.pool().value(history_.value(i)), "fault");
    if (Followed* asked = find_last(kind, id, is_asked)) add_stop(*asked, i);
    if (Followed* fault = find_last(kind, id)) return change(*fault, i);
    if (all_else) end_all(i);
  }

  void end_all(std::uint32_t i) {
    for (Followed& fault : faults_) {
      if (is_asked(fault)) add_stop(fault, i);
      if (!fault.end || asked_by_heal_ == fault.end) change(fault, i);
    }
    asked_by_heal_ = i;
  }

  /// Whoever asks for the end may get it at once; when the probe saw it is told later, or that it did not.
  void change(Followed& fault, std::uint32_t i) const {
    if (fault.never || fault.outlasts_heals) return;
    const bool refused = history_.type(i) == OpType::kInfo && !history_.error(i).is_nil();
    fault.end = refused ? std::nullopt : std::optional(i);
  }

  /// Jepsen also stops what is over, as at the end of a test. Such a line is not the fault's.
  void add_stop(Followed& fault, std::uint32_t i) const {
    const bool is_over =
        fault.id.empty() && !fault.stops.empty() && history_.type(fault.starts.back()) != OpType::kOk &&
        history_.type(fault.stops.back()) == OpType::kInfo && history_.error(fault.stops.back()).is_nil();
    if (!is_over) fault.stops.push_back(i);
  }

  static bool is_open(const Followed& fault) { return !fault.end; }
  static bool is_asked(const Followed& fault) { return !fault.starts.empty(); }

  Followed* find_last(const std::string& kind, const std::string& id,
                      bool (*fits)(const Followed&) = nullptr) {
    const auto found = std::find_if(faults_.rbegin(), faults_.rend(), [&](const Followed& fault) {
      return fault.kind == kind && fault.id == id && (fits == nullptr || fits(fault));
    });
    return found == faults_.rend() ? nullptr : &*found;
  }

  const HistoryTable& history_;
  const bool kills_;
  std::vector<Followed> faults_;
  std::optional<std::uint32_t> asked_by_heal_;  ///< the last event of a heal: its completion may follow
  std::optional<std::uint32_t> last_heal_;
  std::optional<std::uint32_t> first_unknown_;
};

}  // namespace

NemesisLines read_nemesis(const HistoryTable& history) {
  return Reader(history).read();
}

std::vector<FaultTime> fault_times(const HistoryTable& history) {
  std::vector<FaultLines> faults = read_nemesis(history).faults;
  std::erase_if(faults, [](const FaultLines& fault) { return fault.never; });
  std::ranges::stable_sort(faults, {}, &FaultLines::start);
  return {faults.begin(), faults.end()};
}

std::vector<Calm> calms(const HistoryTable& history, const std::vector<FaultTime>& faults) {
  std::vector<Calm> found;
  Calm calm;
  for (const FaultTime& fault : faults) {  // In the order of their beginnings.
    if (fault.start >= calm.begin) {
      calm.end = fault.start;
      found.push_back(calm);
    }
    const auto size = static_cast<std::uint32_t>(history.size());
    const std::uint32_t end = fault.end.value_or(size);
    if (end < calm.begin) continue;
    calm.begin = end;
    calm.healed = fault.end;
  }
  calm.end = static_cast<std::uint32_t>(history.size());
  if (calm.begin < calm.end) found.push_back(calm);
  return found;
}

std::vector<NodeEnd> crashes(const HistoryTable& history) {
  std::vector<NodeEnd> found;
  for (std::uint32_t i = 0; i < history.size(); ++i) {
    if (history.process(i) != kNemesisProcess || history.f_text(i) != kCrash) continue;
    const Value value = history.pool().value(history.value(i));
    // Others call a fault so that they have asked for.
    if (value.find("node") == nullptr || value.find("how") == nullptr) continue;
    // Not to_text, which clips: a log line has its message at the end.
    const Value words = history.pool().value(history.error(i));
    found.push_back(
        {i, text_of(value, "node"), text_of(value, "how"), words.is_nil() ? "" : to_full_text(words)});
  }
  return found;
}

}  // namespace ordeal
