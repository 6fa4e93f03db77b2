set(commit_header ${CMAKE_BINARY_DIR}/generated/controller/store/build_commit.h)
add_custom_target(ordeal_build_commit
  COMMAND ${CMAKE_COMMAND} -DOUTPUT=${commit_header} -DSOURCE_DIR=${PROJECT_SOURCE_DIR} -DVERSION=${PROJECT_VERSION} -P
          ${CMAKE_CURRENT_SOURCE_DIR}/build_commit.cmake
  BYPRODUCTS ${commit_header}
  VERBATIM)

ordeal_library(store
  HEADERS dead_runs.h document.h health_log.h leaders.h live.h machine.h run_info.h run_json.h run_lock.h store.h
  SOURCES dead_runs.cc document.cc health_log.cc leaders.cc live.cc machine.cc run_info.cc run_json.cc run_lock.cc store.cc
  DEPS ordeal::common ordeal::os ordeal::checker_base ordeal::formats ordeal::run
  PRIVATE_DEPS Boost::headers)
target_include_directories(ordeal_store PRIVATE ${CMAKE_BINARY_DIR}/generated)
add_dependencies(ordeal_store ordeal_build_commit)
