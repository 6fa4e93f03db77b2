ordeal_library(faults
  HEADERS catalog.h change.h client.h command.h describe.h disk.h fault.h figures.h file_point.h member_choice.h members.h messages.h node_fault.h
          packets.h partition.h remote_fault.h repetition.h schedule.h targets.h traits.h transfer.h trigger.h
  SOURCES catalog.cc change.cc client.cc command.cc describe.cc disk.cc fault.cc figures.cc file_point.cc member_choice.cc members.cc messages.cc node_fault.cc
          packets.cc partition.cc remote_fault.cc repetition.cc schedule.cc targets.cc traits.cc transfer.cc trigger.cc
  DEPS ordeal::common)
