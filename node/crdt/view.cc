#include "node/crdt/view.h"

#include "node/crdt/core.h"

#include <fmt/format.h>

#include <algorithm>

namespace ordeal::crdt {
namespace {

/// What a client reads. A register also has the timestamp by which it has won.
std::string record_text(std::string_view bytes) {
  Decoder in(bytes);
  const Record record = decode_record(in);
  std::string value = kv::stored_text(record.value());
  if (!std::ranges::contains(record.entries(), EntryKind::kRegister, &Entry::kind)) return value;
  return fmt::format("{} at {}", record.holds(EntryKind::kRegister) ? value : "deleted",
                     stamp_text(Stamp(record.version().value())));
}

std::string entry_text(const Entry& entry) {
  const std::string what = entry.kind == EntryKind::kAmount    ? fmt::format("subtotal {}", entry.amount)
                           : entry.kind == EntryKind::kElement ? "element " + entry.value.value_or("")
                                                               : "value " + entry.value.value_or("");
  return fmt::format("{} (update {} at {})", what, to_text(entry.tag.dot), stamp_text(entry.stamp));
}

/// Tombstones are left out, because replicas drop them at different times.
kv::StateView::Pairs parts_of(const kv::ViewRequest& request) {
  kv::StateView::Pairs parts;
  for (const Bytes& key : request.keys) {
    const auto stored = request.store.get(Space::kState, key);
    const std::optional<Bytes> bytes = stored.ok() ? *stored : std::nullopt;
    if (!bytes) continue;
    Decoder in(*bytes);
    const Record record = decode_record(in);
    for (const Entry& entry : record.entries()) {
      if (entry.value || entry.kind == EntryKind::kAmount) parts.emplace_back(key, entry_text(entry));
    }
  }
  return parts;
}

}  // namespace

std::string change_text(const Change& change) {
  if (!change.added) return "remove from " + change.key;
  const Entry& entry = *change.added;
  if (entry.kind == EntryKind::kAmount) return fmt::format("subtotal {} of {}", entry.amount, change.key);
  if (entry.kind == EntryKind::kElement)
    return fmt::format("add {} to {}", entry.value.value_or(""), change.key);
  const std::string write =
      entry.value ? fmt::format("{}={}", change.key, *entry.value) : "delete " + change.key;
  return fmt::format("{} at {}", write, stamp_text(entry.stamp));
}

std::vector<kv::StateView> Core::view(const kv::ViewRequest& request) const {
  kv::StateView shown{.role = recovering_ ? "recovering" : "replica"};
  shown.legend =
      "Each replica accepts updates by itself, and passes them on later. Its version vector counts the "
      "updates that it has from n1, n2 and so on. An update waits until those that it depends on have come.\n"
      "Update n2/5 is the fifth of n2 since its start. Its timestamp is a time of day, which follows the "
      "clock of "
      "n2 and so includes its offset. A counter is the sum of one subtotal for each node.";
  std::string counts;
  for (const std::uint64_t count : status().updates) counts += " " + std::to_string(count);
  shown.facts = {{"version vector", counts.substr(1)}, {"waiting updates", std::to_string(early_.size())}};
  shown.values = request.in_parts ? parts_of(request) : kv::view_values(request, "", record_text);
  return {shown};
}

}  // namespace ordeal::crdt
