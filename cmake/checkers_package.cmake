# The checkers for other projects, as docs/guides/checkers-library.md tells: ordeal::checkers and ordeal::checkers_c, the same in this
# tree, in a project that has it as a folder, and installed.
include(GNUInstallDirs)

# Static for C++: types of the standard library and templates cross this interface, so it holds for one compiler and one
# version, and a shared library would promise more.
set(parts common checker_base transactions causal queries consistency formats linearizability simple_checkers revision_checkers checker_driver)
add_library(ordeal_checkers_cxx STATIC)
add_library(ordeal::checkers ALIAS ordeal_checkers_cxx)
foreach(part ${parts})
  target_sources(ordeal_checkers_cxx PRIVATE $<TARGET_OBJECTS:ordeal_${part}>)
  # These objects also go into libordeal-checkers.so; hidden, so that calls within it stay direct.
  set_target_properties(ordeal_${part} PROPERTIES POSITION_INDEPENDENT_CODE ON CXX_VISIBILITY_PRESET hidden)
  if(NOT part STREQUAL common)
    get_target_property(part_headers ordeal_${part} HEADER_SET)
    list(APPEND headers ${part_headers})
  endif()
endforeach()
# Of common/ what those headers include.
foreach(name check history ids op result strong_int time value)
  list(APPEND headers ${PROJECT_SOURCE_DIR}/common/${name}.h)
endforeach()
target_compile_features(ordeal_checkers_cxx PUBLIC cxx_std_20)
target_link_libraries(ordeal_checkers_cxx PUBLIC fmt::fmt PRIVATE Boost::json Threads::Threads ZLIB::ZLIB)
set_target_properties(ordeal_checkers_cxx PROPERTIES
  LINKER_LANGUAGE CXX OUTPUT_NAME ordeal-checkers-cxx EXPORT_NAME checkers)
set_target_properties(ordeal_checkers_c PROPERTIES EXPORT_NAME checkers_c)

# Their headers, in the form that can live beside other projects' headers.
set(public_include ${PROJECT_BINARY_DIR}/public/include)
set(relative_headers ${headers})
list(TRANSFORM relative_headers REPLACE "^${PROJECT_SOURCE_DIR}/" "")
string(REPLACE ";" "|" relative_headers "${relative_headers}")
add_custom_command(
  OUTPUT ${PROJECT_BINARY_DIR}/public/headers.stamp
  COMMAND ${CMAKE_COMMAND} "-DHEADERS=${relative_headers}" -DROOT=${PROJECT_SOURCE_DIR} -DOUTPUT=${public_include}/ordeal
          -P ${PROJECT_SOURCE_DIR}/cmake/public_headers.cmake
  COMMAND ${CMAKE_COMMAND} -E copy_if_different ${PROJECT_SOURCE_DIR}/checkers/c_api/ordeal_checkers.h ${public_include}/ordeal
  COMMAND ${CMAKE_COMMAND} -E touch ${PROJECT_BINARY_DIR}/public/headers.stamp
  DEPENDS ${headers} ${PROJECT_SOURCE_DIR}/checkers/c_api/ordeal_checkers.h ${PROJECT_SOURCE_DIR}/cmake/public_headers.cmake
  COMMENT "Writing the headers for other projects"
  VERBATIM)
add_custom_target(ordeal_public_headers DEPENDS ${PROJECT_BINARY_DIR}/public/headers.stamp)
configure_file(cmake/version.h.in ${public_include}/ordeal/version.h @ONLY)
foreach(target ordeal_checkers_cxx ordeal_checkers_c)
  add_dependencies(${target} ordeal_public_headers)
endforeach()
# SYSTEM: searched last, so that "common/result.h" is the project's own where it has one. For <ordeal/checkers/checker.h>, and
# for "checkers/checker.h".
target_include_directories(ordeal_checkers_cxx SYSTEM INTERFACE
  $<BUILD_INTERFACE:${public_include}> $<BUILD_INTERFACE:${public_include}/ordeal>
  $<INSTALL_INTERFACE:${CMAKE_INSTALL_INCLUDEDIR}> $<INSTALL_INTERFACE:${CMAKE_INSTALL_INCLUDEDIR}/ordeal>)
target_include_directories(ordeal_checkers_c SYSTEM INTERFACE
  $<BUILD_INTERFACE:${public_include}> $<INSTALL_INTERFACE:${CMAKE_INSTALL_INCLUDEDIR}>)
add_custom_target(ordeal-checkers DEPENDS ordeal_checkers_cxx ordeal_checkers_c)

if(ORDEAL_INSTALL)
  include(cmake/checkers_install.cmake)
endif()
