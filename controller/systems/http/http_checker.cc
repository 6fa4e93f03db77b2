#include "controller/systems/http/http_checker.h"

#include "checkers/detail_members.h"
#include "checkers/final_reads.h"
#include "checkers/simple/fault_times.h"
#include "checkers/simple/probe_times.h"
#include "checkers/simple/round_terms.h"
#include "checkers/simple/service.h"
#include "checkers/simple/stall_times.h"
#include "common/duration.h"
#include "common/op_errors.h"
#include "common/route_errors.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <iterator>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

namespace ordeal::http_system {
namespace {

/// With fewer requests during a fault, nothing is known about availability.
constexpr std::size_t kRequestsPerFaultMin = 5;
constexpr std::size_t kOffendersMax = 5;
/// A longer time without a request, as after the load, does not count as time in which a target answered.
constexpr Duration kPauseMax = seconds(1);

/// A time in which a target need not answer, and after which it has to recover.
struct Hit {
  Window window;  ///< it ends with the history if the fault was never healed
  std::string what;
  bool is_behind = false;  ///< on a back end, which the target may notice only after the heal
};

/// A node, or the URL.
struct Target {
  std::string name;
  std::vector<OperationRow> requests = {};
  std::vector<OperationRow> probes = {};
  std::vector<Hit> hits = {};
  std::vector<Window> excuses = {};  ///< each hit and its recovery, in order
  bool disturbed = false;            ///< by somebody other than the plan
};

std::string name_in(const Value* value) {
  return value == nullptr || value->as_string() == nullptr ? std::string() : *value->as_string();
}

bool overlaps(const OperationRow& request, Window window) {
  return request.invoke < window.end && request.complete > window.begin;
}

std::set<std::string> targeted_by(const Value& fault, std::uint32_t nodes) {
  std::set<std::string> names;
  for (const Value& node : detail_list(fault, "nodes")) names.insert(name_in(&node));
  if (fault.find("node") != nullptr) names.insert(name_in(fault.find("node")));
  std::map<std::string, std::set<std::string>> lost_peers;
  for (const char* member : {"cuts", "links"}) {
    for (const Value& link : detail_list(fault, member)) {
      if (link.as_list() == nullptr || link.as_list()->size() != 2) continue;
      const Value::List& ends = *link.as_list();
      lost_peers[name_in(&ends.front())].insert(name_in(&ends.back()));
      lost_peers[name_in(&ends.back())].insert(name_in(&ends.front()));
    }
  }
  for (const auto& [name, lost] : lost_peers) {
    if (2 * lost.size() >= nodes) names.insert(name);
  }
  return names;
}

std::vector<Window> common_to(const std::vector<Window>& ones, const std::vector<Window>& others) {
  std::vector<Window> common;
  for (const Window& one : ones) {
    for (const Window& other : others) {
      const Window both{std::max(one.begin, other.begin), std::min(one.end, other.end)};
      if (both.begin < both.end) common.push_back(both);
    }
  }
  return common;
}

/// Faults that overlap are one hit, from which the target recovers once. Requires: hits come in order.
void add_hit(Target& target, const Hit& hit) {
  if (target.hits.empty() || target.hits.back().window.end < hit.window.begin) {
    target.hits.push_back(hit);
  } else if (target.hits.back().window.end < hit.window.end) {
    target.hits.back().window.end = hit.window.end;
    target.hits.back().what = hit.what;
  }
  target.hits.back().is_behind = target.hits.back().is_behind || hit.is_behind;
}

class HttpCheck {
 public:
  HttpCheck(const HistoryTable& history, const Settings& settings, std::uint32_t nodes, Duration recovery,
            const std::vector<NodeId>& entries)
      : history_(history),
        settings_(settings),
        recovery_(recovery),
        size_(static_cast<std::uint32_t>(history.size())) {
    for (std::uint32_t n = 1; n <= nodes; ++n) {
      if (entries.empty() || std::ranges::count(entries, NodeId(n)) > 0)
        nodes_.push_back(Target{node_name(NodeId(n))});
    }
    has_back_end_ = nodes_.size() < nodes;
  }

  Value::Map finish() && {
    read_requests();
    read_nemesis();
    read_faults();
    std::vector<Window> all_down(1, Window{0, size_});
    for (Target& node : nodes_) {
      judge(node);
      all_down = common_to(all_down, node.excuses);
    }
    if (!settings_.url.empty()) {
      for (const Window& window : all_down) add_hit(url_, {window, "an outage of all nodes"});
      judge(url_);
    }
    if (violation_)
      return {{"verdict", "invalid"}, {"reason", violation_->why}, {"operations", violation_->offenders}};
    if (settings_.checks_availability && settings_.needs_availability && !faults_.empty() &&
        faults_checked() == 0)
      give_up(
          "availability was not checked, because no fault left a node untouched and asked. Run more nodes or "
          "longer faults, or check only recovery with --set availability=no");
    return {{"verdict", unknown_.empty() ? "valid" : "unknown"},
            {"reason", unknown_.empty() ? checked_text() : unknown_},
            {"unchecked", unchecked()}};
  }

 private:
  struct Violation {
    std::uint32_t position = 0;
    std::string why;
    Value::List offenders;
  };
  struct Fault {
    Hit hit;
    std::size_t judged = 0;  ///< requests
  };

  Target* node_named(const std::string& name) {
    const auto found = std::ranges::find(nodes_, name, &Target::name);
    return found == nodes_.end() ? nullptr : &*found;
  }
  [[nodiscard]] Value value_at(std::uint32_t position) const {
    return history_.pool().value(history_.value(position));
  }
  [[nodiscard]] std::string error_at(std::uint32_t position) const {
    const Value error = history_.pool().value(history_.error(position));
    return name_in(&error);
  }
  [[nodiscard]] bool is_ok(const OperationRow& row) const {
    return history_.type(row.complete) == OpType::kOk;
  }
  [[nodiscard]] bool is_of_load(const OperationRow& row) const {
    return !is_marked_examiner(history_, row.invoke);
  }
  /// A failure of Ordeal's own making says nothing about the service.
  [[nodiscard]] bool is_evidence(const OperationRow& row) const {
    if (!row.completed()) return false;
    const std::string error = error_at(row.complete);
    return !error.starts_with(kErrorClientProgram) && !error.starts_with(kErrorRunEnded);
  }

  void read_requests() {
    for (const OperationRow& row : history_.operations()) {
      Target* target =
          history_.f_text(row.invoke) == kGetUrl ? &url_ : node_named(node_name(history_.node(row.invoke)));
      if (target != nullptr && is_evidence(row)) target->requests.push_back(row);
    }
  }

  /// The recovery probes at the end of the run, and the pods that were replaced without a fault.
  void read_nemesis() {
    for (const RecoveryProbe& probe : recovery_probes(history_)) {
      Target* node = node_named(probe.node);
      if (node != nullptr && is_evidence(probe.row) && history_.type(probe.row.complete) != OpType::kInfo)
        node->probes.push_back(probe.row);
    }
    for (std::uint32_t i = 0; i < size_; ++i) {
      if (history_.process(i) != kNemesisProcess) continue;
      const Value value = value_at(i);
      const Value* measured = value.find("measured");
      for (const Value& back :
           measured == nullptr ? std::span<const Value>() : detail_list(*measured, "returned")) {
        Target* node = node_named(name_in(back.find("node")));
        if (node != nullptr && back.member("planned") == Value(false)) node->disturbed = true;
      }
      if (history_.f_text(i) != "killed") continue;
      const Target* killed = node_named(name_in(value.find("node")));
      for (Target& node : nodes_) node.disturbed = node.disturbed || killed == nullptr || killed == &node;
    }
    url_.disturbed = std::ranges::any_of(nodes_, &Target::disturbed);
  }

  void read_faults() {
    for (const FaultTime& fault : fault_times(history_)) {
      const Value value = value_at(fault.line);
      const std::set<std::string> names = targeted_by(value, static_cast<std::uint32_t>(nodes_.size()));
      const Hit hit{
          {fault.start, fault.end.value_or(size_)},
          fmt::format("the fault {}{}{}", fault.kind, names.empty() ? "" : " of ", fmt::join(names, ","))};
      faults_.push_back({hit, 0});
      kinds_.insert(fault.kind);
      const bool is_behind =
          has_back_end_ &&
          (value.find("cuts") != nullptr || value.find("links") != nullptr ||
           std::ranges::any_of(names, [&](const auto& name) { return node_named(name) == nullptr; }));
      for (Target& node : nodes_) {
        if (is_behind || names.contains(node.name)) add_hit(node, {hit.window, hit.what, is_behind});
      }
    }
  }

  void judge(Target& target) {
    if (target.requests.empty())
      give_up(fmt::format("{} got no request. Use at least as many clients as nodes, with --concurrency",
                          target.name));
    for (std::size_t i = 0; i < target.hits.size(); ++i) {
      const std::uint32_t next = i + 1 < target.hits.size() ? target.hits[i + 1].window.begin : size_;
      target.excuses.push_back({target.hits[i].window.begin, judge_recovery(target, target.hits[i], next)});
    }
    if (!settings_.checks_availability) return;
    std::vector<OperationRow> owed = target.requests;
    std::erase_if(owed, [&](const OperationRow& row) {
      return std::ranges::any_of(target.excuses, [&](Window excuse) { return overlaps(row, excuse); });
    });
    judge_outages(target, owed);
    std::vector<OperationRow> outside = owed;
    for (Fault& fault : faults_) {
      const auto meets = [&](const OperationRow& row) { return overlaps(row, fault.hit.window); };
      std::vector<OperationRow> during;
      std::ranges::copy_if(owed, std::back_inserter(during), meets);
      std::erase_if(outside, meets);
      fault.judged += std::ranges::count_if(during, [&](const OperationRow& row) { return is_of_load(row); });
      judge_share(target, during, "during " + fault.hit.what);
    }
    judge_share(target, outside, "while no fault was active");
  }

  /// Drops the answers before the last failure that came soon after the heal. They do not show a recovery.
  /// Nor do those that the examiner got while the Service had not taken the pod back.
  void skip_to_late_failure(std::vector<OperationRow>& rows, const Hit& hit) const {
    const Duration noticed_within = hit.is_behind ? std::min(seconds(10), recovery_) : seconds(-1);
    const auto last = std::find_if(rows.rbegin(), rows.rend(), [&](const OperationRow& row) {
      if (is_ok(row)) return false;
      const bool was_unready = error_at(row.complete).ends_with(kErrorNoReadyPod);
      return history_.time(row.invoke) - history_.time(hit.window.end) <=
             (was_unready ? recovery_ : noticed_within);
    });
    if (last != rows.rend()) rows.erase(rows.begin(), std::prev(last.base()));
  }

  /// Returns the position at which the target has recovered, or `next`, where the next fault hits it.
  std::uint32_t judge_recovery(const Target& target, const Hit& hit, std::uint32_t next) {
    const std::uint32_t healed = hit.window.end;
    if (healed >= size_) {
      give_up(
          fmt::format("the recovery of {} was not checked, because {} did not end", target.name, hit.what));
      return size_;
    }
    std::vector<OperationRow> rows = target.requests;
    rows.insert(rows.end(), target.probes.begin(), target.probes.end());
    // A request that was sent during the fault may have been lost, so only its success counts.
    std::erase_if(rows, [&](const OperationRow& row) {
      return (is_ok(row) ? row.complete : row.invoke) < healed || row.complete > next;
    });
    std::ranges::sort(rows, {}, &OperationRow::complete);
    skip_to_late_failure(rows, hit);
    const auto first_ok = std::ranges::find_if(rows, [&](const OperationRow& row) { return is_ok(row); });
    const bool answered = first_ok != rows.end();
    const std::uint32_t end = answered ? first_ok->complete : next;
    const auto since_heal = [&](std::uint32_t position) {
      return history_.time(position) - history_.time(healed);
    };
    Duration limit = recovery_;
    for (const std::size_t line : nemesis_lines(history_, kLongOutage)) {
      if (healed < line && line < next)
        limit = recovery_ + Duration(detail_number(history_.op(line).value, "extra_ns"));
    }
    if (answered && since_heal(end) <= limit) {
      if (recoveries_++ == 0 || since_heal(end) > slowest_.first) slowest_ = {since_heal(end), target.name};
      return end;
    }
    const std::vector<OperationRow> failed(rows.begin(), first_ok);
    // A request may be lost, so its failure shows only that the target was down when it was sent. A recovery
    // probe is many requests.
    const bool failed_late = std::ranges::any_of(failed, [&](const OperationRow& row) {
      return since_heal(history_.process(row.invoke) == kNemesisProcess ? row.complete : row.invoke) > limit;
    });
    if (failed_late || (answered && (since_heal(first_ok->invoke) <= limit || had_retries(*first_ok)))) {
      accuse(target, healed, failed,
             fmt::format(
                 "{} did not recover: it gave no good answer for {:.1f}s after {} had ended{}. The limit "
                 "is {} (--set recovery)",
                 target.name, since_heal(answered ? end : failed.back().complete).seconds(), hit.what,
                 errors_text(failed), print_duration(limit)));
    } else if (!answered && next < size_) {
      ++recoveries_cut_short_;
    } else {
      give_up(fmt::format(
          "the recovery of {} from {} was not checked, because it got no request near the limit of {}",
          target.name, hit.what, print_duration(limit)));
    }
    return end;
  }

  [[nodiscard]] bool had_retries(const OperationRow& row) const {
    if (history_.process(row.invoke) != kNemesisProcess) return false;
    const Value probe = value_at(row.complete);
    return probe.find("tries") != nullptr && *probe.find("tries") != Value(1);
  }

  void judge_outages(const Target& target, const std::vector<OperationRow>& owed) {
    const Service service(history_, owed);
    std::vector<Window> excuses = target.excuses;
    excuses.push_back({size_, size_});
    std::uint32_t begin = 0;
    for (const Window& excuse : excuses) {
      for (const Unserved& time : service.longer_than(settings_.outage, {begin, excuse.begin})) {
        std::vector<OperationRow> failed;
        std::ranges::copy_if(owed, std::back_inserter(failed), [&](const OperationRow& row) {
          return !is_ok(row) && row.invoke >= time.first && history_.time(row.invoke) <= time.to;
        });
        accuse(target, time.first, failed,
               fmt::format(
                   "{} gave no good answer for {:.1f}s from {:.1f}s on, {}{}. The limit is {} (--set outage)",
                   target.name, time.length().seconds(), time.from.seconds(), circumstance(time),
                   errors_text(failed), print_duration(settings_.outage)));
      }
      begin = excuse.end;
    }
  }

  [[nodiscard]] std::string circumstance(const Unserved& time) const {
    for (const Fault& fault : faults_) {
      if (fault.hit.window.end > time.first && history_.time(fault.hit.window.begin) < time.to)
        return "during " + fault.hit.what;
    }
    return "while no fault was active";
  }

  /// Clients that wait send no more, so a count of requests makes a silence look short. A silence is proven
  /// from one unanswered request to the next, and is possible for as long as one waits and no other is sent.
  void judge_silence(const Target& target, const std::vector<OperationRow>& rows, const std::string& when) {
    Duration all;
    Duration proven;
    Duration possible;
    std::vector<OperationRow> failed;
    for (const OperationRow& row : rows) {
      const auto next = std::ranges::upper_bound(target.requests, row.invoke, {}, &OperationRow::invoke);
      const bool last = next == target.requests.end();
      const Duration waited = history_.time(row.complete) - history_.time(row.invoke);
      const Duration gap = last ? waited : history_.time(next->invoke) - history_.time(row.invoke);
      all += std::min(gap, waited + kPauseMax);
      if (is_ok(row)) continue;
      failed.push_back(row);
      possible += std::min(gap, waited);
      if (!last && !is_ok(*next) && next->invoke <= rows.back().invoke) proven += std::min(gap, waited);
    }
    const auto too_long = [&](Duration silence) {
      return silence.ms() * kAllRequests > all.ms() * (kAllRequests - settings_.success);
    };
    if (!too_long(possible)) return;
    const std::string what = fmt::format("{} left requests unanswered for {:.1f}s of {:.1f}s {}{}",
                                         target.name, (too_long(proven) ? proven : possible).seconds(),
                                         all.seconds(), when, errors_text(failed));
    if (too_long(proven))
      return accuse(target, failed.front().invoke, failed,
                    fmt::format("{}. It must answer {} of the time (--set success)", what, success_text()));
    give_up(what +
            ". Its clients were all waiting, so it is not known whether it answered in that time. Lower "
            "--set timeout, or raise --concurrency");
  }

  void judge_share(const Target& target, const std::vector<OperationRow>& asked, const std::string& when) {
    std::vector<OperationRow> rows = asked;
    std::erase_if(rows, [&](const OperationRow& row) { return !is_of_load(row); });
    std::vector<OperationRow> failed = rows;
    std::erase_if(failed, [&](const OperationRow& row) { return is_ok(row); });
    if ((rows.size() - failed.size()) * kAllRequests >= rows.size() * settings_.success)
      return judge_silence(target, asked, when);
    accuse(target, failed.front().invoke, failed,
           fmt::format("{} failed {} of {} requests {}{}. At least {} must succeed (--set success)",
                       target.name, failed.size(), rows.size(), when, errors_text(failed), success_text()));
  }

  /// The earliest violation is told, because it may be the cause of the others.
  void accuse(const Target& target, std::uint32_t position, const std::vector<OperationRow>& failed,
              const std::string& why) {
    if (target.disturbed)
      return give_up(
          fmt::format("a node was ended or replaced without a fault, which may explain that {}", why));
    if (history_.find_name(kNoBaseline))
      return give_up("the service hardly worked before the first fault, which may explain that " + why);
    const auto was_stalled = [&](const OperationRow& row) {
      return stalls_.disturb(history_.time(row.invoke), history_.time(row.complete));
    };
    if (std::ranges::count_if(failed, was_stalled) * 2 > std::ssize(failed) ||
        (!failed.empty() && was_stalled({position, failed.back().complete})))
      return give_up("Ordeal itself was stalled by a busy machine, which may explain that " + why);
    if (violation_ && violation_->position <= position) return;
    violation_ = Violation{position, why, {}};
    for (const OperationRow& row : failed) {
      if (violation_->offenders.size() < kOffendersMax && history_.process(row.invoke) != kNemesisProcess)
        violation_->offenders.emplace_back(std::int64_t{row.invoke});
    }
  }

  void give_up(const std::string& why) {
    if (unknown_.empty()) unknown_ = why;
  }

  [[nodiscard]] std::string errors_text(const std::vector<OperationRow>& failed) const {
    std::map<std::string, std::size_t> counts;
    for (const OperationRow& row : failed) ++counts[error_at(row.complete)];
    const auto most = std::max_element(counts.begin(), counts.end(),
                                       [](const auto& a, const auto& b) { return a.second < b.second; });
    if (most == counts.end()) return {};
    return fmt::format(" ({}{})", counts.size() > 1 ? "mostly " : "", most->first);
  }

  [[nodiscard]] std::string success_text() const { return fmt::format("{:g}%", settings_.success / 10.0); }

  [[nodiscard]] std::size_t faults_checked() const {
    return std::ranges::count_if(faults_,
                                 [](const Fault& fault) { return fault.judged >= kRequestsPerFaultMin; });
  }

  [[nodiscard]] std::string checked_text() const {
    std::string text = fmt::format("GET {} was sent to {} node{}", settings_.path.substr(0, 100),
                                   nodes_.size(), nodes_.size() == 1 ? "" : "s");
    if (settings_.checks_availability && !faults_.empty() && faults_checked() == 0) {
      text += ". No untargeted node got enough requests during a fault to measure its availability";
    } else if (settings_.checks_availability) {
      text += fmt::format(". {}{} answered at least {} of the requests, with no outage above {}",
                          faults_.empty() ? "Each node" : "Each untargeted node",
                          settings_.url.empty() ? "" : " and the URL", success_text(),
                          print_duration(settings_.outage));
      if (!faults_.empty())
        text += fmt::format(", during {} of {} faults ({})", faults_checked(), faults_.size(),
                            fmt::join(kinds_, ", "));
    }
    if (recoveries_ > 0)
      text += fmt::format(". {} of {} recoveries took less than {}; the slowest took {:.1f}s ({})",
                          recoveries_, recoveries_ + recoveries_cut_short_,
                          slowest_.first > recovery_ ? "their limits" : print_duration(recovery_),
                          slowest_.first.seconds(), slowest_.second);
    return text;
  }

  [[nodiscard]] Value::List unchecked() const {
    Value::List parts;
    if (!settings_.checks_availability) {
      parts.emplace_back("availability (--set availability=no)");
    } else if (faults_checked() < faults_.size()) {
      parts.emplace_back("availability during the other faults, which left no node untouched and asked");
    }
    if (recoveries_cut_short_ > 0) parts.emplace_back("the recoveries that the next fault cut short");
    if (settings_.url.empty())
      parts.emplace_back(settings_.takes_url ? "requests through a Service or load balancer (--set url)"
                                             : "requests through a real load balancer");
    parts.emplace_back("other paths, writes, and the consistency of data");
    return parts;
  }

  const HistoryTable& history_;
  const StallTimes stalls_{history_};
  const Settings& settings_;
  const Duration recovery_;
  const std::uint32_t size_;
  std::vector<Target> nodes_;  ///< those that get requests
  bool has_back_end_ = false;  ///< there are others
  Target url_{"the URL"};
  std::vector<Fault> faults_;
  std::set<std::string> kinds_;
  std::size_t recoveries_ = 0;
  std::size_t recoveries_cut_short_ = 0;
  std::pair<Duration, std::string> slowest_;
  std::optional<Violation> violation_;
  std::string unknown_;  ///< the first reason why the run cannot be valid
};

}  // namespace

Value::Map check(const HistoryTable& history, const Settings& settings, std::uint32_t nodes,
                 Duration recovery, const std::vector<NodeId>& entries) {
  return HttpCheck(history, settings, nodes, recovery, entries).finish();
}

}  // namespace ordeal::http_system
