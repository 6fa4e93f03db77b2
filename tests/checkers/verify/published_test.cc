// Certificates of histories that others recorded (tests/histories).

#include <gtest/gtest.h>

#include <filesystem>
#include <fstream>
#include <string>

#include "checkers/driver/driver.h"
#include "checkers/formats/certificate.h"
#include "checkers/formats/jsonl.h"
#include "tests/checkers/verify/verify_text.h"
#include "tests/paths.h"

namespace ordeal::testing {
namespace {

namespace fs = std::filesystem;

/// How many files of a folder there are whose certificates are accepted.
int accepted(const std::string& folder, const std::string& model) {
  int count = 0;
  for (const fs::directory_entry& entry :
       fs::directory_iterator(fs::path(ORDEAL_SOURCE_DIR) / "tests" / "histories" / folder)) {
    const std::string extension = entry.path().extension().string();
    if (extension == ".md" || extension == ".tsv") continue;
    CheckOptions options;
    options.model = model;
    options.limits.seconds = 0;
    options.limits.steps_max = 1'000'000;
    options.prove = true;
    const Result<CheckReport> report = check_file(entry.path().string(), options);
    EXPECT_TRUE(report.ok()) << entry.path() << ": " << report.error().message;
    if (!report.ok()) continue;
    const Outcome outcome =
        verify_text(print_jsonl(report->history.to_history()),
                    print_certificate(report->model, report->history.size(), report->proofs));
    // One history has faults alone.
    EXPECT_EQ(outcome.code, report->history.operations().empty() ? 2 : 0)
        << entry.path() << ", " << report->model << ": " << outcome.text;
    count += outcome.code == 0 ? 1 : 0;
  }
  return count;
}

TEST(VerifyPublished, Registers) {
  EXPECT_EQ(accepted("porcupine-etcd", ""), 60);
  EXPECT_EQ(accepted("knossos/cas-register/good", ""), 61);
  EXPECT_EQ(accepted("knossos/cas-register/bad", ""), 5);
}

TEST(VerifyPublished, OtherObjects) {
  EXPECT_EQ(accepted("knossos/mutex/bad", "mutex"), 1);
  EXPECT_EQ(accepted("knossos/mutex/bad", "owned-mutex"), 1);
  EXPECT_EQ(accepted("porcupine-kv", "append"), 4);
  EXPECT_EQ(accepted("knossos/multi-register/good", R"(multi-register:{"x": 0, "y": 0})"), 1);
}

// The way from a file to a certificate is the same for levels of isolation. None of the weaker ones has any.
TEST(VerifyPublished, LevelsOfIsolation) {
  const fs::path file = fs::path(::testing::TempDir()) / "verify_published_test.jsonl";
  const std::string history =
      R"({"index":0,"time":0,"process":0,"type":"invoke","f":"txn","key":null,"value":[["append","x",1]]})"
      "\n"
      R"({"index":1,"time":1,"process":0,"type":"ok","f":"txn","key":null,"value":[["append","x",1]]})"
      "\n";
  std::ofstream(file) << history;
  CheckOptions options;
  options.prove = true;
  options.model = "strict-serializable";
  const Result<CheckReport> report = check_file(file.string(), options);
  ASSERT_TRUE(report.ok()) << report.error().message;
  EXPECT_EQ(verify_text(history, print_certificate(report->model, 2, report->proofs)).text,
            "accepted: valid as strict-serializable, 1 of 1 keys are proven\n");
  options.model = "read-committed";
  EXPECT_FALSE(check_file(file.string(), options).ok());
  fs::remove(file);
}

}  // namespace
}  // namespace ordeal::testing
