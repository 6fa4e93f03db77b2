#include "node/host/duties/replies.h"

#include "node/host/duties/api_json.h"
#include "node/kv/answer_limit.h"
#include "node/kv/codec.h"

#include <fmt/format.h>

#include <utility>

namespace ordeal::host {

HttpFault refusal_fault(const Refused& refused, std::string leader_endpoint, bool redirect) {
  switch (refused.code) {
    case RefusalCode::kNotLeader:
      if (refused.leader == kNoNode) return {ApiError::kNoLeader, "no leader is known"};
      return {redirect && !leader_endpoint.empty() ? ApiError::kRedirect : ApiError::kNotLeader,
              node_name(refused.leader) + " is the leader", refused.leader, std::move(leader_endpoint)};
    case RefusalCode::kNoLeader:
      return {ApiError::kNoLeader, "no leader is known"};
    case RefusalCode::kOverloaded:
      return {ApiError::kOverloaded, "too much is in flight; try again later"};
    case RefusalCode::kLeadershipLost:
      return {ApiError::kLeadershipLost,
              "leadership was lost; whether the command takes effect is not known"};
    case RefusalCode::kTimeout:
      return {ApiError::kTimeout, "the leader did not answer in time"};
    case RefusalCode::kUnsupported:
      return {ApiError::kUnsupported, "this protocol cannot carry out such a command"};
    case RefusalCode::kBehind:
      return {ApiError::kBehind,
              "this node does not have yet what the token stands for; ask another, or later"};
    case RefusalCode::kAborted:
      return {ApiError::kAborted,
              "it conflicted with another transaction, or a node did not answer; try again"};
  }
  return {ApiError::kInternal, "a refusal of an unknown kind"};
}

HttpAnswer reply_answer(std::string_view bytes) {
  const auto reply = kv::decode_reply(bytes);
  if (!reply.ok()) return HttpFault{ApiError::kInternal, reply.error().message};
  switch (reply->code) {
    case kv::ReplyCode::kCommitted:
    case kv::ReplyCode::kAborted:
      if (!reply->results.empty()) return HttpContent{print_reply(*reply)};
      if (reply->code == kv::ReplyCode::kCommitted) {
        return HttpFault{
            ApiError::kInternal,
            fmt::format("the transaction committed, but its results exceed {} bytes and were left out",
                        kv::kAnswerSizeMax)};
      }
      return HttpFault{ApiError::kTooLarge,
                       fmt::format("the results would exceed {} bytes; read fewer values in one request",
                                   kv::kAnswerSizeMax)};
    case kv::ReplyCode::kSessionExpired:
      return HttpFault{ApiError::kSessionExpired, "the session was dropped: too many clients came after it"};
    case kv::ReplyCode::kSequenceTooOld:
      return HttpFault{ApiError::kSequenceTooOld, "a later command of this session was already applied"};
    case kv::ReplyCode::kInvalid:
      return HttpFault{ApiError::kBadRequest,
                       fmt::format("refused: a list would hold more than {} bytes", kv::kValueSizeMax)};
  }
  return HttpFault{ApiError::kInternal, "a reply of an unknown kind"};
}

}  // namespace ordeal::host
