ordeal_library(multipaxos
  HEADERS ballot.h core.h entry.h inspection.h invariants.h membership.h message.h multipaxos.h plants.h quorum.h slots.h tally.h
  SOURCES acceptor.cc apply.cc changes.cc core.cc entry.cc invariants.cc leader.cc learner.cc membership.cc message.cc
          message_text.cc multipaxos.cc plants.cc proposer.cc reads.cc repair.cc requests.cc slots.cc tally.cc teacher.cc view.cc
  DEPS ordeal::node_contract ordeal::common ordeal::identity ordeal::kv)
