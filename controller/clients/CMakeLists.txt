ordeal_library(clients
  HEADERS balancer.h breaker.h kv_vocabulary.h kv_wire.h maelstrom_client.h ordeal_kv.h padded_client.h policy.h policy_client.h
          program_client.h traffic.h
  SOURCES balancer.cc breaker.cc kv_transactions.cc kv_vocabulary.cc kv_wire.cc ordeal_kv.cc policy_client.cc
          program_client.cc traffic.cc maelstrom_client.cc padded_client.cc
  DEPS ordeal::common ordeal::formats
  PRIVATE_DEPS Boost::json)

add_subdirectory(lock)
