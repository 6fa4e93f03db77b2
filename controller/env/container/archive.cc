#include "controller/env/container/archive.h"

#include "common/check.h"

#include <archive.h>
#include <archive_entry.h>

#include <algorithm>

namespace ordeal::env::docker {
namespace {

la_ssize_t append_bytes(::archive* /*writer*/, void* bytes, const void* block, std::size_t size) {
  static_cast<std::string*>(bytes)->append(static_cast<const char*>(block), size);
  return static_cast<la_ssize_t>(size);
}

std::string relative_to_root(std::string_view path) {
  return std::string(path.substr(std::min(path.find_first_not_of('/'), path.size())));
}

}  // namespace

Archive::Archive() : writer_(archive_write_new(), archive_write_free) {
  // GNU's format takes any name and any owner. The pax format would convert names by the locale.
  ORDEAL_CHECK(archive_write_set_format_gnutar(writer_.get()) == ARCHIVE_OK);
  // Without padding, the mark of the end has a fixed size, and can be cut off to join two archives.
  ORDEAL_CHECK(archive_write_set_bytes_per_block(writer_.get(), 0) == ARCHIVE_OK);
  ORDEAL_CHECK(archive_write_open(writer_.get(), &bytes_, nullptr, append_bytes, nullptr) == ARCHIVE_OK);
}

void Archive::add_file(std::string_view path, std::string_view content, std::uint32_t mode) {
  add(S_IFREG, path, mode, content);
}

void Archive::add_folder(std::string_view path, std::uint32_t mode) {
  add(S_IFDIR, path, mode, "");
}

void Archive::add_link(std::string_view path, std::string_view target) {
  add(S_IFLNK, path, 0777, target);
}

void Archive::add(mode_t type, std::string_view path, std::uint32_t mode, std::string_view content) {
  const std::string name = relative_to_root(path);
  // Docker's vfs driver and rootless engines give mode 0600 to a folder that has no entry. A node, which
  // lacks DAC_OVERRIDE, could not enter it.
  if (const std::size_t slash = name.rfind('/');
      slash != std::string::npos && !paths_.contains(name.substr(0, slash)))
    add_folder(name.substr(0, slash));
  paths_.insert(name);
  add_entry({type, name, mode}, content);
}

void Archive::add_entry(const Entry& entry, std::string_view content) {
  const std::unique_ptr<archive_entry, void (*)(archive_entry*)> header(archive_entry_new(),
                                                                        archive_entry_free);
  const auto size = static_cast<la_ssize_t>(entry.type == S_IFREG ? content.size() : 0);
  archive_entry_set_pathname(header.get(), relative_to_root(entry.path).c_str());
  archive_entry_set_mode(header.get(), entry.type | (entry.mode & ALLPERMS));
  archive_entry_set_uid(header.get(), entry.user);
  archive_entry_set_gid(header.get(), entry.group);
  // The format has eleven octal digits for the time.
  archive_entry_set_mtime(header.get(), std::min<std::int64_t>(entry.changed, 077777777777), 0);
  archive_entry_set_size(header.get(), size);
  if (entry.type == S_IFLNK) archive_entry_set_symlink(header.get(), std::string(content).c_str());
  ORDEAL_CHECK(archive_write_header(writer_.get(), header.get()) == ARCHIVE_OK);
  if (size > 0) ORDEAL_CHECK(archive_write_data(writer_.get(), content.data(), content.size()) == size);
}

std::string Archive::finish() && {
  ORDEAL_CHECK(archive_write_close(writer_.get()) == ARCHIVE_OK);
  return std::move(bytes_);
}

}  // namespace ordeal::env::docker
