# The files of the pages are compiled in, so that a report needs nothing beside it.
set(assets assets/report.css assets/data.js assets/plot.js assets/operations.js assets/timeline.js assets/latency.js assets/violation.js assets/serve.css)
list(TRANSFORM assets PREPEND ${CMAKE_CURRENT_SOURCE_DIR}/ OUTPUT_VARIABLE asset_paths)
string(REPLACE ";" "|" asset_list "${asset_paths}")
add_custom_command(
  OUTPUT ${CMAKE_CURRENT_BINARY_DIR}/assets.cc
  COMMAND ${CMAKE_COMMAND} -DOUTPUT=${CMAKE_CURRENT_BINARY_DIR}/assets.cc "-DASSETS=${asset_list}" -P
          ${CMAKE_CURRENT_SOURCE_DIR}/embed_assets.cmake
  DEPENDS ${asset_paths} embed_assets.cmake
  VERBATIM)

set(commit_header ${CMAKE_BINARY_DIR}/generated/controller/report/build_commit.h)
add_custom_target(ordeal_build_commit
  COMMAND ${CMAKE_COMMAND} -DOUTPUT=${commit_header} -DSOURCE_DIR=${PROJECT_SOURCE_DIR} -DVERSION=${PROJECT_VERSION} -P
          ${CMAKE_CURRENT_SOURCE_DIR}/build_commit.cmake
  BYPRODUCTS ${commit_header}
  VERBATIM)

ordeal_library(report
  HEADERS accesses.h assets.h browse.h dead_runs.h digest.h document.h encode.h event_axis.h events.h faults.h files.h
          headline/headline.h headline/named_kind.h headline/outage_tale.h headline/register_kind.h headline/register_operations.h headline/register_tale.h headline/situation.h
          leaders.h live.h machine.h pack.h pages.h reasons.h report.h report_data.h request_rules.h
          run_info.h run_json.h run_lock.h run_query.h sections.h serve.h store.h transaction_figure.h transaction_layout.h
          transaction_story.h violation.h violation_layout.h wording.h replicas.h sides.h
          headline/lock_tale.h lock_section.h
          health/disagreements.h health/health_log.h health/health_section.h health/views.h
  SOURCES accesses.cc browse.cc dead_runs.cc digest.cc document.cc encode.cc event_axis.cc faults.cc files.cc
          headline/headline.cc headline/named_kind.cc headline/outage_tale.cc headline/register_kind.cc headline/register_operations.cc headline/register_tale.cc headline/situation.cc
          leaders.cc live.cc machine.cc pack.cc pages.cc reasons.cc report.cc report_data.cc request_rules.cc
          run_info.cc run_json.cc run_lock.cc run_query.cc sections.cc serve.cc store.cc transaction_figure.cc transaction_layout.cc
          transaction_story.cc verdict_section.cc violation.cc violation_layout.cc wording.cc replicas.cc sides.cc
          ${CMAKE_CURRENT_BINARY_DIR}/assets.cc
          headline/lock_tale.cc lock_section.cc
          health/disagreements.cc health/health_log.cc health/health_section.cc health/views.cc
  DEPS ordeal::common ordeal::checker_base ordeal::formats ordeal::run ordeal::simple_checkers
  PRIVATE_DEPS Boost::headers Threads::Threads ZLIB::ZLIB)
target_include_directories(ordeal_report PRIVATE ${CMAKE_BINARY_DIR}/generated)
add_dependencies(ordeal_report ordeal_build_commit)

if(ORDEAL_SANITIZE MATCHES undefined AND CMAKE_CXX_COMPILER_ID STREQUAL "Clang")
  # clang 14 cannot assemble this check into the server's coroutines: "Cannot represent a difference across sections".
  set_source_files_properties(serve.cc PROPERTIES COMPILE_OPTIONS -fno-sanitize=function)
endif()
