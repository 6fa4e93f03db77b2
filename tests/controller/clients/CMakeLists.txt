ordeal_test(clients_test
  SOURCES kv_vocabulary_test.cc kv_wire_test.cc ordeal_kv_test.cc policy_client_test.cc program_client_test.cc
          traffic_test.cc
  DEPS ordeal::clients Boost::json)
