ordeal_library(identity
  HEADERS envelope.h folders.h identity.h
  SOURCES envelope.cc folders.cc identity.cc
  DEPS ordeal::node_contract ordeal::common)
