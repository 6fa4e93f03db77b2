#include "controller/env/k8s/store_transfer.h"

#include "common/byte_text.h"
#include "controller/env/k8s/json.h"
#include "controller/env/k8s/log_stream.h"
#include "os/clocks.h"

#include <fmt/format.h>

#include <cstdlib>
#include <utility>

namespace ordeal::env::k8s {
namespace {

/// Just under half of a log file.
constexpr std::uint64_t kPiecesPerRequest = 400;
constexpr int kVainRequestsMax = 4;
constexpr Duration kSenderSilenceMax = seconds(8);
constexpr const char* kPackingLine = "@ordeal-store packing";

std::string store_request_name(const std::string& job, std::uint64_t number) {
  return fmt::format("{}-store-{}", job, number);
}

/// It ends the answer to a request. After a failure the reason follows it.
std::string answer_end(std::uint64_t number) {
  return fmt::format("@ordeal-store answered {}.", number);
}

/// Gives the request's number. A process that was killed may have used some numbers.
Result<std::uint64_t> request_pieces(Api& api, const Owner& job, const std::string& sender,
                                     std::uint64_t number, std::uint64_t first) {
  json::object request = read_json(empty_manifest(job)).as_object();
  request["data"].emplace_object()["first"] = std::to_string(first);
  for (;; ++number) {
    request["metadata"].as_object()["name"] = store_request_name(sender.empty() ? job.name : sender, number);
    const auto made = api.ask({"POST", api.path("configmaps"), json::serialize(request)});
    if (made.ok()) return number;
    if (made.error().message.find("already exists") == std::string::npos) return made.error();
  }
}

/// kUnavailable: the sender is silent.
Status read_store_answer(Api& api, LogStream& log, const Pod& pod, const std::string& container,
                         std::uint64_t number, FolderReceiver& receiver) {
  const std::string end = answer_end(number);
  for (MonotonicTime heard = os::monotonic_now(); os::monotonic_now() < heard + kSenderSilenceMax;
       api.wait()) {
    for (const std::string& line : log.take(pod, container)) {
      heard = os::monotonic_now();
      if (receiver.take(line) || !line.starts_with(end)) continue;
      if (line == end) return {};
      return Error{ErrorCode::kInternal, printable(line.substr(end.size() + 1))};
    }
  }
  return not_yet(fmt::format("container {} of pod {} does not answer in its log", container, pod.name));
}

}  // namespace

StoreSender::StoreSender(Api& api, std::string job, std::string store, OnFolderLine on_line)
    : api_(api), job_(std::move(job)), store_(std::move(store)), on_line_(std::move(on_line)) {}

void StoreSender::answer() {
  const auto request = api_.ask({"GET", api_.path("configmaps/" + store_request_name(job_, answered_ + 1))});
  if (!request.ok()) return;
  const std::string first = text_at(read_json(*request), "/data/first");
  const Status printed = print_from(std::strtoull(first.c_str(), nullptr, 10));
  on_line_(answer_end(++answered_) + (printed.ok() ? "" : " " + printed.error().message));
}

Status StoreSender::print_from(std::uint64_t first) {
  if (!packed_) {
    MonotonicTime said = os::monotonic_now();
    auto packed = PackedFolder::pack(store_, [&] {
      if (os::monotonic_now() < said + seconds(1)) return;
      said = os::monotonic_now();
      on_line_(kPackingLine);
    });
    if (!packed.ok()) return packed.error();
    packed_ = *std::move(packed);
  }
  return packed_->print(first, kPiecesPerRequest, on_line_);
}

Result<FolderReceiver> receive_store(Api& api, const Owner& job, const Pod& pod, const std::string& container,
                                     const std::string& sender) {
  FolderReceiver receiver;
  std::optional<LogStream> log(std::in_place, api);
  std::uint64_t last = 0;
  for (int vain = 0; !receiver.complete();) {
    const std::uint64_t before = receiver.received();
    const Result<std::uint64_t> number = request_pieces(api, job, sender, last + 1, receiver.first_missing());
    Status answered;
    if (number.ok()) {
      last = *number;
      answered = read_store_answer(api, *log, pod, container, last, receiver);
      if (!answered.ok() && answered.error().code != ErrorCode::kUnavailable) return answered.error();
    } else {
      answered = number.error();
      for (const MonotonicTime end = os::monotonic_now() + seconds(2); os::monotonic_now() < end;) api.wait();
    }
    // A kubelet may go on following a file that it has rotated away.
    if (!answered.ok()) log.emplace(api);
    vain = receiver.received() > before ? 0 : vain + 1;
    if (vain == kVainRequestsMax)
      return answered.ok() ? not_yet("the pod's log loses the pieces of the store") : answered.error();
  }
  return receiver;
}

}  // namespace ordeal::env::k8s
