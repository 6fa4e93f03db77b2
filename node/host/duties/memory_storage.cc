#include "node/host/duties/memory_storage.h"

#include "node/host/duties/map_state.h"

#include <utility>

namespace ordeal::host {
namespace {

class MemoryStorage : public Storage {
 public:
  explicit MemoryStorage(std::optional<char> left_out) : snapshots_(left_out) {}

  [[nodiscard]] const StoreView& view() const override { return state_; }
  [[nodiscard]] LogIndex applied_at_open() const override { return LogIndex(0); }
  [[nodiscard]] std::uint64_t incarnation() const override { return 1; }

  void start(StorageSink& sink) override { sink_ = &sink; }
  void stop() override {}

  void write(Ticket ticket, Batch batch) override {
    state_.change(std::move(batch));
    if (ticket != Ticket()) progress_.durable = ticket;
  }
  void apply(Batch effects, LogIndex /*index*/) override { state_.change(std::move(effects)); }

  void carry_out(SnapshotStep step, LogIndex applied) override {
    auto installed = snapshots_.carry_out(step, applied, state_, progress_.inputs);
    if (!installed.ok()) return sink_->failed(installed.error());
    if (*installed) state_.change(std::move(**installed));
  }

  void flush() override {
    if (progress_.durable == Ticket(0) && progress_.inputs.empty()) return;
    sink_->wrote(Duration(0), 0);
    sink_->advanced(std::exchange(progress_, {}));
  }
  void settle(const StorageProgress& /*progress*/) override {}
  [[nodiscard]] bool disk_full() const override { return false; }

 private:
  MapState state_;
  MapSnapshots snapshots_;
  StorageSink* sink_ = nullptr;
  StorageProgress progress_;
};

}  // namespace

std::unique_ptr<Storage> make_memory_storage(std::optional<char> left_out) {
  return std::make_unique<MemoryStorage>(left_out);
}

}  // namespace ordeal::host
