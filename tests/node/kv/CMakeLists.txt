ordeal_test(kv_test
  SOURCES codec_test.cc session_test.cc state_machine_test.cc tombstones_test.cc twin_test.cc
  DEPS ordeal::kv)
