#include "controller/report/lock_section.h"

#include "checkers/simple/lock_holds.h"
#include "controller/svg/svg.h"
#include "controller/timeline/wording.h"

#include <fmt/format.h>

#include <algorithm>
#include <map>

namespace ordeal::report {
namespace {

/// What the figure is about.
struct LockScene {
  Cell lock;
  Duration from;
  Duration to;
  std::map<std::size_t, std::string> labels;  ///< of operations, by the position of the invocation
  bool violation = false;
};

/// The headline's witness if it is about a lock, or else the first that is.
const Witness* lock_witness(const VerdictRecord& verdict) {
  const auto of_lock = [](const Finding& finding) { return finding.checker.starts_with("lock-"); };
  const Subject subject = subject_of(verdict);
  if (subject.witness != nullptr && of_lock(*subject.finding)) return subject.witness;
  for (const Finding& finding : verdict.findings) {
    if (of_lock(finding) && !finding.witnesses.empty()) return &finding.witnesses.front();
  }
  return nullptr;
}

LockScene scene_of_witness(const HistoryTable& history, const Witness& witness) {
  const std::size_t some = witness.stuck.front().invoke;
  LockScene scene{history.key(some), history.time(some), history.time(some), {}, true};
  const auto last = std::ranges::max(witness.stuck, {}, &WitnessStep::complete).complete;
  for (const WitnessStep& step : witness.stuck) {
    scene.from = std::min(scene.from, history.time(step.invoke));
    scene.to = std::max(scene.to, history.time(step.complete.value_or(step.invoke)));
    const bool lost = witness.anomaly == "harm" && history.f_text(step.invoke) == "update";
    scene.labels[step.invoke] = !lost                   ? "✗"
                                : step.complete == last ? "✗ overwrites the update"
                                                        : "this update is lost";
  }
  return scene;
}

std::optional<LockScene> choose_lock_scene(const VerdictRecord& verdict, const HistoryTable& history,
                                           const LockHistory& locks) {
  if (const Witness* witness = lock_witness(verdict)) return scene_of_witness(history, *witness);
  std::optional<LockScene> longest;
  for (const auto& [key, operations] : locks.resources) {
    for (const GuardedOperation& used : operations) {
      const OperationRow& row = used.operation;
      if (!row.completed() || history.pool().as_string(history.error(row.complete)) != "fenced") continue;
      LockScene scene{used.lock,
                      history.time(row.invoke),
                      history.time(row.complete),
                      {{row.invoke, "refused: token " + value_words(used.token)}}};
      if (!longest || scene.to - scene.from > longest->to - longest->from) longest = std::move(scene);
    }
  }
  if (longest) return longest;
  constexpr std::size_t kFirstHolds = 20;
  for (const auto& [key, lock] : locks.locks) {
    if (lock.holds.empty()) continue;
    const LockHold& last = lock.holds[std::min(kFirstHolds, lock.holds.size() - 1)];
    return LockScene{key, Duration(lock.holds.front().from.ns), Duration(last.from.ns), {}};
  }
  return std::nullopt;
}

/// In pixels.
struct LockLayout {
  int left;   ///< where the time axis begins
  int span;   ///< its length
  int right;  ///< the margin after it
  int ticks;
  std::string_view attributes;
};
constexpr LockLayout kWideLock{100, 800, 50, 5, R"(data-testid="lock-figure")"};
constexpr LockLayout kNarrowLock{84, 222, 30, 2, ""};

class LockFigure {
 public:
  LockFigure(const HistoryTable& history, LockScene scene, const LockLayout& layout)
      : history_(history), scene_(std::move(scene)), layout_(layout) {
    const Duration margin = std::max((scene_.to - scene_.from) / 12, milliseconds(5));
    scene_.from = std::max(scene_.from - margin, Duration());
    scene_.to += margin;
  }

  /// Before holds and writes, whose lanes come below.
  void add(const FaultRecord& fault, std::uint32_t nodes) {
    const Duration to = fault.to(scene_.to);
    if (!fault.began || !shows(fault.from(), to) || rows_ >= kRowsMax / 2) return;
    const int y = add_row("fault");
    add_bar("lock-fault", fault.proven_from(), fault.proven_to(scene_.to), y);
    add_label(fault.proven_from(), y,
              fmt::format("{} {} {}", fault.kind, fault.shape, describe_targets(fault, nodes)));
  }

  void add(const LockHold& hold, bool shared) {
    const Duration from(hold.from.ns);
    const Duration to(hold.until.ns);
    const auto y = from < to && shows(from, to) ? lane_of(hold.acquire.invoke) : std::nullopt;
    if (!y) return;
    add_bar(shared ? "lock-hold shared" : "lock-hold", from, to, *y);
    if (scene_.labels.contains(hold.acquire.invoke))
      add_label(from, *y, hold.token.is_nil() ? "✗" : "✗ token " + value_words(hold.token));
  }

  void add(const GuardedOperation& used) {
    const OperationRow& row = used.operation;
    if (!used.hold || !row.completed()) return;
    const Duration from = history_.time(row.invoke);
    const Duration to = history_.time(row.complete);
    const auto y = shows(to, to) ? lane_of(row.invoke) : std::nullopt;
    if (!y) return;
    const auto label = scene_.labels.find(row.invoke);
    const bool named = label != scene_.labels.end();
    const char* kind = used.outcome != OpType::kOk ? "refused"
                       : named && scene_.violation ? "harm"
                                                   : "accepted";
    svg_ += svg::group(svg::line(x(from), *y, x(to), *y) + svg::circle(x(to), *y, named ? 6 : 2),
                       {fmt::format("lock-write {}", kind)});
    if (named) add_label(to, *y, label->second);
  }

  [[nodiscard]] Html html() const {
    const int bottom = rows_ * kRowHeight + kRowHeight / 4;
    std::string ticks;
    for (int i = 0; i <= layout_.ticks; ++i) {
      const Duration at = scene_.from + (scene_.to - scene_.from) / layout_.ticks * i;
      ticks += svg::line(x(at), 0, x(at), bottom, {"tick"});
      ticks += svg::text(x(at), bottom + 16, moment_words(at), {"tick-label"});
    }
    const Html picture =
        Html::trusted(svg::picture(width(), bottom + 24, "Holders of the lock over time", ticks + svg_,
                                   {.classes = "violation", .more = layout_.attributes}));
    if (left_out_ == 0) return picture;
    return markup("{}<p>{} more holds and writes are not drawn.</p>", picture, count_words(left_out_));
  }

 private:
  static constexpr int kRowHeight = 40;
  static constexpr int kRowsMax = 16;
  static constexpr std::size_t kBytesMax = 400'000;

  [[nodiscard]] int width() const { return layout_.left + layout_.span + layout_.right; }
  [[nodiscard]] bool shows(Duration from, Duration to) const {
    return from <= scene_.to && to >= scene_.from;
  }
  [[nodiscard]] double x(Duration time) const {
    return layout_.left + layout_.span * (std::clamp(time, scene_.from, scene_.to) - scene_.from).seconds() /
                              (scene_.to - scene_.from).seconds();
  }

  int add_row(std::string_view name) {
    const int y = ++rows_ * kRowHeight - kRowHeight / 4;
    svg_ += svg::text(0, y + 4, name, {"lane-label"}) +
            svg::line(layout_.left, y, layout_.left + layout_.span, y, {"lane"});
    return y;
  }

  /// None: the figure is full, and the scene is not about this operation.
  std::optional<int> lane_of(std::size_t invoke) {
    const ProcessId process = history_.process(invoke);
    const bool full = svg_.size() > kBytesMax || (rows_ >= kRowsMax && !lanes_.contains(process));
    if (full && !scene_.labels.contains(invoke)) {
      ++left_out_;
      return std::nullopt;
    }
    if (!lanes_.contains(process)) lanes_[process] = add_row(fmt::format("process {}", process));
    return lanes_[process];
  }

  void add_bar(std::string_view kind, Duration from, Duration to, int y) {
    svg_ += svg::rect(x(from), y - 7, std::max(x(to) - x(from), 1.0), 14, {kind});
  }

  /// A label begins at its time if there is room. Else it ends there, or at the picture's edge.
  void add_label(Duration at, int y, std::string_view text) {
    constexpr double kCharacterWidth = 7.6;
    const double length = kCharacterWidth * static_cast<double>(text.size());
    if (x(at) + length <= width()) {
      svg_ += svg::text(x(at), y - 12, text, {.more = svg::kStart});
    } else {
      svg_ += svg::text(std::clamp<double>(length, x(at), width()), y - 12, text, {.more = svg::kEnd});
    }
  }

  const HistoryTable& history_;
  LockScene scene_;
  LockLayout layout_;
  std::map<ProcessId, int> lanes_;
  int rows_ = 0;
  std::uint64_t left_out_ = 0;
  std::string svg_;
};

/// Marks those that began while another process held the lock.
void draw_holds(const std::vector<LockHold>& holds, LockFigure& figure) {
  std::map<std::int64_t, LockMoment> holders;  // by process, until when
  for (const LockHold& hold : holds) {
    std::erase_if(holders, [&](const auto& holder) { return holder.second <= hold.from; });
    holders[hold.process] = hold.until;
    figure.add(hold, holders.size() > 1);
  }
}

}  // namespace

SectionContent lock_section(const ReportFacts& facts) {
  const ReportInput& input = facts.input;
  if (!input.timed || !input.history.find_name("acquire")) return {};
  const HistoryTable& history = input.history;
  const LockHistory locks = read_locks(history);
  const auto scene = choose_lock_scene(facts.verdict, history, locks);
  if (!scene || !locks.locks.contains(scene->lock)) return {};
  const auto draw = [&](const LockLayout& layout) {
    LockFigure figure(history, *scene, layout);
    for (const FaultRecord& fault : facts.faults) figure.add(fault, input.info.nodes);
    draw_holds(locks.locks.at(scene->lock).holds, figure);
    for (const auto& [key, operations] : locks.resources) {
      for (const GuardedOperation& used : operations) {
        if (used.lock == scene->lock) figure.add(used);
      }
    }
    return figure.html();
  };
  const Value name = history.pool().value(scene->lock);
  return {
      "Holders of the lock " + (name.is_nil() ? "" : value_words(name)),
      wide_or_narrow("Holders of the lock", draw(kWideLock), draw(kNarrowLock)) +
          markup(
              R"(<p class="caption">A bar shows when a process believed that it held the lock, from the grant )"
              "until the release or the end of the lease. The bar is red and dashed if another process held "
              "the lock at its start. A line is an operation under the lock. Its dot is filled if the "
              "resource "
              "accepted it.</p>")};
}

}  // namespace ordeal::report
