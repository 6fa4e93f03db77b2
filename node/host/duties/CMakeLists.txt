ordeal_library(duties
  HEADERS api_json.h backup_reads.h core.h http_message.h map_state.h memory_storage.h replies.h routes.h snapshot_stream.h storage.h storage_plants.h twins.h
  SOURCES api_json.cc backup_reads.cc core.cc http_message.cc map_state.cc memory_storage.cc replies.cc routes.cc snapshot_stream.cc storage_plants.cc twins.cc
  DEPS ordeal::common ordeal::node_contract ordeal::kv ordeal::protocols
  PRIVATE_DEPS Boost::json fmt::fmt)
