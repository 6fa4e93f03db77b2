"""Tests ./test, .ci/run and cmake/packages.sh in a copy, with stand-ins for the build tools and for apt."""

import os
import re
import shutil
import subprocess
import tempfile
import unittest
from pathlib import Path

import test_main

SOURCE = Path(__file__).resolve().parents[2]

# Each stand-in records its call, and fails if the call contains $FAIL.
STAND_IN = """#!/bin/sh
call="${0##*/} $*"
echo "$call" >>"$CALLS"
%s
case $call in *"${FAIL:-nothing}"*) exit 1 ;; esac
"""
CMAKE = '[ "$1" != --version ] || { echo "cmake version ${CMAKE:-4.4.4}" && exit; }'
CTEST = """case " $* " in
  *" -N "*) echo '  Test  #1: raft_test' ;;
  *) echo "divisor ${ORDEAL_FUZZ_DIVISOR:-none}: $*" >>"$CALLS.sizes"
     echo "<testcase name=a status=\\"${STATUS:-run}\\">" >"$2/results.xml"
     mkdir -p "$2/Testing/Temporary" && printf %s "${LOG:-}" >"$2/Testing/Temporary/LastTest.log" ;;
esac"""
LOG_WITH_SKIPS = """1/2 Test: disk_test
[ RUN      ] Disk.Fills
disk_test.cc:31: Skipped
mounting needs root

[  SKIPPED ] Disk.Fills (0 ms)
[  SKIPPED ] 1 test, listed below:
[  SKIPPED ] Disk.Fills
2/2 Test: overlays_test
skipped, because kubectl is not installed
"""


class Checkout(unittest.TestCase):
    def setUp(self):
        self.root = Path(tempfile.mkdtemp())
        self.addCleanup(shutil.rmtree, self.root)
        for name in ["test", ".ci/run", "cmake/packages.sh", "environment.yml", ".ci/release",
                     "CMakePresets.json", "tests/support/needs.sh", "tests/support/run_ctest",
                     "tests/support/skipped.awk"]:
            (self.root / name).parent.mkdir(parents=True, exist_ok=True)
            shutil.copy(SOURCE / name, self.root / name)
        for name in ["tools/ninja", "tools/apt-get", "tools/apt-cache", "tools/renice",
                     "tools/python3", "build/dev/bin/ordeal", "bench/run",
                     "tests/style", "tests/style_test.py", "tests/package/use_archive",
                     "tests/docker/engine", "tests/k8s/campaigns",
                     "tests/controller/sim/same_everywhere", "tests/controller/systems/all",
                     "tests/controller/systems/findings.py", "tests/mutants/run", "tests/arm64/run"]:
            self.stand_in(name)
        self.stand_in("tools/cmake", CMAKE)
        self.stand_in("tools/ctest", CTEST)
        self.stand_in("tools/c++", "echo ${GCC:-16}")
        self.stand_in("tools/dpkg-query", "echo installed")
        with open(self.root / "cmake/packages.sh", "a") as packages:
            packages.write('ordeal_boost_minor() { echo "${BOOST-81}"; }\n')

    def stand_in(self, name, body=""):
        path = self.root / name
        path.parent.mkdir(parents=True, exist_ok=True)
        path.write_text(STAND_IN % body)
        path.chmod(0o755)

    def shell(self, command, expected_code=0, **variables):
        calls = self.root / "calls"
        calls.write_text("")
        environment = {"PATH": f"{self.root}/tools:{os.environ['PATH']}", "CALLS": str(calls), **variables}
        done = subprocess.run(["bash", "-c", command], cwd=self.root, env=environment, text=True,
                              stdout=subprocess.PIPE, stderr=subprocess.STDOUT)
        self.assertEqual(done.returncode, expected_code, done.stdout)
        self.calls = calls.read_text()
        return done.stdout


class TestScript(Checkout):
    def test_ci_runs_every_label_and_the_deeper_parts(self):
        self.shell(".ci/run")
        for label in ["unit", "sim", "campaign", "integration", "docker", "threads", "core", "slow"]:
            self.assertIn(f"-L ^{label}$", self.calls)
        for call in ["style", "run --check", "campaigns build/dev/bin", "use_archive"]:
            self.assertIn(call, self.calls)
        self.assertIn("tests/due/main.py --status", self.calls)
        self.assertNotIn("^long$", self.calls)

    def test_a_named_part_runs_the_shortened_programs_at_full_size(self):
        sizes = self.root / "calls.sizes"
        self.shell(".ci/run")
        self.assertRegex(sizes.read_text(), r"divisor 10: .*\^unit")
        self.shell("./test unit")
        self.assertRegex(sizes.read_text(), r"divisor none: .*\^unit")

    def test_no_part_starts_when_the_time_is_up(self):
        shown = self.shell("ORDEAL_LAST_START=1 ./test k8s", 77)
        self.assertIn("the part k8s, because the time is up", shown.split("=== skipped\n")[1])
        self.assertNotIn("campaigns build/dev/bin", self.calls)

    def test_a_part_in_the_background_shows_its_output_and_its_skips(self):
        self.stand_in("tests/style", "echo 'skipped: no repository'")
        shown, summary = self.shell("./test k8s style").split("=== skipped\n")
        self.assertIn("=== style\nskipped: no repository\n", shown)
        self.assertIn("no repository", summary)
        self.assertIn("no repository", (self.root / "build/background.log").read_text())

    def test_the_shared_build_is_complete_before_parts_run_side_by_side(self):
        self.shell("./test k8s style slow")
        self.assertLess(self.calls.rindex("--build build/dev"), self.calls.index("renice"))

    def test_a_background_process_that_dies_fails_the_run(self):
        self.stand_in("tests/style", 'kill $(cat "$CALLS.background")')
        self.stand_in("tools/renice", 'echo "$4" >>"$CALLS.background"')
        self.assertIn("FAILED: the parts style bench, which ended", self.shell("./test k8s style bench", 1))

    def test_each_part_runs_once_and_has_a_line_in_the_summary(self):
        summary = self.shell("./test --deep tsan asan-core").split("=== time\n")[1]
        for name, call in [("style", "style \n"), ("linters' tests", "style_test.py"),
                           ("bench", "run --check"), ("archive", "use_archive"),
                           ("slow", "-L ^slow$"), ("threads, TSan", "-L ^threads$"),
                           ("core, ASan+UBSan", "-L ^core$"), ("build tests", "cmake --build build/dev")]:
            self.assertEqual(self.calls.count(call), 1, call)
            self.assertRegex(summary, rf"(?m)^{re.escape(name)}( +\d+:\d\d){{4}}$")

    def test_a_target_is_built_again_only_if_its_build_failed(self):
        self.shell("./test")
        self.assertEqual(self.calls.count("tests_unit"), 1)
        self.assertIn("FAILED: build unit", self.shell("./test", 1, FAIL="tests_unit"))

    def test_a_failure_anywhere_fails_ci_and_stops_no_other_part(self):
        for failing in ["-L ^unit$", "style", "tests_integration", "-L ^docker$", "-L ^threads$"]:
            self.assertIn("FAILED: ", self.shell(".ci/run", 1, FAIL=failing))
            self.assertIn("-L ^core$", self.calls)

    def test_a_slow_machine_skips_the_sanitizers_and_says_so(self):
        self.assertIn("skipped: the sanitizers", self.shell(".ci/run", SECONDS="2400"))
        self.assertIn("-L ^slow$", self.calls)
        self.assertNotIn("-L ^core$", self.calls)

    def test_skips_are_listed_last_with_their_reasons(self):
        self.stand_in("tests/k8s/campaigns", "echo 'skipped: the lab needs root' >&2; exit 77")
        summary = self.shell("./test unit k8s", LOG=LOG_WITH_SKIPS).split("=== skipped\n")[1]
        self.assertEqual(summary.splitlines(), [
            "disk_test Disk.Fills: mounting needs root", "overlays_test: because kubectl is not installed",
            "the lab needs root", "", "passed, with the skips above"])
        self.assertIn("nothing has passed", self.shell("./test k8s", 77))

    def test_one_program_is_built_and_run_alone(self):
        self.shell("./test unit raft_test")
        self.assertIn("--target raft_test --", self.calls)
        self.assertIn("-R ^raft_test$", self.calls)
        self.shell("./test unit raft_test", 1, FAIL="--target raft_test")
        self.assertNotIn("-R", self.calls)

    def test_unknown_names_are_refused(self):
        self.assertIn("These exist: raft_test", self.shell("./test unit raft", 254))
        self.assertIn("unknown argument 'raft_test'", self.shell("./test raft_test", 254))

    def test_one_program_that_skips_everything_has_not_passed(self):
        shown = self.shell("./test unit raft_test", 77, STATUS="notrun", LOG=LOG_WITH_SKIPS)
        self.assertIn("mounting needs root", shown.split("=== skipped\n")[1])

    def test_edited_sources_compile_alone_until_a_whole_part_runs(self):
        edited = self.root / "build/dev/edited.txt"
        self.shell("git init -q && touch a.cc b.cc c.h && ./test unit raft_test")
        self.assertEqual(edited.read_text().split(), ["a.cc", "b.cc"])
        os.utime(edited, (0, 0))
        self.shell("rm b.cc && ./test unit raft_test")
        self.assertEqual(edited.stat().st_mtime, 0)
        self.shell("./test unit")
        self.assertEqual(edited.read_text().split(), [])

    def test_cmake_configures_again_only_for_other_settings(self):
        self.stand_in("tools/cmake", CMAKE + "; touch -d 2000-01-01 build/dev/build.ninja "
                                             "build/dev/CMakeCache.txt")
        for before, configures in [(":", True), (":", False), ("echo >>CMakePresets.json", True),
                                   ("touch build/dev/CMakeCache.txt", True)]:
            self.shell(f"{before}; ./test unit raft_test")
            self.assertEqual("--preset" in self.calls, configures, before)


class Races(unittest.TestCase):
    def exit_code(self, script):
        return subprocess.run([SOURCE / "tests/support/without_races", "sh", "-c", script],
                              stdout=subprocess.DEVNULL).returncode

    def test_a_report_of_any_process_fails_a_test_that_passed(self):
        self.assertEqual(self.exit_code('echo "data race" >"${TSAN_OPTIONS##*log_path=}.7"'), 1)

    def test_without_a_report_the_exit_code_is_that_of_the_test(self):
        self.assertEqual([self.exit_code("exit 0"), self.exit_code("exit 3")], [0, 3])


class Packages(Checkout):
    def missing(self, names, offered, **variables):
        self.stand_in("tools/dpkg-query")
        self.stand_in("tools/apt-cache", f"printf '%s\\n' {offered} | grep -F \"$2\"")
        return self.shell(f"source cmake/packages.sh; ordeal_missing {names}", **variables).split()

    def test_boost_is_the_installed_one_or_the_oldest_that_suffices(self):
        offered = "libboost-json1.88-dev libboost-json1.80-dev libboost-json1.83-dev libboost-json1.83.0"
        self.assertEqual(self.missing("boost-json", offered, BOOST=""), ["libboost-json1.83-dev"])
        self.assertEqual(self.missing("boost-json", offered, BOOST="88"), ["libboost-json1.88-dev"])

    def test_optional_packages_are_wanted_only_where_they_are_offered(self):
        self.assertEqual(self.missing("g++ 'mold?' 'docker-cli?'", "mold"), ["g++", "mold"])

    def test_without_apt_the_needs_are_listed_once(self):
        install = "source cmake/packages.sh; ordeal_has_apt() { false; }; ordeal_install g++ boost-json"
        self.assertIn("g++ libboost-json-dev (1.81 or later)", self.shell(install))
        self.assertEqual(self.shell(install), "")


class Toolchain(Checkout):
    def setUp(self):
        super().setUp()
        self.stand_in("tools/micromamba", "mkdir -p build/conda")
        self.stand_in("tools/id", 'echo "${USER_ID:-0}"')
        self.stand_in("tools/apt-cache")

    def compiler(self, before="", code=0, **variables):
        return self.shell(f'source cmake/packages.sh; {before}\nordeal_install_for_build iptables && '
                          'echo "compiler ${CXX:-system}"', code, **variables)

    def test_apt_comes_first(self):
        self.stand_in("tools/dpkg-query")
        self.assertIn("compiler system", self.compiler())
        self.assertRegex(self.calls, r"(?s)apt-get install.*librocksdb-dev.*apt-get install.*iptables")
        self.assertNotIn("micromamba", self.calls)

    def test_conda_supplies_what_apt_cannot(self):
        self.stand_in("tools/dpkg-query")
        self.stand_in("tools/sudo", "exit 1")
        for before, variables in [("ordeal_has_apt() { false; }", {}), ("", {"USER_ID": "1000"}),
                                  ("", {"FAIL": "librocksdb-dev"}), ("", {"BOOST": "74"}),
                                  ("", {"GCC": "14"}), ("", {"CMAKE": "3.31.6"})]:
            with self.subTest((before, variables)):
                shutil.rmtree(self.root / "build/conda", ignore_errors=True)
                self.assertIn("/build/conda/bin/g++", self.compiler(before, **variables))
                self.assertIn("micromamba env create", self.calls)

    def test_a_build_keeps_its_compiler_and_the_environment_follows_its_file(self):
        (self.root / "build/dev/build.ninja").touch()
        self.assertIn("compiler system", self.compiler("ordeal_has_apt() { false; }"))
        cache = self.root / "build/dev/CMakeCache.txt"
        cache.write_text("CMAKE_CXX_COMPILER:FILEPATH=/a/build/conda/bin/g++")
        self.assertIn("could not install environment.yml", self.compiler(code=1, FAIL="micromamba"))
        for before, installs in [("", True), ("", False), ("echo '  - lz4' >>environment.yml", True)]:
            self.assertIn("/build/conda/bin/g++", self.compiler(before))
            self.assertEqual("micromamba" in self.calls, installs)

    def test_a_user_without_root_is_not_stopped_by_a_further_package(self):
        self.stand_in("tools/dpkg-query", "case $* in *iptables) ;; *) echo installed ;; esac")
        no_sudo = 'command() { [ "$2" != sudo ] && builtin command "$@"; }'
        for _ in "first", "later":
            self.assertIn("compiler system", self.compiler(no_sudo, USER_ID="1000"))
            (self.root / "build/dev/build.ninja").touch()
        self.stand_in("tools/sudo", "exit 1")
        self.assertIn("compiler system", self.compiler(USER_ID="1000"))

    def test_a_conda_build_asks_for_no_password(self):
        self.stand_in("tools/dpkg-query")
        self.stand_in("tools/sudo", "exit 1")
        (self.root / "build/dev/build.ninja").touch()
        (self.root / "build/dev/CMakeCache.txt").write_text("CMAKE_CXX_COMPILER:PATH=/a/build/conda/bin/g++")
        self.compiler(USER_ID="1000")
        self.assertEqual(re.findall("sudo.*", self.calls), ["sudo -n true"])

    def test_with_neither_it_says_what_to_install(self):
        self.stand_in("tools/dpkg-query")
        shown = self.compiler("ordeal_conda_program() { false; }", 1, FAIL="apt-get")
        self.assertIn("install micromamba", shown)
        self.assertIn("needs g++ 16", self.compiler("ordeal_conda_program() { false; }", 1, GCC="12"))


class Release(Checkout):
    FILES = ["ordeal-1.2.3+a-linux-x86_64.tar.gz", "ordeal-1.2.3+a-linux-aarch64.tar.gz",
             "ordeal_1.2.3+a_amd64.deb", "ordeal_1.2.3+a_arm64.deb",
             "ordeal-image-1.2.3-amd64.tar.gz", "ordeal-image-1.2.3-arm64.tar.gz"]

    def setUp(self):
        super().setUp()
        (self.root / "CMakeLists.txt").write_text("project(ordeal VERSION 1.2.3 LANGUAGES C)")
        changes = "## 1.2.3\n\nSee [plans](docs/plan.md).\n\n## 1.2.2\n\nOld.\n"
        (self.root / "CHANGELOG.md").write_text(changes)
        (self.root / "cmake/package").mkdir()
        shutil.copy(SOURCE / "cmake/package/changes", self.root / "cmake/package")
        (self.root / "build/dist").mkdir()
        for name in self.FILES:
            (self.root / "build/dist" / name).touch()
        self.stand_in("tools/docker")
        self.stand_in("tools/gh")

    def test_a_tag_must_be_the_version(self):
        self.assertIn("has the version 1.2.3", self.shell(".ci/release publish v1.2", 254))
        self.assertEqual(self.calls, "")

    def test_the_notes_are_the_section_of_the_changelog(self):
        self.shell(".ci/release publish v1.2.3")
        self.assertIn("--notes-file build/notes.md", self.calls)
        self.assertEqual((self.root / "build/notes.md").read_text(),
                         "See [plans](../../blob/v1.2.3/docs/plan.md).\n")

    def test_a_release_needs_a_section_in_the_changelog(self):
        (self.root / "CHANGELOG.md").write_text("## 1.2.2\n\nOld.\n")
        self.assertIn('no section "## 1.2.3"', self.shell(".ci/release publish v1.2.3", 1))
        self.assertEqual(self.calls, "")

    def test_nothing_is_published_unless_every_file_is_there(self):
        (self.root / "build/dist" / self.FILES[3]).unlink()
        self.assertIn("lacks ordeal_*_arm64.deb", self.shell(".ci/release publish v1.2.3", 1))
        self.assertEqual(self.calls, "")

    def test_images_are_pushed_only_to_a_repository_that_is_named(self):
        self.assertIn("skipped: pushing", self.shell(".ci/release publish v1.2.3"))
        self.assertRegex(self.calls, r"\Agh release create v1.2.3 .*SHA256SUMS")
        self.shell(".ci/release publish v1.2.3", ORDEAL_IMAGE="example.org/o", REGISTRY_USER="u",
                   REGISTRY_TOKEN="hidden")
        self.assertIn("example.org/o:latest example.org/o:1.2.3-amd64 example.org/o:1.2.3-arm64", self.calls)
        self.assertNotIn("hidden", self.calls)


if __name__ == "__main__":
    test_main.main()
