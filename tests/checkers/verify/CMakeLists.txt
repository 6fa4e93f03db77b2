ordeal_test(verify_test
  SOURCES verify_test.cc ../linearizability/brute_force.cc ../linearizability/object_kinds.cc
          ../linearizability/random_history.cc
  DEPS ordeal::formats ordeal::linearizability ordeal::verify
  TIMEOUT 600 PLAIN)
ordeal_test(verify_levels_test
  SOURCES levels_test.cc ../linearizability/random_history.cc
  DEPS ordeal::consistency ordeal::formats ordeal::verify
  TIMEOUT 600 PLAIN)
ordeal_test(verify_published_test
  SOURCES published_test.cc
  DEPS ordeal::checker_driver ordeal::formats ordeal::verify)
ordeal_test(verify_program_test SOURCES program_test.cc DEPS ordeal::test_support)
add_dependencies(verify_program_test ordeal-verify)
