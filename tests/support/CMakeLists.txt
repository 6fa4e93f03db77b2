ordeal_library(shared_main SOURCES shared_main.cc DEPS GTest::gtest)
target_compile_options(ordeal_shared_main PRIVATE ${ORDEAL_LEAST_OPTIMISATION})

# What tests of whole programs share.
ordeal_library(test_support
  HEADERS program.h
  SOURCES program.cc)
target_link_libraries(ordeal_test_support PRIVATE ordeal::test_paths)

ordeal_add_test(NAME skips_test COMMAND python3 -B ${CMAKE_CURRENT_SOURCE_DIR}/skips_test.py)
set_tests_properties(skips_test PROPERTIES LABELS unit TIMEOUT 120)
