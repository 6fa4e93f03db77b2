#include "controller/report/headline/named_kind.h"

#include <algorithm>
#include <array>

namespace ordeal::report {
namespace {

struct Row {
  std::string_view name;
  NamedKind what;
};

constexpr std::string_view kMissed = "a transaction missed a write that was over before it began";
constexpr std::string_view kOwnMissed =
    "a session did not see what it had written or read before, as if time had gone back";
constexpr std::string_view kUncommitted = "a transaction read what another had written and then taken back";

constexpr std::string_view kAnomaly = "serialization anomaly";
constexpr std::string_view kNoOrder = "transactions missed what each other did, so they fit into no order";

constexpr std::array kRows = {
    // Transactions: checkers/transactions, checkers/consistency.
    Row{"lost-update",
        {"lost update",
         "two transactions read the same value and both wrote over it, so one update is gone"}},
    Row{"G0", {"dirty write", "transactions wrote over each other before they were over"}},
    Row{"G1a", {"dirty read", kUncommitted}},
    Row{"AbortedRead", {"dirty read", kUncommitted}},
    Row{"G1b", {"dirty read", "a transaction read a value that its writer replaced before it was over"}},
    Row{"IntermediateRead",
        {"dirty read", "a transaction read a value that its writer replaced before it was over"}},
    Row{"dirty-update", {"dirty write", "a transaction built on what an aborted one had written"}},
    Row{"G1c", {"circular reads", "transactions read from each other in a cycle"}},
    Row{"G-single", {"read skew", "a transaction saw one part of what others did and missed an earlier one"}},
    Row{"G-single-realtime", {"stale read", kMissed}},
    Row{"G-single-process", {"stale read", kOwnMissed}},
    Row{"G2-item", {"write skew", "two transactions each read what the other one then changed"}},
    Row{"G-nonadjacent", {kAnomaly, kNoOrder}},
    Row{"non-repeatable-read",
        {"non-repeatable read", "a transaction read a key twice and found two values"}},
    Row{"long-fork", {"long fork", "two readers saw two writes in opposite orders"}},
    Row{"thin-air-read", {"thin-air read", "a value was read that nobody had written"}},
    Row{"ThinAirRead", {"thin-air read", "a value was read that nobody had written"}},
    Row{"future-read", {"future read", "a transaction read what it wrote itself only later"}},
    Row{"FutureRead", {"future read", "a transaction read what it wrote itself only later"}},
    Row{"internal", {"own write missed", "a transaction did not see what it had done itself"}},
    Row{"NotMyOwnWrite", {"own write missed", "a transaction did not see what it had done itself"}},
    Row{"NotMyLastWrite", {"own write missed", "a transaction did not see what it had done itself"}},
    Row{"duplicate-elements", {"duplicate write", "an element that was appended once is there twice"}},
    Row{"incompatible-order", {"diverged reads", "two readers saw the same writes in different orders"}},
    Row{"ReadNotYourWrite", {"own write missed", "a session did not see what it had written before"}},
    Row{"NonMonotonicRead", {"non-monotonic read", "a session saw a newer value and then an older one"}},
    // One object: checkers/simple. Their sentences name the elements.
    Row{"lost", {"lost write", ""}},
    Row{"lost-write", {"lost write", ""}},
    Row{"unseen", {"lost write", ""}},
    Row{"stale", {"stale read", ""}},
    Row{"duplicated", {"duplicate", ""}},
    Row{"duplicate", {"duplicate", ""}},
    Row{"unexpected", {"thin-air read", ""}},
    Row{"phantom", {"thin-air read", ""}},
    Row{"resurrected", {"deleted value back", ""}},
    Row{"diverged", {"diverged replicas", ""}},
    Row{"replicas", {"diverged replicas", ""}},
    Row{"digests-differ", {"diverged replicas", ""}},
    Row{"wrong-total", {"wrong total", ""}},
    Row{"wrong-balance", {"wrong balance", ""}},
    Row{"negative-balance", {"negative balance", ""}},
    Row{"inconsistent-offsets", {"diverged log", ""}},
    Row{"precommitted-read", {"dirty read", ""}},
    // Availability.
    Row{"recovery-too-long", {"no recovery", ""}},
    Row{"kind-not-recovered", {"partial recovery", ""}},
    Row{"node-not-recovered", {"partial recovery", ""}},
    Row{"gap-too-long", {"outage", ""}},
    Row{"too-few-ok", {"too many failures", ""}},
    Row{"crashed", {"crash", ""}},
    // The simulator, which looks into the nodes.
    Row{"leader-completeness", {"lost write", "a leader lacks writes that had been committed", true}},
    Row{"state-machine-safety", {"diverged replicas", "two nodes applied different commands", true}},
    Row{"log-matching", {"diverged replicas", "the logs of two nodes contradict each other", true}},
    Row{"election-safety", {"split brain", "there are two leaders in one term", true}},
    Row{"durability", {"lost write", "a node forgot what it had said to have on its disk", true}},
    Row{"quorum-durability",
        {"premature commit", "a write was committed that a majority does not have on disk", true}},
    Row{"liveness", {"no recovery", ""}},
};

const Row* find_row(std::string_view name) {
  const auto* const row = std::ranges::find(kRows, name, &Row::name);
  return row == kRows.end() ? nullptr : row;
}

}  // namespace

NamedKind named_kind(std::string_view name, std::size_t dependencies) {
  const Row* row = find_row(name);
  // "G1c-realtime" is a G1c that takes real time to see.
  if (row == nullptr) row = find_row(name.substr(0, name.rfind('-')));
  if (row == nullptr) return {};
  // Write skew is between two; a longer cycle has no name of its own.
  return row->name == "G2-item" && dependencies > 2 ? NamedKind{kAnomaly, kNoOrder} : row->what;
}

NamedSentence split_name(std::string_view why) {
  // The simulator's: "after event 23406, at 5.980s: n2 leads ...".
  if (why.starts_with("after event ")) return {"", std::string(why.substr(why.find(": ") + 2))};
  constexpr std::string_view kWeaker = "which is weaker: ";
  if (const std::size_t at = why.find(kWeaker); at != std::string_view::npos)
    why.remove_prefix(at + kWeaker.size());
  if (const std::size_t at = why.rfind(" ("); at != std::string_view::npos && why.ends_with(')')) {
    const std::string_view name = why.substr(at + 2, why.size() - at - 3);
    if (find_row(name) != nullptr) return {std::string(name), std::string(why.substr(0, at))};
  }
  const std::size_t colon = why.find(": ");
  if (colon == std::string_view::npos) return {"", std::string(why)};
  // "G1a (AbortedRead): ..."
  const std::string_view name = why.substr(0, std::min(colon, why.find(" (")));
  if (name.find(' ') != std::string_view::npos) return {"", std::string(why)};
  return {std::string(name), std::string(why.substr(colon + 2))};
}

}  // namespace ordeal::report
