#include "controller/run/races/race_schedule.h"

#include "common/text_parts.h"
#include "common/unread_calls.h"
#include "common/user_text.h"
#include "controller/plan/round_choice.h"
#include "nemesis/faults/file_point.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

namespace ordeal {
namespace {

constexpr Duration kIdleTime = seconds(1);
/// The first play of a request waits this long for work in the background.
constexpr Duration kFirstStill = seconds(3);
constexpr Duration kStillMin = milliseconds(600);
constexpr Duration kHoldMin = milliseconds(500);
/// This many samples list their calls.
constexpr std::int64_t kListings = 2;
constexpr std::int64_t kPairsAtOnce = 5;
/// Pairs at once meet only by chance, so a difference that has not repeated yet gets this many tries.
constexpr std::int64_t kPairsAtOnceMax = 15;
constexpr std::int64_t kHeldPlaysMax = RaceEvidence::kShowings + 1;

/// Shortens a call for the name of a round, as to "INSERT orders" or "find users".
std::string call_name(const std::string& text) {
  const std::vector<std::string_view> words = split_at(text, " (;");
  if (words.size() <= 2 || words.front() == "a" || words.front() == "an") return text;
  const auto before = std::ranges::find_if(words, [](std::string_view word) {
    const std::string lower = ascii_lower(word);
    return lower == "into" || lower == "from" || lower == "update";
  });
  return fmt::format("{} {}", words.front(), words.end() - before > 1 ? before[1] : words[1]);
}

/// Whether a name that matches may begin with these words.
bool may_begin_with(const std::string& pattern, const std::string& words) {
  const std::string fixed = pattern.substr(0, pattern.find('*'));
  return fixed.starts_with(words) || (fixed != pattern && words.starts_with(fixed));
}

/// Returns the calls that every listing has. Any other call was made by chance, or by somebody else.
std::vector<DatabaseCall> usual_calls(const RaceEvidence& evidence) {
  const std::vector<std::size_t> alone = evidence.samples(Senders::kOne, Timing::kInTurn);
  std::vector<DatabaseCall> calls = evidence.plays().at(alone.back()).calls;
  for (const std::size_t listing : std::span(alone).last(kListings))
    std::erase_if(calls, [&](const auto& call) {
      return std::ranges::count(evidence.plays()[listing].calls, call) == 0;
    });
  // The agent learns of such a call only from its reply, which is too late for a hold.
  std::erase_if(calls, [](const DatabaseCall& call) { return call.text == kUnreadableCall; });
  return calls;
}

}  // namespace

RaceSchedule::RaceSchedule(const Plan& plan, Tally& tally) : plan_(plan), tally_(tally) {
  for (const std::string& request : plan.system.requests) {
    const auto may_choose = [&](const std::string& name) { return may_begin_with(name, request + " "); };
    const auto skips_all = [&](const std::string& name) {
      return name.ends_with('*') && fits_pattern(name, request + " ");
    };
    names_.insert(request + " in turn");
    if ((plan.races.only.empty() || std::ranges::any_of(plan.races.only, may_choose)) &&
        std::ranges::none_of(plan.races.skip, skips_all))
      races_.push_back({request + " in turn", request});
  }
}

std::vector<std::size_t> RaceSchedule::plays_of_round() const {
  std::vector<std::size_t> own;
  for (std::size_t i = 0; i < evidence().plays().size(); ++i) {
    if (evidence().plays()[i].round == round_.value().round) own.push_back(i);
  }
  return own;
}

/// Derives the waits of a play from how long the request and its background work have taken so far.
PlayOrder RaceSchedule::order_of(RacePlay play) const {
  // The longest time may be an outlier, so the second longest is taken once there are enough. Both lists
  // begin with two zeros, so that it always exists.
  std::vector<Duration> settled(2);
  std::vector<Duration> took(2);
  for (const RacePlay& each : evidence().plays()) {
    if (each.is_trial() || each.senders == Senders::kNobody || each.call) continue;
    settled.push_back(each.settled);
    if (each.is_sample) took.push_back(each.took);
  }
  std::ranges::sort(settled, std::greater());
  std::ranges::sort(took, std::greater());
  const Duration rest = settled[settled.size() < 6 ? 0 : 1];
  play.round = round_.value().round;
  play.request = round_->request;
  return {std::move(play), false, rest, std::max(kStillMin, rest), std::max(kHoldMin, took[1] * 2 + rest)};
}

/// The first round of a request has idle samples, then a request to warm up, and then the samples of each
/// kind.
std::optional<PlayOrder> RaceSchedule::next_sample() const {
  const std::vector<RacePlay>& plays = evidence().plays();
  const auto tries = [&](Senders senders, Timing order, bool is_sample) {
    return std::ranges::count_if(plays, [&](const RacePlay& each) {
      return each.senders == senders && each.timing == order && each.is_sample == is_sample;
    });
  };
  const auto is_served = [](const RacePlay& each) { return each.acknowledged() > 0 && each.problem.empty(); };
  PlayOrder order = order_of({});
  if (tries(Senders::kNobody, Timing::kInTurn, true) < 2) {
    order.play.senders = Senders::kNobody;
    order.play.is_sample = true;
    order.rest = kIdleTime;
    return order;
  }
  // The first request is not a sample, because it may fill caches, and make what later ones only use.
  if (std::ranges::none_of(plays, is_served)) {
    order.still = kFirstStill;
    return tries(Senders::kOne, Timing::kInTurn, false) < RaceEvidence::kSamples ? std::optional(order)
                                                                                 : std::nullopt;
  }
  // The single request comes last. Its calls are listed, and by then each connection has prepared its
  // statements.
  for (const auto& [senders, timing] :
       {std::pair(Senders::kSameMark, Timing::kInTurn), std::pair(Senders::kTwoMarks, Timing::kInTurn),
        std::pair(Senders::kTwoMarks, Timing::kReversed), std::pair(Senders::kOne, Timing::kInTurn)}) {
    const std::int64_t missing = RaceEvidence::kSamples - std::ssize(evidence().samples(senders, timing));
    if (missing <= 0 || (senders == Senders::kSameMark && !evidence().has_double_clicks())) continue;
    if (tries(senders, timing, true) >= RaceEvidence::kSamples * 2) break;
    order.play = {round_.value().round, round_->request, senders, timing, true};
    order.lists_calls = senders == Senders::kOne && missing <= kListings;
    return order;
  }
  return std::nullopt;
}

/// Whether a plain request must come before the next play. A counter that is recounted comes right with the
/// next request, and a lost reply may have broken a connection. Neither must happen in a play that counts.
bool RaceSchedule::needs_reset() const {
  const RacePlay& last = evidence().plays().back();
  return last.timing == Timing::kLostReply || last.acknowledged() == 0 || !last.problem.empty() ||
         !evidence().differences(evidence().plays().size() - 1).empty();
}

/// A round repeats its trial until each difference has repeated or has had its tries. Samples then follow as
/// controls.
std::optional<PlayOrder> RaceSchedule::next_trial() const {
  const RacePlay& trial = round_.value();
  const bool is_at_once = trial.timing == Timing::kAtOnce;
  std::int64_t tries = 0;
  std::int64_t effective = 0;
  std::int64_t controls = 0;
  bool awaits_repeat = false;
  bool has_repeated = false;
  std::optional<Duration> awaits_control;  // It has the length of the trial's hold.
  for (const std::size_t index : plays_of_round()) {
    const RacePlay& play = evidence().plays()[index];
    controls += play.is_sample ? 1 : 0;
    tries += play.is_trial() ? 1 : 0;
    effective += play.is_trial() && play.problem.empty() && (!play.call || play.held > Duration()) ? 1 : 0;
    for (const RaceDifference& difference : evidence().differences(index)) {
      const bool repeats = evidence().first_of_repeated(difference, trial.senders).has_value();
      has_repeated = has_repeated || repeats;
      awaits_repeat = awaits_repeat || !repeats;
      if (repeats && !evidence().is_confirmed(difference, trial.senders)) awaits_control = play.held;
    }
  }
  // A held call makes the race certain, so one play is enough, with a second try if it took no effect.
  std::int64_t least = !is_at_once && effective == 0 ? 2 : 1;
  std::int64_t most = kHeldPlaysMax;
  if (is_at_once && !has_repeated) {
    least = kPairsAtOnce;
    most = kPairsAtOnceMax;
  }
  if (tries < least || (awaits_repeat && tries < most)) return order_of(trial);
  if (!awaits_control || controls >= RaceEvidence::kControls * 2) return std::nullopt;
  const bool is_reversed = trial.senders == Senders::kTwoMarks && controls % 2 == 1;
  PlayOrder order =
      order_of({"", "", trial.senders, is_reversed ? Timing::kReversed : Timing::kInTurn, true});
  // The first control is held as long as the trial, because the delay alone may change a value, such as a
  // duration.
  if (trial.timing == Timing::kHeld && controls == 0) {
    order.play.call = trial.call;
    order.hold = *awaits_control;
  }
  return order;
}

std::optional<PlayOrder> RaceSchedule::next_play(Duration now) {
  if (!round_) return std::nullopt;
  if (!round_->is_trial()) return next_sample();
  const std::vector<std::size_t> own = plays_of_round();
  if (own.empty() || !needs_reset()) return next_trial();
  const std::vector<RacePlay>& plays = evidence().plays();
  const auto is_reset = [](const RacePlay& each) { return !each.is_trial() && !each.is_sample; };
  // Resets are repeated until one succeeds, for at most `expect.recovery` from the first.
  const auto cause = std::find_if_not(plays.rbegin(), plays.rend(), is_reset);
  if (cause == plays.rbegin() || now < std::prev(cause)->began + plan_.expect_recovery) {
    PlayOrder reset = order_of({});
    if (cause != plays.rbegin()) reset.rest = std::max(reset.rest, kStillMin);
    return reset;
  }
  const RacePlay& last = plays.back();
  give_up(fmt::format("it no longer worked after the round `{}`: {}", last.round,
                      last.problem.empty() ? "it " + terminal_text(last.errors.at(0), 400) : last.problem));
  return std::nullopt;
}

bool RaceSchedule::expects(const RacePlay& play) const {
  if (play.senders == Senders::kNobody) return true;
  if (play.is_sample) {
    const std::vector<std::size_t> group = evidence().samples(play.senders, play.timing);
    return !group.empty() &&
           evidence().are_alike(evidence().plays()[group.front()].reading.change, play.reading.change);
  }
  // Nobody needs the change of a reset. The request that warms up is read to the end, to time its background
  // work.
  if (!play.is_trial()) return round_.value().is_trial();
  // An earlier trial with the same wrong change has already waited for it to come right.
  return evidence().differences(play).empty() ||
         std::ranges::any_of(evidence().plays(), [&](const auto& each) {
           return each.is_trial() && each.senders == play.senders &&
                  evidence().are_alike(each.reading.change, play.reading.change);
         });
}

void RaceSchedule::give_up(const std::string& why) {
  const std::string request = round_.value().request;
  const std::string text = fmt::format("the further races of `{}`, because {}", request, why);
  tally_.leave_unchecked("request-untested", text);
  tally_.blame_in_the_end("request-untested", "Ordeal could not test " + text);
  for (std::deque<RacePlay>* queue : {&races_, &lost_replies_, &reads_})
    std::erase_if(*queue, [&](const RacePlay& each) { return each.request == request; });
}

void RaceSchedule::add_trial(RacePlay trial, const std::string& when, std::deque<RacePlay>& queue) {
  trial.request = round_.value().request;
  const std::string name =
      fmt::format("{} {} at {}", trial.request,
                  trial.timing == Timing::kLostReply ? "lose-reply" : senders_word(trial.senders), when);
  trial.round = name;
  for (int number = 2; !names_.insert(trial.round).second; ++number)
    trial.round = fmt::format("{} #{}", name, number);
  const auto fits = [&](const std::string& pattern) { return fits_pattern(pattern, trial.round); };
  if ((plan_.races.only.empty() || std::ranges::any_of(plan_.races.only, fits)) &&
      std::ranges::none_of(plan_.races.skip, fits))
    queue.push_back(std::move(trial));
}

void RaceSchedule::add_trials(RunOutput& output) {
  std::vector<Senders> pairs = {Senders::kSameMark, Senders::kTwoMarks};
  if (!evidence().has_double_clicks()) pairs = {Senders::kTwoMarks};
  const std::string request = round_.value().request;
  if (const std::string why = evidence().why_untestable(); !why.empty())
    return output.notes.push_back(fmt::format("{}: cannot be tested", request));
  const std::vector<DatabaseCall> calls = usual_calls(evidence());
  // The request does write. If no call seems to, any of them may run a stored function.
  const auto may_write = [is_hidden = std::ranges::none_of(calls, &DatabaseCall::may_write)](
                             const DatabaseCall& call) { return call.may_write || is_hidden; };
  std::deque<RacePlay> races;
  for (const Senders senders : pairs) add_trial({"", "", senders, Timing::kAtOnce}, "once", races);
  for (const DatabaseCall& call : calls) {
    for (const Senders senders : pairs)
      add_trial({"", "", senders, Timing::kHeld, false, call}, call_name(call.text),
                may_write(call) ? races : reads_);
    if (may_write(call))
      add_trial({"", "", Senders::kOne, Timing::kLostReply, false, call}, call_name(call.text),
                lost_replies_);
  }
  // These come before the first round of the next request.
  races_.insert(races_.begin(), races.begin(), races.end());
  output.notes.push_back(
      fmt::format("{}: {} to a database, of which {} may write. It changes {}", request,
                  plural(calls.size(), "call"), std::ranges::count_if(calls, may_write),
                  terminal_text(fmt::to_string(fmt::join(evidence().tables(), ", ")), 300)));
}

void RaceSchedule::conclude() {
  if (plan_.races != RacesPlan())
    tally_.leave_unchecked("rounds-unplayed", "the rounds that --only or --skip has left out");
  if (const Status known = check_round_names("--only", plan_.races.only, names_); !known.ok()) {
    tally_.blame_in_the_end("rounds-unplayed", known.error().message);
  } else if (trials_ == 0 && plan_.races != RacesPlan()) {
    tally_.blame_in_the_end("rounds-unplayed", "--only and --skip leave no trial");
  }
  if (!reads_.empty())
    tally_.leave_unchecked(
        "rounds-unplayed",
        fmt::format("{} at calls that only read, because the time was up. Raise --time-limit",
                    plural(reads_.size(), "round")));
}

bool RaceSchedule::next_round(bool has_time, RunOutput& output) {
  if (round_ && !round_->is_trial()) add_trials(output);
  round_.reset();
  for (std::deque<RacePlay>* queue : {&races_, &lost_replies_, &reads_}) {
    if (queue->empty() || (queue == &reads_ && !has_time)) continue;
    round_ = std::move(queue->front());
    queue->pop_front();
    evidence_.try_emplace(round_->request);
    trials_ += round_->is_trial() ? 1 : 0;
    output.steps.push_back("round: " + round_->round);
    return true;
  }
  conclude();
  return false;
}

}  // namespace ordeal
