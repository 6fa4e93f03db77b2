ordeal_library(systems
  HEADERS client_programs.h description.h foreign.h prepare.h program_contact.h system_folder.h holder_process.h holders.h
  SOURCES client_programs.cc description.cc foreign.cc prepare.cc program_contact.cc system_folder.cc holder_process.cc holders.cc
  DEPS ordeal::common ordeal::env ordeal::run
  PRIVATE_DEPS ordeal::clients ordeal::consistency ordeal::formats ordeal::workloads Boost::json)
