ordeal_test(shard_record_test SOURCES shard_record_test.cc DEPS ordeal::shards ordeal::test_support)
