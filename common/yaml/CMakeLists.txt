# Apart from ordeal::common, because the checkers' library is built without yaml-cpp.
ordeal_library(yaml
  HEADERS document.h fields.h
  SOURCES document.cc fields.cc
  DEPS ordeal::common
  PRIVATE_DEPS yaml-cpp)
