ordeal_test(common_test
  SOURCES byte_text_test.cc codec_test.cc fields_test.cc history_test.cc json_fields_test.cc prng_test.cc remote_test.cc value_test.cc vocabulary_test.cc
  DEPS ordeal::common)
ordeal_test(input_readers_test SOURCES input_test.cc DEPS ordeal::clients ordeal::formats ordeal::yaml)
