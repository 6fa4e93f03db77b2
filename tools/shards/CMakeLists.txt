ordeal_library(shards
  HEADERS experiment_shards.h parallel.h parallel_commands.h parallel_state.h run_shards.h seed_line.h shard_pod.h shard_record.h
          shard_set.h shards.h
  SOURCES experiment_shards.cc parallel.cc parallel_commands.cc parallel_state.cc run_shards.cc seed_line.cc shard_pod.cc
          shard_record.cc shard_set.cc shards.cc
  DEPS ordeal::campaign ordeal::experiment_runner)
