#include "checkers/simple/service.h"

#include "common/op_errors.h"

#include <algorithm>
#include <array>
#include <limits>
#include <map>
#include <string_view>
#include <utility>

namespace ordeal {
namespace {

/// Who asks so soon after an answer has missed the service since then; later, since it asked.
constexpr Duration kSoon = seconds(1);
/// Who is refused and asks again within this time wanted to be served all the while.
constexpr Duration kAsksAgain = seconds(10);

/// Follows one group of clients through a window.
class Follower {
 public:
  /// Keeps the times longer than `limit`, and in any case the longest.
  Follower(Window window, Duration begin, Duration limit)
      : limit_(limit), since_(begin), last_(begin), counts_from_(window.begin) {}

  void asks(std::uint32_t position, Duration now) {
    if (!waits_) {
      if (now - since_ > kSoon) since_ = now;
      first_ = position;
    } else if (open_ == 0 && now - last_ > kAsksAgain) {
      close(last_, std::nullopt);
      since_ = now;
      first_ = position;
    }
    waits_ = true;
    ++open_;
    last_ = now;
  }
  /// One request may get lost: what was asked before somebody else was served does not count any more.
  void refused(std::uint32_t asked, Duration now) {
    if (asked < counts_from_) return;
    --open_;
    last_ = now;
  }
  void served(std::uint32_t position, Duration now) {
    if (waits_) close(now, position);
    waits_ = false;
    open_ = 0;
    counts_from_ = position;
    since_ = last_ = now;
  }
  void finish(Duration end) {
    if (waits_) close(open_ > 0 || end - last_ <= kSoon ? end : last_, std::nullopt);
    waits_ = false;
  }

  [[nodiscard]] const std::vector<Unserved>& long_times() const { return long_times_; }
  [[nodiscard]] const std::optional<Unserved>& longest() const { return longest_; }

 private:
  void close(Duration to, std::optional<std::uint32_t> answered) {
    const Unserved time{since_, to, first_, answered};
    if (time.length() > limit_) long_times_.push_back(time);
    if (!longest_ || time.length() > longest_->length()) longest_ = time;
  }

  Duration limit_;
  Duration since_;  ///< the last answer, or the begin
  Duration last_;   ///< when somebody last asked or was refused
  std::uint32_t counts_from_;
  std::uint32_t first_ = 0;
  bool waits_ = false;  ///< somebody has asked since `since_`
  std::uint64_t open_ = 0;
  std::vector<Unserved> long_times_;
  std::optional<Unserved> longest_;
};

constexpr Duration kNoLimit = Duration(std::numeric_limits<std::int64_t>::max());

/// What clients see of a service that is gone, whatever the reason; anything else that they are told outranks
/// it.
bool is_symptom(const std::string& error) {
  constexpr std::array<std::string_view, 6> kSymptoms = {"no_leader",          "not_leader",  "timeout",
                                                         kErrorConnectionLost, kErrorNotSent, kErrorRunEnded};
  return std::any_of(kSymptoms.begin(), kSymptoms.end(),
                     [&](std::string_view symptom) { return error.starts_with(symptom); });
}

}  // namespace

bool is_served(const HistoryTable& history, std::uint32_t position) {
  if (history.type(position) == OpType::kOk) return true;
  if (history.type(position) != OpType::kFail) return false;
  const Cell error = history.error(position);
  return error.is_nil() || history.pool().value(error) == Value("mismatch");
}

Service::Service(const HistoryTable& history, const std::vector<OperationRow>& operations)
    : history_(history), nodes_{kNoNode} {
  std::map<NodeId, std::uint32_t> homes{{kNoNode, 0}};
  events_.reserve(2 * operations.size());
  for (const OperationRow& operation : operations) {
    const NodeId node = history.node(operation.invoke);
    const auto [home, is_new] = homes.try_emplace(node, static_cast<std::uint32_t>(nodes_.size()));
    if (is_new) nodes_.push_back(node);
    events_.push_back({operation.invoke, operation.invoke, home->second, false});
    if (!operation.completed()) continue;
    events_.push_back(
        {operation.complete, operation.invoke, home->second, is_served(history, operation.complete)});
  }
  std::ranges::sort(events_, {}, &Event::position);
}

template <class See>
void Service::each(Window window, See see) const {
  const auto before = [](const Event& event, std::uint32_t position) { return event.position < position; };
  auto event = std::lower_bound(events_.begin(), events_.end(), window.begin, before);
  for (; event != events_.end() && event->position < window.end; ++event) {
    const Duration now = history_.time(event->position);
    see(*event, [&](Follower& follower) {
      if (event->asked == event->position) {
        follower.asks(event->position, now);
      } else if (event->served) {
        follower.served(event->position, now);
      } else {
        follower.refused(event->asked, now);
      }
    });
  }
}

Duration Service::end_of(Window window) const {
  return history_.time(std::min<std::size_t>(window.end, history_.size() - 1));
}

Neglected Service::neglected(Window window) const {
  if (window.begin >= window.end) return {};
  const Follower fresh(window, history_.time(window.begin), kNoLimit);
  Follower all = fresh;
  std::vector<Follower> homes(nodes_.size(), fresh);
  each(window, [&](const Event& event, auto tell) {
    tell(all);
    tell(homes[event.home]);
  });
  all.finish(end_of(window));
  Neglected found{.nobody = all.longest(), .some = {}, .node = {}};
  for (std::size_t home = 1; home < homes.size(); ++home) {
    homes[home].finish(end_of(window));
    const std::optional<Unserved>& time = homes[home].longest();
    if (!time || (found.some && found.some->length() >= time->length())) continue;
    found.some = time;
    found.node = nodes_[home];
  }
  return found;
}

std::vector<Unserved> Service::longer_than(Duration limit, Window window) const {
  if (window.begin >= window.end) return {};
  Follower all(window, history_.time(window.begin), limit);
  each(window, [&](const Event&, auto tell) { tell(all); });
  all.finish(end_of(window));
  return all.long_times();
}

std::string Service::told(Duration from, Duration to) const {
  std::map<std::string, std::size_t> times;
  for (const Event& event : events_) {
    const Duration now = history_.time(event.position);
    if (event.served || event.asked == event.position || now < from || now > to) continue;
    const Value error = history_.pool().value(history_.error(event.position));
    if (const std::string* text = error.as_string()) ++times[*text];
  }
  const auto most = std::max_element(times.begin(), times.end(), [](const auto& a, const auto& b) {
    return std::pair(!is_symptom(a.first), a.second) < std::pair(!is_symptom(b.first), b.second);
  });
  return most == times.end() ? std::string() : most->first;
}

}  // namespace ordeal
