#include "controller/player/recording.h"

#include "checkers/formats/json_text.h"
#include "common/byte_text.h"

#include <fmt/format.h>

#include <algorithm>

namespace ordeal::player {
namespace {

// At most 60,000 events and 9 MB, which a browser opens at once.
constexpr std::size_t kWindowWeightMax = 9'000'000;
constexpr std::size_t kLineWeightMin = 150;
constexpr std::size_t kEarlierBytesMax = 2'000'000;
constexpr std::size_t kMessageTextMax = 2000;
constexpr std::uint64_t kLogLinesShown = 4;

std::size_t weight_of(const std::string& json) {
  return std::max(json.size(), kLineWeightMin);
}

}  // namespace

std::string json_text(std::string_view text, std::size_t bytes_max) {
  std::string out;
  std::size_t size = std::min(text.size(), bytes_max);
  while (size > 0 && size < text.size() && (static_cast<unsigned char>(text[size]) & 0xC0U) == 0x80U) --size;
  append_json_string(out, printable(text.substr(0, size)) + (size < text.size() ? "…" : ""));
  return out;
}

void Recording::sent(Duration at, std::uint64_t id, std::string_view from, std::string_view to,
                     const Message& message) {
  open(at, "sent", fmt::format("m{}", id),
       fmt::format(R"("from":{},"to":{},"label":{},"text":{}{}{}{}{})", json_text(from), json_text(to),
                   json_text(message.label), json_text(message.text, kMessageTextMax),
                   message.is_json ? R"(,"json":true)" : "", message.heartbeat ? R"(,"heartbeat":true)" : "",
                   message.marked ? R"(,"marked":true)" : "",
                   message.contradicts.empty() ? "" : R"(,"contradicts":)" + json_text(message.contradicts)));
}

void Recording::arrived(Duration at, std::uint64_t id) {
  close(at, "arrived", fmt::format("m{}", id), "");
}

void Recording::lost(Duration at, std::uint64_t id, std::string_view why) {
  close(at, "lost", fmt::format("m{}", id), "\"text\":" + json_text(why));
}

void Recording::logged(Duration at, std::string_view node, std::string_view line) {
  const std::uint64_t number = log_lines_[std::string(node)]++;
  open(at, "log", fmt::format("log {} {}", node, number % kLogLinesShown),
       fmt::format(R"("node":{},"number":{},"text":{})", json_text(node), number, json_text(line)));
}

void Recording::noted(Duration at, std::string_view node, std::string_view text) {
  close(at, "note", "", fmt::format(R"("node":{},"text":{})", json_text(node), json_text(text)));
}

void Recording::cut(Duration at, const Links& links) {
  Value::List pairs;
  for (const auto& [from, to] : links) pairs.emplace_back(Value::List{from, to});
  set(at, "cuts", "", print_json(pairs), "[]");
}

void Recording::set(Duration at, std::string_view what, std::string_view node, std::string_view json,
                    std::string_view initial_json) {
  auto& [slot, value] = *values_.try_emplace(fmt::format("{} {}", what, node), initial_json).first;
  if (value == json) return;
  value = json;
  open(at, what, slot, fmt::format(R"("node":{},"value":{})", json_text(node), json));
}

void Recording::open(Duration at, std::string_view what, const std::string& slot, std::string_view members) {
  add(at, what, slot, /*opens=*/true, members);
}

void Recording::close(Duration at, std::string_view what, const std::string& slot, std::string_view members) {
  add(at, what, slot, /*opens=*/false, members);
}

void Recording::violated(Duration at) {
  violation_ = at;
  if (window_.focus == Window().focus) window_.focus = std::max(at, now_);
}

void Recording::add(Duration at, std::string_view what, const std::string& slot, bool opens,
                    std::string_view members) {
  if (full_) return;
  now_ = std::max(now_, at);
  lines_.push_back(
      {now_, slot, opens,
       fmt::format(R"({{"time":{},"what":"{}","{}":{}{}{}}})", now_.ns(), what, opens ? "opens" : "closes",
                   json_text(slot), members.empty() ? "" : ",", members)});
  weight_ += weight_of(lines_.back().json);
  if (now_ <= window_.focus) lead_weight_ += weight_of(lines_.back().json);
  if (now_ < window_.from) drop_first();
  while (weight_ > kWindowWeightMax && lead_weight_ > kWindowWeightMax / 100 * window_.lead_percent)
    drop_first();
  if (weight_ > kWindowWeightMax) drop_last();
}

void Recording::drop_first() {
  Line& line = lines_.front();
  dropped_until_ = line.at;
  weight_ -= weight_of(line.json);
  if (line.at <= window_.focus) lead_weight_ -= weight_of(line.json);
  const auto old = earlier_.extract(line.slot);
  if (old) earlier_bytes_ -= old.mapped().size();
  // Nothing limits the number of messages in flight.
  if (line.opens && earlier_bytes_ > kEarlierBytesMax && line.slot.starts_with('m')) {
    overflowed_ = true;
  } else if (line.opens) {
    earlier_bytes_ += line.json.size();
    earlier_[line.slot] = std::move(line.json);
  }
  lines_.pop_front();
}

/// Drops a whole instant, because half of one would show a state that never was.
void Recording::drop_last() {
  full_ = true;
  for (const Duration last = lines_.back().at; !lines_.empty() && lines_.back().at == last; lines_.pop_back())
    weight_ -= weight_of(lines_.back().json);
}

void Recording::shrink() {
  const std::size_t lead = lead_weight_ / 3 * 2;
  const std::size_t rest = (weight_ - lead_weight_) / 3 * 2;
  while (lead_weight_ > lead) drop_first();
  while (weight_ - lead_weight_ > rest) drop_last();
}

std::string Recording::print() const {
  std::string out =
      fmt::format(R"("nodes":{},"violationTime":{},"droppedUntil":{},"endsEarly":{},"overflowed":{})",
                  print_json(Value::List(nodes_.begin(), nodes_.end())),
                  print_json(violation_ ? Value(violation_->ns()) : Value()),
                  print_json(dropped_until_ ? Value(dropped_until_->ns()) : Value()), full_, overflowed_);
  if (steps_by_instants_) out += R"(,"stepsByInstants":true)";
  const auto append = [&](const std::string& json) { out.append(out.back() == '[' ? "" : ",").append(json); };
  out += R"(,"earlier":[)";
  for (const auto& [slot, json] : earlier_) append(json);
  out += R"(],"events":[)";
  for (const Line& line : lines_) append(line.json);
  return out + "]";
}

}  // namespace ordeal::player
