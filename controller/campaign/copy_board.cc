#include "controller/campaign/copy_board.h"

#include "common/check.h"
#include "common/codec.h"
#include "controller/plan/stand_ins.h"
#include "controller/store/run_json.h"

#include <fcntl.h>
#include <poll.h>
#include <sys/mman.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>

namespace ordeal::campaign {

CopyBoard::CopyBoard() : file_(::memfd_create("ordeal-copies", MFD_CLOEXEC)) {
  if (file_.open() && ::fcntl(file_.get(), F_SETFL, O_APPEND) != 0) file_.close();
}

void CopyBoard::post(EventKind kind, std::uint32_t copy, const std::vector<std::string>& texts) {
  Encoder event;
  event.u8(std::to_underlying(kind));
  event.u32(copy);
  for (const std::string& text : texts) event.bytes(text);
  Encoder frame;
  frame.bytes(event.data());
  const ssize_t written = ::write(file_.get(), frame.data().data(), frame.data().size());
  ORDEAL_CHECK(written == std::ssize(frame.data()));
  read();
}

void CopyBoard::read() {
  struct stat status {};
  ORDEAL_CHECK(::fstat(file_.get(), &status) == 0);
  if (status.st_size == offset_) return;
  Bytes unread(static_cast<std::size_t>(status.st_size - offset_), '\0');
  ORDEAL_CHECK(::pread(file_.get(), unread.data(), unread.size(), offset_) == std::ssize(unread));
  // The last event may be incomplete, because its writer is still at work.
  Decoder frames(unread);
  for (std::string_view event = frames.bytes(); frames.ok(); event = frames.bytes()) {
    offset_ += static_cast<std::int64_t>(sizeof(std::uint32_t) + event.size());
    apply(event);
  }
  shares_.copies = count_unfinished();
}

std::uint32_t CopyBoard::count_unfinished() const {
  return static_cast<std::uint32_t>(
      std::ranges::count_if(states_, [](CopyState state) { return state <= CopyState::kPlaying; }));
}

void CopyBoard::apply(std::string_view event) {
  Decoder in(event);
  const auto kind = static_cast<EventKind>(in.u8());
  const std::uint32_t copy = in.u32();
  std::vector<std::string> texts;
  while (!in.at_end()) texts.emplace_back(in.bytes());
  if (kind == EventKind::kBegin) {
    if (!shares_.is_alone && count_unfinished() > 0) states_.push_back(CopyState::kStarting);
    return;
  }
  CopyState& state = states_.at(copy - 1);
  if (state > CopyState::kPlaying) return;
  // A further copy that has claimed nothing has only repeated the baseline of the first.
  const bool counts = copy == 1 || state == CopyState::kPlaying;
  switch (kind) {
    case EventKind::kClaim:
      return apply_claim(copy, texts);
    case EventKind::kCallers:
      return shares_.callers[texts.at(0)].insert(texts.begin() + 1, texts.end());
    case EventKind::kDismiss:
      if (!counts) state = CopyState::kDismissed;
      return;
    case EventKind::kLose:
      state = CopyState::kOver;
      if (counts) records_.emplace(copy, Error{ErrorCode::kInternal, texts.at(0)});
      return;
    case EventKind::kTell:
      state = CopyState::kOver;
      if (Result<report::VerdictRecord> record = report::parse_verdict(texts.at(0));
          counts || (record.ok() && record->verdict == report::RunVerdict::kInvalid))
        records_.emplace(copy, std::move(record));
      return;
    case EventKind::kBegin:
      return;
  }
}

void CopyBoard::apply_claim(std::uint32_t copy, const std::vector<std::string>& groups) {
  // A single copy plays the rounds in the order that lets most damage add up.
  shares_.is_alone = states_.size() == 1;
  for (const std::string& group : groups) shares_.players.try_emplace(group, 0);
  const auto free =
      std::ranges::find_if(groups, [&](const auto& group) { return shares_.players.at(group) == 0; });
  if (free == groups.end()) return;
  shares_.players.at(*free) = copy;
  states_.at(copy - 1) = CopyState::kPlaying;
}

std::optional<std::uint32_t> CopyBoard::begin_copy() {
  // Only this process posts that event, so no other can add to the count.
  const std::size_t before = states_.size();
  post(EventKind::kBegin, 0);
  if (states_.size() == before) return std::nullopt;
  shares_.copy = static_cast<std::uint32_t>(states_.size());
  return shares_.copy;
}

bool CopyBoard::dismiss(std::uint32_t copy) {
  read();
  if (states_.at(copy - 1) != CopyState::kStarting) return false;
  post(EventKind::kDismiss, copy);
  return states_.at(copy - 1) == CopyState::kDismissed;
}

void CopyBoard::lose(std::uint32_t copy, const std::string& why) {
  post(EventKind::kLose, copy, {why});
}

const verdict::CopyRecords& CopyBoard::records() {
  read();
  return records_;
}

void CopyBoard::claim(const std::vector<std::string>& groups, const Dependencies& connections) {
  post(EventKind::kClaim, shares_.copy, groups);
  for (const std::string& group : groups) {
    if (!shares_.is_own(group)) continue;
    std::vector<std::string> texts = {group};
    for (const auto& [from, to] : connections) {
      if (far_component(to) == group) texts.push_back(from);
    }
    post(EventKind::kCallers, shares_.copy, texts);
  }
}

const RoundShares& CopyBoard::shares() {
  read();
  return shares_;
}

void CopyBoard::tell(const report::VerdictRecord& record) {
  post(EventKind::kTell, shares_.copy, {report::print_verdict(record)});
}

bool CopyBoard::is_complete() {
  read();
  return count_unfinished() == 0;
}

report::VerdictRecord CopyBoard::meet(report::VerdictRecord own, const std::function<void()>& keep_alive) {
  constexpr int kLookEveryMs = 50;
  tell(own);
  if (!records_.contains(shares_.copy) || !records_.at(shares_.copy).ok()) return own;
  while (!is_complete()) {
    keep_alive();
    ::poll(nullptr, 0, kLookEveryMs);
  }
  verdict::CopyRecords all = records_;
  all.at(shares_.copy) = std::move(own);
  return verdict::verdict_of_copy(shares_.copy, all, shares_.unclaimed());
}

}  // namespace ordeal::campaign
