// The main function of a program that several tests share (ordeal_share_program in cmake/ordeal.cmake).
//
//   PROGRAM TABLE NAME [GoogleTest's flags]
//
// Each line of the file TABLE has the name of a test and one of its sources. The program runs the cases that
// are defined in the sources of NAME. It fails if there is a case that no name would run.

#include <gtest/gtest.h>

#include <fstream>
#include <iostream>
#include <map>
#include <set>
#include <string>

namespace {

using Owners = std::multimap<std::string, std::string>;  // source -> test

Owners read_owners(const char* path) {
  Owners owners;
  std::ifstream table(path);
  for (std::string name, source; table >> name >> source;) owners.emplace(source, name);
  return owners;
}

/// The table's paths start at the repository's root. The compiler's may start above it.
std::set<std::string> owners_of(const Owners& owners, const std::string& file) {
  std::set<std::string> names;
  for (const auto& [source, name] : owners) {
    if (file.ends_with(source)) names.insert(name);
  }
  return names;
}

/// Adds the cases of the other tests to those that the filter leaves out. Returns an error, or "".
std::string select_cases(const Owners& owners, const std::string& wanted) {
  std::string filter = GTEST_FLAG_GET(filter);
  if (filter.find('-') == std::string::npos) filter += '-';
  std::map<std::string, bool> is_wanted;
  bool has_case = false;
  const testing::UnitTest& all = *testing::UnitTest::GetInstance();
  for (int i = 0; i < all.total_test_suite_count(); ++i) {
    const testing::TestSuite& suite = *all.GetTestSuite(i);
    std::string others;
    bool suite_has_case = false;
    for (int j = 0; j < suite.total_test_count(); ++j) {
      const testing::TestInfo& info = *suite.GetTestInfo(j);
      const std::string name = std::string(suite.name()) + '.' + info.name();
      const std::set<std::string> tests = owners_of(owners, info.file());
      if (tests.empty()) return name + " is defined in " + info.file() + ", which no test lists as a source";
      const bool runs = tests.contains(wanted);
      if (is_wanted.emplace(name, runs).first->second != runs)
        return "two tests of this program have a case " + name + ". Rename one of the cases";
      suite_has_case = suite_has_case || runs;
      if (!runs) others.append(":").append(name);
    }
    filter += suite_has_case ? others : std::string(":") + suite.name() + ".*";  // GoogleTest prints it
    has_case = has_case || suite_has_case;
  }
  GTEST_FLAG_SET(filter, filter);
  return has_case ? "" : wanted + " has no case in this program";
}

}  // namespace

int main(int argc, char** argv) {
  testing::InitGoogleTest(&argc, argv);
  if (argc < 3) {
    std::cerr << "Several tests share this program. Start the script that has the name of one of them.\n";
    return 1;
  }
  const std::string error = select_cases(read_owners(argv[1]), argv[2]);
  if (error.empty()) return RUN_ALL_TESTS();
  std::cerr << error << '\n';
  return 1;
}
