ordeal_test(identity_test
  SOURCES envelope_test.cc repair_test.cc
  DEPS ordeal::identity ordeal::multipaxos_testing ordeal::raft_testing)
