#include "controller/campaign/guest/mail.h"

#include "common/codec.h"
#include "controller/env/vm/layout.h"
#include "os/fd.h"
#include "os/files.h"

#include <fcntl.h>
#include <unistd.h>

#include <cerrno>

namespace ordeal::campaign {

void post_file(const std::string& name, std::int64_t offset, std::string_view content,
               std::deque<Mail>& queue) {
  do {
    const std::string_view piece = content.substr(0, env::vm::kMailboxBytes / 4);
    queue.push_back({Mail::Kind::kFile, offset, name, std::string(piece)});
    offset += std::ssize(piece);
    content.remove_prefix(piece.size());
  } while (!content.empty());
}

Bytes take_mail(std::deque<Mail>& queue) {
  Encoder out;
  for (; !queue.empty() && out.data().size() < env::vm::kMailboxBytes / 2; queue.pop_front()) {
    out.u8(static_cast<std::uint8_t>(queue.front().kind));
    out.i64(queue.front().number);
    out.bytes(queue.front().name);
    out.bytes(queue.front().bytes);
  }
  return std::move(out).take();
}

std::vector<Mail> parse_mail(std::string_view bytes) {
  std::vector<Mail> all;
  for (Decoder in(bytes); !in.at_end();) {
    Mail mail{static_cast<Mail::Kind>(in.u8()), in.i64(), std::string(in.bytes()), std::string(in.bytes())};
    if (in.ok()) all.push_back(std::move(mail));
  }
  return all;
}

Status write_piece(const std::filesystem::path& file, const Mail& piece) {
  if (Status made = piece.number == 0 ? os::make_folder(file.parent_path()) : Status(); !made.ok())
    return made;
  const os::Fd opened(::open(file.c_str(), O_WRONLY | O_CREAT | O_APPEND | O_NOFOLLOW | O_CLOEXEC, 0644));
  const int error = opened.open() && ::ftruncate(opened.get(), piece.number) == 0
                        ? os::write_all(opened.get(), piece.bytes)
                        : errno;
  return error == 0 ? Status() : os::path_error("write", file, error);
}

}  // namespace ordeal::campaign
