ordeal_library(clients
  HEADERS kv_vocabulary.h kv_wire.h ordeal_kv.h program_client.h
  SOURCES kv_transactions.cc kv_vocabulary.cc kv_wire.cc ordeal_kv.cc program_client.cc
  DEPS ordeal::common ordeal::formats
  PRIVATE_DEPS Boost::json)

add_subdirectory(lock)
