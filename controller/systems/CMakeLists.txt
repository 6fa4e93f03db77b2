ordeal_library(systems
  HEADERS holder_process.h holders.h
          builtin/ordeal_system.h
          external/client_programs.h external/description.h external/foreign.h external/prepare.h external/program_contact.h
          external/system_folder.h
  SOURCES holder_process.cc holders.cc
          builtin/ordeal_system.cc
          external/client_programs.cc external/description.cc external/foreign.cc external/prepare.cc external/program_contact.cc
          external/system_folder.cc
  DEPS ordeal::common ordeal::env ordeal::run
  PRIVATE_DEPS ordeal::clients ordeal::consistency ordeal::formats ordeal::workloads Boost::json)
