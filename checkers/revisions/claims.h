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

/// Accuses the reply that makes a claim which nothing explains.
void accuse_claim(const Bucket& bucket, const ChangeLog& log, const Claim& claim, FindingBuilder& builder);

}  // namespace ordeal::revisions
