#include "controller/sim/storage.h"

#include "common/check.h"

#include <algorithm>
#include <iterator>
#include <utility>

namespace ordeal::sim {

DiskStorage::DiskStorage(std::optional<char> left_out, const DiskHealth& health, Rng rng)
    : left_out_(left_out), health_(health), rng_(rng), snapshots_(left_out) {}

void DiskStorage::start(host::StorageSink& sink) {
  sink_ = &sink;
  ++incarnation_;
  // Opening replays what the last life wrote and syncs it, as RocksDB's recovery does: a core takes what it
  // finds for durable.
  if (!health_.lies) pending_.clear();
  written_ = lied_ = pending_.size();
}

// --- What the core hands over -----------------------------------------------------------------------------

void DiskStorage::add(Ticket ticket, Batch batch, std::optional<LogIndex> applied) {
  pending_.push_back({{}, applied_, ticket});
  state_.change(std::move(batch), &pending_.back().undo);
  if (applied) applied_ = *applied;
}

void DiskStorage::write(Ticket ticket, Batch batch) {
  add(ticket, std::move(batch), std::nullopt);
  owes_sync_ = owes_sync_ || ticket != Ticket();
}

void DiskStorage::apply(Batch effects, LogIndex index) {
  add(Ticket(), std::move(effects), index);
}

void DiskStorage::carry_out(SnapshotStep step, LogIndex applied) {
  if (std::holds_alternative<SnapshotStage>(step)) ++parts_staged_;
  auto installed = snapshots_.carry_out(step, applied, state_, reports_);
  if (!installed.ok()) return sink_->failed(installed.error());
  if (*installed) add(Ticket(), std::move(**installed), std::get<SnapshotInstall>(step).index);
  owes_sync_ = owes_sync_ || !reports_.empty();
}

void DiskStorage::flush() {
  if (syncing_) return;  // What is queued goes with the next round.
  if (!owes_sync_) {
    written_ = pending_.size();
    return;
  }
  syncing_ = true;
  announced_ = false;
  owes_sync_ = false;
  in_round_ = pending_.size();
  round_reports_ = std::exchange(reports_, {});
}

// --- The disk ---------------------------------------------------------------------------------------------

std::optional<Duration> DiskStorage::began_round() {
  if (!syncing_ || announced_) return std::nullopt;
  announced_ = true;
  return Duration(rng_.between(health_.sync_min.ns(), health_.sync_max.ns()));
}

void DiskStorage::end_round() {
  ORDEAL_CHECK(syncing_);
  syncing_ = false;
  if (health_.failing) {
    health_.failing = false;
    sync_failed_ = true;
    sink_->failed({ErrorCode::kInternal, "the sync of the log failed"});
    return;
  }
  host::StorageProgress progress;
  progress.inputs = std::exchange(round_reports_, {});
  for (std::size_t i = 0; i < in_round_; ++i) {
    if (pending_[i].ticket != Ticket()) progress.durable = pending_[i].ticket;
  }
  if (health_.lies) {
    for (std::size_t i = 0; i < in_round_; ++i) pending_[i].ticket = Ticket();
    written_ = std::max(written_, in_round_);
    lied_ = in_round_;
  } else {
    pending_.erase(pending_.begin(), pending_.begin() + static_cast<std::ptrdiff_t>(in_round_));
    lied_ = 0;
    written_ -= std::min(written_, in_round_);
  }
  in_round_ = 0;
  if (owes_sync_) flush();
  sink_->advanced(std::move(progress));
}

std::size_t DiskStorage::end_life(std::size_t kept) {
  const std::size_t lost = pending_.size() - kept;
  while (pending_.size() > kept) {
    applied_ = pending_.back().applied_before;
    state_.take_back(std::move(pending_.back().undo));
    pending_.pop_back();
  }
  for (Pending& pending : pending_) pending.ticket = Ticket();  // the next life counts from 1 again
  sink_ = nullptr;
  snapshots_ = host::MapSnapshots(left_out_);
  reports_.clear();
  round_reports_.clear();
  owes_sync_ = syncing_ = sync_failed_ = false;
  announced_ = true;
  in_round_ = 0;
  return lost;
}

std::size_t DiskStorage::kill() {
  // What a sync failed on may be gone from the page cache too. What the disk has taken before stays with it.
  if (sync_failed_) return keep_some(lied_);
  // The round under way was one write: all of it arrived at the operating system, or nothing.
  const bool arrived = syncing_ && rng_.chance(1, 2);
  return end_life(arrived ? std::max(written_, in_round_) : written_);
}

std::size_t DiskStorage::lose_power() {
  const std::size_t lied = lied_;
  const std::size_t before = pending_.size();
  const std::size_t lost = keep_some(0);
  promises_broken_ += lied - std::min(lied, before - lost);
  pending_.clear();  // What is on the disk now is all there is.
  lied_ = 0;
  return lost;
}

std::size_t DiskStorage::keep_some(std::size_t least) {
  return end_life(least + static_cast<std::size_t>(rng_.below(pending_.size() - least + 1)));
}

void DiskStorage::wipe() {
  ORDEAL_CHECK(sink_ == nullptr);
  Batch batch;
  for (const Space space : {Space::kLog, Space::kState}) {
    for (const auto& [key, value] : std::as_const(state_).content(space)) batch.erase(space, key);
  }
  state_.change(std::move(batch));
  pending_.clear();
  applied_ = LogIndex();
  written_ = lied_ = 0;
}

bool DiskStorage::damage() {
  const auto& log = std::as_const(state_).content(Space::kLog);
  if (log.empty()) return false;
  auto record = log.begin();
  std::advance(record, static_cast<std::ptrdiff_t>(rng_.below(log.size())));
  state_.damage(record->first);
  return true;
}

}  // namespace ordeal::sim
