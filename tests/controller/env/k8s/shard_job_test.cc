// How the end of an Indexed Job is read, against a mock API server.

#include "controller/env/k8s/job/shard_job.h"

#include "tests/controller/env/k8s/answering_server.h"

#include <gmock/gmock.h>

namespace ordeal::env::k8s {
namespace {

using ::testing::AllOf;
using ::testing::HasSubstr;

std::string job_that_is(const std::string& condition) {
  return fmt::format(R"({{"metadata": {{"uid": "j", "ownerReferences": [{{"uid": "s"}}]}},
    "status": {{"conditions": [{{"type": "{}", "status": "True", "message": "it has ended"}}]}}}})",
                     condition);
}

/// The Job's index 1, which is shard 5, has a pod that has failed. An empty `job` does not exist.
AnsweringServer::Answer cluster_with(const std::string& job, int exit_code = 255,
                                     const std::string& reason = "Error", const std::string& log = "") {
  return [=](const std::string& line, const std::string&) -> AnsweringServer::Reply {
    if (line.find("/jobs/") != std::string::npos) return {job.empty() ? 404 : 200, job};
    if (line.find("/log?") != std::string::npos) return {200, log};
    if (line.find("/pods?") == std::string::npos || line.find("watch=true") != std::string::npos)
      return {200, ""};
    return {200, fmt::format(R"({{"metadata": {{"resourceVersion": "1"}}, "items": [{{
      "metadata": {{"name": "ordeal-1-1-abc", "uid": "p"}}, "status": {{"phase": "Failed", "containerStatuses": [
        {{"name": "shard", "state": {{"terminated": {{"containerID": "c", "exitCode": {}, "reason": "{}"}}}}}}]}}}}]}})",
                             exit_code, reason)};
  };
}

/// No test here fetches a shard, so all must stay wanted.
Status follow_until_end(const AnsweringServer::Answer& answer) {
  const AnsweringServer server(answer);
  Api api(server.access());
  ShardObserver observer;
  observer.on_note = [](const std::string&) {};
  observer.on_tick = [](std::size_t) {};
  std::set<std::uint32_t> wanted = {2, 5};
  Status status = follow_shard_job(api, {"ordeal-1", {2, 5}}, wanted, observer);
  EXPECT_EQ(wanted.size(), 2U);
  return status;
}

TEST(ShardJob, APodThatKeepsFailingGivesItsShardItsReasonAndItsOutput) {
  const Status status =
      follow_until_end(cluster_with(job_that_is("Failed"), 137, "OOMKilled", "last\x1b words\n"));
  ASSERT_FALSE(status.ok());
  EXPECT_EQ(status.error().code, ErrorCode::kInternal);
  EXPECT_THAT(status.error().message, AllOf(HasSubstr("shard 5 keeps failing"), HasSubstr("out of memory"),
                                            HasSubstr(" words"), ::testing::Not(HasSubstr("\x1b"))));
}

TEST(ShardJob, AnImageFromBeforeParallelIsAMistakeOfTheUser) {
  const Status status = follow_until_end(cluster_with(job_that_is("FailureTarget"), kShardRefused, "Error",
                                                      "ordeal: unknown command 'shard-pod'\n"));
  ASSERT_FALSE(status.ok());
  EXPECT_EQ(status.error().code, ErrorCode::kInvalidArgument);
  EXPECT_THAT(status.error().message, HasSubstr("older build"));
}

TEST(ShardJob, APodThatRefusesItsShardEndsTheJobThatKubernetesWouldRetry) {
  const Status status = follow_until_end(cluster_with(job_that_is("Other"), kShardRefused));
  ASSERT_FALSE(status.ok());
  EXPECT_THAT(status.error().message, HasSubstr("shard 5 cannot run"));
}

TEST(ShardJob, AJobThatIsCompleteDoesNotCountForShardsThatWereNotFetched) {
  EXPECT_TRUE(follow_until_end(cluster_with(job_that_is("Complete"))).ok());
}

TEST(ShardJob, AJobThatWasDeletedIsAnError) {
  const Status status = follow_until_end(cluster_with(""));
  ASSERT_FALSE(status.ok());
  EXPECT_THAT(status.error().message, HasSubstr("was deleted"));
}

TEST(ShardJob, OnlyAJobThatGoesOnIsAdopted) {
  for (const auto& [job, adopted] : {std::pair(job_that_is("Suspended"), true),
                                     {R"({"metadata": {"uid": "j"}})", true},
                                     {job_that_is("Failed"), false},
                                     {job_that_is("Complete"), false},
                                     {"", false}}) {
    const AnsweringServer server(cluster_with(job));
    Api api(server.access());
    const Result<bool> result = adopt_shard_job(api, "ordeal-1");
    ASSERT_TRUE(result.ok()) << job;
    EXPECT_EQ(*result, adopted) << job;
  }
}

}  // namespace
}  // namespace ordeal::env::k8s
