ordeal_library(store
  HEADERS copy_totals.h dead_runs.h document.h health_log.h leaders.h live.h machine.h crash_name.h run_info.h run_json.h run_lock.h store.h
  SOURCES dead_runs.cc document.cc health_log.cc leaders.cc live.cc machine.cc run_info.cc run_json.cc run_lock.cc store.cc
  DEPS ordeal::common ordeal::os ordeal::checker_base ordeal::formats ordeal::run
  PRIVATE_DEPS ordeal::os_version Boost::headers)
