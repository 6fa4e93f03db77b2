# A header, not a flag of every test: what does not ask for the paths compiles the same in each checkout, and ccache finds it.
configure_file(paths.h.in ${CMAKE_BINARY_DIR}/generated/tests/paths.h @ONLY)

if(ORDEAL_QUICK_BUILD)
  # The headers that nearly every test reads, parsed once. The flags must be those that ordeal_test gives a test.
  file(CONFIGURE OUTPUT test_headers.cc CONTENT "")
  add_library(ordeal_test_headers OBJECT ${CMAKE_CURRENT_BINARY_DIR}/test_headers.cc)
  target_link_libraries(ordeal_test_headers PRIVATE fmt::fmt GTest::gmock GTest::gtest)
  ordeal_compile_options(ordeal_test_headers)
  target_compile_options(ordeal_test_headers PRIVATE ${ORDEAL_LEAST_OPTIMISATION})
  target_precompile_headers(ordeal_test_headers PRIVATE
    <algorithm> <chrono> <deque> <filesystem> <fstream> <functional> <map> <optional> <set> <span> <thread> <variant>
    <fmt/format.h> <fmt/ranges.h> <gmock/gmock.h> <gtest/gtest.h>)
endif()

add_subdirectory(layering)
add_subdirectory(support)
add_subdirectory(common)
add_subdirectory(os)
add_subdirectory(checkers)
add_subdirectory(workloads)
add_subdirectory(nemesis)
add_subdirectory(node)
add_subdirectory(controller)
add_subdirectory(integration)
add_subdirectory(docker)
add_subdirectory(compatibility)
add_subdirectory(tester)
add_subdirectory(maelstrom)
add_subdirectory(docs)
add_subdirectory(package)
