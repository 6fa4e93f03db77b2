add_subdirectory(duties)

# Everything but RocksDB, so that ThreadSanitizer can run it.
ordeal_library(host
  HEADERS addresses.h answers.h backup.h commands.h core_thread.h http_parser.h http_server.h keys.h metrics.h
          node.h open_storage.h options.h overlay.h peer_frame.h peers.h protocols.h supervisor.h
  SOURCES addresses.cc answers.cc backup.cc commands.cc core_thread.cc http_parser.cc http_server.cc keys.cc
          metrics.cc node.cc options.cc options_yaml.cc overlay.cc peer_frame.cc peers.cc protocols.cc
          supervisor.cc
  DEPS ordeal::common ordeal::node_contract ordeal::kv ordeal::protocols ordeal::duties Boost::headers Threads::Threads
  PRIVATE_DEPS ordeal::os ordeal::os_ed25519 ordeal::os_sha256 ordeal::os_version ordeal::supervisor Boost::json fmt::fmt spdlog::spdlog ordeal::yaml CLI11::CLI11 prometheus-cpp::core)

if(ORDEAL_ROCKSDB)
  ordeal_library(host_rocksdb
    HEADERS damaged_files.h durable_mark.h own_files.h rocks_contents.h rocks_database.h rocks_full_disk.h rocks_options.h rocks_plants.h rocks_read_guard.h rocks_storage.h
    SOURCES damaged_files.cc durable_mark.cc own_files.cc rocks_contents.cc rocks_database.cc rocks_full_disk.cc rocks_plants.cc rocks_read_guard.cc rocks_storage.cc open_storage_rocksdb.cc
    DEPS ordeal::host RocksDB::rocksdb-shared
    PRIVATE_DEPS fmt::fmt spdlog::spdlog)
  ordeal_program(ordeal-node SOURCES main.cc DEPS ordeal::host ordeal::host_rocksdb spdlog::spdlog)
else()
  ordeal_program(ordeal-node SOURCES main.cc open_storage_memory.cc DEPS ordeal::host spdlog::spdlog)
endif()
