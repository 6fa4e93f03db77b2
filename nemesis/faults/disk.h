#pragma once
// Disk: the disks under the target misbehave.
//
//   slow         a sync takes up to 300 ms, or `delay`
//   full         there is no room: writes of clients are refused
//   sync-error   the next sync fails, which ends the node
//   lie          a sync succeeds and makes nothing durable, so a power loss takes the data. No protocol that
//                counts on a majority of disks promises to survive that.
//   unreadable   a record of the log reads as an error: a node that needs it ends until the fault is over
//
// These, `files`, `share` and `calls` need the listener of a real node's file calls:
//
//   error        calls that change or sync a file fail
//   short-write  a write stores only a part of its bytes
//   read-error   reads fail
//
// The other shapes damage the files of a real node, which is killed for that and started again:
//
//   flip-bit     flips `bits` bits in each file. The heal puts them back, unless they are `lasting`
//   truncate     cuts `bytes` off the end of each file, or half of it
//   restore      copies the files, and puts the copies back at the heal
//   delete       deletes the files
//
// A simulated node has no files. It loses all its data to `delete`, and finds damage after `truncate`.

#include "nemesis/faults/fault.h"

namespace ordeal {

[[nodiscard]] bool damages_files(const FaultRequest& request);
/// Of any fault: whether only the listener of file calls can carry it out.
[[nodiscard]] bool needs_file_calls(const FaultRequest& request);
/// Of any fault: only a disk takes `files`, and they lie within the node's data folder.
[[nodiscard]] Status check_files_and_lasting(const FaultRequest& request);
[[nodiscard]] Status check_file_pattern(std::string_view pattern);

class Disk : public Fault {
 public:
  [[nodiscard]] FaultKind kind() const override { return FaultKind::kDisk; }
  [[nodiscard]] std::vector<Figure> figures() const override;
  [[nodiscard]] Status check(const FaultRequest& request, std::uint32_t nodes) const override;
  [[nodiscard]] Result<FaultSpec> choose(const FaultRequest& request, const ClusterView& cluster,
                                         Rng& rng) const override;
};

}  // namespace ordeal
