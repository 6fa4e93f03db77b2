ordeal_library(serve
  HEADERS browse.h metrics_export.h pages.h request_rules.h result_pages.h run_metrics.h run_query.h run_views.h serve.h
  SOURCES browse.cc metrics_export.cc pages.cc request_rules.cc result_pages.cc run_metrics.cc run_query.cc run_views.cc serve.cc
  DEPS ordeal::report prometheus-cpp::core
  PRIVATE_DEPS ordeal::compare ordeal::formats Boost::headers Threads::Threads)

if(ORDEAL_SANITIZE MATCHES undefined AND CMAKE_CXX_COMPILER_ID STREQUAL "Clang")
  # clang 14 cannot assemble this check into the server's coroutines: "Cannot represent a difference across sections".
  set_source_files_properties(serve.cc PROPERTIES COMPILE_OPTIONS -fno-sanitize=function)
endif()
