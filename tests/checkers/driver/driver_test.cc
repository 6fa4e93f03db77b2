#include "checkers/driver/driver.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <unistd.h>
#include <zlib.h>

#include <filesystem>
#include <fstream>
#include <map>
#include <string>
#include <vector>

#include "checkers/driver/models.h"
#include "checkers/formats/jsonl.h"
#include "checkers/formats/output_formats.h"
#include "tests/checkers/history_builder.h"

namespace ordeal {
namespace {

using ::testing::HasSubstr;
using testing::HistoryBuilder;

/// A folder of its own for each test, gone afterwards.
class CheckFile : public ::testing::Test {
 protected:
  CheckFile()
      : folder_(std::filesystem::temp_directory_path() / ("ordeal-check-" + std::to_string(::getpid()))) {
    std::filesystem::create_directories(folder_);
  }
  ~CheckFile() override { std::filesystem::remove_all(folder_); }

  std::string write(const std::string& name, const std::string& text) {
    const std::string path = (folder_ / name).string();
    std::ofstream(path, std::ios::binary) << text;
    return path;
  }
  std::string write_gzip(const std::string& name, const std::string& text) {
    const std::string path = (folder_ / name).string();
    gzFile file = gzopen(path.c_str(), "ab");
    gzwrite(file, text.data(), static_cast<unsigned>(text.size()));
    gzclose(file);
    return path;
  }
  static std::string read(const std::string& path) {
    std::ifstream file(path, std::ios::binary);
    return {std::istreambuf_iterator<char>(file), {}};
  }

  std::filesystem::path folder_;
};

std::string error_of(const std::string& path, const CheckOptions& options = {}) {
  const Result<CheckReport> report = check_file(path, options);
  return report.ok() ? "no error" : report.error().message;
}

HistoryBuilder good_history() {
  HistoryBuilder history;
  for (int key = 0; key < 40; ++key) {
    history.key(key);
    history.write(1, 5);
    history.read(2, 5);
  }
  return history;
}

HistoryBuilder bad_history() {
  HistoryBuilder history = good_history();
  history.key(17);
  history.write(1, 6);
  history.read(2, 5);
  return history;
}

TEST_F(CheckFile, GivesTheVerdict) {
  const Result<CheckReport> good = check_file(write("good", print_jsonl(good_history().history())), {});
  ASSERT_TRUE(good.ok());
  EXPECT_EQ(good->verdict(), Verdict::kValid);
  EXPECT_EQ(good->model, "register");
  EXPECT_EQ(good->history.size(), 160u);
  const Result<CheckReport> bad = check_file(write("bad", print_jsonl(bad_history().history())), {});
  ASSERT_TRUE(bad.ok());
  EXPECT_EQ(bad->verdict(), Verdict::kInvalid);
  EXPECT_EQ(bad->findings.at(0).witnesses.at(0).key, Value(17));
}

TEST_F(CheckFile, UnpacksGzipAlsoOfSeveralMembers) {
  const std::string text = print_jsonl(bad_history().history());
  write_gzip("h.gz", text.substr(0, 300));
  const std::string path = write_gzip("h.gz", text.substr(300));
  ASSERT_EQ(read(path).substr(0, 2), "\x1f\x8b");
  const Result<CheckReport> report = check_file(path, {});
  ASSERT_TRUE(report.ok()) << report.error().message;
  EXPECT_EQ(report->history.to_history(), bad_history().history());
  EXPECT_EQ(load_history(read(path), {})->history.to_history(), bad_history().history());
}

TEST_F(CheckFile, ReadsAPipe) {
  const std::string text = print_jsonl(bad_history().history());
  int ends[2];
  ASSERT_EQ(::pipe(ends), 0);
  ASSERT_EQ(::write(ends[1], text.data(), text.size()), static_cast<ssize_t>(text.size()));
  ::close(ends[1]);
  const Result<CheckReport> report = check_file("/dev/fd/" + std::to_string(ends[0]), {});
  ::close(ends[0]);
  ASSERT_TRUE(report.ok()) << report.error().message;
  EXPECT_EQ(report->history.to_history(), bad_history().history());
}

TEST(LoadHistory, ReadsBytesAsItReadsFiles) {
  const std::string text = print_jsonl(bad_history().history());
  const Result<LoadedHistory> loaded = load_history(text, {});
  ASSERT_TRUE(loaded.ok()) << loaded.error().message;
  EXPECT_EQ(loaded->history.to_history(), bad_history().history());
  EXPECT_EQ(load_history("w 1 2\n", {})->format, HistoryFormat::kAwdit);
  EXPECT_EQ(load_history("<html>", {}).error().message.substr(0, 32), "is not in a known history format");
  EXPECT_EQ(load_history("{}\n", {.format = "xml", .memory_bytes = 1000}).error().code,
            ErrorCode::kInvalidArgument);
  EXPECT_EQ(load_history(text, {.format = {}, .memory_bytes = 10}).error().code,
            ErrorCode::kResourceExhausted);
}

TEST_F(CheckFile, RefusesDamagedGzip) {
  const std::string packed = read(write_gzip("whole.gz", print_jsonl(good_history().history())));
  EXPECT_THAT(error_of(write("cut.gz", packed.substr(0, packed.size() / 2))),
              HasSubstr("the gzip data ends early"));
  std::string damaged = packed;
  damaged[packed.size() / 2] = static_cast<char>(damaged[packed.size() / 2] ^ 0x55);
  EXPECT_THAT(error_of(write("damaged.gz", damaged)), HasSubstr("the gzip data"));
  EXPECT_THAT(error_of(write("tail.gz", packed + "tail")), HasSubstr("the gzip data"));
}

TEST_F(CheckFile, BoundsWhatAFileUnpacksTo) {
  CheckOptions options;
  options.limits.memory_bytes = 1 << 20;
  for (const std::string& much : {std::string(8 << 20, ' '), std::string(8 << 20, '[')}) {
    EXPECT_THAT(error_of(write_gzip("bomb" + much.substr(0, 1) + ".gz", much), options),
                HasSubstr("needs more than 1048576 bytes of memory. Raise the memory limit"));
  }
}

TEST_F(CheckFile, ReservesNoMoreThanTheLimitForAVastFile) {
  CheckOptions options;
  options.limits.memory_bytes = 1 << 20;
  std::string accesses;
  HistoryBuilder history;
  for (int i = 1; i <= 3000; ++i) {
    accesses += "w(1," + std::to_string(i) + ",1," + std::to_string(i) + ")\n";
    history.write(1, i);
  }
  for (const std::string& text : {print_jsonl(history.history()), accesses}) {
    const std::string path = write("vast", text);
    std::filesystem::resize_file(path, std::uintmax_t{1} << 40);  // a hole: no disk is used
    EXPECT_THAT(error_of(path, options),
                HasSubstr("needs more than 1048576 bytes of memory. Raise the memory limit"));
  }
}

TEST_F(CheckFile, SaysWhatIsWrongWithAFile) {
  EXPECT_THAT(error_of((folder_ / "none").string()), HasSubstr("none: No such file or directory"));
  EXPECT_THAT(error_of(folder_.string()), HasSubstr("is a folder. Pass a history file"));
  EXPECT_THAT(error_of(write("html", "<html>")), HasSubstr("Choose one with --format: "));
  EXPECT_THAT(error_of(write("line", "{\"index\":0}\n")), HasSubstr("line: line 1: \"time\" is missing"));
  History history = good_history().history();
  history[3].index = 2;
  EXPECT_THAT(error_of(write("index", print_jsonl(history))),
              HasSubstr("operation 3: its index is 2, expected 3 or more"));
}

TEST_F(CheckFile, AHistoryWithoutASuccessIsUnknown) {
  HistoryBuilder history{Value()};
  history.invoke(0, "txn", Value::List{Value(Value::List{"append", "x", 1})});
  history.fail(0);
  CheckOptions options;
  options.model = "serializable";
  const Result<CheckReport> report = check_file(write("h.jsonl", print_jsonl(history.history())), options);
  EXPECT_EQ(report.value().verdict(), Verdict::kUnknown);
}

TEST_F(CheckFile, ReadsTheFilesOfAFolder) {
  const std::string operation =
      R"({"ClientId":#,"Input":{"Type":"range","Range":{"Start":"a"}},"Call":1,"Return":2,)"
      R"("Output":{"Range":{"KVs":[]},"Revision":1}})";
  for (const std::string client : {"1", "2"}) {
    std::filesystem::create_directories(folder_ / "report" / ("client-" + client));
    std::string text = operation;
    text[text.find('#')] = client[0];
    write("report/client-" + client + "/operations.json", text);
    write("report/client-" + client + "/watch.json", R"({"Request":{"Key":"a"},"Responses":[]})");
  }
  CheckOptions options;
  options.format = "etcd";
  const Result<CheckReport> report = check_file((folder_ / "report").string(), options);
  ASSERT_TRUE(report.ok()) << report.error().message;
  EXPECT_EQ(report->operations, 2u);
  EXPECT_EQ(report->model, "revisions");
  EXPECT_EQ(report->verdict(), Verdict::kValid);
  EXPECT_EQ(report->findings.front().unchecked.at(0).code, "etcd-details");
  EXPECT_EQ(check_file((folder_ / "report").string(), {})->operations, 2U) << "the folder shows its format";
  EXPECT_THAT(error_of((folder_ / "report/client-1/operations.json").string()),
              HasSubstr("this file holds only one of 2 clients. Pass the folder that holds all of them"));
  write("report/client-2/operations.json", "{");
  EXPECT_THAT(error_of((folder_ / "report").string(), options),
              HasSubstr("report: client-2/operations.json: line 1: the JSON object"));
  options.limits.memory_bytes = 10;
  EXPECT_THAT(error_of((folder_ / "report").string(), options), HasSubstr("needs more than 10 bytes"));
}

TEST_F(CheckFile, FindsTheHistoryInWhatJepsenStores) {
  write("history.edn",
        "{:process 0, :type :invoke, :f :read, :value nil}\n{:process 0, :type :ok, :f :read, :value nil}");
  write("jepsen.log", "");
  EXPECT_EQ(check_file(folder_.string(), {})->operations, 1U);
}

TEST_F(CheckFile, SaysHowToNameWhatRegistersHoldAtTheBeginning) {
  HistoryBuilder history;
  history.invoke(1, "write", 5);
  history.read(0, 0);
  const std::string path = write("from-zero", print_jsonl(history.history()));
  const Result<CheckReport> report = check_file(path, {});
  EXPECT_EQ(report->verdict(), Verdict::kInvalid);
  EXPECT_THAT(report->notes, ::testing::Contains(HasSubstr("--model 'register:0'")));
  CheckOptions options;
  options.model = "register:0";
  EXPECT_EQ(check_file(path, options)->verdict(), Verdict::kValid);
  options.model = "sequential";
  EXPECT_THAT(check_file(path, options)->notes, ::testing::Contains(HasSubstr("--model 'sequential:0'")));
  HistoryBuilder written;
  written.write(0, 1);
  written.read(0, 1);
  written.read(0, 7);
  EXPECT_THAT(check_file(write("from-nowhere", print_jsonl(written.history())), {})->notes,
              ::testing::IsEmpty());
}

TEST_F(CheckFile, SaysWhatIsWrongWithAFolder) {
  write("other", "");
  CheckOptions options;
  options.format = "cobra";
  EXPECT_THAT(error_of(folder_.string(), options), HasSubstr("the folder has no file in the format cobra"));
  options.format = "edn";
  EXPECT_THAT(error_of(folder_.string(), options),
              HasSubstr("For a folder of Cobra or etcd files, specify the format (cobra or etcd)"));
}

TEST_F(CheckFile, SaysWhatIsWrongWithAnOption) {
  const std::string path = write("good", print_jsonl(good_history().history()));
  CheckOptions options;
  options.model = "queue";
  EXPECT_THAT(
      error_of(path, options),
      HasSubstr("unknown model \"queue\". Choose one of register, cas-register, mutex, owned-mutex, "));
  options.model = R"(serializable:{"x":1})";
  EXPECT_THAT(error_of(path, options), HasSubstr("one initial value for all keys"));
  options.model = "register:[";
  EXPECT_THAT(error_of(path, options), HasSubstr("the initial value in \"register:[\" is not JSON"));
  options.model.clear();
  options.format = "xml";
  EXPECT_THAT(error_of(path, options), HasSubstr("unknown format \"xml\""));
}

TEST_F(CheckFile, TakesTheInitialValueFromTheModel) {
  HistoryBuilder history;
  history.read(1, 7);
  const std::string path = write("h", print_jsonl(history.history()));
  CheckOptions options;
  options.model = "register:7";
  EXPECT_EQ(check_file(path, options)->verdict(), Verdict::kValid);
  options.model = "register";
  EXPECT_EQ(check_file(path, options)->verdict(), Verdict::kInvalid);
}

TEST_F(CheckFile, SaysAtOnceThatThereAreNoProofs) {
  CheckOptions options;
  options.model = "convergence";
  options.prove = true;
  EXPECT_THAT(error_of("/no/such/file", options),
              HasSubstr("certificates are not available for the model \"convergence\". They exist"));
}

// What is unpacked fills whole pieces, and the last one ends with the data.
TEST_F(CheckFile, UnpacksWhatEndsWithAPiece) {
  History history = good_history().history();
  constexpr std::size_t kPiece = std::size_t{1} << 20;
  history.front().extra.emplace("filler", std::string());
  const std::size_t missing = kPiece - print_jsonl(history).size();
  history.front().extra["filler"] = std::string(missing, 'x');
  const std::string text = print_jsonl(history);
  ASSERT_EQ(text.size(), kPiece);
  EXPECT_EQ(check_file(write_gzip("whole", text), {})->verdict(), Verdict::kValid);
}

TEST_F(CheckFile, TakesTheRegistersValuesFromTheModel) {
  const std::string path = write("edn",
                                 "{:type :invoke, :process 0, :f :txn, :value [[:r :x nil] [:r 7 nil]]}\n"
                                 "{:type :ok, :process 0, :f :txn, :value [[:r :x 1] [:r 7 2]]}\n");
  CheckOptions options;
  options.model = R"(multi-register:{"x": 1, "7": 2})";
  EXPECT_EQ(check_file(path, options)->verdict(), Verdict::kValid);
  options.model = R"(multi-register:{"x": 1, "7": 3})";
  EXPECT_THAT(check_file(path, options)->findings.at(0).why,
              HasSubstr("it read 2 from \"7\", which holds 3"));
  options.model = "multi-register:[1]";
  EXPECT_THAT(error_of(path, options), HasSubstr("the initial values of the registers must be a map"));
  options.model = "append:1";
  EXPECT_THAT(error_of(path, options), HasSubstr("the model takes no initial value"));
}

TEST_F(CheckFile, ChecksBareTransactionsForLevels) {
  const std::string path = write("plume", "w(1,1,0,0)\nw(2,2,0,1)\nr(2,2,1,2)\nr(1,0,1,3)\n");
  const Result<CheckReport> report = check_file(path, {});
  ASSERT_TRUE(report.ok()) << report.error().message;
  EXPECT_EQ(report->model, "causal-convergence");
  EXPECT_EQ(report->operations, 4u);
  EXPECT_EQ(report->verdict(), Verdict::kInvalid);
  EXPECT_THAT(report->findings.at(0).why, HasSubstr("WriteCOInitRead"));
  CheckOptions options;
  options.model = "read-committed";
  EXPECT_EQ(check_file(path, options)->verdict(), Verdict::kValid);
  options.model = "serializable";
  EXPECT_EQ(check_file(path, options)->verdict(), Verdict::kValid);
  options.model = "strict-serializable";
  EXPECT_THAT(check_file(path, options)->findings.at(0).why,
              HasSubstr("strong-session-serializable is violated"));
  options.model = "register";
  EXPECT_THAT(error_of(path, options), HasSubstr("model \"register\" needs a history with timestamps"));
  EXPECT_EQ(check_file(write("awdit", "w 1 2\n=====\nr 1 2\nr 1 2\n"), {})->verdict(), Verdict::kValid);
}

TEST_F(CheckFile, ChecksHistoriesForLevels) {
  HistoryBuilder history;
  history.write(1, 5);
  history.read(1, Value());
  const std::string path = write("h", print_jsonl(history.history()));
  CheckOptions options;
  options.model = "read-your-writes";
  const Result<CheckReport> report = check_file(path, options);
  ASSERT_TRUE(report.ok());
  EXPECT_EQ(report->verdict(), Verdict::kInvalid);
  const Witness& witness = report->findings.at(0).witnesses.at(0);
  EXPECT_EQ(witness.stuck.front().invoke, 2u);
  EXPECT_EQ(witness.stuck.front().complete, 3u);
}

TEST_F(CheckFile, ChecksListsForIsolation) {
  const std::string path = write("lists.edn",
                                 "{:type :invoke, :process 0, :f :txn, :value [[:append x 1]]}\n"
                                 "{:type :ok, :process 0, :f :txn, :value [[:append x 1]]}\n"
                                 "{:type :invoke, :process 1, :f :txn, :value [[:r x nil]]}\n"
                                 "{:type :ok, :process 1, :f :txn, :value [[:r x []]]}\n");
  CheckOptions options;
  options.model = "strict-serializable";
  const Result<CheckReport> strict = check_file(path, options);
  ASSERT_TRUE(strict.ok()) << strict.error().message;
  EXPECT_EQ(strict->verdict(), Verdict::kInvalid);
  EXPECT_THAT(strict->findings.at(0).why, HasSubstr("G-single-realtime"));
  EXPECT_EQ(strict->findings.at(0).witnesses.at(0).stuck.size(), 2u);
  options.model = "serializable";
  EXPECT_EQ(check_file(path, options)->verdict(), Verdict::kValid);
  options.model = "causal";
  EXPECT_EQ(check_file(path, options)->verdict(), Verdict::kValid);
  options.model = "pram";
  EXPECT_EQ(check_file(path, options)->verdict(), Verdict::kUnknown);
}

TEST_F(CheckFile, KeepsTheNotesOfTheReader) {
  const Result<CheckReport> report =
      check_file(write("h", print_jsonl(good_history().history()) + "{\"ind"), {});
  ASSERT_TRUE(report.ok());
  EXPECT_THAT(report->notes, ::testing::ElementsAre(HasSubstr("does not end with a newline")));
}

TEST_F(CheckFile, AFileWithoutOperationsIsUnknown) {
  const Result<CheckReport> report = check_file(write("empty", ""), {});
  ASSERT_TRUE(report.ok());
  EXPECT_EQ(report->verdict(), Verdict::kUnknown);
  EXPECT_EQ(report->findings.at(0).why, "the history has no operations: nothing was checked");
}

TEST_F(CheckFile, AFileWithFaultsAloneIsUnknown) {
  HistoryBuilder history;
  history.write(1, 5);
  for (std::size_t i = 0; i < 2; ++i) history[i].process = kNemesisProcess;
  const std::string path = write("faults", print_jsonl(history.history()));
  for (const char* model : {"", "serializable", "bank"}) {
    CheckOptions options;
    options.model = model;
    EXPECT_EQ(check_file(path, options)->verdict(), Verdict::kUnknown) << model;
  }
}

// A stale answer of nil, which Knossos lets pass.
TEST_F(CheckFile, TheVerdictIsTheSameInEveryFormat) {
  HistoryBuilder history;
  history.write(1, 5);
  history.read(2, Value());
  for (const OutputFormat format : {OutputFormat::kJsonl, OutputFormat::kEdn}) {
    const std::string path = write("h", print_history(history.history(), format)->text);
    const Result<CheckReport> report = check_file(path, {});
    ASSERT_TRUE(report.ok()) << report.error().message;
    EXPECT_EQ(report->verdict(), Verdict::kInvalid) << path;
  }
  CheckOptions options;
  options.model = "cas-register";
  EXPECT_EQ(check_file((folder_ / "h").string(), options)->verdict(), Verdict::kValid);
}

TEST_F(CheckFile, SaysThatThereAreModelsWhenItTookTheUsualOne) {
  const std::string path = write("h",
                                 "{:process 0, :type :invoke, :f :append, :key x, :value a}\n"
                                 "{:process 0, :type :ok, :f :append, :key x, :value a}\n");
  const Result<CheckReport> report = check_file(path, {});
  ASSERT_TRUE(report.ok());
  EXPECT_EQ(report->verdict(), Verdict::kUnknown);
  EXPECT_THAT(report->notes, ::testing::ElementsAre(HasSubstr("with --model, such as append")));
  CheckOptions options;
  options.model = "register";
  EXPECT_TRUE(check_file(path, options)->notes.empty());
}

TEST_F(CheckFile, FindsTheFormatBehindWhatIsNoHistory) {
  const std::string edn = "{:process 0, :type :invoke, :f :read, :value nil}\n";
  write_gzip("empty-first.gz", "");
  EXPECT_EQ(check_file(write_gzip("empty-first.gz", edn), {})->format, HistoryFormat::kEdn);
  EXPECT_EQ(check_file(write("blank", std::string(1 << 20, '\n') + edn), {})->format, HistoryFormat::kEdn);
  std::string log;
  for (int i = 0; i < 10'000; ++i) log += "INFO  jepsen.core - setting up\n";
  log += "INFO  jepsen.util - 0\t:invoke\t:read\tnil\n";
  EXPECT_EQ(check_file(write("log", log), {})->format, HistoryFormat::kJepsenLog);
}

TEST_F(CheckFile, SkipsAByteOrderMark) {
  const std::string mark = "\xef\xbb\xbf";
  const std::string jsonl = write("jsonl", mark + print_jsonl(bad_history().history()));
  const std::string edn = write("edn", mark + "[{:process 0, :type :invoke, :f :read, :value nil}]");
  const std::string plume = write("plume", mark + "w(1,1,0,0)\n");
  for (const auto& [path, format] : {std::pair(jsonl, "jsonl"), {edn, "edn"}, {plume, "plume"}}) {
    for (const char* asked : {"", format}) {
      CheckOptions options;
      options.format = asked;
      const Result<CheckReport> report = check_file(path, options);
      ASSERT_TRUE(report.ok()) << report.error().message;
      EXPECT_EQ(to_text(report->format), format);
    }
  }
}

TEST_F(CheckFile, AStoppedCheckIsUnknown) {
  CheckOptions options;
  options.limits.stop = [] { return true; };
  const Result<CheckReport> report = check_file(write("h", print_jsonl(good_history().history())), options);
  ASSERT_TRUE(report.ok());
  EXPECT_EQ(report->verdict(), Verdict::kUnknown);
}

/// One transaction a line, the session first: "1 [["r","x",2,2]]".
std::string told_transactions(const std::vector<std::string>& lines) {
  std::string text;
  int index = 0;
  for (const std::string& line : lines) {
    for (const char* type : {"invoke", "ok"}) {
      text += R"({"index":)" + std::to_string(index) + R"(,"time":)" + std::to_string(index) +
              R"(,"process":)" + line.substr(0, 1) + R"(,"type":")" + type + R"(","f":"txn","value":)" +
              line.substr(2) + "}\n";
      ++index;
    }
  }
  return text;
}

// Whoever knows in which order values came sees what goes back by one session alone.
TEST_F(CheckFile, LevelsAgreeWithTheServersVersions) {
  const std::map<std::string, std::vector<std::string>> bad = {
      {"monotonic-reads",
       {R"(0 [["w","x",1,1]])", R"(0 [["w","x",2,2]])", R"(1 [["r","x",2,2]])", R"(1 [["r","x",1,1]])"}},
      {"read-your-writes", {R"(1 [["w","x",1,1]])", R"(0 [["w","x",2,2]])", R"(0 [["r","x",1,1]])"}},
      {"writes-follow-reads", {R"(1 [["w","x",1,2]])", R"(0 [["r","x",1,2]])", R"(0 [["w","x",2,1]])"}},
      {"monotonic-writes", {R"(0 [["w","x",1,2]])", R"(0 [["w","x",2,1]])"}},
      {"read-atomic",
       {R"(0 [["w","x",1,1]])", R"(1 [["w","x",2,2],["w","y",2,1]])", R"(2 [["r","x",1,1],["r","y",2,1]])"}},
      {"read-committed", {R"(0 [["w","x",1,1],["w","y",1,2]])", R"(1 [["w","x",2,2],["w","y",2,1]])"}},
  };
  for (const auto& [model, lines] : bad) {
    for (const std::string& level : {model, std::string("causal-convergence")}) {
      CheckOptions options;
      options.model = level;
      const Result<CheckReport> report = check_file(write(model, told_transactions(lines)), options);
      ASSERT_TRUE(report.ok()) << report.error().message;
      EXPECT_EQ(report->verdict(), Verdict::kInvalid) << model << " as " << level;
      EXPECT_FALSE(report->findings.at(0).witnesses.at(0).stuck.empty()) << model << " as " << level;
    }
  }
}

TEST_F(CheckFile, OperationsWithoutAKeyAreOfOneRegister) {
  const std::string edn =
      "{:process 0 :type :invoke :f :write :value 1}\n{:process 0 :type :ok :f :write :value 1}\n"
      "{:process 0 :type :invoke :f :read :value nil}\n{:process 0 :type :ok :f :read :value ";
  CheckOptions options;
  options.model = "sequential";
  EXPECT_EQ(check_file(write("good.edn", edn + "1}"), options)->verdict(), Verdict::kValid);
  EXPECT_EQ(check_file(write("bad.edn", edn + "nil}"), options)->verdict(), Verdict::kInvalid);
}

// A dirty read, whoever was undone.
TEST_F(CheckFile, AFailedCompareAndSetIsAnAbortedWriter) {
  HistoryBuilder history;
  history.write(0, 1);
  history.invoke(0, "cas", Value::List{2, 7});
  history.fail(0, "mismatch");
  history.read(1, 7);
  CheckOptions options;
  options.model = "strict-serializable";
  const Result<CheckReport> report = check_file(write("h", print_jsonl(history.history())), options);
  EXPECT_THAT(report->findings.at(0).why, HasSubstr("G1a"));
}

TEST_F(CheckFile, DoesNotBelieveALineThatMayBeCut) {
  const std::string log =
      "INFO  jepsen.util - 0\t:invoke\t:write\t12\nINFO  jepsen.util - 0\t:ok\t:write\t12\n"
      "INFO  jepsen.util - 0\t:invoke\t:read\tnil\nINFO  jepsen.util - 0\t:ok\t:read\t1";
  const Result<CheckReport> report = check_file(write("cut", log), {});
  ASSERT_TRUE(report.ok()) << report.error().message;
  EXPECT_EQ(report->verdict(), Verdict::kValid);
  EXPECT_THAT(report->notes, ::testing::Contains(HasSubstr("does not end with a newline")));
  // AWDIT's own files end so, and what is read may be on the last line.
  EXPECT_EQ(check_file(write("whole", "r 1 5\n=====\nw 1 5"), {})->verdict(), Verdict::kValid);
}

TEST_F(CheckFile, RefusesOperationsOutOfOrder) {
  const std::string late = "{:process 1 :type :invoke :f :read :value nil :index 2}\n";
  const std::string first = "{:process 0 :type :invoke :f :write :value 1 :index 0}\n";
  EXPECT_THAT(error_of(write("h.edn", late + first)),
              HasSubstr("line 2: the index decreases from 2 to 0. Sort the operations by index"));
  EXPECT_EQ(error_of(write("h.edn", first + late)), "no error");
}

TEST_F(CheckFile, CallsOperationsByTheNumbersOfTheFile) {
  const std::string path = write("h.edn",
                                 "{:index 5 :process 0 :type :invoke :f :txn :value [[:w x 1]]}\n"
                                 "{:index 9 :process 0 :type :ok :f :txn :value [[:w x 2]]}\n");
  CheckOptions options;
  options.model = "serializable";
  EXPECT_THAT(check_file(path, options)->findings.at(0).why, HasSubstr("operation 5 is txn"));
}

TEST_F(CheckFile, CountsWhatReadingTakes) {
  std::string edn;
  for (int i = 0; i < 20'000; ++i) edn += "{:process 0, :type :invoke, :f :read, :value nil}\n";
  CheckOptions options;
  options.limits.memory_bytes = 3 * edn.size() / 2;
  EXPECT_THAT(error_of(write("h.edn", edn), options), HasSubstr("Raise the memory limit"));
}

TEST_F(CheckFile, SaysWhichFormatItTookTheTextFor) {
  const std::string path = write("h", "{\"index\":0}\n");
  EXPECT_THAT(error_of(path), HasSubstr("(read as jsonl; use --format to choose another format)"));
  CheckOptions options;
  options.format = "jsonl";
  EXPECT_THAT(error_of(path, options), ::testing::Not(HasSubstr("read as")));
  EXPECT_EQ(
      check_file(write("data",
                       R"({"data": [[{"events":[{"Write":{"variable":0,"version":1}}],"committed":true}]]})"),
                 {})
          ->format,
      HistoryFormat::kDbcopJson);
}

}  // namespace
}  // namespace ordeal
