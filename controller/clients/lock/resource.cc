#include "controller/clients/lock/resource.h"

#include <fmt/format.h>

#include <algorithm>
#include <limits>
#include <utility>

namespace ordeal::lock {
namespace {

Result<Content> newest_of(const Votes& votes) {
  Content newest;
  std::optional<Bytes> stored;
  for (const Vote& vote : votes.all) {
    if (!vote.yes() || !vote.value) continue;
    const std::size_t colon = vote.value->find(':');
    const auto version = kv::read_number(std::string_view(*vote.value).substr(0, colon));
    if (colon == Bytes::npos || !version || *version == std::numeric_limits<std::int64_t>::max())
      return Error{ErrorCode::kCorruption, node_name(vote.node) + " answered what no lock client wrote"};
    // Without fencing two writers may pick the same version; all readers must then prefer the same one.
    if (*version < newest.version || (*version == newest.version && vote.value <= stored)) continue;
    newest = {vote.value->substr(colon + 1), *version};
    stored = vote.value;
  }
  const auto copies =
      std::ranges::count_if(votes.all, [&](const Vote& vote) { return vote.yes() && vote.value == stored; });
  newest.settled = static_cast<std::size_t>(copies) >= votes.quorum;
  return newest;
}

}  // namespace

void Resource::read(const Bytes& key, std::int64_t token, Read next) {
  rounds_.ask({.verb = Verb::kRead, .key = key, .token = token},
              [this, next = std::move(next)](const Votes& votes) {
                if (votes.won()) return next(newest_of(votes));
                for (const Vote& vote : votes.all) {
                  if (vote.kind == Vote::Kind::kNo) lock_.outbid(vote.number());
                }
                next(not_held(votes.why_lost("fenced")));
              });
}

void Resource::write(const Hold& hold, const Bytes& value, std::int64_t version, Written next) {
  // The best that a client can do, and not enough: it may stall right after this line.
  if (hold.valid_until <= rounds_.now()) return next(OpType::kFail, "expired");
  Request request{Verb::kWrite, hold.key, fmt::format("{}:{}", hold.token > 0 ? hold.token : version, value),
                  hold.token};
  if (options_.planted("L9")) request.token = 0;  // PLANT L9: the read's check is taken to be enough.
  rounds_.reach(HolderStage::kWriting,
                [this, request = std::move(request), next = std::move(next)] { send_write(request, next); });
}

void Resource::send_write(Request request, Written next) {
  rounds_.ask(std::move(request), [next = std::move(next)](const Votes& votes) {
    if (votes.won()) return next(OpType::kOk, "");
    // One copy is enough for a later read to find it.
    const bool nowhere = votes.count(Vote::Kind::kYes) + votes.count(Vote::Kind::kUnknown) == 0;
    next(nowhere ? OpType::kFail : OpType::kInfo, votes.why_lost("fenced"));
  });
}

}  // namespace ordeal::lock
