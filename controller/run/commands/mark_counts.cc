// When the marks are counted: in the baseline until they stand still, after each heal until the writes of
// that round have come through, and in the end for as long as the number of wrong writes falls.

#include "checkers/detail_members.h"
#include "common/duration.h"
#include "common/text_parts.h"
#include "common/user_text.h"
#include "controller/clients/program_client.h"
#include "controller/plan/round_rules.h"
#include "controller/run/commands/command_watch.h"
#include "controller/run/commands/differences.h"
#include "controller/run/commands/error_replies.h"
#include "controller/run/commands/footprint_baseline.h"
#include "controller/run/commands/late_work.h"
#include "controller/run/commands/unread_data.h"
#include "controller/run/examiner/round_reads.h"

#include <fmt/format.h>

namespace ordeal {
namespace {

constexpr std::int64_t kSampleWrites = 8;
constexpr std::int64_t kBatchMax = 128;
constexpr std::size_t kShownReplyBytesMax = 300;
constexpr Duration kCountTimeout = seconds(120);
constexpr Duration kCountRest = milliseconds(500);
/// The final count goes on for this long, because a retry may be about to make a second copy.
constexpr Duration kFinalStill = seconds(3);
/// The load is held only this long after a wait begins. By then it has made writes that can overtake those of
/// the round.
constexpr Duration kHoldAfter = milliseconds(1500);
constexpr Duration kHeldWriteGap = seconds(2);
/// Counts between the faults stop once they have taken this long, if even the fastest was slow. They go on
/// with --inspect, which must know of a failed round before the next fault.
constexpr Duration kSlowCountsMax = seconds(20);
constexpr Duration kSlowCount = seconds(1);
/// A round waits for unusual values only while their number falls at least this often.
constexpr Duration kValuesStill = seconds(5);
constexpr int kEntryTriesMax = 4;
constexpr std::int64_t kSampledMarksMax = 24;
constexpr std::size_t kMarksAlwaysRead = 2;  ///< These are the oldest and the newest.

/// The count does not matter to those who ask for this.
Footprints::Counts only_read() {
  return {{kReadPlace, 0}};
}

class MarkCounts final : public CommandWatch {
 public:
  MarkCounts(const ExaminerPart& part, ClientPool& pool, Recorder& recorder, FaultRunner& faults,
             const Dependencies& connections)
      : CommandWatch(part, pool, recorder), faults_(faults), connections_(connections) {}

  void recorded(const Op& event) override {
    footprints_.add(event, static_cast<std::size_t>(event.index));
    follow_denials(event);
    const auto calls = event.extra.find(kCallsMember);
    if (event.type == OpType::kOk && calls != event.extra.end() && write_number(event) > 0) {
      // The first line is left out, because it has only the exit code.
      const std::string reply = detail_text(calls->second.as_list()->back(), "reply");
      replies_[write_number(event)] = reply.substr(reply.find('\n') + 1);
    }
  }

  /// The load rests while a round waits for its writes. Otherwise a slow worker would never catch up, and the
  /// next fault would hit this round's writes.
  [[nodiscard]] bool holds_load(MonotonicTime now) const override {
    return stage_ == Stage::kLoad && progress_ == Progress::kOpen && wait_ && is_quiet_since(wait_->began) &&
           wait_->counts >= 2 && now > wait_->began + kHoldAfter &&
           ((plan_.random_faults && plan_.random_faults->in_rounds) || judges_written_rounds(plan_) ||
            (plan_.control && plan_.control->holds_load));
  }

  bool run_final(MonotonicTime now) override {
    if (stage_ == Stage::kLoad && footprints_.count_open() == 0) {
      stage_ = Stage::kFinal;
      final_began_ = now;
      wait_ = Wait{now};
    }
    return stage_ == Stage::kDone;
  }

  [[nodiscard]] ColdSample cold_sample() const override {
    const Footprints::Counts places = footprints_.checked();
    // A database that Ordeal reads by itself hides nothing. Only a control must show that it keeps its data.
    const bool is_hidden = places.size() == 1 && places.contains(kReadPlace);
    if (has_wrong_writes() || places.empty() || (!is_hidden && !plan_.control)) return {};
    const auto loss = [this, places](const Value& answer) -> std::optional<std::string> {
      const std::optional<std::int64_t> lacking = footprints_.count_changed(places, answer, std::less());
      if (!lacking) return std::nullopt;
      return *lacking == 0 ? "" : fmt::format("`read` lacked {}", plural(*lacking, "acknowledged write"));
    };
    return {
        {{sample_request(places), loss}}, {agreeing_.begin(), agreeing_.end()}, make_op({}, kSetUpAgain, {})};
  }

 private:
  /// The stage only moves forward. kRows fetches the rows of a few writes for the report.
  enum class Stage : std::uint8_t { kBaseline, kLoad, kFinal, kRows, kDone };
  struct Wait {
    MonotonicTime began;
    MonotonicTime progressed = began;
    MonotonicTime counted = began;  ///< The latest count that succeeded began then.
    std::optional<MonotonicTime> failing_since = {};
    std::int64_t fewest = INT64_MAX;
    std::int64_t fewest_unusual = INT64_MAX;
    MonotonicTime values_progressed = began;
    int counts = 0;
    NodeId entry = kNoNode;  ///< It is set if another entry has had all writes right already.
    int failures = 0;
  };

  [[nodiscard]] Duration at(MonotonicTime time) const { return recorder_.since_start(time); }

  void append(std::string_view f, Value::Map value, MonotonicTime now, RunOutput& output) {
    recorder_.append(make_op(kNemesisProcess, f, {}, std::move(value)), now, output);
    recorded(output.history.back());
  }

  void write(Now now, RunOutput& output) {
    const NodeId node = next_entry();
    last_write_ = now.monotonic;
    if (std::optional<Op> op = workload_.next(rng_, clients_.next_process(node)))
      clients_.send({*std::move(op), node, Purpose::kDrawn, examiner_timeout(plan_)}, now, output);
  }

  [[nodiscard]] bool is_first_final_count() const {
    return stage_ == Stage::kFinal && wait_->counts == 0 && wait_->entry == kNoNode;
  }

  [[nodiscard]] bool has_wrong_writes() const {
    return std::ranges::any_of(footprints_.wrong(), &Footprints::WrongWrite::is_violation);
  }

  /// Asks only for these places, and for only some marks if `read` takes one at a time.
  [[nodiscard]] Op sample_request(const Footprints::Counts& places) const {
    const std::int64_t last = footprints_.last_number();
    Value::List marks;
    for (std::int64_t n = footprints_.newest(); n > 0; n -= last / kSampledMarksMax + 1)
      marks.emplace_back(n);
    Value::List names;
    for (const auto& [place, count] : places) names.emplace_back(place);
    return make_op({}, kCountMarks, {},
                   Value::Map{{"last", last},
                              {"absent", absent_},
                              {"all_rows", true},
                              {"places", std::move(names)},
                              {"marks", std::move(marks)}});
  }

  void count(Now now, RunOutput& output) {
    const bool is_whole = stage_ == Stage::kBaseline || is_first_final_count();
    if (wait_->entry != kNoNode) asked_ = wait_->entry;
    // Only a count that may accuse reads the old rows of a large table, because that is slow.
    const bool may_accuse = stage_ >= Stage::kFinal && (is_whole || !footprints_.wrong().empty());
    Value::Map request{
        {"last", footprints_.last_number()}, {"all_tables", is_whole}, {"all_rows", may_accuse}};
    request["absent"] = absent_;
    // A worker may create its table late.
    request["surveys"] = is_whole && (stage_ == Stage::kFinal || wait_->counts == 2);
    Value::List places;
    for (const auto& [place, count] : footprints_.right()) places.emplace_back(place);
    request["places"] = std::move(places);
    const std::vector<std::string> seen = footprints_.places();
    if (stage_ == Stage::kBaseline) request["watched"] = Value::List(seen.begin(), seen.end());
    if (stage_ != Stage::kBaseline) differences_.complete_request(request);
    // `read` is asked again for each mark that it has not counted since then.
    Duration fresh;
    if (stage_ == Stage::kBaseline) fresh = at(now.monotonic);
    if (stage_ >= Stage::kFinal) fresh = at(wait_->began);
    std::vector<std::int64_t> marks = stage_ == Stage::kRows ? examples() : footprints_.marks_to_read(fresh);
    if (stage_ == Stage::kFinal && marks.size() <= kMarksAlwaysRead) {
      for (const std::int64_t number : differences_.marks_to_read()) {
        if (std::ranges::count(marks, number) == 0) marks.push_back(number);
      }
    }
    request["marks"] = Value::List(marks.begin(), marks.end());
    request["shows_rows"] = stage_ == Stage::kRows;
    ask(kCountMarks, std::move(request), kCountTimeout, now, output);
  }

  /// All counts of a round go to one node, because replicas may lag. At the others, `read` must only work
  /// until the final count.
  [[nodiscard]] bool owes_reads() const {
    return footprints_.right().contains(kReadPlace) && readers_.has_success() && readers_.is_open();
  }

  void try_read(Now now, RunOutput& output) {
    ask_at(readers_.next(), make_op({}, kTryRead, {}, Value::Map{{"absent", absent_}}), kCountTimeout, now,
           output);
  }

  /// An entry that shows other writes than the rest without any fault has data of its own.
  void compare_entry(NodeId node, const Value& answer) {
    const std::optional<std::int64_t> changed =
        footprints_.count_changed(only_read(), answer, std::not_equal_to());
    readers_.answered(node, changed.has_value());
    if (changed == 0) agreeing_.insert(node);
    if (changed > 0) leave_entry(node, "it showed other writes than the rest before any fault");
  }

  void leave_entry(NodeId node, std::string_view why) {
    tally_.leave_unchecked("nodes-unread", fmt::format("the data on {}, because {}", node_name(node), why));
  }

  /// Moves on to an entry that has not had its final count. Returns false if none is left.
  bool count_at_next_entry(MonotonicTime now) {
    if (agreeing_.size() < 2 || !footprints_.checked().contains(kReadPlace)) return false;
    for (const NodeId node : agreeing_) {
      if (nodes_.is_excused(node) || !counted_.insert(node).second) continue;
      wait_ = Wait{now};
      wait_->entry = node;
      rest_until_ = now;
      return true;
    }
    return false;
  }

  void take_tried_read(const ExaminerClients::Reply& reply, MonotonicTime now, RunOutput& output) {
    if (!is_quiet_since(reply.request.sent)) return;
    const bool succeeded = reply.completion.type == OpType::kOk;
    readers_.answered(reply.request.node, succeeded);
    if (!wait_ || (succeeded && readers_.is_open())) return;
    const bool is_late = !succeeded && fails_too_long(reply, now);
    if (!succeeded) rest_until_ = now + kCountRest;
    if (is_late) readers_.close();
    if (!readers_.is_open()) wait_->failing_since.reset();
    record_call(kTryRead, reply.request, reply.completion.error, is_late && !lacks_a_node(), now, output);
  }

  bool fails_too_long(const ExaminerClients::Reply& reply, MonotonicTime now) {
    if (!wait_->failing_since || is_starting(now)) wait_->failing_since = reply.request.sent;
    return reply.request.sent >= *wait_->failing_since + plan_.expect_recovery;
  }

  /// Returns a right write and the first wrong one of each kind, for the report.
  [[nodiscard]] std::vector<std::int64_t> examples() const {
    std::map<Footprints::Defect, std::int64_t> first;
    for (const Footprints::WrongWrite& wrong : footprints_.wrong()) {
      if (wrong.is_violation) first.emplace(wrong.defect, wrong.number);
    }
    std::vector<std::int64_t> marks;
    if (footprints_.right_example() > 0) marks.push_back(footprints_.right_example());
    for (const auto& [defect, number] : first) marks.push_back(number);
    return marks;
  }

  bool run_baseline(Now now, RunOutput& output) override {
    if (owes_reads() && may_ask(now.monotonic)) {
      is_comparing_ = true;
      ask_at(readers_.next(), sample_request(only_read()), kCountTimeout, now, output);
    }
    if (stage_ != Stage::kBaseline) return !owes_reads();
    if (footprints_.count_open() > 0) return false;
    if (footprints_.count_acknowledged() >= kSampleWrites) {
      if (!wait_) wait_ = Wait{now.monotonic};
      if (may_ask(now.monotonic)) count(now, output);
    } else if (footprints_.last_number() - footprints_.count_acknowledged() < kSampleWrites) {
      write(now, output);
    } else {
      give_up("commands-failed",
              fmt::format("`write` succeeded only {} of {} times before any fault. Its errors are in "
                          "history.jsonl. It must succeed for each new $MARK",
                          footprints_.count_acknowledged(), footprints_.last_number()));
    }
    return false;
  }

  void healed() override {
    has_stall_ = false;
    readers_.repeat(one_node_is_enough());
    if (stage_ == Stage::kLoad) wait_.reset();
    if (stage_ == Stage::kFinal) wait_ = Wait{healed_at_};
    final_began_ = healed_at_;
    counted_.clear();
  }

  void run_due(Now now, RunOutput& output) override {
    differences_.follow_faults(!is_quiet_since(now.monotonic), at(now.monotonic));
    if (stage_ == Stage::kDone || !is_set_up()) return;
    if (stage_ == Stage::kLoad) {
      if (progress_ != Progress::kOpen || footprints_.write(footprints_.newest()).began < at(healed_at_))
        return;
      if (fastest_count_ > kSlowCount && counting_time_ > kSlowCountsMax && !ends_at_failed_round(plan_))
        return settle(false, now.monotonic, output);
      if (!wait_) wait_ = Wait{now.monotonic};
      if (holds_load(now.monotonic) && now.monotonic > last_write_ + kHeldWriteGap) write(now, output);
    }
    if (writes_owed_ > 0) {
      if (footprints_.count_open() > 0) return;
      --writes_owed_;
      return write(now, output);
    }
    if (!may_ask(now.monotonic) || (stage_ != Stage::kLoad && footprints_.count_open() > 0)) return;
    if (owes_reads()) {
      try_read(now, output);
    } else {
      count(now, output);
    }
  }

  void replied(const ExaminerClients::Reply& reply, MonotonicTime now, RunOutput& output) override {
    if (reply.request.op.f == kTryRead) return take_tried_read(reply, now, output);
    const Value& answer = reply.completion.value;
    if (std::exchange(is_comparing_, false)) return compare_entry(reply.request.node, answer);
    if (stage_ == Stage::kRows) {
      const Value* rows = reply.completion.type == OpType::kOk ? answer.find("rows") : nullptr;
      return finish(rows != nullptr ? *rows : Value(), now, output);
    }
    // What a count sees during a fault says nothing.
    if (!wait_ || reply.request.sent < wait_->began || !is_quiet_since(reply.request.sent)) return;
    const Duration taken = milliseconds(detail_number(answer, "database_ms"));
    // The first final count has surveyed the containers too, which the next one will not.
    const bool rests_long = stage_ == Stage::kFinal && !is_first_final_count();
    rest_until_ = now + std::max(kCountRest, rests_long ? taken * 3 : Duration());
    if (reply.completion.type != OpType::kOk || answer.find("places") == nullptr)
      return take_failure(reply, now, output);
    const MonotonicTime previous = std::exchange(wait_->counted, reply.request.sent);
    const bool is_first = is_first_final_count();
    ++wait_->counts;
    readers_.answered(reply.request.node, true);
    if (absent_.is_nil()) absent_ = answer.member("absent");
    wait_->failing_since.reset();
    if (!owes_reads()) starts_until_ = {};
    Value::Map line{{"began", at(reply.request.sent).ns()},
                    {"quiet_since", stage_ == Stage::kBaseline ? 0 : at(wait_->began).ns()},
                    {"places", *answer.find("places")}};
    if (wait_->entry != kNoNode) line["entry"] = node_name(wait_->entry);
    append(kMarkCount, std::move(line), now, output);
    if (stage_ == Stage::kBaseline) {
      agreeing_ = {reply.request.node};
      return learn(answer, previous, now, output);
    }
    if (!plan_.control && wait_->entry == kNoNode) differences_.add_count(answer, at(reply.request.sent));
    if (is_first) name_unread_data(answer, connections_, tally_);
    if (stage_ == Stage::kFinal) return conclude(reply.request.node, now, output);
    fastest_count_ = std::min(fastest_count_.value_or(taken), taken);
    counting_time_ = counting_time_ + taken;
    follow_backlog(now, output);
  }

  void take_failure(const ExaminerClients::Reply& reply, MonotonicTime now, RunOutput& output) {
    const std::string read_error = detail_text(reply.completion.value, "read_error");
    asked_ = kNoNode;
    // `read` has worked at as many entries as before, but these need not be the same ones.
    if (wait_->entry != kNoNode && wait_->counts == 0 && ++wait_->failures == kEntryTriesMax) {
      leave_entry(wait_->entry, "`read` failed there in the end");
      return conclude_entry(now, output);
    }
    const bool is_late = fails_too_long(reply, now);
    const bool is_overdue = is_late && !read_error.empty() && nodes_.had_faults() && !lacks_a_node();
    if (!read_error.empty() && stage_ != Stage::kBaseline)
      record_call("read", reply.request, read_error, is_overdue, now, output);
    if (!is_late || (is_overdue && stage_ == Stage::kLoad)) return;
    if (stage_ == Stage::kLoad) return settle(false, now, output);  // The final count decides.
    const std::string error = read_error.empty() ? reply.completion.error : "`read` " + read_error;
    give_up("marks-uncounted", fmt::format("the marks could not be counted {}: {}",
                                           stage_ == Stage::kFinal ? "in the end" : "before any fault",
                                           terminal_text(error, 1000)));
    stage_ = Stage::kDone;
  }

  [[nodiscard]] bool is_delayed(MonotonicTime now) const {
    if (!nodes_.starting_until(now) || stage_ != Stage::kFinal) return nodes_.starting_until(now).has_value();
    const auto outage = nodes_.outage_behind_delay(now).transform([&](auto time) { return at(time); });
    return may_delay_writes({at(healed_at_), nodes_.starting_nodes(now), outage}, footprints_, plan_,
                            connections_);
  }

  /// Whether the latest count began a whole `expect.recovery` after this number last fell.
  bool has_stalled(std::int64_t number, MonotonicTime now) {
    if (number < wait_->fewest || is_delayed(now)) wait_->progressed = now;
    wait_->fewest = std::min(wait_->fewest, number);
    return wait_->counted >= wait_->progressed + plan_.expect_recovery;
  }

  /// Ends the baseline once its marks stand still. The count before this one began at `previous`.
  void learn(const Value& answer, MonotonicTime previous, MonotonicTime now, RunOutput& output) {
    const Result<std::optional<FootprintBaseline::Learned>> result =
        baseline_.add_count(answer, {at(wait_->began), at(previous), at(wait_->counted), at(now)});
    if (!result.ok()) return give_up("no-footprint", result.error().message);
    const std::optional<FootprintBaseline::Learned>& learned = *result;
    if (!learned) return;
    acknowledgements_ = detail_texts(answer, "acknowledged");
    append(kRightFootprint, learned->line, now, output);
    output.notes.push_back(learned->note);
    stage_ = Stage::kLoad;
    wait_.reset();
  }

  void follow_backlog(MonotonicTime now, RunOutput& output) {
    // Losses may go on after the heal, and the next fault must not be blamed for them.
    const bool goes_on_losing = footprints_.newest_loss() > at(healed_at_);
    const std::int64_t pending =
        footprints_.count_pending(at(wait_->began) + (goes_on_losing ? kHoldAfter : Duration()));
    // Two counts with writes between them show whether marks leave a place.
    if (pending == 0 && wait_->counts >= 2 && ends_at_failed_round(plan_) && keeps_round_open(now)) return;
    if (pending == 0 && wait_->counts >= 2) return follow_values(now, output);
    // A worker that is busy with writes of unknown outcome makes progress too.
    if (!has_stalled(pending - footprints_.count_right(), now) || pending == 0) return;
    record_stall(pending, now, output);
  }

  /// Usually only the final count decides about wrong writes. A load that ends with its first failed round
  /// needs to know before the next fault.
  bool keeps_round_open(MonotonicTime now) {
    if (!has_wrong_writes()) return false;
    if (now > wait_->began + plan_.expect_recovery) progress_ = Progress::kFailed;
    return true;
  }

  /// Waits until the round's writes have their usual values. Otherwise the next fault would be blamed for a
  /// status that this one has left.
  void follow_values(MonotonicTime now, RunOutput& output) {
    const std::int64_t unusual = waits_for_values_ ? differences_.count_pending(at(wait_->began)) : 0;
    if (unusual == 0) return settle(wait_->counts > 2, now, output);
    if (unusual < wait_->fewest_unusual) wait_->values_progressed = now;
    wait_->fewest_unusual = std::min(wait_->fewest_unusual, unusual);
    if (wait_->counted < wait_->values_progressed + kValuesStill) return;
    waits_for_values_ = false;
    settle(false, now, output);
  }

  void record_stall(std::int64_t pending, MonotonicTime now, RunOutput& output) {
    append(kWorkStalled, {{"writes", pending}, {"since", footprints_.pending_since().ns()}}, now, output);
    progress_ = Progress::kFailed;
    has_stall_ = true;
  }

  /// Restarts the next node whose disk has failed, because it may serve from memory what it could not write.
  /// Returns false if no such node is left.
  bool restart_failed_writer(MonotonicTime now, RunOutput& output) {
    const auto next = faults_.failed_writers().upper_bound(restarted_.empty() ? kNoNode : restarted_.back());
    if (next == faults_.failed_writers().end() || plan_.system.is_attached || lacks_a_node()) return false;
    restarted_.push_back(*next);
    first_restart_ = first_restart_.value_or(now);
    starts_until_ = now + plan_.system.start_timeout;
    progress_ = Progress::kSettled;
    faults_.restart({*next}, FaultRunner::Restart::kToReadDisk, now, output);
    return true;
  }

  /// A store in memory loses them too, so a control has to decide.
  void record_old_writes_gone(std::int64_t wrong, MonotonicTime now, RunOutput& output) {
    Op line = old_writes_gone(
        restarted_, fmt::format("{} gone, including some from before the first fault",
                                plural(wrong, "acknowledged write") + (wrong == 1 ? " was" : " were")));
    set_detail(line.value, "since", at(first_restart_.value()).ns());
    append(line.f, *line.value.as_map(), now, output);
    finish({}, now, output);
  }

  /// Returns nil if the system is attached, because its replies may hold real data.
  [[nodiscard]] Value shown_reply(std::int64_t number) const {
    if (plan_.system.is_attached || !replies_.contains(number)) return {};
    return terminal_text(without_blanks(replace_all(replies_.at(number), "\n", " ")), kShownReplyBytesMax);
  }

  /// The wait is over. Tells the writes that still wait, and those that were refused, from the wrong ones.
  void sort_missing_writes(MonotonicTime now, RunOutput& output) {
    const std::int64_t pending = footprints_.count_pending(at(now));
    is_waiting_ =
        nodes_.had_faults() && pending - footprints_.count_pending(at(healed_at_)) >= kTrailingWrites;
    if (is_waiting_ && !has_stall_) record_stall(pending, now, output);
    const std::vector<std::int64_t> refused = find_refused_writes(footprints_, replies_, acknowledgements_);
    if (refused.empty()) return;
    append(kErrorReplies,
           {{"writes", Value::List(refused.begin(), refused.end())},
            {"reply", shown_reply(refused.front())},
            {"usual_reply", shown_reply(replies_.begin()->first)}},
           now, output);
  }

  /// A `read` that takes one mark at a time needs several counts for all of them.
  [[nodiscard]] bool owes_soft_reads() const {
    return differences_.is_soft(kReadPlace) && !footprints_.right().contains(kReadPlace) &&
           footprints_.baseline_now().contains(kReadPlace) &&
           footprints_.marks_to_read(at(wait_->began)).size() > kMarksAlwaysRead;
  }

  /// One entry has all writes right.
  void conclude_entry(MonotonicTime now, RunOutput& output) {
    if (!count_at_next_entry(now) && !restart_failed_writer(now, output)) finish({}, now, output);
  }

  /// Decides after each final count whether to count again, to send more writes, or to finish.
  void conclude(NodeId node, MonotonicTime now, RunOutput& output) {
    // The databases and the values are the same for all entries.
    const bool is_further = wait_->entry != kNoNode;
    const std::int64_t unseen =
        footprints_.count_unseen(at(wait_->began), is_further ? only_read() : footprints_.checked());
    const std::int64_t unusual = is_further ? 0 : differences_.count_all();
    const std::int64_t wrong =
        std::ranges::count(footprints_.wrong(), true, &Footprints::WrongWrite::is_violation);
    // An unseen write outweighs all wrong ones, so that to read one is progress even if it proves wrong.
    const bool is_late =
        has_stalled(unseen * (kMarksMax + 1) + std::ssize(footprints_.wrong()) + unusual, now);
    // A page in the order of random ids lacks scattered writes. More writes push out those of the baseline
    // too.
    const bool may_be_page = plan_.control && footprints_.newest_loss() > Duration();
    const auto may_be_window = [&](const auto& place) {
      return footprints_.may_be_window(place.first) || (may_be_page && place.first == kReadPlace);
    };
    if (unseen > 0) {
      rest_until_ = now;
      if (!is_late) return;
      tally_.blame("marks-uncounted", fmt::format("`read` did not get through {}", plural(unseen, "mark")));
      stage_ = Stage::kDone;
    } else if (wrong == 0 && !is_further && (owes_soft_reads() || unusual > 0) && !is_late) {
      if (wait_->counted >= wait_->began + kFinalStill && !std::exchange(has_told_values_, true))
        output.notes.push_back(fmt::format(
            "some writes differ from the first ones. Waiting for work in the background, for at least {}",
            print_duration(plan_.expect_recovery)));
    } else if (wrong == 0) {
      if (!is_further && wait_->counted < wait_->began + kFinalStill) return;
      counted_.insert(node);
      conclude_entry(now, output);
    } else if (first_restart_ && footprints_.has_lost_baseline()) {
      // The restarted store may still be loading its files, so it gets the whole wait.
      if (is_late) record_old_writes_gone(wrong, now, output);
    } else if (next_batch_ <= kBatchMax && std::ranges::any_of(footprints_.checked(), may_be_window)) {
      // More writes push the oldest rows out of a capped table, which shows it to be one. The batches grow,
      // because the oldest rows may be those of probes.
      writes_owed_ = std::exchange(next_batch_, next_batch_ * 2);
      wait_->fewest = INT64_MAX;
    } else if (!std::exchange(has_told_wait_, true)) {
      output.notes.push_back(fmt::format("waiting for {} to settle, for at least {}", plural(wrong, "write"),
                                         print_duration(plan_.expect_recovery)));
    } else if (now > wait_->began + kHoldAfter && footprints_.count_pending(at(now)) > 0 &&
               !std::exchange(has_trailed_, true)) {
      // If a few more writes come through, the last ones are lost. Otherwise the work has stalled.
      writes_owed_ = kTrailingWrites;
      wait_->fewest = INT64_MAX;
    } else if (is_late && lacks_a_node()) {
      tally_.blame("marks-uncounted", "some writes are wrong, but a fault may have removed a node for good");
      stage_ = Stage::kDone;
    } else if (is_late) {
      sort_missing_writes(now, output);
      stage_ = Stage::kRows;
    }
  }

  void finish(Value rows, MonotonicTime now, RunOutput& output) {
    Value::Map line;
    if (!rows.is_nil()) line["rows"] = std::move(rows);
    if (is_waiting_) line["waiting"] = true;
    for (const std::int64_t number : stage_ == Stage::kRows ? examples() : std::vector<std::int64_t>())
      set_detail(line["replies"], std::to_string(number), shown_reply(number));
    if (const Value found = differences_.conclude(at(final_began_), plan_.expect_recovery); !found.is_nil())
      append(kDifferences, *found.as_map(), now, output);
    append(kMarksSettled, std::move(line), now, output);
    if (footprints_.checked().empty())
      tally_.blame(
          "no-footprint",
          "marks left every location while no fault was active, as they leave a queue or a page of the "
          "latest entries. Let `read` print all writes. If they must stay, state `footprint` in system.yaml");
    stage_ = Stage::kDone;
  }

  FaultRunner& faults_;
  const Dependencies& connections_;
  Footprints footprints_;
  Differences differences_{footprints_};
  FootprintBaseline baseline_{footprints_, differences_, plan_.expect_recovery};
  WriteReplies replies_;
  std::vector<std::string> acknowledgements_;  ///< The user has listed these texts.
  RollCall readers_{nodes_};
  bool is_comparing_ = false;  ///< The open request is the baseline's count at a further entry.
  std::set<NodeId> agreeing_;  ///< These entries showed the same writes in the baseline.
  std::set<NodeId> counted_;   ///< These have had their final count since the latest heal.
  MonotonicTime final_began_;
  Value absent_;  ///< `read` ends like this for a mark that does not exist.
  Rng rng_{0};    ///< The workload uses no randomness.
  Stage stage_ = Stage::kBaseline;
  std::optional<Wait> wait_;  ///< It began with this stage, or when the system served after the latest heal.
  MonotonicTime last_write_;
  std::int64_t writes_owed_ = 0;
  std::int64_t next_batch_ = kSampleWrites;
  bool has_told_wait_ = false;
  bool has_told_values_ = false;
  bool waits_for_values_ = true;  ///< It stays set until a round has waited in vain.
  bool has_trailed_ = false;
  bool has_stall_ = false;         ///< The history has a stall since the latest heal.
  bool is_waiting_ = false;        ///< In the end, the newest writes still wait for stalled work.
  std::vector<NodeId> restarted_;  ///< These were restarted to read their disks.
  std::optional<MonotonicTime> first_restart_;
  // These time the databases' part of the counts between the faults.
  std::optional<Duration> fastest_count_;
  Duration counting_time_;
};

}  // namespace

std::unique_ptr<CommandWatch> make_mark_counts(const ExaminerPart& part, ClientPool& pool, Recorder& recorder,
                                               FaultRunner& faults, const Dependencies& connections) {
  return std::make_unique<MarkCounts>(part, pool, recorder, faults, connections);
}

}  // namespace ordeal
