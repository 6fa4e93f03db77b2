#include "controller/sim/trace/storyboard.h"

#include "checkers/detail_members.h"
#include "nemesis/faults/traits.h"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

namespace ordeal::sim {
namespace {

using Rank = StoryRow::Rank;
using RowKind = StoryRow::Kind;
using Part = StoryRow::Part;

constexpr std::size_t kRowsHeldMax = 60'000;
constexpr std::size_t kEventTextMax = 30;
constexpr std::uint64_t kGapMin = 5;  ///< smaller ones are only counted: a mark takes a row itself

Rank rank_of(MessageWords::Subject subject) {
  switch (subject) {
    case MessageWords::Subject::kElection:
      return Rank::kElection;
    case MessageWords::Subject::kReplication:
      return Rank::kReplication;
    case MessageWords::Subject::kSignOfLife:
      return Rank::kHeartbeat;
    case MessageWords::Subject::kOther:
      break;
  }
  return Rank::kOther;
}

Rank rank_of_event(std::string_view name) {
  if (name == "plant-active") return Rank::kOther;
  return name == "follows" || name == "pre-vote-started" ? Rank::kElection : Rank::kTurn;
}

/// "n2 leads term 4 from entry 7" at n2's line: without its name, when there is room.
std::string label_of(NodeId node, const Event& event) {
  const std::string name = node_name(node) + " ";
  const bool short_enough = event.text.size() <= kEventTextMax + name.size();
  return event.text.starts_with(name) && short_enough ? event.text.substr(name.size()) : event.name;
}

/// Whom a fault strikes, from its operation's value.
std::string targets_of(const Value& value) {
  std::string text;
  for (const char* member : {"nodes", "node"}) {
    const Value* whom = value.find(member);
    if (whom == nullptr) continue;
    const Value::List* list = whom->as_list();
    for (const Value& node : list != nullptr ? *list : Value::List{*whom})
      text += " " + (node.as_string() != nullptr ? *node.as_string() : to_text(node));
  }
  for (const char* member : {"cuts", "links"}) {
    for (const Value& link : detail_list(value, member)) {
      const Value::List* ends = link.as_list();
      const bool pair = ends != nullptr && ends->size() == 2 && (*ends)[0].as_string() != nullptr &&
                        (*ends)[1].as_string() != nullptr;
      text += " " + (pair ? *(*ends)[0].as_string() + ">" + *(*ends)[1].as_string() : to_text(link));
    }
  }
  return text;
}

}  // namespace

// --- What happens -----------------------------------------------------------------------------------------

Storyboard::Storyboard(const ProtocolRow& protocol, std::uint32_t nodes, Excerpt excerpt,
                       std::size_t rows_max)
    : protocol_(protocol), nodes_(nodes), excerpt_(std::move(excerpt)), rows_max_(rows_max), seen_(nodes) {
  for (std::size_t i = 0; i < excerpt_.operations.size(); ++i) {
    parts_[excerpt_.operations[i].invoke] = i;
    if (excerpt_.operations[i].complete) parts_[*excerpt_.operations[i].complete] = i;
  }
}

void Storyboard::add(StoryRow row) {
  row.order = ++order_;
  if (row.at > excerpt_.to || (excerpt_.from && row.at < *excerpt_.from)) return;
  telling_ += row.rank == Rank::kHeartbeat ? 0 : 1;
  rows_.push_back(std::move(row));
  // An excerpt without a beginning reaches back as far as there is room for what is no heartbeat.
  while ((!excerpt_.from && telling_ > rows_max_) || rows_.size() > kRowsHeldMax) {
    telling_ -= rows_.front().rank == Rank::kHeartbeat ? 0 : 1;
    ++dropped_;
    rows_.pop_front();
  }
}

void Storyboard::sent(MonotonicTime at, Cut link, std::uint64_t message, const Bytes& payload) {
  if (at > excerpt_.to) return;
  auto words = read_payload(protocol_, payload);
  if (!words) return;
  StoryRow row;
  row.kind = RowKind::kSend;
  row.rank = rank_of(words->subject);
  row.at = at;
  row.link = link;
  row.message = message;
  row.name = words->kind;
  row.label = std::move(words->label);
  const std::string term = words->term ? fmt::format(" (term {})", *words->term) : "";
  row.text = fmt::format("{}{}: {}", words->kind, term, words->text);
  add(row);
  row.order = order_;
  sends_[message] = std::move(row);
}

void Storyboard::add_end(RowKind kind, MonotonicTime at, std::uint64_t message, std::string_view text) {
  const auto send = sends_.find(message);
  if (send == sends_.end() || at > excerpt_.to) return;
  StoryRow row = send->second;
  row.kind = kind;
  row.at = at;
  row.text = text;
  add(std::move(row));
}

void Storyboard::arrived(MonotonicTime at, Cut /*link*/, std::uint64_t message) {
  add_end(RowKind::kArrival, at, message, "");
}

void Storyboard::lost(MonotonicTime at, Cut /*link*/, std::uint64_t message, std::string_view why) {
  add_end(RowKind::kLoss, at, message, why);
}

void Storyboard::happened(MonotonicTime at, NodeId node, const Event& event) {
  StoryRow row;
  row.rank = rank_of_event(event.name);
  row.at = at;
  row.link = {node, node};
  row.name = event.name;
  row.label = label_of(node, event);
  row.text = event.name + ": " + event.text;
  add(std::move(row));
}

void Storyboard::started(MonotonicTime at, NodeId node) {
  Seen& seen = seen_[node.value() - 1];
  end_spans(StorySpan::Kind::kDown, node);
  if (seen.ran) happened(at, node, {"starts", node_name(node) + " starts again"});
  seen = {};
  seen.ran = seen.running = true;
}

void Storyboard::stopped(MonotonicTime at, NodeId node) {
  Seen& seen = seen_[node.value() - 1];
  if (at > excerpt_.to || !std::exchange(seen.running, false)) return;
  happened(at, node, {"stops", node_name(node) + " stops"});
  end_spans(StorySpan::Kind::kLeads, node);
  begin_span(StorySpan::Kind::kDown, node, at, node_name(node) + " is down");
}

void Storyboard::stepped(MonotonicTime at, NodeId node, const Standing& standing) {
  Seen& seen = seen_[node.value() - 1];
  if (at > excerpt_.to) return;
  if (seen.leader != standing.leader || seen.term != standing.term) {
    end_spans(StorySpan::Kind::kLeads, node);
    if (standing.leader)
      begin_span(StorySpan::Kind::kLeads, node, at,
                 fmt::format("{} leads term {}", node_name(node), standing.term));
  }
  seen.leader = standing.leader;
  seen.term = standing.term;
  if (standing.commit > seen.commit && standing.leader) {
    StoryRow row;
    row.rank = Rank::kReplication;
    row.at = at;
    row.link = {node, node};
    row.name = "commit";
    row.label = fmt::format("commit {}", standing.commit);
    row.text = fmt::format("commit: {} has committed up to entry {}", node_name(node), standing.commit);
    add(std::move(row));
  }
  seen.commit = standing.commit;
}

Part Storyboard::part_of(const Op& op) const {
  const auto part = parts_.find(op.index);
  if (part == parts_.end() || op.process == kNemesisProcess) return Part::kNone;
  return excerpt_.operations[part->second].guilty ? Part::kGuilty : Part::kNamed;
}

void Storyboard::operation(MonotonicTime at, const Op& op) {
  if (at > excerpt_.to) return;
  if (op.process == kNemesisProcess) return fault(at, op);
  StoryRow row;
  row.kind = RowKind::kOperation;
  row.part = part_of(op);
  row.rank = row.part == Part::kNone ? Rank::kOther : Rank::kCore;
  row.at = at;
  row.link = {op.node, op.node};
  row.completes = op.type != OpType::kInvoke;
  row.name = op.f;
  row.label = fmt::format("p{} {} {}", op.process, op.f, to_text(op.key));
  if (!op.value.is_nil()) row.label += " " + to_text(op.value);
  if (row.completes) row.label += fmt::format(" {}", to_text(op.type));
  row.text = row.label + (op.error.empty() ? "" : ": " + op.error) +
             (op.node == kNoNode ? "" : ", " + node_name(op.node));
  const Part part = row.part;
  const std::string text = row.text;
  add(std::move(row));
  if (part == Part::kNone) return;
  const auto number = static_cast<std::int64_t>(parts_.at(op.index));
  if (op.type == OpType::kInvoke) {
    StorySpan& span = begin_span(StorySpan::Kind::kOperation, kNoNode, at, text);
    span.number = number;
    span.part = part;
    return;
  }
  for (StorySpan& span : spans_) {
    if (span.kind == StorySpan::Kind::kOperation && span.number == number) span.end = order_;
  }
}

void Storyboard::fault(MonotonicTime at, const Op& op) {
  StoryRow row;
  row.kind = RowKind::kFault;
  row.rank = Rank::kTurn;
  row.at = at;
  row.name = op.f;
  const std::string whom = targets_of(op.value);
  const bool asked = op.type == OpType::kInvoke;
  row.label = op.f + (asked ? whom : fmt::format(" {}", to_text(op.type)));
  row.text = op.f + whom + (asked ? "" : fmt::format(" {}", to_text(op.type))) +
             (op.error.empty() ? "" : ": " + op.error);
  add(std::move(row));
  const std::int64_t number = detail_number(op.value, "fault");
  const bool starts = op.f.starts_with("start-");
  if (starts && asked) {
    const std::string what = op.f.substr(std::string_view("start-").size());
    begin_span(StorySpan::Kind::kFault, kNoNode, at, what + whom).number = number;
    if (fault_traits(what).shape({}).effect != FaultEffect::kPauses) return;
    for (const std::string& name : detail_texts(op.value, "nodes")) {
      if (const NodeId node = parse_node_name(name); node != kNoNode)
        begin_span(StorySpan::Kind::kPaused, node, at, {}).number = number;
    }
    return;
  }
  if (starts && op.type == OpType::kOk) {
    for (StorySpan& span : spans_) {
      if (span.kind == StorySpan::Kind::kFault && span.number == number) span.at = at, span.seen = order_;
    }
  }
  // What was not seen in force, such as leadership that nobody took, does not last.
  const bool ends = starts ? op.type != OpType::kOk : asked;
  for (StorySpan& span : spans_) {
    const bool meant = op.f == "heal" || span.number == number;
    const bool fault = span.kind == StorySpan::Kind::kFault || span.kind == StorySpan::Kind::kPaused;
    if (ends && meant && fault && !span.end) span.end = order_;
  }
}

StorySpan& Storyboard::begin_span(StorySpan::Kind kind, NodeId node, MonotonicTime at, std::string text) {
  StorySpan& span = spans_.emplace_back();
  span.kind = kind;
  span.node = node;
  span.at = at;
  span.begin = order_;
  span.text = std::move(text);
  return span;
}

void Storyboard::end_spans(StorySpan::Kind kind, NodeId node) {
  for (StorySpan& span : spans_) {
    if (span.kind == kind && span.node == node && !span.end) span.end = order_;
  }
}

// --- What is drawn ----------------------------------------------------------------------------------------

namespace {

/// What belongs together is drawn together: a message's sending and its arrivals. Others are alone.
struct Item {
  std::vector<std::size_t> rows;
  std::uint64_t farness = 0;
};

/// In rows without heartbeats, from what the finding names; from the end when there is no such thing.
std::vector<std::uint64_t> distances(const std::deque<StoryRow>& rows) {
  std::vector<std::size_t> places;  // of each row among those that are no heartbeats
  std::vector<std::size_t> focus;
  std::size_t place = 0;
  for (const StoryRow& row : rows) {
    places.push_back(place);
    if (row.rank == Rank::kCore) focus.push_back(place);
    place += row.rank == Rank::kHeartbeat ? 0 : 1;
  }
  if (focus.empty()) focus.push_back(place);
  std::vector<std::uint64_t> result;
  for (const std::size_t at : places) {
    const auto after = std::lower_bound(focus.begin(), focus.end(), at);
    std::size_t nearest = SIZE_MAX;
    if (after != focus.end()) nearest = *after - at;
    if (after != focus.begin()) nearest = std::min(nearest, at - *std::prev(after));
    result.push_back(nearest);
  }
  return result;
}

/// An election far away says more than a client's request far away.
std::uint64_t farness(Rank rank, std::uint64_t distance) {
  constexpr std::array<std::uint64_t, 5> kWeights = {0, 1, 2, 4, 8};  // By Rank.
  return rank == Rank::kHeartbeat ? UINT64_MAX : distance * kWeights.at(static_cast<std::size_t>(rank));
}

std::vector<Item> items_of(const std::deque<StoryRow>& rows) {
  const std::vector<std::uint64_t> distance = distances(rows);
  std::vector<Item> items;
  std::map<std::uint64_t, std::size_t> messages;
  for (std::size_t i = 0; i < rows.size(); ++i) {
    const std::uint64_t far = farness(rows[i].rank, distance[i]);
    const auto [known, is_new] = messages.try_emplace(rows[i].message, items.size());
    if (rows[i].message == 0 || is_new) {
      items.push_back({{i}, far});
    } else {
      items[known->second].rows.push_back(i);
      items[known->second].farness = std::min(items[known->second].farness, far);
    }
  }
  return items;
}

}  // namespace

std::vector<std::size_t> Storyboard::chosen() const {
  const bool all = rows_.size() <= rows_max_;
  std::vector<Item> items = items_of(rows_);
  if (!all) std::erase_if(items, [&](const Item& item) { return item.farness == UINT64_MAX; });
  std::ranges::stable_sort(items, {}, &Item::farness);
  std::vector<std::size_t> rows;
  for (const Item& item : items) {
    if (rows.size() + item.rows.size() > rows_max_) break;
    rows.insert(rows.end(), item.rows.begin(), item.rows.end());
  }
  std::sort(rows.begin(), rows.end());
  return rows;
}

StoryFigure Storyboard::figure(const std::vector<std::size_t>& rows) const {
  StoryFigure figure;
  for (std::uint32_t n = 1; n <= nodes_; ++n) figure.columns.push_back(node_name(NodeId(n)));
  figure.from = excerpt_.from.value_or(rows_.empty() ? excerpt_.to : rows_.front().at);
  figure.spans = spans_;
  figure.not_held = dropped_;
  std::size_t next = 0;
  std::uint64_t gap = 0;
  for (std::size_t i = 0; i < rows_.size(); ++i) {
    const StoryRow& row = rows_[i];
    if (next < rows.size() && rows[next] == i) {
      if (gap >= kGapMin) figure.gaps[next] = gap;
      gap = 0;
      ++next;
      if (const auto send = sends_.find(row.message); send != sends_.end()) figure.sends.insert(*send);
      figure.rows.push_back(row);
    } else {
      ++figure.left_out[row.name];
      gap += row.rank == Rank::kHeartbeat ? 0 : 1;
    }
  }
  if (gap >= kGapMin) figure.gaps[figure.rows.size()] = gap;
  if (!excerpt_.kind.empty()) {
    StoryRow end;
    end.kind = RowKind::kEnd;
    end.rank = Rank::kCore;
    end.order = order_ + 1;
    end.at = excerpt_.to;
    end.text = excerpt_.kind + ": " + excerpt_.why;
    figure.rows.push_back(std::move(end));
  }
  return figure;
}

std::string Storyboard::draw() const {
  const StoryFigure drawn = figure(chosen());
  return drawn.rows.empty() ? "" : draw_figure(drawn);
}

}  // namespace ordeal::sim
