#include "nemesis/agent/calls/old_bytes.h"

#include "common/check.h"

#include <fcntl.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <string_view>
#include <vector>

namespace ordeal::agent {
namespace {

constexpr std::int64_t kExtentBytesMax = 64 << 10;

/// The first piece of the range that may have data. It is empty, at the range's end, if there is none.
ByteRange next_data(const os::Fd& file, ByteRange range) {
  if (range.to - range.from <= kExtentBytesMax) return range;
  std::int64_t from = lseek(file.get(), range.from, SEEK_DATA);
  if (from < 0) from = errno == ENXIO ? range.to : range.from;
  from = std::min(from, range.to);
  return {from, from + std::min(range.to - from, kExtentBytesMax)};
}

bool is_all_zeros(std::string_view bytes) {
  return bytes.empty() || (bytes.front() == '\0' && bytes.starts_with(bytes.substr(1)));
}

}  // namespace

std::string read_padded(const os::Fd& file, std::int64_t from, std::int64_t size) {
  std::string bytes(static_cast<std::size_t>(size), '\0');
  for (std::size_t done = 0; done < bytes.size();) {
    const ssize_t got = pread(file.get(), &bytes[done], bytes.size() - done, from + static_cast<off_t>(done));
    if (got <= 0) break;
    done += static_cast<std::size_t>(got);
  }
  return bytes;
}

bool has_more_data(const os::Fd& file, ByteRange range, std::int64_t limit) {
  while (limit >= 0 && range.to - range.from > limit) {
    const ByteRange data = next_data(file, range);
    limit -= data.to - data.from;
    range.from = data.to;
  }
  return limit < 0;
}

std::int64_t OldBytes::Extent::memory_bytes() const {
  constexpr std::int64_t kMapNodeBytes = 96;
  return kMapNodeBytes + std::ssize(bytes);
}

void OldBytes::insert(std::int64_t from, Extent extent) {
  if (extent.to <= from) return;
  ORDEAL_CHECK(extent.bytes.empty() || std::ssize(extent.bytes) == extent.to - from);
  const auto next = extents_.lower_bound(from);
  ORDEAL_CHECK(next == extents_.end() || extent.to <= next->first);
  ORDEAL_CHECK(next == extents_.begin() || std::prev(next)->second.to <= from);
  memory_bytes_ += extent.memory_bytes();
  extents_.emplace_hint(next, from, std::move(extent));
}

void OldBytes::split(std::int64_t at) {
  const auto next = extents_.lower_bound(at);
  if (next == extents_.begin() || std::prev(next)->second.to <= at) return;
  const auto whole = extents_.extract(std::prev(next));
  const Extent& extent = whole.mapped();
  const std::size_t head = std::min(static_cast<std::size_t>(at - whole.key()), extent.bytes.size());
  memory_bytes_ -= extent.memory_bytes();
  insert(whole.key(), {at, extent.bytes.substr(0, head)});
  insert(at, {extent.to, extent.bytes.substr(head)});
}

void OldBytes::save(const os::Fd& file, ByteRange range) {
  // Space that is only allocated counts as data once it is cached. A read makes the kernel read ahead, so the
  // holes must be found before the first one.
  std::vector<ByteRange> pieces;
  for (std::int64_t at = range.from; at < range.to;) {
    const auto next = extents_.upper_bound(at);
    if (next != extents_.begin() && std::prev(next)->second.to > at) {
      at = std::prev(next)->second.to;
      continue;
    }
    const ByteRange data =
        next_data(file, {at, next == extents_.end() ? range.to : std::min(range.to, next->first)});
    add_zeros({at, data.from});
    pieces.push_back(data);
    at = data.to;
  }
  if (pieces.size() > 1) posix_fadvise(file.get(), 0, 0, POSIX_FADV_RANDOM);
  for (const auto [from, to] : pieces) {
    std::string bytes = read_padded(file, from, to - from);
    insert(from, {to, is_all_zeros(bytes) ? std::string() : std::move(bytes)});
  }
}

void OldBytes::add(OldBytes&& others) {
  for (auto& [from, extent] : others.extents_) insert(from, std::move(extent));
}

OldBytes OldBytes::take(ByteRange range) {
  OldBytes taken;
  if (range.to <= range.from) return taken;
  split(range.from);
  split(range.to);
  for (auto extent = extents_.lower_bound(range.from); extent != extents_.end() && extent->first < range.to;
       extent = extents_.erase(extent))
    taken.insert(extent->first, std::move(extent->second));
  memory_bytes_ -= taken.memory_bytes_;
  return taken;
}

OldBytes::Sectors OldBytes::differences(const os::Fd& file, std::int64_t size) const {
  Sectors sectors;
  for (const auto& [from, extent] : extents_) {
    const std::int64_t to = std::min(extent.to, size);
    for (std::int64_t at = from; at < to;) {
      if (extent.bytes.empty()) at = next_data(file, {at, to}).from;
      const std::int64_t sector = at / kSectorBytes * kSectorBytes;
      const auto count = static_cast<std::size_t>(std::min(sector + kSectorBytes, to) - at);
      const auto within = static_cast<std::size_t>(at - sector);
      const std::string old = extent.bytes.empty()
                                  ? std::string(count, '\0')
                                  : extent.bytes.substr(static_cast<std::size_t>(at - from), count);
      const std::string now = read_padded(file, sector, std::min(kSectorBytes, size - sector));
      if (now.compare(within, count, old) != 0)
        sectors.try_emplace(sector, now).first->second.replace(within, count, old);
      at = sector + kSectorBytes;
    }
  }
  return sectors;
}

}  // namespace ordeal::agent
