#pragma once
// What the processes of a run with several copies tell each other: which copies play, who has claimed which
// rounds, and their verdicts. It is a log in shared memory. Each process appends events and applies those of
// all in their order, so all agree without a lock that a killed process could keep.

#include "controller/plan/round_claims.h"
#include "controller/verdict/copies.h"
#include "os/fd.h"

#include <functional>

namespace ordeal::campaign {

/// Made before the first fork. The first copy has begun from the start.
class CopyBoard final : public RoundClaims {
 public:
  CopyBoard();
  /// False: the kernel refused the memory or the descriptor.
  [[nodiscard]] bool open() const { return file_.open(); }

  // For the parent.

  /// Returns the number of a further copy, which the next child will be. None: it comes too late.
  [[nodiscard]] std::optional<std::uint32_t> begin_copy();
  /// Returns false if the copy has claimed rounds or has its verdict. Otherwise it no longer counts.
  [[nodiscard]] bool dismiss(std::uint32_t copy);
  /// The copy's process has ended. That changes nothing if it has told its verdict.
  void lose(std::uint32_t copy, const std::string& why);
  /// The verdicts that count, as far as they are known.
  [[nodiscard]] const verdict::CopyRecords& records();

  // For a copy.

  void claim(const std::vector<std::string>& groups, const Dependencies& connections) override;
  [[nodiscard]] const RoundShares& shares() override;
  void tell(const report::VerdictRecord& record);
  /// Whether each copy that has begun has told its verdict, or is gone.
  [[nodiscard]] bool is_complete();
  /// Tells this copy's verdict, waits for the others, and returns what verdict::verdict_of_copy makes of
  /// them.
  [[nodiscard]] report::VerdictRecord meet(report::VerdictRecord own,
                                           const std::function<void()>& keep_alive);

 private:
  enum class EventKind : std::uint8_t { kBegin, kClaim, kCallers, kDismiss, kLose, kTell };
  enum class CopyState : std::uint8_t { kStarting, kPlaying, kOver, kDismissed };

  void post(EventKind kind, std::uint32_t copy, const std::vector<std::string>& texts = {});
  void read();
  void apply(std::string_view event);
  void apply_claim(std::uint32_t copy, const std::vector<std::string>& groups);
  [[nodiscard]] std::uint32_t count_unfinished() const;

  os::Fd file_;
  std::int64_t offset_ = 0;  ///< of the first event that this process has not applied
  std::vector<CopyState> states_ = {CopyState::kStarting};  ///< The first copy has the index 0.
  RoundShares shares_;
  verdict::CopyRecords records_;
};

}  // namespace ordeal::campaign
