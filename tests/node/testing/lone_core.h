#pragma once
// One core on a disk that syncs at once. The test plays its peers and its clients.

#include "node/protocol.h"
#include "tests/node/testing/fake_store.h"

#include <functional>
#include <iterator>
#include <memory>
#include <utility>
#include <vector>

namespace ordeal::node_testing {

class LoneCore {
 public:
  using Make = std::function<Result<std::unique_ptr<Protocol>>(const StoreView& store, Rng& rng)>;

  explicit LoneCore(Make make) : make_(std::move(make)) { restart(); }

  void restart() { core_ = *make_(store_, rng_); }

  /// Steps until the core waits for time to pass, and returns what it has told others meanwhile.
  Output step(std::vector<Input> inputs = {}) {
    Output all;
    do {
      Output out = core_->step({now_, WallTime(now_.ns())}, rng_, std::exchange(inputs, {}));
      for (Write& write : out.writes) {
        store_.write(std::move(write.batch));
        if (write.ticket != Ticket()) inputs.emplace_back(StorageDone{write.ticket});
      }
      std::ranges::move(out.sends, std::back_inserter(all.sends));
      std::ranges::move(out.committed, std::back_inserter(all.committed));
      std::ranges::move(out.refusals, std::back_inserter(all.refusals));
      std::ranges::move(out.forwarded_replies, std::back_inserter(all.forwarded_replies));
      all.next_wake = out.next_wake;
    } while (!inputs.empty() || all.next_wake <= now_);
    return all;
  }
  Output pass(Duration time) {
    now_ = now_ + time;
    return step();
  }
  Output hear(std::uint32_t from, Bytes payload) {
    return step({PeerMessage{NodeId(from), std::move(payload)}});
  }
  Output ask(Bytes command) { return step({ClientRequest{++last_request_, std::move(command), false}}); }

  [[nodiscard]] FakeStore& store() { return store_; }

 private:
  Make make_;
  FakeStore store_;
  Rng rng_{1};
  MonotonicTime now_ = MonotonicTime() + seconds(1);
  std::unique_ptr<Protocol> core_;
  RequestId last_request_;
};

}  // namespace ordeal::node_testing
