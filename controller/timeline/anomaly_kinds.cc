#include "controller/timeline/anomaly_kinds.h"

#include <algorithm>
#include <array>

namespace ordeal::report {
namespace {

struct Row {
  std::string_view name;
  NamedKind what;
};

constexpr std::string_view kMissed = "a transaction missed a write that had completed before it began";
constexpr std::string_view kOwnMissed = "a session missed a value that it had already written or read";
constexpr std::string_view kOwnWrite = "a transaction contradicted its own earlier read or write";

constexpr std::string_view kAnomaly = "serialization anomaly";
constexpr std::string_view kNoOrder =
    "transactions missed each other's writes, so no serial order explains them";
constexpr std::string_view kNoRealTimeOrder =
    "transactions missed each other's writes, so no serial order explains them and respects real time";
constexpr std::string_view kNoSessionOrder =
    "transactions missed each other's writes, so no serial order explains them and respects their sessions";

constexpr NamedKind kOwnWriteMissedKind = {"own write missed",
                                           "a transaction did not read its own earlier write"};
constexpr NamedKind kAgainstRealTime = {
    "real-time violation", "transactions took effect in another order than the one in which they ran"};
constexpr NamedKind kAgainstSession = {
    "session order violation",
    "transactions took effect in another order than the one in which a session ran them"};

constexpr std::array kRows = {
    // Transactions: checkers/transactions, checkers/consistency.
    Row{"lost-update",
        {"lost update",
         "a transaction read a key and then updated it, but missed another update in between"}},
    Row{"g0", {"dirty write", "transactions overwrote each other's uncommitted writes"}},
    Row{"g0-realtime", kAgainstRealTime},
    Row{"g0-process", kAgainstSession},
    Row{"g1a", {"dirty read", "a transaction read a value that an aborted transaction had written"}},
    Row{"g1b", {"dirty read", "a transaction read an intermediate value of another transaction"}},
    Row{"dirty-update",
        {"dirty write", "a transaction updated a value that an aborted transaction had written"}},
    Row{"g1c", {"circular reads", "transactions read from each other in a cycle"}},
    Row{"g1c-realtime", kAgainstRealTime},
    Row{"g1c-process", kAgainstSession},
    Row{"g-single",
        {"read skew", "a transaction missed a write, although it saw or overwrote one that was not earlier"}},
    Row{"g-single-realtime", {"stale read", kMissed}},
    Row{"g-single-process", {"stale read", kOwnMissed}},
    Row{"g2-item", {"write skew", "two transactions each read a value that the other one then changed"}},
    Row{"g2-item-realtime", {kAnomaly, kNoRealTimeOrder}},
    Row{"g2-item-process", {kAnomaly, kNoSessionOrder}},
    Row{"g2",
        {"predicate write skew",
         "a query missed the write of a transaction that in turn missed one of its writes"}},
    Row{"g2-realtime", {kAnomaly, kNoRealTimeOrder}},
    Row{"g2-process", {kAnomaly, kNoSessionOrder}},
    Row{"phantom-read",
        {"phantom read",
         "a transaction found a row in one read, but a query of the same transaction omitted it"}},
    Row{"index-mismatch",
        {"index mismatch", "an index and its table disagree about a row that nobody was writing"}},
    Row{"wrong-match", {"wrong query result", "a query returned a row that does not match its predicate"}},
    Row{"missing-row", {"wrong query result", "a read omitted a row that has always matched"}},
    Row{"duplicate-row", {"wrong query result", "a query returned a row twice"}},
    Row{"g-nonadjacent", {kAnomaly, kNoOrder}},
    Row{"g-nonadjacent-realtime", {kAnomaly, kNoRealTimeOrder}},
    Row{"g-nonadjacent-process", {kAnomaly, kNoSessionOrder}},
    Row{"non-repeatable-read",
        {"non-repeatable read", "a transaction read a key twice and found two values"}},
    Row{"fractured-read", {"fractured read", "a transaction saw only some of the writes of another"}},
    Row{"non-monotonic-view",
        {"non-monotonic view", "a transaction saw a write of another, and then missed one of its writes"}},
    Row{"long-fork", {"long fork", "two readers saw two writes in opposite orders"}},
    Row{"thin-air-read", {"thin-air read", "a read returned a value that no client had written"}},
    Row{"future-read", {"future read", "a transaction read a value before writing it"}},
    Row{"internal", {"internal inconsistency", kOwnWrite}},
    Row{"not-my-own-write", kOwnWriteMissedKind},
    Row{"not-my-last-write", {"own write missed", "a transaction read its own write after overwriting it"}},
    Row{"duplicate-elements", {"duplicate write", "an element that was appended once appears twice"}},
    Row{"incompatible-order",
        {"diverged reads", "reads of one list disagree about its elements or their order"}},
    Row{"read-not-your-write", {"own write missed", "a session did not see its own earlier write"}},
    Row{"non-monotonic-read", {"non-monotonic read", "a session saw a newer value and then an older one"}},
    // One object: checkers/simple. Their sentences name the elements.
    Row{"lost", {"lost write", ""}},
    Row{"lost-write", {"lost write", ""}},
    Row{"unseen", {"lost write", ""}},
    Row{"stale", {"stale read", ""}},
    Row{"duplicated", {"duplicate", ""}},
    Row{"duplicate", {"duplicate", ""}},
    Row{"half-done", {"half-done write", ""}},
    Row{"wrong-value", {"wrong value", ""}},
    Row{"leftover", {"leftover row", ""}},
    Row{"broken-invariant", {"broken invariant", ""}},
    Row{"unexpected", {"thin-air read", ""}},
    Row{"phantom", {"thin-air read", ""}},
    Row{"resurrected", {"deleted value back", ""}},
    Row{"diverged", {"diverged replicas", ""}},
    Row{"replicas", {"diverged replicas", ""}},
    Row{"digests-differ", {"diverged replicas", ""}},
    Row{"wrong-total", {"wrong total", ""}},
    Row{"wrong-balance", {"wrong balance", ""}},
    Row{"split-transfer", {"split transfer", ""}},
    Row{"negative-balance", {"negative balance", ""}},
    Row{"inconsistent-offsets", {"diverged log", ""}},
    Row{"precommitted-read", {"dirty read", ""}},
    // Revisions, watches and leases: checkers/revisions.
    Row{"revision-regressed", {"revision went back", ""}},
    Row{"revision-reused", {"reused revision", ""}},
    Row{"wrong-reply", {"wrong reply", ""}},
    Row{"false-compaction", {"false compaction", ""}},
    Row{"watch-gap", {"dropped watch event", ""}},
    Row{"watch-split", {"dropped watch event", ""}},
    Row{"watch-progress", {"early progress notice", ""}},
    Row{"watch-stalled", {"stalled watch", ""}},
    Row{"watch-disorder", {"watch out of order", ""}},
    Row{"watch-stray", {"stray watch event", ""}},
    Row{"expired-early", {"lease ended early", ""}},
    Row{"expired-late", {"lease did not end", ""}},
    Row{"lease-revived", {"ended lease back", ""}},
    // Availability.
    Row{"recovery-too-long", {"no recovery", ""}},
    Row{"share-not-recovered", {"partial recovery", ""}},
    Row{"too-few-served", {"outage", ""}},
    Row{"latency-too-high", {"high latency", ""}},
    Row{"metric-out-of-range", {"metric out of range", ""}},
    Row{"kind-not-recovered", {"partial recovery", ""}},
    Row{"node-not-recovered", {"partial recovery", ""}},
    Row{"lock-not-recovered", {"partial recovery", ""}},
    Row{"setup-not-recovered", {"partial recovery", ""}},
    Row{"read-not-recovered", {"partial recovery", ""}},
    Row{"work-not-recovered", {"stalled work", ""}},
    Row{"test-not-recovered", {"failed test", ""}},
    Row{"gap-too-long", {"outage", ""}},
    Row{"too-few-ok", {"too many failures", ""}},
    Row{"crashed", {"crash", ""}},
    Row{"broken-assertion", {"broken assertion", ""}},
    Row{"requests-dropped", {"dropped requests", ""}},
    Row{"service-dead", {"dead Service", ""}},
    Row{"eviction-blocked", {"blocked eviction", ""}},
    Row{"change-stuck", {"stuck change", ""}},
    Row{"release-rejected", {"rejected release", ""}},
    Row{"forbidden-line", {"forbidden log line", ""}},
    // The simulator, which looks into the nodes.
    Row{"leader-completeness", {"lost write", "a leader is missing committed writes", true}},
    Row{"state-machine-safety", {"diverged replicas", "two nodes applied different commands", true}},
    Row{"log-matching", {"diverged replicas", "the logs of two nodes contradict each other", true}},
    Row{"election-safety", {"split brain", "there are two leaders in one term", true}},
    Row{"durability", {"lost write", "a node lost data that it had reported as durable", true}},
    Row{"quorum-durability",
        {"premature commit", "a write was committed before a majority had it on disk", true}},
    Row{"liveness", {"no recovery", ""}},
};

const Row* find_row(std::string_view name) {
  const auto* const row = std::ranges::find(kRows, name, &Row::name);
  return row == kRows.end() ? nullptr : row;
}

}  // namespace

NamedKind named_kind(std::string_view name, std::size_t dependencies) {
  const Row* row = find_row(name);
  if (row == nullptr) return {};
  if (dependencies <= 2) return row->what;
  // These tales are of two transactions. A longer cycle shows less.
  if (name == "g2-item" || name == "g2") return {kAnomaly, kNoOrder};
  if (name == "g-single-realtime")
    return {row->what.kind, "a transaction missed a write that real-time order puts before it"};
  if (name == "g-single-process")
    return {row->what.kind, "a transaction missed a write that the order of a session puts before it"};
  return row->what;
}

std::string_view symptom_of(std::string_view code) {
  const std::string_view kind = named_kind(code).kind;
  return kind.empty() ? code : kind;
}

}  // namespace ordeal::report
