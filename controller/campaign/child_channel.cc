#include "controller/campaign/child_channel.h"

#include "checkers/formats/jsonl.h"
#include "common/codec.h"
#include "controller/store/live.h"
#include "controller/store/run_json.h"

#include <fcntl.h>
#include <sys/mman.h>
#include <unistd.h>

#include <array>

namespace ordeal::campaign {
namespace {

enum class MessageKind : std::uint8_t { kStarted, kProgress, kNote, kChecking, kFailed, kFinished };

Encoder begin_message(MessageKind kind) {
  Encoder out;
  out.u8(static_cast<std::uint8_t>(kind));
  return out;
}

void put_error(Encoder& out, const Error& error) {
  out.u8(static_cast<std::uint8_t>(error.code));
  out.bytes(error.message);
}

Error take_error(Decoder& in) {
  const auto code = static_cast<ErrorCode>(in.u8());
  return {code, std::string(in.bytes())};
}

void put_lateness(Encoder& out, const env::Lateness& late) {
  out.u64(late.count);
  for (const Duration value : {late.p50, late.p99, late.max}) out.i64(value.ns());
}

env::Lateness take_lateness(Decoder& in) {
  return {in.u64(), Duration(in.i64()), Duration(in.i64()), Duration(in.i64())};
}

RunResult take_result(Decoder& in) {
  RunResult result;
  result.directory = in.bytes();
  result.beyond_promise = in.boolean();
  result.driver = env::RunReport{in.boolean(), Duration(in.i64()), in.u64(),
                                 in.u64(),     take_lateness(in),  take_lateness(in)};
  if (!in.at_end()) result.agreement = take_error(in);
  return result;
}

/// The violation's `what` points into the message.
RunProgress take_progress(Decoder& in) {
  const Result<report::LiveRecord> live = report::parse_live(in.bytes());
  RunProgress progress = live.ok() ? live->progress : RunProgress();
  progress.in_phase = Duration(in.i64());
  if (in.boolean()) progress.gives_up = Duration(in.i64());
  if (in.at_end()) return progress;
  LiveViolation violation;
  violation.what = in.bytes();
  violation.invoke = in.i64();
  if (Result<Op> answer = parse_jsonl_op(in.bytes()); answer.ok()) violation.answer = *std::move(answer);
  progress.violation = std::move(violation);
  return progress;
}

}  // namespace

ChildChannel::ChildChannel() : file_(::memfd_create("ordeal-run", MFD_CLOEXEC)) {}

void ChildChannel::started(const report::RunInfo& info, const std::filesystem::path& directory) {
  Encoder out = begin_message(MessageKind::kStarted);
  out.bytes(report::print_run_info(info));
  out.bytes(directory.string());
  send(out.data());
}

void ChildChannel::progress(const RunProgress& progress) {
  Encoder out = begin_message(MessageKind::kProgress);
  out.bytes(report::print_live(progress));
  out.i64(progress.in_phase.ns());
  out.boolean(progress.gives_up.has_value());
  if (progress.gives_up) out.i64(progress.gives_up->ns());
  if (progress.violation) {
    out.bytes(progress.violation->what);
    out.i64(progress.violation->invoke);
    out.bytes(print_jsonl(progress.violation->answer));
  }
  send(out.data());
}

void ChildChannel::note(NoteKind kind, const std::string& text) {
  Encoder out = begin_message(MessageKind::kNote);
  out.u8(static_cast<std::uint8_t>(kind));
  out.bytes(text);
  send(out.data());
}

void ChildChannel::checking(std::uint64_t events) {
  Encoder out = begin_message(MessageKind::kChecking);
  out.u64(events);
  send(out.data());
}

void ChildChannel::finished(const Result<RunResult>& result) {
  Encoder out = begin_message(result.ok() ? MessageKind::kFinished : MessageKind::kFailed);
  if (!result.ok()) {
    put_error(out, result.error());
    return send(out.data());
  }
  const env::RunReport driver = result->driver.value_or(env::RunReport());
  out.bytes(result->directory.string());
  out.boolean(result->beyond_promise);
  out.boolean(driver.finished);
  out.i64(driver.length.ns());
  out.u64(driver.steps);
  out.u64(driver.calls);
  put_lateness(out, driver.wake);
  put_lateness(out, driver.invoke);
  if (!result->agreement.ok()) put_error(out, result->agreement.error());
  send(out.data());
}

void ChildChannel::send(std::string_view message) {
  Encoder frame;
  frame.bytes(message);
  // Ignored: a parent that misses the outcome reports the run as lost, and the store has all of it.
  [[maybe_unused]] const ssize_t written = ::write(file_.get(), frame.data().data(), frame.data().size());
}

void ChildChannel::replay(Observer& observer) {
  replay(take_sent(), observer);
}

Bytes ChildChannel::take_sent() {
  Bytes sent;
  std::array<char, 1024> buffer{};
  for (ssize_t got = 0; (got = ::pread(file_.get(), buffer.data(), buffer.size(), offset_)) > 0;
       offset_ += got)
    sent.append(buffer.data(), static_cast<std::size_t>(got));
  // Frees what has been read, so that a long run does not fill the memory. Ignored: it is only an economy.
  if (!sent.empty()) ::fallocate(file_.get(), FALLOC_FL_PUNCH_HOLE | FALLOC_FL_KEEP_SIZE, 0, offset_);
  return sent;
}

void ChildChannel::replay(std::string_view sent, Observer& observer) {
  unread_ += sent;
  Decoder frames(unread_);
  std::size_t used = 0;
  for (std::string_view message = frames.bytes(); frames.ok(); message = frames.bytes()) {
    used += sizeof(std::uint32_t) + message.size();
    deliver(message, observer);
  }
  unread_.erase(0, used);
}

void ChildChannel::deliver(std::string_view message, Observer& observer) {
  Decoder in(message);
  switch (static_cast<MessageKind>(in.u8())) {
    case MessageKind::kStarted:
      if (const auto info = report::parse_run_info(in.bytes()); info.ok())
        observer.started(*info, in.bytes());
      return;
    case MessageKind::kProgress:
      return observer.progress(take_progress(in));
    case MessageKind::kNote: {
      const auto kind = static_cast<NoteKind>(in.u8());
      return observer.note(kind, std::string(in.bytes()));
    }
    case MessageKind::kChecking:
      events_ = in.u64();
      return observer.checking(events_);
    case MessageKind::kFailed:
      outcome_.emplace(take_error(in));
      return;
    case MessageKind::kFinished:
      outcome_.emplace(take_result(in));
      return;
  }
}

}  // namespace ordeal::campaign
