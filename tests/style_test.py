#!/usr/bin/env python3
"""Tests tests/style with the real linters, on a small Git repository. `./test style` runs it."""

import json
import os
import shutil
import subprocess
import tempfile
import unittest
from pathlib import Path

import test_main

SOURCE = Path(__file__).resolve().parents[1]
PRESET = {"name": "tidy", "generator": "Ninja", "binaryDir": "${sourceDir}/build/tidy",
          "cacheVariables": {"CMAKE_EXPORT_COMPILE_COMMANDS": "ON", "CMAKE_CXX_COMPILER": "clang++-22",
                             "CMAKE_CXX_COMPILER_FORCED": "ON"}}
PROJECT = """cmake_minimum_required(VERSION 3.25)
project(scratch CXX)
file(GLOB sources */*.cc)
add_library(scratch OBJECT ${sources})
target_include_directories(scratch PRIVATE .)
"""
BAD_NAME = "int BadName();\n"
NAMING = "readability-identifier-naming"
NULL_READ = "int read_null() {\n  int *pointer = nullptr;\n  return *pointer;\n}\n"
NULL = "clang-analyzer-core.NullDereference"


class Repository(unittest.TestCase):
    """It begins with exempt files. Its clock is fixed, and only `commit` advances it."""

    def setUp(self) -> None:
        self.folder = Path(tempfile.mkdtemp())
        self.addCleanup(shutil.rmtree, self.folder)
        self.root = self.folder / "first"
        self.time = 1_700_000_000
        self.write({".gitignore": "/build/\n", ".clang-format": "DisableFormat: true\n",
                    ".clang-tidy": (SOURCE / ".clang-tidy").read_text(), "CMakeLists.txt": PROJECT,
                    "CMakePresets.json": json.dumps({"version": 6, "configurePresets": [PRESET]}),
                    "lib/old.cc": "int old();\n", "lib/old.h": "#pragma once\nint OldName();\n",
                    "page/old.js": "Math.abs('text');\n"})
        self.git("init", "--initial-branch=main")
        self.commit({})
        self.git("tag", "6891c53")

    def write(self, files: dict[str, str]) -> None:
        for name, text in files.items():
            (self.root / name).parent.mkdir(parents=True, exist_ok=True)
            (self.root / name).write_text(text)

    def call(self, *command: str) -> subprocess.CompletedProcess[str]:
        environment = {"PATH": os.environ["PATH"], "HOME": str(self.folder), "PWD": str(self.root),
                       "GIT_COMMITTER_DATE": f"{self.time} +0000"}
        return subprocess.run(command, cwd=self.root, env=environment, text=True, stdout=subprocess.PIPE,
                              stderr=subprocess.STDOUT)

    def git(self, *arguments: str) -> None:
        done = self.call("git", "-c", "user.name=Test", "-c", "user.email=test@example.org", *arguments)
        self.assertEqual(done.returncode, 0, done.stdout)

    def commit(self, files: dict[str, str], hours_later: int = 1) -> None:
        self.write(files)
        self.time += hours_later * 3600
        self.git("add", ".")
        self.git("commit", "--allow-empty", "--message=change")

    def land(self, files: dict[str, str]) -> None:
        """Commits files that are not exempt, and not part of the change either."""
        self.commit(files)
        self.commit({}, hours_later=24)

    def clone(self) -> None:
        self.git("clone", ".", "../second")
        self.root = self.folder / "second"

    def passes(self, *arguments: str) -> str:
        done = self.call(str(SOURCE / "tests/style"), *arguments)
        self.assertEqual(done.returncode, 0, done.stdout)
        return done.stdout

    def fails(self, *findings: str, arguments: tuple[str, ...] = ()) -> None:
        done = self.call(str(SOURCE / "tests/style"), *arguments)
        self.assertEqual(done.returncode, 1, done.stdout)
        for finding in findings:
            self.assertRegex(done.stdout, finding)


class Change(Repository):
    def test_an_edited_file_fails_before_and_after_its_commit_and_in_a_fresh_clone(self) -> None:
        self.land({"lib/a.cc": "int a();\n"})
        self.write({"lib/a.cc": BAD_NAME})
        self.fails(f"a.cc.*{NAMING}")
        self.commit({})
        self.commit({}, hours_later=11)
        self.clone()
        self.fails(f"a.cc.*{NAMING}")

    def test_the_change_is_all_that_the_origin_lacks(self) -> None:
        self.land({"lib/a.cc": "int a();\n"})
        self.clone()
        self.land({"lib/a.cc": BAD_NAME})
        self.fails(NAMING)

    def test_an_exempt_file_passes_if_it_is_edited_moved_or_included(self) -> None:
        self.git("mv", "lib/old.cc", "lib/moved.cc")
        self.commit({})
        self.write({"lib/moved.cc": BAD_NAME, "lib/a.cc": '#include "lib/old.h"\n'})
        self.assertIn("clang-tidy: checked 1 files", self.passes())
        self.passes("--all")

    def test_a_move_is_no_edit(self) -> None:
        self.land({"lib/a.h": "#pragma once\nint a();\n", "lib/a.cc": '#include "lib/a.h"\nint b();\n'})
        (self.root / "tools").mkdir()
        self.git("mv", "lib/a.h", "tools/a.h")
        self.write({"lib/a.cc": '#include "tools/a.h"\nint b();\n'})
        self.assertNotIn("clang-tidy", self.passes())
        self.write({"lib/a.cc": '#include "tools/a.h"\n' + BAD_NAME})
        self.fails(f"a.cc.*{NAMING}")

    def test_an_edited_header_fails_although_nothing_includes_it(self) -> None:
        self.land({"headers/a.h": "#pragma once\n"})
        self.write({"headers/a.h": "#pragma once\n" + BAD_NAME})
        self.fails(f"a.h.*{NAMING}")

    def test_only_all_checks_an_unchanged_file(self) -> None:
        self.land({"lib/a.cc": BAD_NAME})
        self.passes()
        self.fails(NAMING, arguments=("--all",))

    def test_neither_a_link_nor_a_relative_include_hides_a_header(self) -> None:
        self.land({"lib/a.h": BAD_NAME})
        self.write({"app/b.cc": '#include "../app/../lib/./a.h"\n'})
        (self.folder / "link").symlink_to(self.root)
        self.root = self.folder / "link"
        self.fails(f"a.h.*{NAMING}")


class Batch(Repository):
    def test_findings_that_only_a_main_file_shows_are_reported(self) -> None:
        self.write({"lib/a.cc": "namespace a { int f(); }\nusing a::f;\n",
                    "lib/b.cc": "namespace b {}\nnamespace unused = b;\n",
                    "lib/c.cc": "#ifndef C\n#ifndef C\n#endif\n#endif\n",
                    "lib/d.h": "#pragma once\ninline " + NULL_READ, "lib/d.cc": '#include "lib/d.h"\n'})
        self.fails("a.cc.*unused-using", "b.cc.*unused-alias", "c.cc.*redundant-preprocessor", f"d.h.*{NULL}")

    def test_a_harmless_caller_in_another_file_does_not_hide_a_finding(self) -> None:
        self.write({"lib/a.cc": "void set(int *p) { if (!p) *p = 1; }\n",
                    "lib/b.cc": "void set(int *p);\nvoid b(int n) { set(&n); }\n"})
        # Otherwise the repeated declaration would be a finding of the batch.
        self.write({".clang-tidy": "Checks: '-*,clang-analyzer-*'\nWarningsAsErrors: '*'\n"})
        self.fails(f"a.cc.*{NULL}")

    def test_files_that_do_not_compile_together_are_still_checked(self) -> None:
        same = "namespace { struct Same {}; }\n"
        self.write({"lib/a.cc": same, "lib/b.cc": same, "lib/c.cc": "int c();\n"})
        self.passes()
        self.write({"lib/a.cc": same + NULL_READ, "lib/b.cc": same + BAD_NAME})
        self.fails(f"a.cc.*{NULL}", f"b.cc.*{NAMING}")

    def test_a_missing_header_fails(self) -> None:
        self.write({"lib/a.cc": '#include "lib/missing.h"\n', "lib/b.cc": "int b();\n"})
        self.fails("missing.h' file not found")


class Cache(Repository):
    def test_another_clone_uses_the_results(self) -> None:
        self.commit({"lib/a.cc": '#include "lib/a.h"\n', "lib/a.h": "#pragma once\n"})
        self.assertIn("2 files, 0 of them cached", self.passes())
        self.clone()
        self.assertIn("2 files, 2 of them cached", self.passes())

    def test_an_indirect_header_the_flags_and_the_settings_each_end_a_result(self) -> None:
        self.write({"lib/a.cc": f'#include "lib/a.h"\n#ifdef BAD\n{BAD_NAME}#endif\nint good_name();\n',
                    "lib/a.h": '#include "old.h"\n'})
        self.passes()
        settings = (self.root / ".clang-tidy").read_text()
        for name, text in {"lib/old.h": "#define BAD\n",
                           "CMakeLists.txt": PROJECT + "add_compile_definitions(BAD)\n",
                           ".clang-tidy": settings.replace("lower_case", "UPPER_CASE")}.items():
            with self.subTest(name):
                self.write({name: text})
                self.fails(f"a.cc.*{NAMING}")
            self.git("checkout", name)


class PlainReturns(Repository):
    def land_statements(self, statements: list[str]) -> None:
        """They need not compile, because clang-tidy leaves out a file that is not part of the change."""
        self.land({"lib/a.cc": "".join(f"{statement}\n" for statement in statements)})

    def test_every_spelling_of_a_hidden_statement_fails(self) -> None:
        statements = ["return f(), Status();", "if (a) return ++count, true;", "return a = b, c;",
                      "co_return f(), 1;", "return (f(), 1);", "return a ? (f(), 1) : 2;",
                      "return a ? f(), 1 : 2;", "return g((f(), 1));", "return a < b, c > d;",
                      "return out << a, true;", "return p->f<A, B>(), 1'000;", "return f(';'), '\\'';",
                      "return [] { f(); }(), 1;", "return g([] { return f(), 1; });",
                      "return void(f());", "return (void)f();", "return static_cast<void>(f());",
                      "return a ? f() : void();", "return f(),  // why;\n    1;"]
        self.land_statements(statements)
        self.fails(*(f"a.cc:{line + 1}: this return hides" for line in range(len(statements))))

    def test_commas_that_separate_pass(self) -> None:
        self.land_statements(["return f(a, b);", "return {a, b};", "return Pair{a, {b, c}};",
                              "return Map<A, List<Pair<B, C>>>();", "return std::is_same_v<A, B> && a > b;",
                              "return (*f)(a, b);", "return f[0](a, b);", "return (f(a, b) + 1) >> 2;",
                              "return [a, b](int c, int d) -> void { int e, f; };", "return (f(a), ...);",
                              "return []<class A, class B>(A a, B b) {};", "return Function<void(A, B)>();",
                              "return static_cast<void*>(p);", "return (void*)p;", "return ',';",
                              'return "a, \\", b";', 'return R"x(a)", b)x";', "return a /* b, c */;",
                              "// return a, b;", "return; f(), g();"])
        self.assertIn("plain returns: checked 1 files: clean", self.passes())

    def test_an_exempt_file_passes(self) -> None:
        self.commit({"lib/old.cc": "int old() { return old(), 1; }\n"})
        self.passes()


class JavaScript(Repository):
    def test_a_type_error_fails_unless_the_script_is_exempt(self) -> None:
        script = "/** @param {Run} run */\nfunction last(run) {\n  return run.%s;\n}\nlast({ steps: %s });\n"
        self.land({"page/types.d.ts": "interface Run { steps: number }\n",
                   "page/a.js": script % ("steps", 1)})
        self.assertIn("tsc: checked 2 files: clean", self.passes())
        self.write({"page/a.js": script % ("stesp", "'1'") + "[].push((untyped) => untyped);\n"})
        self.fails("'stesp' does not exist", "'string' is not assignable to type 'number'",
                   "'untyped' implicitly has an 'any' type")


if __name__ == "__main__":
    test_main.main()
