#include "controller/env/k8s/job/store_transfer.h"

#include "common/byte_text.h"
#include "controller/env/k8s/api/log_stream.h"
#include "os/clocks.h"
#include "os/sealed_box.h"

#include <fmt/format.h>

#include <cstdlib>
#include <utility>

namespace ordeal::env::k8s {
namespace {

/// Just under half of a log file.
constexpr std::uint64_t kPiecesPerRequest = 300;
constexpr int kVainRequestsMax = 4;
constexpr Duration kSenderSilenceMax = seconds(8);
/// With it, the sealed line of a piece is still shorter than the 16 KiB at which a runtime splits lines.
constexpr std::string_view kSealedMark = "@ordeal-sealed ";
constexpr const char* kPackingLine = "@ordeal-store packing";

/// It ends the answer to a request. After a failure the reason follows it.
std::string answer_end(std::uint64_t number) {
  return fmt::format("@ordeal-store answered {}.", number);
}

/// The log also has damaged lines, and those for earlier receivers. They stay as they are.
std::string unsealed(const std::string& line, const os::BoxKey& key) {
  if (!line.starts_with(kSealedMark)) return line;
  return key.open(decode_base64(line.substr(kSealedMark.size())).value_or("")).value_or(line);
}

/// kUnavailable: the sender is silent.
Status read_store_answer(Api& api, LogStream& log, const Pod& pod, const std::string& container,
                         std::uint64_t number, const os::BoxKey& key, FolderReceiver& receiver) {
  const std::string end = answer_end(number);
  for (MonotonicTime heard = os::monotonic_now(); os::monotonic_now() < heard + kSenderSilenceMax;
       api.wait()) {
    for (const std::string& line : log.take(pod, container)) {
      heard = os::monotonic_now();
      if (receiver.take(unsealed(line, key)) || !line.starts_with(end)) continue;
      if (line == end) return {};
      return Error{ErrorCode::kInternal, printable(line.substr(end.size() + 1))};
    }
  }
  return not_yet(fmt::format("container {} of pod {} does not answer in its log", container, pod.name));
}

}  // namespace

StoreSender::StoreSender(std::string store, OnFolderLine on_line)
    : store_(std::move(store)), on_line_(std::move(on_line)) {}

void StoreSender::answer(const Letter& request) {
  const std::string key = decode_base64(request.text.substr(request.text.find(' ') + 1)).value_or("");
  const Status printed = print_from(std::strtoull(request.text.c_str(), nullptr, 10), key);
  on_line_(answer_end(request.number) + (printed.ok() ? "" : " " + printed.error().message));
}

Status StoreSender::print_from(std::uint64_t first, const std::string& key) {
  if (!os::seal(key, ""))
    return invalid_argument("the request has no key. Use the Ordeal that started the Job");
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
  return packed_->print(first, kPiecesPerRequest, [&](const std::string& line) {
    on_line_(std::string(kSealedMark) + to_base64(os::seal(key, line).value_or("")));
  });
}

Result<FolderReceiver> receive_store(Api& api, Outbox& outbox, const Pod& pod, const std::string& container,
                                     const std::string& sender) {
  FolderReceiver receiver;
  const os::BoxKey key;
  std::optional<LogStream> log(std::in_place, api);
  for (int vain = 0; !receiver.complete();) {
    const std::uint64_t before = receiver.received();
    const Result<std::uint64_t> number =
        outbox.send(sender, fmt::format("{} {}", receiver.first_missing(), to_base64(key.public_key())));
    Status answered;
    if (number.ok()) {
      answered = read_store_answer(api, *log, pod, container, *number, key, receiver);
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
