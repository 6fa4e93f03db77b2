#pragma once
// A fixture that runs real file calls under the real filter and listener, and then loses the power.

#include "nemesis/agent/calls/listener.h"
#include "os/process.h"

#include <gtest/gtest.h>

#include <filesystem>

namespace ordeal::agent {

class FilteredCalls : public testing::Test {
 protected:
  /// ORDEAL_SEEDS may ask for more.
  static std::uint64_t seeds() {
    return std::max<std::uint64_t>(300, std::strtoull(os::variable("ORDEAL_SEEDS").c_str(), nullptr, 10));
  }

  void SetUp() override {
    if (const int error = os::try_file_call_filter(); error != 0)
      GTEST_SKIP() << os::explain_filter_error(error);
    // In memory, where a sync costs nothing.
    std::string pattern = std::filesystem::canonical("/dev/shm") / "ordeal-power-XXXXXX";
    ASSERT_NE(mkdtemp(pattern.data()), nullptr);
    root_ = pattern;
    data_ = root_ + "/data";
  }
  void TearDown() override {
    if (!root_.empty()) std::filesystem::remove_all(root_);
  }

  /// A filter holds only for the thread that loads it.
  Loss lose_after(const std::function<void()>& calls, PowerShape shape, std::uint64_t seed) {
    FileCallListener listener(data_, "");
    listener_ = &listener;
    listener.start(data_, Status());
    listener.with_changes([](UnsyncedChanges& changes) { changes.begin(); });
    const auto filtered = [&] {
      const sockaddr_un address = os::file_call_address(data_);
      const os::Fd agent(socket(AF_UNIX, SOCK_STREAM, 0));
      ASSERT_EQ(connect(agent.get(), reinterpret_cast<const sockaddr*>(&address), sizeof address), 0);
      ASSERT_TRUE(os::receive_byte(agent.get()));
      ASSERT_TRUE(os::send_byte(agent.get(), 0, os::Fd(os::load_file_call_filter(os::kFilterChanges)).get()));
      calls();
    };
    std::thread caller([&] {
      filtered();
      unfiltered(nullptr);
    });
    serve_caller();
    caller.join();
    listener_ = nullptr;
    const Result<Loss> loss =
        listener.with_changes([&](UnsyncedChanges& changes) { return changes.lose(shape, Rng(seed)); });
    EXPECT_TRUE(loss.ok()) << loss.error().message;
    return loss.ok() ? *loss : Loss();
  }

  /// Runs `work` on the test's own thread. The listener could not answer a call that is made under its lock.
  void unfiltered(std::function<void()> work) {
    std::unique_lock lock(mutex_);
    work_ = std::move(work);
    has_work_ = true;
    changed_.notify_all();
    changed_.wait(lock, [this] { return !has_work_; });
  }

  std::string root_;
  std::string data_;
  FileCallListener* listener_ = nullptr;  ///< while the calls run

 private:
  /// Until the work is null.
  void serve_caller() {
    std::unique_lock lock(mutex_);
    for (bool goes_on = true; goes_on;) {
      changed_.wait(lock, [this] { return has_work_; });
      goes_on = work_ != nullptr;
      if (goes_on) work_();
      has_work_ = false;
      changed_.notify_all();
    }
  }

  std::mutex mutex_;
  std::condition_variable changed_;
  std::function<void()> work_;
  bool has_work_ = false;
};

}  // namespace ordeal::agent
