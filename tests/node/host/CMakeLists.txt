ordeal_test(host_test
  SOURCES duties/core_test.cc duties/map_state_test.cc duties/routes_test.cc duties/snapshot_stream_test.cc http_parser_test.cc
          keys_test.cc options_test.cc overlay_test.cc peer_frame_test.cc supervisor_test.cc
  DEPS ordeal::host ordeal::os_ed25519 ordeal::tendermint ordeal::test_support)

if(ORDEAL_ROCKSDB)
  ordeal_test(host_storage_test SOURCES storage_test.cc DEPS ordeal::host ordeal::host_rocksdb ordeal::test_support)
  ordeal_library(host_faulty_disk
    HEADERS faulty_disk.h faulty_file_system.h storage_harness.h storage_model.h
    SOURCES faulty_disk.cc faulty_file_system.cc storage_harness.cc storage_model.cc
    DEPS ordeal::common ordeal::node_contract ordeal::host ordeal::host_rocksdb
    PRIVATE_DEPS fmt::fmt)
  ordeal_test(host_power_loss_test SOURCES damaged_files_test.cc faulty_disk_test.cc power_loss_test.cc DEPS ordeal::host_faulty_disk fmt::fmt spdlog::spdlog
    LABEL storage TIMEOUT 900)
endif()

# Real processes on loopback.
ordeal_library(host_cluster HEADERS cluster.h SOURCES cluster.cc
  DEPS ordeal::test_support Boost::headers
  PRIVATE_DEPS Boost::json fmt::fmt GTest::gtest)
target_compile_options(ordeal_host_cluster PRIVATE ${ORDEAL_LEAST_OPTIMISATION})
ordeal_test(host_http_test SOURCES http_server_test.cc DEPS ordeal::host ordeal::host_cluster Boost::headers
  LABEL integration TIMEOUT 60)
# Alone, because it relies on a leader that stays, with an election timeout of 300 ms.
ordeal_test(host_cluster_test SOURCES cluster_test.cc DEPS ordeal::host_cluster
  LABEL integration TIMEOUT 300 RUN_SERIAL THREADS)
add_dependencies(host_cluster_test ordeal-node)
if(ORDEAL_ROCKSDB)
  ordeal_test(host_hostile_test SOURCES hostile_test.cc DEPS ordeal::host ordeal::host_cluster LABEL integration TIMEOUT 300)
  add_dependencies(host_hostile_test ordeal-node)
  ordeal_add_test(NAME host_repair_test COMMAND python3 -B ${CMAKE_CURRENT_SOURCE_DIR}/repair_test.py)
  set_tests_properties(host_repair_test PROPERTIES ENVIRONMENT ORDEAL_NODE=$<TARGET_FILE:ordeal-node> LABELS integration TIMEOUT 300)
else()
  target_compile_definitions(ordeal_host_cluster PRIVATE ORDEAL_MEMORY_ONLY)
  # These cases restart a node and expect its data.
  set_tests_properties(host_cluster_test PROPERTIES ENVIRONMENT
    GTEST_FILTER=-*.AcknowledgedWritesSurvive*:*.NodeThatWasAway*:*.KilledReplicaStartsAgain*)
endif()
