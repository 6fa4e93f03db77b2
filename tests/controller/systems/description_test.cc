#include "controller/systems/external/description.h"

#include "controller/run/parts.h"
#include "controller/systems/external/commands.h"
#include "controller/systems/external/foreign.h"
#include "os/process.h"
#include "tests/paths.h"
#include "tests/support/program.h"
#include "workloads/catalog.h"
#include "workloads/models.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <filesystem>

namespace ordeal {
namespace {

using ::testing::ElementsAre;
using ::testing::HasSubstr;
using ::testing::StartsWith;

/// Complete, so that a test adds only what it is about.
const std::string kSmall =
    "version: 1\n"
    "name: toy\n"
    "node:\n"
    "  processes: {toy: [toy, --port, 1]}\n"
    "client: [python3, client.py]\n"
    "workloads: [register]\n";

SystemDescription read(const std::string& text) {
  auto system = parse_system(text, "system.yaml");
  EXPECT_TRUE(system.ok()) << system.error().message;
  return system.ok() ? *std::move(system) : SystemDescription();
}

std::string error_of(const std::string& text) {
  const auto system = parse_system(text, "system.yaml");
  EXPECT_FALSE(system.ok());
  return system.ok() ? "" : system.error().message;
}

std::string with(const std::string& line) {
  return kSmall + line + "\n";
}

std::string replaced(std::string text, const std::string& part, const std::string& by) {
  const std::size_t at = text.find(part);
  EXPECT_NE(at, std::string::npos) << part;
  return text.replace(at, part.size(), by);
}

std::vector<NodeWords> three_nodes() {
  return {{"n1", 1, "h1", "10.0.0.1", "/d1", "/f"},
          {"n2", 2, "h2", "10.0.0.2", "/d2", "/f"},
          {"n3", 3, "h3", "10.0.0.3", "/d3", "/f"}};
}

TEST(SystemDescription, KeepsTheOnlyWordOfAListWhole) {
  const SystemDescription system = read(
      "version: 1\nname: toy\nnode: {processes: {toy: ['./my server']}}\nclient: ['./my client']\n"
      "workloads: [register]\n");
  EXPECT_THAT(system.client, ElementsAre("./my client"));
  EXPECT_THAT(system.processes.at(0).command, ElementsAre("./my server"));
}

TEST(SystemDescription, SmallOneHasTheDefaults) {
  const SystemDescription system = read(kSmall);
  EXPECT_EQ(system.name, "toy");
  EXPECT_EQ(system.nodes, 3u);
  EXPECT_EQ(system.stop, "TERM");
  ASSERT_EQ(system.processes.size(), 1u);
  EXPECT_EQ(system.processes[0].name, "toy");
  EXPECT_THAT(system.processes[0].command, ElementsAre("toy", "--port", "1"));
  EXPECT_EQ(system.workloads.at("register"), "");
}

TEST(SystemDescription, PassiveNodesAreAllOrSome) {
  EXPECT_FALSE(read(with("passive_nodes: off")).all_nodes_passive);
  EXPECT_TRUE(read(with("passive_nodes: Yes")).all_nodes_passive);
  for (const std::string nodes : {"[n2, n3]", "n2,n3"})
    EXPECT_THAT(read(with("passive_nodes: " + nodes)).passive_nodes, ElementsAre(NodeId(2), NodeId(3)));
  EXPECT_THAT(error_of(with("passive_nodes: arbiter")),
              AllOf(StartsWith("system.yaml:7: "), HasSubstr("such as [n3]")));
}

TEST(SystemDescription, ListsAreMadeOfEveryNodeInOrder) {
  const SystemDescription system =
      read(with("lists: {members: {each: \"{{name}}=http://{{host}}:1\", between: \",\"}}"));
  const Words words = words_at(system, three_nodes(), 1, {});
  EXPECT_EQ(fill_in("{{members}}", words), "n1=http://h1:1,n2=http://h2:1,n3=http://h3:1");
  EXPECT_EQ(fill_in("{{name}} {{id}} {{host}} {{ip}} {{first}} {{data}} {{folder}}", words),
            "n2 2 h2 10.0.0.2 h1 /d2 /f");
}

TEST(SystemDescription, SingleBracesStay) {
  EXPECT_EQ(fill_in("{a: {{name}}} }} {{", {{"name", "n1"}}), "{a: n1} }} {{");
}

TEST(SystemDescription, FirstValueOfAnOptionIsTheDefault) {
  const SystemDescription system = read(with("options: {reads: [strict, stale], port: 80}"));
  EXPECT_EQ(words_at(system, three_nodes(), 0, {}).at("reads"), "strict");
  EXPECT_EQ(words_at(system, three_nodes(), 0, {{"reads", "stale"}}).at("reads"), "stale");
  EXPECT_TRUE(check_options(system, {{"reads", "stale"}, {"port", "81"}}).ok());
  EXPECT_THAT(check_options(system, {{"reads", "odd"}}).error().message, HasSubstr("allowed: strict, stale"));
  EXPECT_THAT(check_options(system, {{"raeds", "stale"}}).error().message,
              HasSubstr("no option 'raeds'. Its options are port, reads"));
}

TEST(SystemDescription, ErrorsSayTheLineAndWhatIsAllowed) {
  EXPECT_THAT(error_of(with("colour: red")), AllOf(StartsWith("system.yaml:7: "), HasSubstr("colour")));
  EXPECT_THAT(error_of(with("nodes: 26")),
              AllOf(StartsWith("system.yaml:7: "), HasSubstr("allowed: 1 to 25")));
  EXPECT_THAT(error_of(with("lists: {all: {between: \",\"}}")),
              AllOf(StartsWith("system.yaml:7: "), HasSubstr("lacks 'each'")));
  EXPECT_THAT(error_of(replaced(kSmall, "--port", "\"{{prot}}\"")),
              AllOf(StartsWith("system.yaml:4: "), HasSubstr("unknown placeholder '{{prot}}'"),
                    HasSubstr("write '{{{{'"), HasSubstr("folder")));
  EXPECT_THAT(error_of(replaced(kSmall, "[register]", "[regster]")),
              AllOf(StartsWith("system.yaml:6: "), HasSubstr("'regster'"), HasSubstr("register")));
  EXPECT_THAT(error_of(replaced(kSmall, "[register]", "{register: linear}")),
              AllOf(StartsWith("system.yaml:6: "), HasSubstr("linearizable")));
  EXPECT_THAT(error_of(replaced(kSmall, "version: 1", "version: 2")),
              AllOf(StartsWith("system.yaml:1: "), HasSubstr("must be 1")));
  EXPECT_THAT(error_of(replaced(kSmall, "client: [python3, client.py]\n", "")),
              HasSubstr("client is missing"));
  EXPECT_THAT(error_of("- 1"), HasSubstr("must be one map"));
  EXPECT_THAT(error_of("a: ["), StartsWith("system.yaml:"));
}

TEST(SystemDescription, WordsHaveOneMeaning) {
  EXPECT_THAT(error_of(with("options: {host: [a, b]}")),
              HasSubstr("has the same name as another placeholder"));
  EXPECT_THAT(error_of(with("options: {a: 1}\nlists: {a: {each: b}}")),
              HasSubstr("has the same name as another placeholder"));
}

TEST(SystemDescription, FourBracesStandForTwo) {
  EXPECT_EQ(read(replaced(kSmall, "--port", "'{{{{.Level}}'")).processes.size(), 1U);
  EXPECT_EQ(fill_in("{{{{.Level}} {{ name }} ${{{name}}}", {{"name", "n1"}}), "{{.Level}} n1 ${n1}");
}

TEST(SystemDescription, ACommandMayBeOneText) {
  const auto client = [](const std::string& text) {
    return read(replaced(kSmall, "[python3, client.py]", text)).client;
  };
  EXPECT_THAT(client("python3  client.py {{ id }}"), ElementsAre("python3", "client.py", "{{ id }}"));
  EXPECT_THAT(client("/usr/bin/java -jar lib/a.jar"), ElementsAre("/usr/bin/java", "-jar", "lib/a.jar"));
  EXPECT_THAT(client("A=1 client | cat"), ElementsAre("sh", "-c", "A=1 client | cat"));
  EXPECT_THAT(client("/opt/my db/client"), ElementsAre("/opt/my db/client"));
}

TEST(SystemDescription, AProcessNameCannotLeaveTheFolderOfLogs) {
  for (const char* name : {"../../out", "a/b", R"("a\nb")"})
    EXPECT_THAT(error_of(replaced(kSmall, "{toy:", std::string("{") + name + ":")), HasSubstr("log file"));
}

TEST(SystemDescription, FilesHaveAModeAndThoseWithASecretArePrivate) {
  const auto files = [](const std::string& text) {
    return replaced(with("options: {key: {secret: Yes, env: KEY}}"), "node:\n",
                    "node:\n  files: " + text + "\n");
  };
  EXPECT_THAT(read(files(R"({a: {text: x, mode: 0o400}, b: "{{key}}", c: x, d: {mode: 755}})")).file_modes,
              ElementsAre(testing::Pair("a", 0400U), testing::Pair("b", 0600U), testing::Pair("d", 0755U)));
  for (const char* mode : {"rw", "0680", "4755", "6"})
    EXPECT_THAT(error_of(files(std::string("{a: {mode: ") + mode + "}}")), HasSubstr("three octal digits"));
}

TEST(SystemDescription, ASecretSaysWhereItComesFrom) {
  for (const char* option : {"{secret: true}", "{env: KEY}", "{secret: false, env: KEY}"})
    EXPECT_THAT(error_of(with(std::string("options: {key: ") + option + "}")), HasSubstr("secret: true"));
}

TEST(SystemDescription, AModelMustFitItsWorkload) {
  const auto model = [](const std::string& workload, const std::string& name) {
    return model_for(read(replaced(kSmall, "[register]", "{" + workload + ": " + name + "}")), workload);
  };
  EXPECT_EQ(*model("set", "set-full"), "set-full");
  EXPECT_EQ(*model("register", "register"), "");
  EXPECT_EQ(*model("register", "sequential"), "sequential");
  EXPECT_THAT(model_for(read(kSmall), "register", "set-full").error().message, HasSubstr("cannot check"));
  EXPECT_THAT(error_of(replaced(kSmall, "[register]", "{queue: set-full}")), HasSubstr("fifo-queue"));
}

TEST(SystemDescription, AModelThatDoesNotFitIsRefusedBeforeItsWorkloadRuns) {
  for (const char* misfit : {"set: causal", "list-append: pram", "set: {check: [a], model: causal}"}) {
    EXPECT_THAT(error_of(replaced(kSmall, " [register]", std::string("\n  register:\n  ") + misfit)),
                AllOf(StartsWith("system.yaml:8: workloads."),
                      HasSubstr("cannot check this workload; allowed: linearizable")));
  }
}

TEST(SystemDescription, AnIncludedClientGetsAllButItsPasswordAsArguments) {
  const auto with_client = [](const std::string& client) {
    return "version: 1\nname: db\nworkloads: [register]\nclient: " + client + "\n";
  };
  const SystemDescription system =
      read(with_client("{like: mysql, port: 4000, password: quince, failures: [9007], settings: {a: b}}"));
  EXPECT_THAT(system.client, ElementsAre("python3", "-B", "-m", "ordeal_clients", "like=mysql", "port=4000",
                                         "failure=9007", "settings.a=b"));
  EXPECT_EQ(system.client_password, "quince");
  EXPECT_THAT(error_of(with_client("{port: 1}")), HasSubstr("client lacks 'like'"));
  EXPECT_THAT(error_of(with_client("{like: oracle}")), HasSubstr("postgresql"));
  EXPECT_THAT(error_of(with_client("{like: s3, port: 65536}")), HasSubstr("allowed: 1 to 65535"));
  EXPECT_THAT(error_of(with_client("{like: s3, module: ../a.py}")), HasSubstr("within the system's folder"));
  EXPECT_THAT(error_of(with_client("{like: s3, password: '{{pw}}'}")), HasSubstr("unknown placeholder"));
}

TEST(SystemDescription, OnlyTheFirstWorkloadDependsOnTheOrderOfKeys) {
  const SystemDescription system = read(
      "workloads: {set: , counter: }\nsearch: {options: {b: [1]}}\noptions: {b: 1, a: 2}\nclient: [c]\n"
      "node: {processes: {b: [b], a: [a]}}\nname: toy\nversion: 1\n");
  EXPECT_EQ(system.first_workload, "set");
  EXPECT_EQ(system.options.at(0).name, "a");
  EXPECT_EQ(system.processes.at(0).name, "a");
  EXPECT_THAT(system.search_options.at("b"), ElementsAre("1"));
}

TEST(SystemDescription, AnErrorInADefaultNamesTheUsersFile) {
  EXPECT_THAT(
      error_of("version: 1\nname: a\ncompose: a\nentry: web\noptions: {timeout: {secret: on, env: T}}"),
      StartsWith("system.yaml:1: plan.client.operation_timeout has the unknown placeholder"));
}

TEST(SystemDescription, ASetThatMayBeStaleIsNotCheckedForLinearizability) {
  Plan plan;
  plan.workload.name = "set";
  plan.system.level = "set-full";
  EXPECT_EQ(make_checkers(**make_workload(plan), plan).at(0)->name(), "set-full");
}

TEST(SystemDescription, ACounterMustNotGoBackUnlessThePlanAllowsIt) {
  Plan plan;
  plan.workload.name = "counter";
  EXPECT_EQ(make_checkers(**make_workload(plan), plan).back()->name(), "counter-order");
  plan.node_flags["read-mode"] = "local";
  EXPECT_EQ(make_checkers(**make_workload(plan), plan).back()->name(), "counter");
  plan.node_flags.clear();
  plan.model = "counter";
  EXPECT_EQ(make_checkers(**make_workload(plan), plan).back()->name(), "counter");
}

TEST(SystemDescription, EveryModelThatIsOfferedHasCheckers) {
  for (const std::string_view name : workload_names()) {
    Plan plan;
    plan.workload.name = name;
    if (name == "script") continue;  // It needs operations.
    for (const std::string_view model : models_of(name))
      EXPECT_FALSE(make_model_checkers(**make_workload(plan), model).empty()) << name << " " << model;
  }
}

TEST(SystemDescription, ASystemMayTakeAsLongToStartAsToRecover) {
  const test::TemporaryDirectory folder;
  Plan plan;
  plan.system.folder = folder.path();
  const auto limits = [&](const std::string& text, Duration recovery) {
    static_cast<void>(folder.write("system.yaml", text));
    plan.expect_recovery = recovery;
    const SystemDescription system = *env::load_system(plan);
    return std::pair(plan.system.start_timeout.ms(), env::set_up_limit(system, plan.system).ms());
  };
  EXPECT_THAT(limits(kSmall, seconds(15)), testing::Pair(30'000, 60'000));
  EXPECT_THAT(limits(kSmall, seconds(90)), testing::Pair(90'000, 90'000));
  EXPECT_THAT(limits(with("start_timeout: 2min"), seconds(15)), testing::Pair(120'000, 120'000));
  EXPECT_THAT(error_of(with("start_timeout: 0")), HasSubstr("allowed: 1s to"));
}

TEST(SystemDescription, AStoredRunGetsItsLimitsBackFromItsCopy) {
  const test::TemporaryDirectory folder;
  Plan plan;
  EXPECT_FALSE(env::restore_system(folder.path(), plan));
  EXPECT_EQ(plan.system, SystemPlan());
  static_cast<void>(folder.write("system.yaml", with("start_timeout: 2min")));
  EXPECT_TRUE(env::restore_system(folder.path(), plan));
  EXPECT_TRUE(plan.system.declares_start_timeout);
  EXPECT_EQ(plan.system.start_timeout, seconds(120));
}

TEST(SystemDescription, IsTheSameHoweverAnEditorSavedIt) {
  std::string windows = "\xef\xbb\xbf";
  std::string wide = "\xff\xfe";
  for (const char c : replaced(kSmall, "name: toy", "name:\ttoy  # a comment")) {
    windows += c == '\n' ? "\r\n" : std::string(1, c);
    wide += std::string{c, '\0'};
  }
  for (const std::string& text : {windows, wide, "---\n" + kSmall + "options:\n---\n"}) {
    const SystemDescription system = read(text);
    EXPECT_EQ(system.name, "toy");
    EXPECT_EQ(system.client, read(kSmall).client);
  }
  EXPECT_THAT(error_of(replaced(kSmall, "name:", "Name:")), HasSubstr("Did you mean 'name'"));
  EXPECT_THAT(error_of(replaced(kSmall, "register", "Register")), HasSubstr("Did you mean 'register'"));
  EXPECT_THAT(error_of(replaced(kSmall, "  processes", "\tprocesses")), HasSubstr("tab"));
  EXPECT_THAT(error_of(replaced(kSmall, "--port", "{{id}}")), HasSubstr("quote"));
}

/// What the script prints when the option `value` is set so.
std::string shell_output(const std::string& script, const std::string& value) {
  const SystemDescription system =
      read(with("options: {value: $((1+1))}\nlists: {all: {each: \"{{value}}\", between: +}}"));
  std::vector<NodeWords> nodes = three_nodes();
  nodes[0].data = "/my  data";
  const Words words = words_at(system, nodes, 0, {{"value", value}});
  return os::run_command(fill_in_command(system, {"env", "sh", "-ec", script}, words))->text;
}

TEST(SystemCommands, AValueStaysTextInEveryKindOfQuotes) {
  for (const std::string value :
       {"$(echo x)", "`echo x`", "a;echo x", "it's", R"(a"b\)", "a\necho x", "$HOME"}) {
    for (const char* script :
         {R"(printf %s "{{value}}")", "printf %s '{{value}}'", "IFS=; printf %s {{value}}",
          R"x(printf %s "$(printf %s '{{value}}')")x", "# it's a comment\n: \\'; printf %s \"{{value}}\""})
      EXPECT_EQ(shell_output(script, value), value) << script;
    EXPECT_THAT(shell_output(R"(printf %s "{{all}}")", value), StartsWith(value + "+" + value));
  }
}

TEST(SystemCommands, AValueStaysTextInAHereDocument) {
  for (const std::string value : {"a b!", "$(echo x)", "it's", R"(a"b\)", "a\nEOF\necho x"}) {
    const auto check = [&](const char* script, const std::string& before, const std::string& after) {
      EXPECT_EQ(shell_output(script, value), before + value + after) << script;
    };
    check("cat <<EOF\nSET '{{value}}' #\"{{data}}\"\nEOF\nprintf .", "SET '", "' #\"/my  data\"\n.");
    check("cat <<'EOF' | cat\n$a `b` \\ {{value}} \\\nEOF\nprintf .", "$a `b` \\ ", " \\\n.");
    check("cat <<-\"A\"; cat << B\n\t$x\n\tA\n$(printf %s '{{value}}').\nB\nprintf .", "$x\n", ".\n.");
    check("cat <<\\EOF\nit's\nEOF\nprintf %s $((1<<3)) \"{{value}}\" '<<B'\nB() { :; }\nB", "it's\n8", "<<B");
  }
}

TEST(SystemCommands, ScriptsOfEarlierReleasesKeepTheirMeaning) {
  EXPECT_EQ(shell_output("printf '<%s>' {{value}} {{data}}", "--a  b"), "<--a><b></my  data>");
  EXPECT_EQ(shell_output("printf %s {{value}}", "/dev/nul[l]"), "/dev/null");
  EXPECT_EQ(shell_output("printf %s {{value}}", "$((1+1))"), "2");  // The author of system.yaml wrote it.
}

TEST(SystemDescription, ThoseThatComeWithOrdealAreRead) {
  int found = 0;
  const std::filesystem::path systems = std::filesystem::path(ORDEAL_SOURCE_DIR) / "systems";
  std::vector<std::string> files;
  for (const auto& entry : std::filesystem::directory_iterator(systems)) {
    if (entry.path().filename() != "clients") files.push_back(entry.path() / "system.yaml");
  }
  for (const auto& entry : std::filesystem::directory_iterator(systems / "clients/templates"))
    files.push_back(entry.path());
  for (const std::string& file : files) {
    const auto system = parse_system(test::read_file(file), file);
    EXPECT_TRUE(system.ok()) << system.error().message;
    ++found;
  }
  EXPECT_GE(found, 4);
}

}  // namespace
}  // namespace ordeal
