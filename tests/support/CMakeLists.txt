ordeal_library(shared_main SOURCES shared_main.cc DEPS GTest::gtest)
target_compile_options(ordeal_shared_main PRIVATE ${ORDEAL_LEAST_OPTIMISATION})

# What tests of whole programs share.
ordeal_library(test_support
  HEADERS program.h
  SOURCES program.cc)
target_include_directories(ordeal_test_support PRIVATE ${CMAKE_BINARY_DIR}/generated)
