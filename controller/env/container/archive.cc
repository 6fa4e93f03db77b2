#include "controller/env/container/archive.h"

#include <fmt/format.h>

#include <algorithm>

namespace ordeal::env::docker {
namespace {

constexpr std::size_t kBlock = 512;
constexpr std::size_t kNameMax = 100;
constexpr std::size_t kPrefixMax = 155;

void put_text(std::string& header, std::size_t at, std::string_view text) {
  std::copy(text.begin(), text.end(), header.begin() + static_cast<std::ptrdiff_t>(at));
}

/// Octal digits, a zero byte after them.
void put_octal(std::string& header, std::size_t at, std::size_t width, std::uint64_t number) {
  put_text(header, at, fmt::format("{:0{}o}", number, width - 1));
}

/// Where a long path is divided, at a slash; npos: nowhere.
std::size_t division(std::string_view path) {
  if (path.size() <= kNameMax) return 0;
  const std::size_t slash = path.find('/', path.size() - kNameMax - 1);
  return slash == std::string_view::npos || slash > kPrefixMax ? std::string_view::npos : slash;
}

/// It begins with its own length, digits included.
std::string pax_record(std::string_view key, std::string_view value) {
  const std::string rest = fmt::format(" {}={}\n", key, value);
  std::size_t length = rest.size();
  while (std::to_string(length).size() + rest.size() != length) ++length;
  return std::to_string(length) + rest;
}

}  // namespace

Status Archive::add_file(std::string_view path, std::string_view content, std::uint32_t mode) {
  return add('0', path, "", mode, content);
}

Status Archive::add_folder(std::string_view path, std::uint32_t mode) {
  return add('5', path, "", mode, "");
}

Status Archive::add_link(std::string_view path, std::string_view target) {
  return add('2', path, target, 0777, "");
}

Status Archive::add(char type, std::string_view path, std::string_view target, std::uint32_t mode,
                    std::string_view content) {
  while (path.starts_with('/')) path.remove_prefix(1);
  if (division(path) == std::string_view::npos || target.size() > kNameMax)
    return Error{ErrorCode::kUnsupported, fmt::format("/{}: this path is too long for an image", path)};
  // Docker's vfs driver and rootless engines give mode 0600 to a folder that has no entry. A node, which
  // lacks DAC_OVERRIDE, could not enter it.
  if (const std::size_t slash = path.rfind('/');
      slash != std::string_view::npos && !paths_.contains(std::string(path.substr(0, slash)))) {
    if (Status parent = add_folder(path.substr(0, slash)); !parent.ok()) return parent;
  }
  paths_.emplace(path);
  add_entry({type, std::string(path), std::string(target), mode}, content);
  return {};
}

void Archive::add_entry(const Entry& entry, std::string_view content) {
  constexpr std::uint64_t kIdMax = 07777777;
  constexpr std::uint64_t kTimeMax = 077777777777;
  std::string_view path = entry.path;
  while (path.starts_with('/')) path.remove_prefix(1);
  std::string extended;
  if (division(path) == std::string_view::npos) {
    extended += pax_record("path", path);
    path = path.substr(0, kNameMax);
  }
  if (entry.target.size() > kNameMax) extended += pax_record("linkpath", entry.target);
  if (entry.user > kIdMax) extended += pax_record("uid", std::to_string(entry.user));
  if (entry.group > kIdMax) extended += pax_record("gid", std::to_string(entry.group));
  if (!extended.empty()) add_entry({'x', "pax"}, extended);
  const std::size_t cut = division(path);
  // Name 0, mode 100, owner 108, group 116, size 124, time 136, sum 148, type 156, target 157, magic 257,
  // prefix 345.
  std::string header(kBlock, '\0');
  put_text(header, 0, cut == 0 ? path : path.substr(cut + 1));
  put_octal(header, 100, 8, entry.mode);
  put_octal(header, 108, 8, std::min(entry.user, kIdMax));
  put_octal(header, 116, 8, std::min(entry.group, kIdMax));
  put_octal(header, 124, 12, content.size());
  put_octal(header, 136, 12, std::min(entry.changed, kTimeMax));
  put_text(header, 148, "        ");
  header[156] = entry.type;
  put_text(header, 157, entry.target.substr(0, kNameMax));
  put_text(header, 257, std::string_view("ustar\00000", 8));
  put_text(header, 345, path.substr(0, cut));
  std::uint64_t sum = 0;
  for (const char c : header) sum += static_cast<unsigned char>(c);
  put_octal(header, 148, 7, sum);
  header[154] = '\0';
  bytes_ += header;
  bytes_ += content;
  bytes_.append((kBlock - content.size() % kBlock) % kBlock, '\0');
}

std::string Archive::finish() && {
  bytes_.append(2 * kBlock, '\0');
  return std::move(bytes_);
}

}  // namespace ordeal::env::docker
