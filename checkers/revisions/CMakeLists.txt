ordeal_library(revision_checkers
  HEADERS leases.h revisions.h
  SOURCES calls.cc change_log.cc claims.cc leases.cc revisions.cc unknown_writes.cc watches.cc
          calls.h change_log.h claims.h unknown_writes.h watches.h # not among the headers, because those are installed
  DEPS ordeal::checker_base ordeal::common
  PRIVATE_DEPS ordeal::simple_checkers fmt::fmt)
