// Messages as one line of text, for traces and events.

#include "node/multipaxos/message.h"

#include <fmt/format.h>

namespace ordeal::multipaxos {

namespace {

std::string text_of(const std::vector<Accepted>& slots) {
  if (slots.empty()) return ", no slots";
  std::string text = ", slots";
  for (const Accepted& slot : slots) text += fmt::format(" {}@{}", slot.index, to_text(slot.ballot));
  return text;
}

std::string text_of(const Survey& m) {
  return fmt::format("is your leader silent too? chosen {}", m.chosen);
}
std::string text_of(const SurveyReply& m) {
  return fmt::format("{}, chosen {}", m.willing ? "yes" : "no", m.chosen);
}
std::string text_of(const Prepare& m) {
  std::string text = fmt::format("from slot {}{}", m.from, m.transfer ? ", transfer" : "");
  if (m.known_to != LogIndex{}) text += fmt::format(", has {} up to {}", to_text(m.known), m.known_to);
  return text;
}
std::string text_of(const Promise& m) {
  std::string text = fmt::format("from slot {}, chosen {}", m.from, m.chosen) + text_of(m.slots);
  if (m.first > m.from) text += fmt::format(", none before {}", m.first);
  if (m.next != LogIndex{}) text += fmt::format(", more from {}", m.next);
  return text;
}
std::string text_of(const Preempted& /*m*/) {
  return "this ballot is promised";
}
std::string text_of(const Accept& m) {
  const LogIndex last = m.first + (m.values.size() - 1);
  return fmt::format("slots {}..{}, chosen {}", m.first, last, m.chosen);
}
std::string text_of(const AcceptReply& m) {
  return fmt::format("slots {}..{}", m.first, m.last);
}
std::string text_of(const Heartbeat& m) {
  return fmt::format("chosen {}, round {}", m.chosen, m.round);
}
std::string text_of(const HeartbeatReply& m) {
  return fmt::format("round {}, accepted {}, chosen {}", m.round, m.accepted, m.chosen);
}
std::string text_of(const ChosenNotice& m) {
  return fmt::format("chosen {}", m.chosen);
}
std::string text_of(const LearnRequest& m) {
  if (m.snapshot == SnapshotId{}) return fmt::format("from slot {}", m.from);
  return fmt::format("from slot {}, snapshot from byte {}", m.from, m.offset);
}
std::string text_of(const Lesson& m) {
  return fmt::format("chosen {}", m.chosen) + text_of(m.slots);
}
std::string text_of(const SnapshotPart& m) {
  return fmt::format("state after slot {} ({}), bytes {}..{}{}", m.start.index,
                     to_text(m.start.eras.back().members), m.offset, m.offset + m.bytes.size(),
                     m.last ? ", last" : "");
}
std::string text_of(const TakeOver& /*m*/) {
  return "lead at once";
}
std::string text_of(const Forward& m) {
  return fmt::format("message {}, {} requests", m.number, m.items.size());
}

}  // namespace

std::string to_text(const MessageBody& body) {
  return std::visit([](const auto& m) { return text_of(m); }, body);
}

}  // namespace ordeal::multipaxos
