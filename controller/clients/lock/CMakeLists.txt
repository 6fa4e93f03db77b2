ordeal_library(lock_client
  HEADERS client.h lock.h options.h resource.h rounds.h wire.h
  SOURCES client.cc lease.cc redlock.cc resource.cc rounds.cc wire.cc
  DEPS ordeal::common
  PRIVATE_DEPS ordeal::clients ordeal::formats fmt::fmt)
