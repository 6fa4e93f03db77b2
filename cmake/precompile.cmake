# Parses the standard headers once for all libraries and tests, where each would take three seconds.

# Without <filesystem>, whose std::quoted would take the place of our own function of that name.
set(ORDEAL_COMMON_HEADERS <algorithm> <chrono> <deque> <functional> <map> <memory> <optional> <set> <span> <thread>
                          <unordered_map> <variant> <fmt/format.h> <fmt/ranges.h>)

if(CMAKE_CXX_COMPILER_ID STREQUAL "Clang")
  # CMake would also include the header's text, by a path that ccache cannot make relative.
  set(CMAKE_CXX_COMPILE_OPTIONS_USE_PCH -Xclang -include-pch -Xclang <PCH_FILE>)
endif()

# ordeal_precompiled_headers(name [test] [shared] [unoptimised]): a target whose precompiled header others can reuse.
function(ordeal_precompiled_headers name)
  file(CONFIGURE OUTPUT empty.cc CONTENT "")
  add_library(${name} OBJECT EXCLUDE_FROM_ALL ${CMAKE_CURRENT_BINARY_DIR}/empty.cc)
  ordeal_compile_options(${name})
  target_link_libraries(${name} PRIVATE fmt::fmt)
  target_precompile_headers(${name} PRIVATE ${ORDEAL_COMMON_HEADERS})
  if("test" IN_LIST ARGN)
    target_link_libraries(${name} PRIVATE GTest::gmock GTest::gtest)
    target_precompile_headers(${name} PRIVATE <filesystem> <fstream> <gmock/gmock.h> <gtest/gtest.h>)
  endif()
  if("shared" IN_LIST ARGN)
    set_target_properties(${name} PROPERTIES POSITION_INDEPENDENT_CODE ON CXX_VISIBILITY_PRESET hidden)
  endif()
  if("unoptimised" IN_LIST ARGN)
    target_compile_options(${name} PRIVATE ${ORDEAL_LEAST_OPTIMISATION})
  endif()
  if(CMAKE_CXX_COMPILER_ID STREQUAL "Clang")
    # clang's precompiled header differs between checkouts, so ccache reads this file in its place. It still notices a change
    # to a header, because clang's preprocessor prints their text. That of g++ does not.
    file(CONFIGURE OUTPUT CMakeFiles/${name}.dir/cmake_pch.hxx.pch.sum CONTENT "${name}\n")
  endif()
endfunction()

# A precompiled header fits only the flags that made it, so there is one for each combination that the targets use.
function(ordeal_precompile_for target)
  get_target_property(libraries ${target} LINK_LIBRARIES)
  get_target_property(options ${target} COMPILE_OPTIONS)
  get_target_property(is_shared ${target} POSITION_INDEPENDENT_CODE)
  set(traits "")
  if(libraries MATCHES "GTest::")
    list(APPEND traits test)
  endif()
  if(is_shared)
    list(APPEND traits shared)
  endif()
  if(ORDEAL_LEAST_OPTIMISATION IN_LIST options)
    list(APPEND traits unoptimised)
  endif()
  string(JOIN _ headers ordeal ${traits} headers)
  if(NOT TARGET ${headers})
    ordeal_precompiled_headers(${headers} ${traits})
  endif()
  # Only fmt's flags, because ordeal-supervisor is static and cannot link the library.
  target_compile_definitions(${target} PRIVATE $<TARGET_PROPERTY:fmt::fmt,INTERFACE_COMPILE_DEFINITIONS>)
  target_include_directories(${target} SYSTEM PRIVATE $<TARGET_PROPERTY:fmt::fmt,INTERFACE_INCLUDE_DIRECTORIES>)
  target_precompile_headers(${target} REUSE_FROM ${headers})
endfunction()
