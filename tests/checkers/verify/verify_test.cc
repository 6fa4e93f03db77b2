// Certificates of the checkers are accepted, and whatever claims something wrong is refused.

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <algorithm>

#include "checkers/formats/certificate.h"
#include "checkers/formats/jsonl.h"
#include "checkers/linearizability/linearizable.h"
#include "checkers/minimise.h"
#include "tests/checkers/fuzz_range.h"
#include "tests/checkers/history_builder.h"
#include "tests/checkers/linearizability/brute_force.h"
#include "tests/checkers/linearizability/object_kinds.h"
#include "tests/checkers/linearizability/random_history.h"
#include "tests/checkers/verify/verify_text.h"

namespace ordeal::testing {
namespace {

using ::testing::HasSubstr;

constexpr std::uint64_t kVerifySeed = 20261129;

/// A history with one key and its checker.
struct Case {
  std::string model;
  History history;
  std::unique_ptr<Checker> checker;
};

std::string certificate(const Case& c, const KeyProof& proof) {
  return print_certificate(c.model, c.history.size(), std::span(&proof, 1));
}

KeyProof prove(const Case& c) {
  const HistoryTable table(c.history);
  const auto& keyed = dynamic_cast<const KeyedChecker&>(*c.checker);
  return *keyed.prove_key(table, split_by_key(table).at(0), {});
}

/// The same with nil for a value, wherever it was.
void write_nil_for(const Value& gone, History& history) {
  const auto replace = [&](Value& value) {
    if (value == gone) value = Value();
  };
  for (Op& op : history) {
    replace(op.value);
    if (const Value::List* pair = op.value.as_list()) {
      Value::List replaced = *pair;
      std::ranges::for_each(replaced, replace);
      op.value = std::move(replaced);
    }
    for (auto& [name, value] : op.extra) replace(value);
  }
}

Case random_case(std::uint64_t seed, std::uint64_t i) {
  Rng rng = Rng(seed).split("case", i);
  const std::vector<Kind>& kinds = object_kinds();
  const std::uint64_t number = rng.below(kinds.size() + 4);
  if (number < kinds.size()) {
    const Kind& kind = kinds[number];
    return {kind.name, random_object_history(rng, kind), make_linearizable_checker(kind.factory)};
  }
  const bool knossos = rng.chance(1, 3);
  const RegisterSemantics semantics{.initial = {},
                                    .failed_cas = knossos ? FailedCas::kNothing : FailedCas::kFact,
                                    .nil_read = knossos ? NilRead::kNothing : NilRead::kAbsent,
                                    .kind = {}};
  const RandomShape shape{.processes = 4,
                          .operations = static_cast<std::uint32_t>(rng.between(2, 10)),
                          .values = rng.chance(1, 2) ? 0U : 3U,
                          .unknown_of_16 = 3,
                          .lies_of_16 = rng.pick(std::vector<std::uint32_t>{0, 1, 4}),
                          .failed_cas_sees = rng.chance(1, 2)};
  History history = random_history(rng, shape);
  if (rng.chance(1, 3)) write_nil_for(1, history);
  return {knossos ? "cas-register" : "register", std::move(history),
          make_linearizable_register_checker(semantics)};
}

TEST(Verify, AcceptsWhatTheCheckersProve) {
  const FuzzRange range = fuzz_range(kVerifySeed, 10'000);
  std::uint64_t invalid = 0;
  for (std::uint64_t i = 0; i < range.histories; ++i) {
    const Case c = random_case(range.seed, i);
    const KeyProof proof = prove(c);
    ASSERT_NE(proof.verdict, Verdict::kUnknown);
    if (proof.verdict == Verdict::kInvalid) ++invalid;
    const std::string history = print_jsonl(c.history);
    const Outcome outcome = verify_text(history, certificate(c, proof));
    ASSERT_EQ(outcome.code, 0) << "seed " << range.seed << ", history " << i << ", model " << c.model << ": "
                               << outcome.text << certificate(c, proof) << history;
    ASSERT_THAT(outcome.text,
                HasSubstr(proof.verdict == Verdict::kValid ? "accepted: valid" : "accepted: invalid"));
  }
  EXPECT_GT(invalid, range.histories / 10);
  EXPECT_LT(invalid, range.histories * 4 / 5);
}

TEST(Verify, MinimisedHistoriesAreStillInvalid) {
  const FuzzRange range = fuzz_range(kVerifySeed + 2, 10'000);
  std::uint64_t smaller = 0;
  for (std::uint64_t i = 0; i < range.histories; ++i) {
    const Case c = random_case(range.seed, i);
    const KeyProof proof = prove(c);
    const History small = minimise(c.history, std::span(&proof, 1));
    ASSERT_EQ(small.empty(), proof.verdict != Verdict::kInvalid);
    if (small.empty()) continue;
    ASSERT_TRUE(check_well_formed(small).ok());
    ASSERT_EQ(c.checker->check(small, {}).verdict, Verdict::kInvalid)
        << "seed " << range.seed << ", history " << i << ", model " << c.model << '\n'
        << print_jsonl(c.history) << certificate(c, proof) << print_jsonl(small);
    smaller += small.size() < c.history.size() ? 1 : 0;
  }
  EXPECT_GT(smaller, range.histories / 20);
}

TEST(Verify, MinimisedHistoriesOfSeveralKeysAreWellFormed) {
  HistoryBuilder history;
  history.write(0, 1);
  const std::size_t open = history.invoke(1, "write", 2);
  history.read(2, 9);  // nobody wrote it: the key is invalid here
  history.ok(1);
  history.key("y");
  history.read(1, 9);
  const HistoryTable table(history.history());
  const auto checker = make_linearizable_register_checker();
  std::vector<KeyProof> proofs;
  for (const KeySlice& slice : split_by_key(table))
    proofs.push_back(*dynamic_cast<const KeyedChecker&>(*checker).prove_key(table, slice, {}));
  proofs.at(0).parts.push_back({.invoke = static_cast<std::uint32_t>(open), .write_only = false});
  const History small = minimise(table, proofs);
  EXPECT_TRUE(check_well_formed(small).ok()) << print_jsonl(small);
  EXPECT_EQ(checker->check(small, {}).verdict, Verdict::kInvalid);
}

/// Positions of invocations, without some, in any order.
std::vector<std::uint32_t> some_invocations(Rng& rng, const History& history, std::uint64_t left_out_of_8) {
  std::vector<std::uint32_t> out;
  for (const Operation& operation : pair_operations(history)) {
    if (rng.below(8) >= left_out_of_8) out.push_back(static_cast<std::uint32_t>(operation.invoke));
  }
  for (std::size_t i = out.size(); i > 1; --i) std::swap(out[i - 1], out[rng.below(i)]);
  return out;
}

/// Of a valid history the claim that it is invalid, and the other way round, with anything to show for it.
KeyProof lie_about(Rng& rng, const History& history, Verdict truth) {
  KeyProof lie;
  lie.key = "x";
  lie.verdict = truth == Verdict::kValid ? Verdict::kInvalid : Verdict::kValid;
  if (lie.verdict == Verdict::kValid) {
    lie.order = some_invocations(rng, history, rng.below(2));
    if (rng.chance(1, 2)) std::sort(lie.order.begin(), lie.order.end());
    return lie;
  }
  for (const std::uint32_t invoke : some_invocations(rng, history, rng.below(6)))
    lie.parts.push_back({.invoke = invoke, .write_only = rng.chance(1, 6)});
  lie.until = static_cast<std::uint32_t>(rng.chance(1, 2) ? history.size() : rng.below(history.size()));
  if (rng.chance(1, 3)) lie.from = static_cast<std::uint32_t>(rng.below(history.size()));
  return lie;
}

TEST(Verify, RefusesWhateverIsClaimedWrongly) {
  const FuzzRange range = fuzz_range(kVerifySeed + 1, 20'000);
  for (std::uint64_t i = 0; i < range.histories; ++i) {
    const Case c = random_case(range.seed, i);
    Rng rng = Rng(range.seed).split("lie", i);
    const KeyProof lie = lie_about(rng, c.history, prove(c).verdict);
    const std::string history = print_jsonl(c.history);
    ASSERT_EQ(verify_text(history, certificate(c, lie)).code, 1)
        << "seed " << range.seed << ", history " << i << ", model " << c.model << '\n'
        << certificate(c, lie) << history;
  }
}

TEST(Verify, RefusesAnOrderThatIsNearlyRight) {
  HistoryBuilder history;
  const auto first = static_cast<std::uint32_t>(history.write(0, 1));
  const auto second = static_cast<std::uint32_t>(history.write(0, 2));
  const auto read = static_cast<std::uint32_t>(history.invoke(1, "read", {}));
  const auto late = static_cast<std::uint32_t>(history.write(0, 3));
  history.ok(1, 2);
  const Case c{"register", history.history(), make_linearizable_register_checker()};
  const std::string text = print_jsonl(c.history);
  const auto outcome = [&](std::vector<std::uint32_t> order) {
    KeyProof proof;
    proof.key = "x";
    proof.verdict = Verdict::kValid;
    proof.order = std::move(order);
    return verify_text(text, certificate(c, proof));
  };
  EXPECT_EQ(outcome({first, second, read, late}).code, 0);
  EXPECT_THAT(outcome({first, second, read}).text, HasSubstr("operation 5 is missing"));
  EXPECT_THAT(outcome({first, first, second, read}).text, HasSubstr("operation 0 appears too often"));
  EXPECT_THAT(outcome({second, first, read}).text,
              HasSubstr("operation 2 comes before operation 0, which completed before it began"));
  EXPECT_THAT(outcome({first, second, late, read}).text,
              HasSubstr("operation 4 is not legal at this position: the state is 3"));
  EXPECT_THAT(outcome({first, second, read, 1}).text, HasSubstr("1 is not an operation of this key"));
}

std::string lines(const std::vector<std::string>& events) {
  std::string out;
  for (const std::string& event : events) out += event + "\n";
  return out;
}

// As for the checkers: what was cut off does not count, all else does.
TEST(Verify, ReadsALastLineWithoutNewlineIfItIsWhole) {
  const std::string invoke = R"({"process":0,"type":"invoke","f":"write","key":"x","value":1})";
  const auto code = [](const std::string& history, int events) {
    return verify_text(history, R"({"certificate":1,"model":"register","events":)" + std::to_string(events) +
                                    "}\n"
                                    R"({"key":"x","verdict":"valid","order":[0]})"
                                    "\n")
        .code;
  };
  EXPECT_EQ(code(invoke, 1), 0);
  EXPECT_EQ(code(invoke + "\n" + invoke.substr(0, 30), 1), 0);
  EXPECT_EQ(code(invoke, 0), 1);
  EXPECT_EQ(code("\n" + invoke + "\n\n \r\n", 1), 0) << "blank lines are no events";
}

TEST(Verify, AFenceMayBeAMemberOfTheAnswer) {
  const std::string certificate = R"({"certificate":1,"model":"fenced-mutex","events":6,"keys":1})"
                                  "\n"
                                  R"({"key":null,"verdict":"valid","order":[0,2,4]})"
                                  "\n";
  const auto code = [&](const std::string& first, const std::string& second) {
    const auto event = [](const std::string& process, const std::string& type, const std::string& rest) {
      return R"({"process":)" + process + R"(,"type":")" + type + R"(","f":)" + rest + "}";
    };
    const std::string acquire = R"("acquire","value":)";
    const std::string release = R"("release","value":null)";
    return verify_text(lines({event("0", "invoke", acquire + "null"), event("0", "ok", acquire + first),
                              event("0", "invoke", release), event("0", "ok", release),
                              event("1", "invoke", acquire + "null"), event("1", "ok", acquire + second)}),
                       certificate)
        .code;
  };
  for (const std::string first : {R"({"fence":17})", R"({":client":"a",":fence":17})", "17"}) {
    EXPECT_EQ(code(first, "18"), 0) << first;
    EXPECT_EQ(code(first, "16"), 1) << first;
  }
}

// What a reader of the verifier once found.
TEST(Verify, RefusesWhatOnceWentThrough) {
  const auto verdict = [](const std::string& model, const std::vector<std::string>& events,
                          const std::string& claims) {
    const std::string head =
        R"({"certificate":1,"model":")" + model + R"(","events":)" + std::to_string(events.size()) + "}\n";
    return verify_text(lines(events), head + claims).code;
  };
  // An add to a set of booleans says nothing by its answer, so it may not be left out.
  EXPECT_EQ(verdict("linearizable-set",
                    {R"({"process":0,"type":"invoke","f":"add","key":"x","value":false})",
                     R"({"process":0,"type":"ok","f":"add","key":"x","value":false})",
                     R"({"process":0,"type":"invoke","f":"contains","key":"x","value":false})",
                     R"({"process":0,"type":"ok","f":"contains","key":"x","value":true})"},
                    R"({"key":"x","verdict":"invalid","until":3,"operations":[2],"writes":[]})"
                    "\n"),
            1);
  // What failed does not say that there are lists.
  EXPECT_EQ(verdict("append",
                    {R"({"process":0,"type":"invoke","f":"append","key":"x","value":"a"})",
                     R"({"process":0,"type":"ok","f":"append","key":"x","value":"a"})",
                     R"({"process":0,"type":"invoke","f":"read","key":"x","value":null})",
                     R"({"process":0,"type":"ok","f":"read","key":"x","value":"a"})",
                     R"({"process":0,"type":"invoke","f":"append","key":"x","value":5})",
                     R"({"process":0,"type":"fail","f":"append","key":"x","value":5})"},
                    R"({"key":"x","verdict":"invalid","until":3,"operations":[0,2],"writes":[]})"
                    "\n"),
            1);
  // There is no other word for a verdict, and what was done without a key may concern any.
  const std::vector<std::string> without_key = {
      R"({"process":0,"type":"invoke","f":"read","key":null,"value":null})",
      R"({"process":0,"type":"ok","f":"read","key":null,"value":null})",
      R"({"process":1,"type":"invoke","f":"read","key":"x","value":null})",
      R"({"process":1,"type":"ok","f":"read","key":"x","value":9})"};
  const std::string invalid = R"({"key":"x","verdict":"invalid","until":3,"operations":[2],"writes":[]})"
                              "\n";
  EXPECT_EQ(verdict("register", without_key,
                    R"({"key":null,"verdict":"valid","order":[0]})"
                    "\n" +
                        invalid),
            0);
  EXPECT_EQ(verdict("register", without_key,
                    R"({"key":null,"verdict":"unknown"})"
                    "\n" +
                        invalid),
            2);
  EXPECT_EQ(verdict("register", without_key,
                    R"({"key":null,"verdict":"foo"})"
                    "\n" +
                        invalid),
            1);
  // Nobody can tell a dequeue of nil from a dequeue of nothing.
  EXPECT_EQ(verdict("fifo-queue",
                    {R"({"process":0,"type":"invoke","f":"enqueue","key":"x","value":null})",
                     R"({"process":0,"type":"ok","f":"enqueue","key":"x","value":null})"},
                    R"({"key":"x","verdict":"valid","order":[0]})"
                    "\n"),
            1);
  // Who never heard of an outcome does nothing more.
  const std::string write = R"({"process":0,"type":"invoke","f":"write","key":"x","value":1})";
  EXPECT_EQ(verdict("register",
                    {write, R"({"process":0,"type":"info","f":"write","key":"x","value":1})", write}, ""),
            3);
  // Every line counts, and what is no line of a history is not skipped.
  for (const char* line : {R"({"process":"p1","type":"invoke","f":"read","key":"x","value":null})",
                           R"({"type":"invoke","f":"read","key":"x","value":null})",
                           R"({"process":0,"type":"okay","f":"read","key":"x","value":null})"})
    EXPECT_EQ(verdict("register", {line}, ""), 3) << line;
}

// EDN has sets, and `ordeal convert` keeps them.
TEST(Verify, ReadsASetAsItReadsAList) {
  for (const std::string all : {"[1]", R"({"#set":[1]})"}) {
    const std::string history = lines({R"({"process":0,"type":"invoke","f":"add","value":1})",
                                       R"({"process":0,"type":"ok","f":"add","value":1})",
                                       R"({"process":0,"type":"invoke","f":"read","value":null})",
                                       R"({"process":0,"type":"ok","f":"read","value":)" + all + "}"});
    const Outcome outcome =
        verify_text(history, lines({R"({"certificate":1,"model":"linearizable-set","events":4})",
                                    R"({"key":null,"verdict":"valid","order":[0,2]})"}));
    EXPECT_EQ(outcome.code, 0) << all << ": " << outcome.text;
  }
}

/// Events of one process, each a type and what follows it.
struct Claimed {
  std::string what;
  std::string model;
  std::vector<std::string> events;
  std::string claim;
  int code = 1;
};

const std::string kValid = R"("verdict":"valid","order":)";
const std::string kInvalid = R"("verdict":"invalid","writes":[],"until":)";

std::vector<Claimed> lies_about_texts() {
  const std::vector<std::string> texts = {
      R"("invoke","f":"append","key":"x","value":"a\u0000b")",
      R"("ok","f":"append","key":"x","value":"a\u0000b")", R"("invoke","f":"append","key":"x","value":"c")",
      R"("ok","f":"append","key":"x","value":"c")", R"("invoke","f":"read","key":"x","value":null)"};
  std::vector<std::string> cut = texts;
  cut.emplace_back(R"("ok","f":"read","key":"x","value":"ac")");
  std::vector<std::string> whole = texts;
  whole.emplace_back(R"("ok","f":"read","key":"x","value":"a\u0000bc")");
  return {
      {"texts have zeros in them", "append", cut, R"("key":"x",)" + kValid + "[0,2,4]"},
      {"and are whole", "append", whole, R"("key":"x",)" + kInvalid + R"(5,"operations":[0,2,4])"},
  };
}

TEST(Verify, RefusesWhatTheModelDoesNotSay) {
  std::vector<Claimed> lies = {
      {"it met what it expected",
       "serializable",
       {R"("invoke","f":"write","key":"x","value":true)", R"("ok","f":"write","key":"x","value":true)",
        R"("invoke","f":"cas","key":"x","value":[5,6])",
        R"("fail","f":"cas","key":"x","value":[5,6],"error":"mismatch","seen":5)"},
       R"("key":null,)" + kValid + "[0,2]"},
      {"a transaction failed, whatever it is called",
       "strict-serializable",
       {R"("invoke","f":"cas","key":null,"value":[["w","x",1]])",
        R"("fail","f":"cas","key":null,"value":[["w","x",1]])",
        R"("invoke","f":"txn","key":null,"value":[["r","x",null]])",
        R"("ok","f":"txn","key":null,"value":[["r","x",1]])"},
       R"("key":null,)" + kValid + "[0,2]"},
      {"there is no such number above zero",
       "linearizable-counter",
       {R"("invoke","f":"decrement","key":"x","value":-9223372036854775808)",
        R"("ok","f":"decrement","key":"x","value":-9223372036854775808)",
        R"("invoke","f":"read","key":"x","value":null)",
        R"("ok","f":"read","key":"x","value":-9223372036854775808)"},
       R"("key":"x",)" + kValid + "[0,2]"},
      {"no fence is higher than the last",
       "fenced-mutex",
       {R"("invoke","f":"acquire","key":"x","value":null)",
        R"("ok","f":"acquire","key":"x","value":9223372036854775807)",
        R"("invoke","f":"release","key":"x","value":null)", R"("ok","f":"release","key":"x","value":null)",
        R"("invoke","f":"acquire","key":"x","value":null)", R"("ok","f":"acquire","key":"x","value":null)"},
       R"("key":"x",)" + kValid + "[0,2,4]"},
      {"bytes are a text, too",
       "append",
       {R"("invoke","f":"append","key":"x","value":"a")", R"("ok","f":"append","key":"x","value":"a")",
        R"("invoke","f":"read","key":"x","value":null)", R"("ok","f":"read","key":"x","value":"a")",
        R"("invoke","f":"append","key":"x","value":{"base64":"/w=="})",
        R"("ok","f":"append","key":"x","value":{"base64":"/w=="})"},
       R"("key":"x",)" + kInvalid + R"(3,"operations":[0,2])",
       1},
      {"an outcome that nobody knew is not known later",
       "register",
       {R"("invoke","f":"write","key":"x","value":1)", R"("info","f":"write","key":"x","value":1)",
        R"("ok","f":"write","key":"x","value":1)"},
       R"("key":"x",)" + kValid + "[0]",
       3},
      {"nothing is claimed of what the model does not have",
       "fifo-queue",
       {R"("invoke","f":"enqueue","key":"x","value":null)", R"("ok","f":"enqueue","key":"x","value":null)"},
       R"("key":"x","verdict":"unknown")",
       2},
      {"nothing is claimed of nothing", "register", {}, "", 2},
  };
  for (Claimed& lie : lies_about_texts()) lies.push_back(std::move(lie));
  for (const Claimed& lie : lies) {
    std::vector<std::string> events;
    for (const std::string& event : lie.events) events.push_back(R"({"process":0,"type":)" + event + "}");
    const std::string head = R"({"certificate":1,"model":")" + lie.model + R"(","events":)" +
                             std::to_string(events.size()) + "}\n{" + lie.claim + "}\n";
    const Outcome outcome = verify_text(lines(events), head);
    EXPECT_EQ(outcome.code, lie.code) << lie.what << ": " << outcome.text;
  }
}

TEST(Verify, SaysWhatIsTooLargeToTry) {
  std::vector<std::string> events;
  std::string operations;
  for (int i = 0; i < 4001; ++i) {
    const std::string rest = R"("f":"append","key":"x","value":)" + std::to_string(i) + "}";
    events.push_back(R"({"process":0,"type":"invoke",)" + rest);
    events.push_back(R"({"process":0,"type":"ok",)" + rest);
    operations += (i == 0 ? "" : ",") + std::to_string(2 * i);
  }
  const Outcome outcome =
      verify_text(lines(events), R"({"certificate":1,"model":"append","events":8002})"
                                 "\n"
                                 R"({"key":"x","verdict":"invalid","writes":[],"until":8001,"operations":[)" +
                                     operations + "]}\n");
  EXPECT_EQ(outcome.code, 2);
  EXPECT_THAT(outcome.text, HasSubstr("not decided: the counterexample is too large to try all its orders"));
}

// Twenty clients at a time that add to a counter: nobody can try all subsets of them.
TEST(Verify, SaysWhatHasTooManyOrders) {
  HistoryBuilder history;
  KeyProof proof;
  proof.key = "x";
  proof.verdict = Verdict::kInvalid;
  for (int round = 0; round < 190; ++round) {
    for (int process = 0; process < 20; ++process)
      proof.parts.push_back({static_cast<std::uint32_t>(history.invoke(process, "increment", {}))});
    for (int process = 0; process < 20; ++process) history.ok(process);
  }
  proof.parts.push_back({static_cast<std::uint32_t>(history.read(0, -1))});
  proof.until = static_cast<std::uint32_t>(history.history().size());
  const Case c{"linearizable-counter", history.history(), nullptr};
  const Outcome outcome = verify_text(print_jsonl(c.history), certificate(c, proof));
  EXPECT_EQ(outcome.code, 2);
  EXPECT_THAT(outcome.text, HasSubstr("not decided: the counterexample is too large to try all its orders"));
}

TEST(Verify, KnowsWhatAModelMayBeginWith) {
  HistoryBuilder history;
  history.invoke(0, "release", {});
  history.ok(0);
  history.invoke(0, "acquire", {});
  history.ok(0);
  const std::string text = print_jsonl(history.history());
  const auto verdict = [&](const std::string& model) {
    KeyProof proof;
    proof.key = "x";
    proof.verdict = Verdict::kValid;
    proof.order = {0, 2};
    return verify_text(text, certificate({model, history.history(), nullptr}, proof)).code;
  };
  EXPECT_EQ(verdict("mutex:\"held\""), 0);
  EXPECT_EQ(verdict("mutex:\"free\""), 1);
  EXPECT_EQ(verdict("mutex"), 1);
  EXPECT_EQ(verdict("mutex:null"), 3);
  EXPECT_EQ(verdict("mutex:5"), 3);
  EXPECT_EQ(verdict("owned-mutex:[0]"), 3);
}

TEST(Verify, SaysWhenItCannotReadOrWrite) {
  HistoryBuilder history;
  history.write(0, 1);
  const std::string text = print_jsonl(history.history());
  const std::string claim = R"({"certificate":1,"model":"register","events":2})"
                            "\n"
                            R"({"key":"x","verdict":"valid","order":[0]})"
                            "\n";
  const auto code = [&](std::ios::iostate of_history, std::ios::iostate of_answer) {
    std::istringstream history_stream(text);
    std::istringstream certificate_stream(claim);
    std::ostringstream out;
    std::ostringstream errors;
    history_stream.setstate(of_history);
    out.setstate(of_answer);
    return verify(history_stream, certificate_stream, out, errors);
  };
  EXPECT_EQ(code(std::ios::goodbit, std::ios::goodbit), 0);
  EXPECT_EQ(code(std::ios::badbit, std::ios::goodbit), 3);  // a folder
  EXPECT_EQ(code(std::ios::goodbit, std::ios::badbit), 3);  // a full disk
}

// The parser takes neighbours for equal, and a read of the wrong one for right.
TEST(Verify, DoesNotCompareFractions) {
  const auto event = [](const std::string& process, const std::string& type, const std::string& rest) {
    return R"({"process":)" + process + R"(,"type":")" + type + R"(","key":"x",)" + rest + "}";
  };
  const std::string history = lines({event("0", "invoke", R"("f":"write","value":0.3)"),
                                     event("0", "ok", R"("f":"write","value":0.3)"),
                                     event("1", "invoke", R"("f":"read","value":null)"),
                                     event("1", "ok", R"("f":"read","value":0.30000000000000004)")});
  const std::string certificate = R"({"certificate":1,"model":"register","events":4,"keys":1})"
                                  "\n"
                                  R"({"key":"x","verdict":"valid","order":[0,2]})"
                                  "\n";
  const Outcome outcome = verify_text(history, certificate);
  EXPECT_EQ(outcome.code, 3);
  EXPECT_THAT(outcome.text, HasSubstr("is a fraction, which cannot be compared exactly"));
}

TEST(Verify, SaysWhatItCannotRead) {
  HistoryBuilder history;
  history.write(0, 1);
  const std::string good = print_jsonl(history.history());
  const std::string head = R"({"certificate":1,"model":"register","events":2,"keys":1})"
                           "\n";
  const std::string order = R"({"key":"x","verdict":"valid","order":[0]})"
                            "\n";
  EXPECT_EQ(verify_text(good, head + order).code, 0);
  const auto expect = [](const Outcome& outcome, int code, const std::string& text) {
    EXPECT_EQ(outcome.code, code) << outcome.text;
    EXPECT_THAT(outcome.text, HasSubstr(text));
  };
  expect(verify_text("{}\n", head + order), 3, "line 1 of the history has no process or f");
  expect(verify_text(good + good, head + order), 1, "a history of 2 events, but this history has 4");
  expect(verify_text(good, ""), 3, "line 1 of the certificate is not a JSON object");
  expect(verify_text(good, head), 3, "the certificate ends before key \"x\"");
  expect(verify_text(good, head + order + order), 1,
         "key \"x\" is not in the history, or appears twice in the certificate");
  expect(verify_text(good, head + order + "{}"), 1, "key null is not in the history");
  expect(verify_text(good, head + "[]\n"), 3, "line 2 of the certificate is not a JSON object");
  expect(verify_text(good, R"({"certificate":2})"
                           "\n"),
         3, "not of version 1");
  expect(verify_text(good, R"({"certificate":1,"model":"stack","events":2})"
                           "\n"),
         3, "\"stack\" cannot be verified");
  expect(verify_text(good, head + R"({"key":"y","verdict":"valid","order":[]})"
                                  "\n"),
         1, "key \"y\" is not in the history");
  expect(verify_text(good, head + R"({"key":"x","verdict":"valid","order":7})"
                                  "\n"),
         3, "key \"x\" has a missing member or one of the wrong type: ");
  expect(verify_text(good, head + R"({"key":"x","verdict":"unknown"})"
                                  "\n"),
         2, "no verdict is claimed for 1 keys");
}

}  // namespace
}  // namespace ordeal::testing
