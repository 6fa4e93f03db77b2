ordeal_library(faults
  HEADERS catalog.h clock.h command.h cpu.h describe.h disk.h fault.h figures.h file_point.h gray.h kill.h members.h packets.h partition.h pause.h power.h
          schedule.h targets.h transfer.h trigger.h
          change.h client.h delete_pod.h memory.h messages.h remote_fault.h repetition.h shutdown.h traits.h
  SOURCES catalog.cc clock.cc cpu.cc describe.cc disk.cc figures.cc file_point.cc gray.cc kill.cc members.cc packets.cc partition.cc pause.cc power.cc
          schedule.cc targets.cc transfer.cc trigger.cc
          change.cc client.cc delete_pod.cc fault.cc memory.cc messages.cc remote_fault.cc repetition.cc shutdown.cc traits.cc command.cc
  DEPS ordeal::common)
