# The level that compiles fastest. With g++ that is -Og, which drops the unused template code that -O0 would emit.
set(ORDEAL_LEAST_OPTIMISATION $<IF:$<CXX_COMPILER_ID:GNU>,-Og,-O0>)

# Parts of the C library that are separate before glibc 2.34.
set(ORDEAL_C_LIBRARIES Threads::Threads ${CMAKE_DL_LIBS})

# The one library function of the project, and its twin for tests.
#
# ordeal_library(raft
#   HEADERS a.h b.h        public and private headers alike; each is compiled alone
#   SOURCES a.cc
#   DEPS ordeal::common    the include table of docs/ARCHITECTURE.md, section 4
#   PRIVATE_DEPS Boost::json)
# makes the target ordeal_raft with the alias ordeal::raft.
function(ordeal_library name)
  cmake_parse_arguments(ARG "" "" "HEADERS;SOURCES;DEPS;PRIVATE_DEPS" ${ARGN})
  set(target ordeal_${name})
  if(ARG_SOURCES)
    add_library(${target} STATIC ${ARG_SOURCES})
    set(scope PUBLIC)
    target_link_libraries(${target} PRIVATE ${ARG_PRIVATE_DEPS})
    ordeal_compile_options(${target})
    set_property(GLOBAL APPEND PROPERTY ORDEAL_TARGETS ${target})
  else()
    add_library(${target} INTERFACE)
    set(scope INTERFACE)
  endif()
  add_library(ordeal::${name} ALIAS ${target})
  target_sources(${target} ${scope} FILE_SET HEADERS BASE_DIRS ${PROJECT_SOURCE_DIR} FILES ${ARG_HEADERS})
  target_link_libraries(${target} ${scope} ${ARG_DEPS})
endfunction()

# The compiler's C++ library may be newer than the system's, and in a folder that the loader of an image does not search.
execute_process(COMMAND ${CMAKE_CXX_COMPILER} -print-file-name=libstdc++.so.6 OUTPUT_VARIABLE ORDEAL_CXX_LIBRARY
                OUTPUT_STRIP_TRAILING_WHITESPACE)
cmake_path(ABSOLUTE_PATH ORDEAL_CXX_LIBRARY)
file(REAL_PATH ${ORDEAL_CXX_LIBRARY} ORDEAL_CXX_LIBRARY)
set(ORDEAL_RUNTIME_FOLDER lib/ordeal/runtime) # The Debian package has a copy there.

# Not by INSTALL_RPATH, for which CMake reserves room with empty entries. The loader takes those for the working directory.
function(ordeal_find_cxx_library program)
  cmake_path(GET ORDEAL_CXX_LIBRARY PARENT_PATH folder)
  target_link_options(${program} PRIVATE "LINKER:-rpath,$ORIGIN/../${ORDEAL_RUNTIME_FOLDER}:${folder}")
endfunction()

# ordeal_program(ordeal-node SOURCES main.cc DEPS ordeal::host): an installed program.
function(ordeal_program name)
  cmake_parse_arguments(ARG "" "" "SOURCES;DEPS" ${ARGN})
  add_executable(${name} ${ARG_SOURCES})
  target_link_libraries(${name} PRIVATE ${ARG_DEPS} ${ORDEAL_C_LIBRARIES})
  target_include_directories(${name} PRIVATE ${PROJECT_SOURCE_DIR})
  ordeal_compile_options(${name})
  set_target_properties(${name} PROPERTIES RUNTIME_OUTPUT_DIRECTORY ${CMAKE_BINARY_DIR}/bin)
  if(NOT name STREQUAL ordeal-supervisor) # It is static.
    ordeal_find_cxx_library(${name})
  endif()
  if(NOT name MATCHES "^bench-")
    install(TARGETS ${name} RUNTIME DESTINATION bin COMPONENT ordeal)
  endif()
endfunction()

# The end of GoogleTest's output when every test was skipped. ctest then reports the program as skipped, not as passed.
# A failure or a sanitizer's report would follow these lines, so it never matches.
set(ORDEAL_ALL_SKIPPED "  PASSED  . 0 tests.\n(.  SKIPPED [^\n]*\n)+$")

# ordeal_add_test(NAME name COMMAND ...): add_test, where exit code 77 means that nothing ran.
function(ordeal_add_test keyword name)
  add_test(${ARGV})
  set_tests_properties(${name} PROPERTIES SKIP_RETURN_CODE 77)
endfunction()

# ordeal_share_program(raft_tests raft_test raft_trace_test): in a quick build, these tests are compiled as one program. Each
# keeps its target, its ctest entry and its path, where a script runs the cases that its own sources define. Requires: it is
# called before ordeal_test, and none of the tests is PLAIN or has a main function.
function(ordeal_share_program program)
  if(ORDEAL_QUICK_BUILD)
    foreach(name ${ARGN})
      set_property(GLOBAL PROPERTY ORDEAL_PROGRAM_OF_${name} ${program})
    endforeach()
  endif()
endfunction()

# ordeal_test_program(program PLAIN MAIN): a GoogleTest program, still without sources. MAIN is the library with its main function.
function(ordeal_test_program program plain main)
  add_executable(${program})
  target_link_libraries(${program} PRIVATE ${main} ordeal::test_paths fmt::fmt GTest::gmock GTest::gtest ${ORDEAL_C_LIBRARIES})
  target_include_directories(${program} PRIVATE ${PROJECT_SOURCE_DIR})
  ordeal_compile_options(${program})
  ordeal_find_cxx_library(${program})
  set_property(GLOBAL APPEND PROPERTY ORDEAL_TARGETS ${program})
  if(NOT plain)
    # Optimising a test's assertions takes longer than running them. The libraries under test stay optimised.
    target_compile_options(${program} PRIVATE ${ORDEAL_LEAST_OPTIMISATION})
  endif()
endfunction()

# ordeal_join_program(program name SOURCE...): makes the test `name` a part of a shared program. See tests/support/shared_main.cc.
function(ordeal_join_program program name)
  set(path ${CMAKE_BINARY_DIR}/tests/shared/${program})
  if(NOT TARGET ${program})
    ordeal_test_program(${program} OFF ordeal::shared_main)
    set_target_properties(${program} PROPERTIES RUNTIME_OUTPUT_DIRECTORY ${CMAKE_BINARY_DIR}/tests/shared)
    file(GENERATE OUTPUT ${path}.sources CONTENT "$<TARGET_PROPERTY:${program},ORDEAL_OWNERS>")
  endif()
  foreach(source ${ARGN})
    cmake_path(ABSOLUTE_PATH source NORMALIZE)
    cmake_path(RELATIVE_PATH source BASE_DIRECTORY ${PROJECT_SOURCE_DIR})
    set_property(TARGET ${program} APPEND_STRING PROPERTY ORDEAL_OWNERS "${name} ${source}\n")
  endforeach()
  file(CONFIGURE OUTPUT ${name} @ONLY CONTENT "#!/bin/sh\nexec '${path}' '${path}.sources' ${name} \"$@\"\n")
  file(CHMOD ${CMAKE_CURRENT_BINARY_DIR}/${name} PERMISSIONS OWNER_READ OWNER_WRITE OWNER_EXECUTE GROUP_READ GROUP_EXECUTE
                                                             WORLD_READ WORLD_EXECUTE)
  add_custom_target(${name})
  add_dependencies(${name} ${program})
endfunction()

# ordeal_test(raft_test SOURCES log_test.cc DEPS ordeal::raft [LABEL integration] [TIMEOUT 60] [RUN_SERIAL] [THREADS] [PLAIN]):
# one GoogleTest program, one ctest entry. The default label is unit. THREADS: what it tests has threads, so ThreadSanitizer runs
# it; the pure folders have none. PLAIN: also worth running without sanitizers, which leave it out or look at a tenth.
# RUN_SERIAL is for a test that measures a fault's strength or depends on punctual processes; no other test runs beside it.
# LABEL long is for tests that CI leaves to `./test --due`. Unit tests of the folders below the controller also get the label
# `core`, which CI runs under AddressSanitizer. PLAIN tests run too long for that, and the agent and the host compile too long.
function(ordeal_test name)
  cmake_parse_arguments(ARG "RUN_SERIAL;THREADS;PLAIN" "LABEL;TIMEOUT" "SOURCES;DEPS" ${ARGN})
  if(NOT ARG_LABEL)
    set(ARG_LABEL unit)
  endif()
  if(NOT ARG_TIMEOUT)
    set(ARG_TIMEOUT 120)
  endif()
  set(is_long OFF)
  if(ARG_TIMEOUT GREATER_EQUAL 600)
    set(is_long ON)
  endif()
  math(EXPR ARG_TIMEOUT "2 * ${ARG_TIMEOUT}") # it only ends a test that hangs, and must spare one on a slow machine
  if(ORDEAL_SANITIZE)
    math(EXPR ARG_TIMEOUT "5 * ${ARG_TIMEOUT}") # instrumented code is several times slower
  endif()
  get_property(program GLOBAL PROPERTY ORDEAL_PROGRAM_OF_${name})
  if(program)
    ordeal_join_program(${program} ${name} ${ARG_SOURCES})
  else()
    set(program ${name})
    ordeal_test_program(${name} ${ARG_PLAIN} GTest::gtest_main)
  endif()
  target_sources(${program} PRIVATE ${ARG_SOURCES})
  target_link_libraries(${program} PRIVATE ${ARG_DEPS})
  file(RELATIVE_PATH folder ${PROJECT_SOURCE_DIR}/tests ${CMAKE_CURRENT_SOURCE_DIR})
  if(ARG_LABEL STREQUAL "unit" AND NOT ARG_PLAIN AND NOT folder STREQUAL "node/host"
     AND folder MATCHES "^(common|os|checkers|workloads|controller/clients|nemesis/faults|node)(/|$)")
    list(APPEND ARG_LABEL core)
  endif()
  if(ARG_THREADS)
    list(APPEND ARG_LABEL threads)
  endif()
  if(ARG_PLAIN)
    list(APPEND ARG_LABEL plain)
  endif()
  foreach(label ${ARG_LABEL})
    if(NOT TARGET tests_${label})
      add_custom_target(tests_${label}) # all tests of one label
    endif()
    add_dependencies(tests_${label} ${name})
  endforeach()
  set(command ${CMAKE_CURRENT_BINARY_DIR}/${name})
  if(ORDEAL_SANITIZE STREQUAL "thread")
    list(PREPEND command ${PROJECT_SOURCE_DIR}/tests/support/without_races)
  endif()
  add_test(NAME ${name} COMMAND ${command})
  set_tests_properties(${name} PROPERTIES LABELS "${ARG_LABEL}" TIMEOUT ${ARG_TIMEOUT} RUN_SERIAL ${ARG_RUN_SERIAL}
                                          SKIP_REGULAR_EXPRESSION "${ORDEAL_ALL_SKIPPED}")
  if(is_long)
    set_tests_properties(${name} PROPERTIES COST 1000) # ctest starts it early, also in a new build where it knows no times
  endif()
endfunction()

# Warnings, sanitizers and the floating point rule of docs/ARCHITECTURE.md, section 4, for one target.
function(ordeal_compile_options target)
  target_compile_options(${target} PRIVATE -Wall -Wextra -Wpedantic -Wshadow -Wconversion -Wno-sign-conversion
                                           -ffp-contract=off)
  # Names in messages are those within the source: the same program in each checkout, which ccache then finds.
  target_compile_options(${target} PRIVATE -fmacro-prefix-map=${PROJECT_SOURCE_DIR}/=)
  # ccache gives the compiler paths that start at the build folder, which is build/PRESET.
  target_compile_options(${target} PRIVATE -fmacro-prefix-map=../../=)
  if(CMAKE_CXX_COMPILER_ID STREQUAL "GNU")
    # g++ takes the alternatives of a std::variant that are not held for uninitialised reads.
    target_compile_options(${target} PRIVATE -Wno-maybe-uninitialized)
  else()
    # clang blames the caller for the std::aligned_storage in the templates of Boost.Beast 1.81.
    target_compile_options(${target} PRIVATE -Wno-deprecated-declarations)
  endif()
  file(RELATIVE_PATH folder ${PROJECT_SOURCE_DIR} ${CMAKE_CURRENT_SOURCE_DIR})
  if(CMAKE_CXX_COMPILER_ID STREQUAL "GNU" AND folder MATCHES "^(node/(host/duties|kv|raft)|controller/(run|sim))$")
    # The simulator's time goes into these. Their unity files use up g++'s budget for inlining, and then call even a string's move.
    target_compile_options(${target} PRIVATE $<$<CONFIG:Release>:--param=inline-unit-growth=200>)
  endif()
  # Without a build type, as in many a small project, CMake asks for no optimisation, and checkers take ten times as long.
  target_compile_options(${target} PRIVATE $<$<CONFIG:>:-O2>)
  # One unity file for the whole target: most of the time goes into templates that all of its sources share.
  # It is the same in every preset, so that a missing include cannot break only the release.
  set_target_properties(${target} PROPERTIES UNITY_BUILD_BATCH_SIZE 0)
  if(ORDEAL_QUICK_BUILD)
    # g++ then collects its garbage only above 1.5 GB.
    target_compile_options(${target} PRIVATE $<$<CXX_COMPILER_ID:GNU>:--param=ggc-min-heapsize=786432>)
    # These folders mostly wait for sockets and processes, or run once. Optimising them takes minutes and saves seconds.
    if(folder MATCHES "^controller/(campaign|env|maelstrom|report|systems)$"
       OR folder MATCHES "^tools/(cli|compare|experiments|learn|reproduce|search|serve|shards)$"
       OR folder MATCHES "^(nemesis/(agent|keeper)|node/supervisor)$")
      target_compile_options(${target} PRIVATE ${ORDEAL_LEAST_OPTIMISATION})
    endif()
  endif()
  if(CMAKE_UNITY_BUILD)
    # Neighbours in a unity file hide each other's names; the other presets compile each file by itself.
    target_compile_options(${target} PRIVATE -Wno-shadow $<$<CXX_COMPILER_ID:GNU>:-Wno-subobject-linkage>)
  endif()
  if(ORDEAL_WERROR)
    target_compile_options(${target} PRIVATE -Werror)
  endif()
  if(ORDEAL_SANITIZE)
    # Without recovery: what the undefined behaviour sanitizer finds ends the test, instead of being printed and forgotten.
    target_compile_options(${target} PRIVATE -fsanitize=${ORDEAL_SANITIZE} -fno-sanitize-recover=all
                                             -fno-omit-frame-pointer)
    target_link_options(${target} PRIVATE -fsanitize=${ORDEAL_SANITIZE})
  endif()
  if(ORDEAL_TIDY)
    set_target_properties(${target} PROPERTIES CXX_CLANG_TIDY clang-tidy-22)
  endif()
endfunction()
