#include "controller/clients/lock/client.h"

#include "controller/clients/lock/lock.h"
#include "controller/clients/lock/resource.h"

#include <utility>

namespace ordeal::lock {
namespace {

Value value_in(const Content& content) {
  return content.value ? Value(*content.value) : Value();
}

/// What a write, an update or a cas stores; null when it is no text.
const Bytes* written_by(const Op& op) {
  if (op.f != "cas") return op.value.as_string();
  const Value::List* pair = op.value.as_list();
  return pair != nullptr && pair->size() == 2 ? pair->back().as_string() : nullptr;
}

class LockClient : public Client {
 public:
  explicit LockClient(ClientOptions options)
      : options_(std::move(options)),
        rounds_(options_),
        lock_(options_.independent ? make_redlock(options_, rounds_) : make_lease(options_, rounds_)),
        resource_(options_, rounds_, *lock_) {}

  ClientOutput on(Now now, Rng& rng, const ClientInput& input) override {
    rounds_.begin_step(now.monotonic, rng, output_);
    if (const auto* invoke = std::get_if<Invoke>(&input)) {
      begin(invoke->op);
    } else {
      rounds_.take(input);
    }
    return std::exchange(output_, {});
  }

 private:
  void begin(const Op& op) {
    op_ = op;
    invoked_ = rounds_.now();
    outcome_ = {};
    outcome_.value = op.value;
    if (op.key.as_string() == nullptr) return fail("unsupported");
    if (options_.registers) {
      const bool known = op.f == "read" || ((op.f == "write" || op.f == "cas") && written_by(op) != nullptr);
      return known ? acquire() : fail("unsupported");
    }
    if (op.f == "read") return peek();
    if (op.f == "acquire" && !hold_) return acquire();
    if (!hold_ || hold_->key != key()) return fail("not held");
    if (op.f == "acquire") return extend();
    if (op.f == "release") return release();
    if (op.f != "update" || written_by(op) == nullptr) return fail("unsupported");
    note_token();
    use_resource();
  }

  [[nodiscard]] const Bytes& key() const { return *op_.key.as_string(); }

  // --- The lock

  void acquire() {
    lock_->try_acquire(key(), [this](Result<Hold> hold) {
      if (hold.ok()) return held(*std::move(hold));
      // A grant whose reply was lost makes no holder, so this is a fail and never an info.
      if (rounds_.now() >= invoked_ + options_.wait_max) return fail(hold.error().message);
      rounds_.back_off([this] { acquire(); });
    });
  }

  void extend() {
    rounds_.reach(HolderStage::kHolding, [this] {
      lock_->extend(*hold_, [this](Result<Hold> hold) {
        if (!hold.ok()) return fail(hold.error().message);
        held(*std::move(hold));
      });
    });
  }

  void held(Hold hold) {
    hold_ = std::move(hold);
    if (options_.registers) return use_resource();
    outcome_.extra["validity"] = (hold_->valid_until - invoked_).ns();
    note_token();
    end(OpType::kOk, "");
  }

  void release() {
    lock_->release(*std::exchange(hold_, std::nullopt), [this](const Votes& votes) {
      // A lock that had expired is as free as one that was released.
      const bool heard = votes.count(Vote::Kind::kYes) + votes.count(Vote::Kind::kNo) >= votes.quorum;
      if (!heard) return end(OpType::kInfo, votes.why_lost("no majority"));
      end(OpType::kOk, "");
    });
  }

  void note_token() {
    if (hold_->token > 0) outcome_.extra["fence"] = hold_->token;
  }

  // --- The resource

  /// Without the lock.
  void peek() {
    resource_.read(key(), 0, [this](const Result<Content>& content) {
      if (!content.ok()) return fail(content.error().message);
      outcome_.value = value_in(*content);
      end(OpType::kOk, "");
    });
  }

  void use_resource() {
    rounds_.reach(HolderStage::kHolding, [this] {
      if (hold_->valid_until <= rounds_.now()) return fail("expired");
      resource_.read(key(), hold_->token, [this](const Result<Content>& content) {
        if (!content.ok()) return fail(content.error().message);
        const bool mismatch = op_.f == "cas" && op_.value.as_list()->front() != value_in(*content);
        if (op_.f == "read" || mismatch) return settle(*content);
        rounds_.wait(options_.lock.work, [this, found = *content] { replace(found); });
      });
    });
  }

  void replace(const Content& found) {
    resource_.write(*hold_, *written_by(op_), found.version + 1,
                    [this, found](OpType type, std::string error) {
                      if (op_.f == "update" && type == OpType::kOk)
                        outcome_.value = Value::List{value_in(found), op_.value};
                      end(type, std::move(error));
                    });
  }

  /// What a writer left on a minority is written back before it is shown, or the next read could miss it.
  void settle(const Content& found) {
    if (found.settled || !found.value) return show(found);
    resource_.write(*hold_, *found.value, found.version, [this, found](OpType type, std::string error) {
      if (type != OpType::kOk) return fail(std::move(error));
      show(found);
    });
  }

  void show(const Content& found) {
    if (op_.f == "cas") {
      outcome_.extra["seen"] = value_in(found);
      return fail("mismatch");
    }
    outcome_.value = value_in(found);
    end(OpType::kOk, "");
  }

  // --- The outcome

  void fail(std::string error) { end(OpType::kFail, std::move(error)); }

  void end(OpType type, std::string error) {
    outcome_.type = type;
    outcome_.error = std::move(error);
    if (options_.registers && hold_) {
      lock_->release(*std::exchange(hold_, std::nullopt),
                     [this](const Votes& /*votes*/) { output_.outcome = std::move(outcome_); });
    } else {
      output_.outcome = std::move(outcome_);
    }
  }

  const ClientOptions options_;
  Rounds rounds_;
  const std::unique_ptr<Lock> lock_;
  Resource resource_;
  std::optional<Hold> hold_;
  ClientOutput output_;  ///< of this step

  // The open operation.
  Op op_;
  MonotonicTime invoked_;
  ClientOutcome outcome_;
};

}  // namespace

std::unique_ptr<Client> make_client(ClientOptions options) {
  return std::make_unique<LockClient>(std::move(options));
}

}  // namespace ordeal::lock
