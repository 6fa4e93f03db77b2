#pragma once
// What a reply says about single keys. A read says which change of each key is the latest. A delete says
// whether its key existed, and a transaction says whether its conditions held.

#include "checkers/revisions/change_log.h"

namespace ordeal::revisions {

enum class ClaimKind : std::uint8_t { kIs, kIsNot };

/// At the revision `at`, the key has the value that was put at `revision`, or not. 0 stands for no value.
struct Claim {
  Revision at = 0;
  Revision revision = 0;
  KeyId key = 0;
  CallId by = kNoCall;
  ClaimKind kind = ClaimKind::kIs;

  /// `put_at`: the revision of the key's value, or 0.
  [[nodiscard]] bool holds(Revision put_at) const { return (put_at == revision) == (kind == ClaimKind::kIs); }
};

/// The revision of the value that a key has after this change, or 0.
[[nodiscard]] inline Revision put_revision(const Change* latest) {
  return latest == nullptr || latest->entry.is_delete() ? 0 : latest->entry.revision;
}

/// Adds what follows if the call's conditions held, or did not, in the state at this revision.
void add_condition_claims(const Bucket& bucket, CallId id, bool held, Revision at,
                          std::vector<Claim>& claims);

/// Adds the claims of a call's reply. Returns what is wrong with it in any state, or nothing.
[[nodiscard]] std::string add_claims(const Bucket& bucket, const ChangeLog& log, CallId id,
                                     std::vector<Claim>& claims);

/// The first delete of the key from this put up to the revision `until` that was answered with a count of 0.
/// kNoCall: there is none, or `put` is null or a delete.
[[nodiscard]] CallId find_miscounted_delete(const Bucket& bucket, const Change* put, Revision until);
/// What that delete did, for a witness.
[[nodiscard]] std::string miscount_text(const Bucket& bucket, CallId id, KeyId key);

/// Adds the replies that keep an unknown write from explaining the last step, which stays last. One of them
/// may be the wrong one. Requires: there is a step.
void add_obstacles(const Bucket& bucket, std::span<const Claim> obstacles, std::vector<WitnessStep>& steps);

/// Accuses the reply that makes a claim which nothing explains.
void accuse_claim(const Bucket& bucket, const ChangeLog& log, const Claim& claim,
                  std::span<const Claim> obstacles, FindingBuilder& builder);

}  // namespace ordeal::revisions
