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

  std::vector<FaultTime> read() && {
    for (std::uint32_t i = 0; i < history_.size(); ++i) {
      if (history_.process(i) == kNemesisProcess) follow(i);
    }
    std::erase_if(faults_, [](const Followed& fault) { return fault.never; });
    std::ranges::stable_sort(faults_, {}, &Followed::start);
    return {faults_.begin(), faults_.end()};
  }

 private:
  struct Followed : FaultTime {
    bool never = false;  ///< nothing was done
    bool outlasts_heals = false;
    std::string stopped_node;
  };

  void follow(std::uint32_t i) {
    const std::string& f = history_.f_text(i);
    if (f == kNodeStopped || f == kNodeServing) return follow_node(i, f == kNodeStopped);
    if (f == kNodeEnded) {
      faults_.push_back({{"", f, i, i, i}, false, true, ""});
      return date_back(faults_.back(), history_.pool().value(history_.value(i)).find("earliest"));
    }
    if (f == "heal") return end_all(i);
    if (f == "stop") return end(i, "fault", /*all_else=*/true);
    if (f == "resume") return end(i, "pause", /*all_else=*/false);
    if (const std::string kind = kind_after("stop-", f); !kind.empty()) return end(i, kind, false);
    // Jepsen's databases are killed and started, its partitions started and stopped.
    if (f == "start" && kills_) return end(i, "kill", false);
    if (f == "start") return begin(i, "fault");
    if (f == "kill" || f == "pause" || f == kKilledOutside) return begin(i, f);
    if (const std::string kind = kind_after("start-", f); !kind.empty()) begin(i, kind);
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
    Followed* open = find_open(kind, id);
    if (history_.type(i) != OpType::kInvoke && open != nullptr) {
      open->never = value.find("skipped") != nullptr || value.find("unsupported") != nullptr;
      if (open->never) open->end = i;
      if (value.find("came_back") != nullptr) date_back(*open, value.find("earliest"));
      return;
    }
    if (open != nullptr && id.empty()) return;  // Struck again, while it was in force.
    Followed fault;
    fault.id = id;
    fault.kind = kind;
    fault.start = fault.line = i;
    fault.outlasts_heals = value.find("lasting") != nullptr;
    faults_.push_back(std::move(fault));
  }

  void date_back(Followed& fault, const Value* earliest) const {
    if (earliest == nullptr || earliest->as_int() == nullptr || !history_.has_times()) return;
    while (fault.start > 0 && history_.time(fault.start) > nanoseconds(*earliest->as_int())) --fault.start;
  }

  void end(std::uint32_t i, const std::string& kind, bool all_else) {
    const std::string id = text_of(history_.pool().value(history_.value(i)), "fault");
    for (auto fault = faults_.rbegin(); fault != faults_.rend(); ++fault) {
      if (fault->kind == kind && fault->id == id) return change(*fault, i);
    }
    if (all_else) end_all(i);
  }

  void end_all(std::uint32_t i) {
    for (Followed& fault : faults_) {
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

  Followed* find_open(const std::string& kind, const std::string& id) {
    const auto found = std::find_if(faults_.rbegin(), faults_.rend(), [&](const Followed& fault) {
      return fault.kind == kind && !fault.end && fault.id == id;
    });
    return found == faults_.rend() ? nullptr : &*found;
  }

  const HistoryTable& history_;
  const bool kills_;
  std::vector<Followed> faults_;
  std::optional<std::uint32_t> asked_by_heal_;  ///< the last event of a heal: its completion may follow
};

}  // namespace

std::vector<FaultTime> fault_times(const HistoryTable& history) {
  return Reader(history).read();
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
