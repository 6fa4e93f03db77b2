#pragma once
// Letters from the command to the containers of its Job, which it cannot reach in many clusters.
//
// A Job has one ConfigMap, with the last letter for each recipient. The command patches it, and each
// recipient watches it. Where the user's Role allows neither, each letter is a ConfigMap of its own, called
// RECIPIENT-NUMBER, and its recipient polls for it.

#include "controller/env/k8s/objects/manifests.h"

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>

namespace ordeal::env::k8s {

struct Letter {
  std::uint64_t number = 0;  ///< from 1; grows with each letter to one recipient
  std::string text;
};

/// With these a Job needs only one ConfigMap.
[[nodiscard]] Rights rights_for_one_mailbox();
/// Whether the namespace admits a ConfigMap. kResourceExhausted: its quota is full at the moment.
[[nodiscard]] Status try_mailbox(Api& api);
/// Call it before the Job starts. Returns the right that the Job's pods need to read their letters.
[[nodiscard]] Result<Right> create_mailbox(Api& api, const Owner& job);

/// The command's side. It continues the numbers of an earlier process.
class Outbox {
 public:
  /// `api` must outlive this.
  Outbox(Api& api, Owner job) : api_(api), job_(std::move(job)) {}

  /// Returns the letter's number. It may replace a letter that the recipient has not read yet.
  [[nodiscard]] Result<std::uint64_t> send(const std::string& recipient, const std::string& text);
  /// Drops the letter to a recipient that has ended, because every recipient receives all that are kept.
  void forget(const std::string& recipient);

 private:
  [[nodiscard]] Status open();
  [[nodiscard]] Status patch(const std::string& recipient, const Letter& letter);
  [[nodiscard]] Status post(const std::string& recipient, Letter& letter);

  Api& api_;
  Owner job_;
  std::optional<bool> shared_;                    ///< whether the Job has one ConfigMap; none: not known yet
  std::map<std::string, std::uint64_t> numbers_;  ///< of the last letter to each recipient
  std::set<std::string> forgotten_;               ///< since the last patch
};

/// A container's side.
class Inbox {
 public:
  /// `api` must outlive this.
  Inbox(Api& api, std::string job, std::string recipient)
      : api_(api), job_(std::move(job)), recipient_(std::move(recipient)) {}

  /// The next letter, if it has come. Waits for at most a twentieth of a second.
  [[nodiscard]] std::optional<Letter> take();

 private:
  enum class Way : std::uint8_t { kUnknown, kWatch, kPoll };
  [[nodiscard]] Question next_question() const;
  /// Of a ConfigMap, or of a watch's event.
  [[nodiscard]] std::optional<Letter> read(const std::string& text) const;

  Api& api_;
  std::string job_;
  std::string recipient_;
  Way way_ = Way::kUnknown;
  std::optional<Request> request_;
  std::uint64_t taken_ = 0;  ///< the number of the last letter
  Duration pause_;           ///< between two requests. It grows while nothing comes.
  MonotonicTime next_try_;
};

}  // namespace ordeal::env::k8s
