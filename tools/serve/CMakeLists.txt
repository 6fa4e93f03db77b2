ordeal_library(serve
  HEADERS browse.h metrics_export.h pages.h request_rules.h result_pages.h run_metrics.h run_query.h run_views.h serve.h
  SOURCES browse.cc metrics_export.cc pages.cc request_rules.cc result_pages.cc run_metrics.cc run_query.cc run_views.cc serve.cc
  DEPS ordeal::report prometheus-cpp::core
  PRIVATE_DEPS ordeal::compare ordeal::formats Boost::headers Threads::Threads)
