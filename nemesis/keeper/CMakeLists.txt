# ordeal-keeper, which the SSH session runs on each machine. The library is apart so that tests reach its parts.
ordeal_library(keeper
  HEADERS keep_node.h leftovers.h process_space.h protocol.h reporter.h
  SOURCES keep_node.cc leftovers.cc process_space.cc reporter.cc
  DEPS ordeal::common ordeal::os
  PRIVATE_DEPS ordeal::os_json Boost::json)

ordeal_program(ordeal-keeper SOURCES main.cc DEPS ordeal::keeper ordeal::os_version fmt::fmt)
