#include "node/host/backup.h"

#include "common/codec.h"
#include "common/text_parts.h"
#include "node/host/duties/backup_reads.h"
#include "node/host/duties/snapshot_stream.h"
#include "node/host/peer_frame.h"
#include "os/clocks.h"
#include "os/fd.h"
#include "os/files.h"

#include <fmt/format.h>
#include <netdb.h>
#include <spdlog/spdlog.h>
#include <sys/socket.h>
#include <boost/json.hpp>

#include <cerrno>
#include <chrono>
#include <filesystem>
#include <memory>
#include <random>
#include <thread>

namespace ordeal::host {
namespace {

constexpr std::string_view kBackupMagic = "ORDEALBK";
constexpr std::uint32_t kBackupVersion = 1;
constexpr std::size_t kBackupHeaderSize = 8 + 4 + 8 + 4;
constexpr std::size_t kBackupReadSize = 1024UL * 1024;
/// For one answer of the node, and for an election or a node that is behind.
constexpr std::int64_t kBackupWaitSeconds = 15;
constexpr std::chrono::milliseconds kBackupRetryPause{100};
constexpr std::size_t kAnswerShownMax = 300;
/// It fails and changes nothing, but goes through the log in every read mode. Its index is therefore beyond
/// that of every acknowledged write.
constexpr std::string_view kBarrier = R"({"steps":[{"op":"release","key":"backup","value":"backup"}]})";

Bytes backup_header(LogIndex index, std::uint32_t version = kBackupVersion) {
  Encoder out;
  out.raw(kBackupMagic);
  out.u32(version);
  out.id(index);
  out.u32(crc32c(out.data()));
  return std::move(out).take();
}

Result<os::Fd> connect_to(const Address& address) {
  addrinfo hints{};
  hints.ai_socktype = SOCK_STREAM;
  addrinfo* found = nullptr;
  const int failure = getaddrinfo(address.host.c_str(), std::to_string(address.port).c_str(), &hints, &found);
  const std::unique_ptr<addrinfo, decltype(&freeaddrinfo)> owner(found, freeaddrinfo);
  std::string why = failure != 0 ? gai_strerror(failure) : "";
  for (const addrinfo* each = found; each != nullptr; each = each->ai_next) {
    os::Fd link(socket(each->ai_family, each->ai_socktype | SOCK_CLOEXEC, each->ai_protocol));
    const timeval limit{kBackupWaitSeconds, 0};
    if (link.open() && setsockopt(link.get(), SOL_SOCKET, SO_RCVTIMEO, &limit, sizeof limit) == 0 &&
        setsockopt(link.get(), SOL_SOCKET, SO_SNDTIMEO, &limit, sizeof limit) == 0 &&
        connect(link.get(), each->ai_addr, each->ai_addrlen) == 0)
      return link;
    why = std::generic_category().message(errno);
  }
  return Error{ErrorCode::kUnavailable,
               fmt::format("cannot connect to {}: {}. Give the --listen address of a running node",
                           to_text(address), why)};
}

/// The body of the node's answer. Asks again while the node cannot answer yet.
Result<Bytes> ask_node(const Address& address, std::string_view request_line, std::string_view body = {}) {
  const std::string request =
      fmt::format("{} HTTP/1.1\r\nHost: {}\r\nConnection: close\r\nContent-Length: {}\r\n\r\n{}",
                  request_line, to_text(address), body.size(), body);
  const MonotonicTime deadline = os::monotonic_now() + seconds(kBackupWaitSeconds);
  for (bool is_first = true;; is_first = false) {
    const Result<os::Fd> link = connect_to(address);
    if (!link.ok()) return link.error();
    const std::string answer = os::write_all(link->get(), request) == 0 ? os::read_to_end(link->get()) : "";
    const std::size_t gap = answer.find("\r\n\r\n");
    Bytes content = gap == std::string::npos ? "" : answer.substr(gap + 4);
    if (answer.starts_with("HTTP/1.1 200")) return content;
    const bool may_pass = answer.starts_with("HTTP/1.1 503") || answer.starts_with("HTTP/1.1 504");
    if (!may_pass || os::monotonic_now() >= deadline) {
      return Error{
          ErrorCode::kUnavailable,
          fmt::format("{} gave no backup: {}. Ask a node that serves, such as the leader", to_text(address),
                      content.empty() ? "no answer" : printable(content, kAnswerShownMax))};
    }
    if (is_first) {
      spdlog::warn("{} cannot answer yet, so the backup waits for up to {} s: {}", to_text(address),
                   kBackupWaitSeconds, printable(content, kAnswerShownMax));
    }
    std::this_thread::sleep_for(kBackupRetryPause);
  }
}

Error not_a_node(const Address& address) {
  return {ErrorCode::kUnavailable,
          fmt::format("the answer of {} cannot be decoded. Give the --listen address of a node",
                      to_text(address))};
}

Result<LogIndex> pass_barrier(const Address& from) {
  const Result<Bytes> answer = ask_node(from, "POST /v1/txn", kBarrier);
  if (!answer.ok()) return answer.error();
  boost::system::error_code error;
  const boost::json::value reply = boost::json::parse(*answer, error);
  const boost::json::value* index = reply.find_pointer("/index", error);
  if (index == nullptr || !index->is_int64()) return not_a_node(from);
  return LogIndex(static_cast<std::uint64_t>(index->get_int64()));
}

Status download(const Address& from, const std::string& path) {
  std::ofstream file(path, std::ios::binary);
  if (!file) return os::path_error("write", path, errno);
  const Result<LogIndex> barrier = pass_barrier(from);
  if (!barrier.ok()) return barrier.error();
  const std::uint64_t id = std::random_device()();
  std::uint64_t offset = 0;
  for (bool is_last = false; !is_last && file;) {
    const Result<Bytes> answer = ask_node(from, fmt::format("GET /v1/backup/{}/{}/{}", id, *barrier, offset));
    if (!answer.ok()) return answer.error();
    const std::optional<BackupPart> part = decode_backup_part(*answer);
    if (!part || part->bytes.empty() || part->index < *barrier) return not_a_node(from);
    if (offset == 0) file << backup_header(part->index);
    file << part->bytes;
    offset += part->bytes.size();
    is_last = part->is_last;
  }
  file.close();
  return file ? os::sync_file(path) : os::path_error("write", path, errno);
}

}  // namespace

Result<LogIndex> take_backup(const Address& from, const std::string& path) {
  std::error_code error;
  if (std::filesystem::exists(path, error))
    return invalid_argument(fmt::format("{} exists. Give another name, or remove it", path));
  const std::string partial = path + ".partial";
  const Status fetched = download(from, partial);
  const Result<BackupFile> whole = fetched.ok() ? BackupFile::open(partial) : fetched.error();
  if (!whole.ok()) {
    std::filesystem::remove(partial, error);  // Ignored: the first error says more.
    return whole.error();
  }
  std::filesystem::rename(partial, path, error);
  if (error) return os::path_error("write", path, error.value());
  if (Status synced = os::sync_file(std::filesystem::absolute(path, error).parent_path()); !synced.ok())
    return synced.error();
  return whole->index();
}

Result<BackupFile> BackupFile::open(const std::string& path) {
  BackupFile backup;
  backup.file_.open(path, std::ios::binary);
  if (!backup.file_) return invalid_argument(os::path_error("read", path, errno).message);
  Bytes header(kBackupHeaderSize, '\0');
  backup.file_.read(header.data(), kBackupHeaderSize);
  if (!header.starts_with(kBackupMagic))
    return invalid_argument(fmt::format("{} is not a backup. Take one with `ordeal-node backup`", path));
  Decoder in(std::string_view(header).substr(kBackupMagic.size()));
  const std::uint32_t version = in.u32();
  backup.index_ = in.id<LogIndex>();
  const Error damaged{ErrorCode::kCorruption,
                      fmt::format("{} is damaged or cut short. Use another backup", path)};
  if (header != backup_header(backup.index_, version)) return damaged;
  if (version != kBackupVersion)
    return invalid_argument(
        fmt::format("{} is a backup of version {}. Use the release that took it", path, version));
  SnapshotParser parser;
  for (Bytes part = backup.next(); !part.empty(); part = backup.next()) {
    if (!parser.feed(part, [](std::string_view, std::string_view) {}).ok()) return damaged;
  }
  if (!parser.finished()) return damaged;
  backup.file_.clear();
  backup.file_.seekg(kBackupHeaderSize);
  return backup;
}

Bytes BackupFile::next() {
  Bytes part(kBackupReadSize, '\0');
  file_.read(part.data(), kBackupReadSize);
  part.resize(static_cast<std::size_t>(file_.gcount()));
  return part;
}

}  // namespace ordeal::host
