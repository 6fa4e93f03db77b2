ordeal_library(raft
  HEADERS configuration.h core.h entry.h inspection.h invariants.h log.h message.h plants.h progress.h quorum.h raft.h
          stable_mark.h
  SOURCES apply.cc configuration.cc core.cc election.cc entry.cc follower.cc invariants.cc leader.cc log.cc membership.cc message.cc
          message_text.cc plants.cc progress.cc quorum.cc raft.cc reads.cc repair.cc requests.cc snapshots.cc stable_mark.cc
          transfer.cc view.cc
  DEPS ordeal::node_contract ordeal::common ordeal::identity ordeal::kv)
