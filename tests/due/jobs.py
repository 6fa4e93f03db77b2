"""Prints every job of this checkout as JSON. Requires: build/dev is configured.

Tests, findings, mutants and source files become jobs by themselves. New jobs run in this order.
"""

import dataclasses
import json
import os
import re
import runpy
import shlex
import subprocess
import sys
from collections import defaultdict
from collections.abc import Iterable, Iterator
from pathlib import Path

from job import Job

ROOT = Path(__file__).resolve().parents[2]
PROGRAMS = 'ordeal_build dev "${ORDEAL_PROGRAMS[@]}"'
ORDEAL = "build/dev/bin/ordeal"
VERDICT = ["controller/run", "controller/timeline", "controller/verdict"]
REAL_RUNS = [*VERDICT, "controller/campaign", "controller/env", "controller/systems", "nemesis"]
PACKAGING = ["CMakeLists.txt", "CMakePresets.json", "cmake", "environment.yml", "package", "tests/package"]

# Every ctest entry has one of these labels.
MINUTES_OF_LABEL = {"long": 6, "storage": 8, "unit": 1, "sim": 1, "slow": 3, "campaign": 2, "integration": 2,
                    "docker": 3}
# Python tests that take more than ten minutes, and the number of jobs among which their cases are divided.
SHARDS = {"chart_long_test": 7, "compose_long_test": 6, "disks_docker_test": 4, "disks_long_test": 5,
          "data_long_test": 4, "footprints_long_test": 3, "guest_long_test": 8, "labs_matrix_test": 6,
          "real_applications_test": 4, "ssh_long_test": 3, "tester_test": 4, "variation_long_test": 2,
          "claim_systems_long_test": 5, "claim_outages_long_test": 5, "races_long_test": 2,
          "races_real_test": 4, "site_lessons_test": 5}
MINUTES_OF_TEST = {"chart_long_test": 15, "claim_programs_test": 25, "lessons_class_test": 15,
                   "real_applications_test": 20, "site_lessons_test": 15}
# A test's folder mirrors the folder that it tests. These test others too.
FOLDERS_OF_TESTS = {"stored": ["controller", "tools"], "controller/results": ["tests/stored"],
                    "tools/experiments": ["claims"],
                    "tools/learn": ["lessons"], "controller/sim": ["node", "plans"],
                    "controller/systems": ["systems"], "controller/verdict": VERDICT,
                    "maelstrom": ["controller/maelstrom"], "package": ["run", "test", *PACKAGING]}
OTHER_LABS = {"far-apart": ("K8S_LAB_LATENCY_MS=20", "every_fault_started every_fault_attached"),
              "1.32": ("K8S_LAB_VERSION=1.32", "every_fault_attached without_ptrace"),
              "1.29": ("K8S_LAB_VERSION=1.29", "started attached_by_job parallel_search")}
MUTANTS_IN_JOB = 6
FILES_IN_JOB = 120


def found_in(name: str, pattern: str) -> list:
    found = re.findall(pattern, Path(name).read_text(), re.MULTILINE)
    assert found, f"{name} no longer matches {pattern}"
    return found


def ctest(preset: str, *options: str) -> str:
    return shlex.join(["tests/support/run_ctest", f"build/{preset}", *options])


def jobs_of_entry(name: str, properties: dict) -> Iterator[Job]:
    [label] = set(properties["LABELS"]) & set(MINUTES_OF_LABEL)
    folder = str(Path(properties["WORKING_DIRECTORY"]).resolve().relative_to(ROOT / "build/dev/tests"))
    is_real = label in ("campaign", "integration", "docker", "long") and folder != "checkers"
    job = Job(f"{label}/{name}", ctest("dev", "--verbose", "-R", f"^{name}$"),
              MINUTES_OF_TEST.get(name, MINUTES_OF_LABEL[label]),
              [f"tests/{folder}", folder, *FOLDERS_OF_TESTS.get(folder, []), *(REAL_RUNS if is_real else [])],
              needs=label, build=f"{PROGRAMS} tests_{label}",
              alone=properties.get("RUN_SERIAL", False) or properties.get("PROCESSORS", 1) > 1)
    if label == "docker":
        job.command = f"tests/docker/engine tests/docker/probe && {job.command}"
    if name not in SHARDS:
        yield job
    for shard in range(1, SHARDS.get(name, 0) + 1):
        yield dataclasses.replace(job, name=f"{job.name}/{shard}-of-{SHARDS[name]}",
                                  command=f"ORDEAL_TEST_SHARD={shard}/{SHARDS[name]} {job.command}")


def ctest_jobs() -> list[Job]:
    entries = json.loads(subprocess.check_output(["ctest", "--test-dir", "build/dev", "--show-only=json-v1"]))
    jobs = [job for entry in entries["tests"]
            for job in jobs_of_entry(entry["name"], {it["name"]: it["value"] for it in entry["properties"]})]
    return sorted(jobs, key=lambda job: (list(MINUTES_OF_LABEL).index(job.needs), job.alone))


def database_jobs() -> Iterator[Job]:
    folders = [*REAL_RUNS, "systems", "tests/controller/systems"]
    for plan in sorted(Path("plans/findings").glob("*.yaml")):
        yield Job(f"findings/{plan.stem}", f"tests/controller/systems/findings.py {ORDEAL} {plan.stem}", 3,
                  [*folders, str(plan)], "systems", PROGRAMS)
    for name in found_in("tests/controller/systems/all", r"^check_(\w+)\(\)"):
        yield Job(f"systems/{name}", f"tests/controller/systems/all {ORDEAL} {name}", 6, folders, "systems",
                  PROGRAMS)


def kubernetes_jobs() -> Iterator[Job]:
    groups = {name: ("", scenarios) for name, scenarios in found_in("tests/k8s/groups.txt", r"^(\S+): (.*)")}
    for name, (variable, scenarios) in (groups | OTHER_LABS).items():
        yield Job(f"k8s/{name}", f"{variable} tests/k8s/campaigns build/dev/bin {scenarios}", 9,
                  [*REAL_RUNS, "k8s", "tests/k8s"], "k8s", PROGRAMS, alone=True)


def mutant_jobs() -> Iterator[Job]:
    by_test = defaultdict(list)
    for mutant in runpy.run_path("tests/mutants/run")["read_mutants"]():
        by_test[mutant.test].append(mutant)
    for test, mutants in by_test.items():
        for number, first in enumerate(range(0, len(mutants), MUTANTS_IN_JOB), 1):
            some = mutants[first:first + MUTANTS_IN_JOB]
            tested = [os.path.dirname(each.file) for each in some]
            yield Job(f"mutants/{test}/{number}",
                      shlex.join(["tests/mutants/run", "build/mutants", *(each.name for each in some)]),
                      2 + len(some), ["tests/mutants", *tested, *(f"tests/{folder}" for folder in tested)],
                      build=f"ordeal_build dev {test}", alone=True)


def by_folder(files: Iterable[str], depth: int = 1) -> Iterator[tuple[str, list[str]]]:
    """Groups files by folder. In a folder with too many, each large subfolder is a group of its own."""
    groups = defaultdict(list)
    for name in sorted(files):
        groups["/".join(name.split("/")[:-1][:depth])].append(name)
    for folder, names in groups.items():
        if len(names) > FILES_IN_JOB and folder.count("/") + 1 == depth:
            large = [(inner, some) for inner, some in by_folder(names, depth + 1)
                     if inner != folder and len(some) >= FILES_IN_JOB // 6]
            yield from large
            names = sorted(set(names).difference(*(some for _, some in large)))
        if names:
            yield folder, names


def source_jobs() -> Iterator[Job]:
    style = runpy.run_path("tests/style")
    sources = {name for name in style["all_files"]() if name.endswith((".cc", ".h"))}
    for folder, names in by_folder(sources):
        if Path(folder.split("/")[0], "CMakeLists.txt").exists() and folder != "bench":
            yield Job(f"alone/{folder}", shlex.join(["tests/alone", *names]), 1 + len(names) / 30, [folder],
                      alone=True)
    yield Job("style/change", "tests/style && tests/style_test.py", 8, ["tests/style"], "style", alone=True)
    if style["run"]("git", "cat-file", "-e", style["LAST_EXEMPT_COMMIT"])[0] != 0:
        sys.exit("The list of jobs needs the whole history. Run `git fetch --unshallow`.")
    for folder, names in by_folder(sources & style["added_since"](style["LAST_EXEMPT_COMMIT"])):
        yield Job(f"tidy/{folder}", shlex.join(["tests/style", *names]), 1 + len(names) / 15,
                  [folder, ".clang-tidy"], "style", alone=True)


def sanitizer_jobs() -> Iterator[Job]:
    core = ["checkers", "common", "node", "os", "workloads"]
    yield Job("tsan/threads", ctest("tsan", "-j2", "-L", "^threads$"), 6,
              ["checkers/driver", "tools/experiments", "nemesis/agent", "node/host"], "tsan",
              "ordeal_build tsan tests_threads", alone=True)
    build = "ordeal_build asan tests_unit tests_campaign trace_hashes"
    for first in range(1, 5):
        yield Job(f"asan/unit/{first}-of-4", ctest("asan", "-j2", "-L", "^unit$", "-I", f"{first},,4"), 8,
                  core, "asan", build, alone=True)
    yield Job("asan/campaign", ctest("asan", "-L", "^campaign$"), 6, REAL_RUNS, "asan", build, alone=True)
    yield Job("asan/same-traces", "tests/controller/sim/same_everywhere 1..200 g++-dev clang++-asan", 8,
              [*core, "controller/sim"], "asan", f"{build} && ordeal_build dev trace_hashes", alone=True)
    for reader in found_in("tests/fuzz/run", r"\|\| readers=\((.*)\)")[0].split():
        yield Job(f"fuzz/{reader}", f"tests/fuzz/run 60 {reader}", 1.5,
                  ["checkers/formats", "common", "controller/clients", "nemesis/agent", "tests/fuzz"],
                  "fuzz", f"ordeal_build fuzz fuzz_{reader}", alone=True)


def package_jobs() -> Iterator[Job]:
    use = "tests/package/use_archive"
    portable = "rm -f build/ordeal-*.tar.gz && ./package archive"
    yield Job("package/dev", f"{use} --build build/dev", 3, PACKAGING, "archive", PROGRAMS, alone=True)
    yield Job("package/debian", f"./package debian && {use} --build build/release", 4, PACKAGING, "archive",
              "ordeal_build release", alone=True)
    yield Job("package/archive", f"{use} build/ordeal-*.tar.gz --campaign", 3, PACKAGING, "archive", portable)
    yield Job("bare-root/archive", "tests/fresh_machine --archive build/ordeal-*.tar.gz", 6, PACKAGING,
              "bare-root", portable, alone=True)
    yield Job("bare-root/source", "tests/fresh_machine", 40, ["run", "test", *PACKAGING], "bare-root",
              alone=True)


def other_jobs() -> Iterator[Job]:
    yield Job("sweep", f"tests/support/tenth 40000 {ORDEAL} sim --seeds {{first}}..{{last}} --budget 100 "
              "--keep-going --no-store", 2, ["controller/sim", "node", *VERDICT], build=PROGRAMS, alone=True)
    yield Job("bench", "bench/run --check", 3, ["bench"], "bench", alone=True)
    yield Job("arm64", "tests/arm64/run build/dev/bin", 5, ["common", "os", "tests/arm64"], "arm64",
              f"{PROGRAMS} && tests/arm64/run build/dev/bin --build", alone=True)


if __name__ == "__main__":
    os.chdir(ROOT)
    kinds = [database_jobs, ctest_jobs, kubernetes_jobs, mutant_jobs, source_jobs, other_jobs, sanitizer_jobs,
             package_jobs]
    json.dump([dataclasses.asdict(job) for kind in kinds for job in kind()], sys.stdout)
