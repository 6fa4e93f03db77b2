#include "tools/cli/confirmation.h"

#include "controller/env/k8s/settings.h"
#include "controller/env/places.h"
#include "os/fd.h"
#include "os/pipe.h"
#include "tests/support/program.h"

#include <gmock/gmock.h>

#include <fcntl.h>
#include <unistd.h>

#include <array>
#include <cstdlib>

namespace ordeal::cli {
namespace {

class Confirmation : public ::testing::Test {
 protected:
  Confirmation() {
    place.location.emplace_back("context", "prod\x1b[2K");
    place.location.emplace_back("namespace", "shop");
    place.nodes_of = [this](const std::string& /*what*/) { return nodes_now; };
  }

  /// Asks at a new pseudo-terminal at which `typed` is typed. Empty: confirmed.
  std::string refusal_after(const std::string& typed) {
    const os::Fd keyboard(::posix_openpt(O_RDWR | O_NOCTTY | O_CLOEXEC));
    std::array<char, 64> name{};
    EXPECT_EQ(::unlockpt(keyboard.get()), 0);
    EXPECT_EQ(::ptsname_r(keyboard.get(), name.data(), name.size()), 0);
    os::Fd terminal(::open(name.data(), O_RDONLY | O_NOCTTY | O_CLOEXEC));
    EXPECT_GT(::write(keyboard.get(), typed.data(), typed.size()), 0);
    const Status status = confirm_attach(place, default_plan(), question, terminal.get());
    terminal.close();
    for (char byte = 0; ::read(keyboard.get(), &byte, 1) == 1;) screen += byte;
    return status.ok() ? "" : status.error().message;
  }

  env::Place place = {};
  std::vector<std::string> nodes_now = {"db-0", "db-1", "db-2"};
  AttachQuestion question = {"statefulset/db", "db", nodes_now, 4};
  std::string screen;
};

TEST_F(Confirmation, OnlyYesGoesOn) {
  for (const char* typed : {"y\n", " Yes \n"}) EXPECT_EQ(refusal_after(typed), "") << typed;
  for (const char* typed : {"\n", "n\n", "yy\n", "ordeal run\n", "\x04"})
    EXPECT_THAT(refusal_after(typed), ::testing::HasSubstr("not confirmed")) << typed;
}

TEST_F(Confirmation, TheQuestionSaysWhereAndWhat) {
  refusal_after("n\n");
  for (const char* part : {"statefulset/db (3 nodes)", "4 times", "context: prod\\x1b[2K", "namespace: shop",
                           "faults: partition"})
    EXPECT_THAT(screen, ::testing::HasSubstr(part));
}

TEST_F(Confirmation, AYesCoversOnlyTheNodesThatWereShown) {
  nodes_now.emplace_back("db-3");
  EXPECT_THAT(refusal_after("y\n"), ::testing::HasSubstr("changed"));
}

TEST_F(Confirmation, WithoutATerminalNothingIsAskedOrRead) {
  auto pipe = os::make_pipe();
  ASSERT_TRUE(pipe.ok());
  ASSERT_EQ(::write(pipe->write.get(), "n\n", 2), 2);
  EXPECT_TRUE(confirm_attach(place, default_plan(), question, pipe->read.get()).ok());
}

TEST_F(Confirmation, TheSettingsStayWithTheClusterThatWasShown) {
  const test::TemporaryDirectory folder;
  env::PlaceSettings all;
  auto& settings = all.of<env::k8s::Settings>();
  settings.kubeconfig = folder.write("config", R"(current-context: prod
contexts: [{name: prod, context: {cluster: c, user: u, namespace: shop}}]
clusters: [{name: c, cluster: {server: "http://127.0.0.1:1"}}]
users: [{name: u, user: {token: t}}]
)");
  place = *env::find_place("k8s");
  place.configure(place, all, "", /*here=*/false);
  EXPECT_THAT(place.location, ::testing::Contains(::testing::Pair("context", "prod")));
  EXPECT_EQ(settings.context, "prod");
  EXPECT_EQ(settings.name_space, "shop");
}

}  // namespace
}  // namespace ordeal::cli
