ordeal_library(os
  HEADERS capture.h certificates.h clocks.h close_from.h copy_files.h end_signals.h fd.h files.h loop_disk.h memory.h node_data.h own_addresses.h
          percent.h pipe.h private_folder.h process.h spawn.h steady_condition.h
  SOURCES capture.cc certificates.cc clocks.cc close_from.cc copy_files.cc files.cc loop_disk.cc memory.cc own_addresses.cc
          percent.cc pipe.cc private_folder.cc process.cc spawn.cc
  DEPS ordeal::common)

# A library of its own, for the static supervisor.
ordeal_library(os_file_calls HEADERS file_call_filter.h linux_abi.h SOURCES file_call_filter.cc)

# A library of its own, so that the others need no Boost.
ordeal_library(os_json
  HEADERS json.h
  SOURCES json.cc
  DEPS Boost::json)

# The same for libsodium.
find_library(SODIUM_LIBRARY sodium REQUIRED)
find_path(SODIUM_INCLUDE_DIR sodium.h REQUIRED)
ordeal_library(os_sha256
  HEADERS sha256.h
  SOURCES sha256.cc
  PRIVATE_DEPS fmt::fmt ${SODIUM_LIBRARY})
target_include_directories(ordeal_os_sha256 SYSTEM PRIVATE ${SODIUM_INCLUDE_DIR})
ordeal_library(os_ed25519
  HEADERS ed25519.h
  SOURCES ed25519.cc
  PRIVATE_DEPS ordeal::common ${SODIUM_LIBRARY})
target_include_directories(ordeal_os_ed25519 SYSTEM PRIVATE ${SODIUM_INCLUDE_DIR})
ordeal_library(os_sealed_box
  HEADERS sealed_box.h sodium_bytes.h
  SOURCES sealed_box.cc
  PRIVATE_DEPS ordeal::common ${SODIUM_LIBRARY})
target_include_directories(ordeal_os_sealed_box SYSTEM PRIVATE ${SODIUM_INCLUDE_DIR})

set(version_source ${CMAKE_CURRENT_BINARY_DIR}/version.cc)
add_custom_target(ordeal_build_commit
  COMMAND ${CMAKE_COMMAND} -DOUTPUT=${version_source} -DSOURCE_DIR=${PROJECT_SOURCE_DIR} -DVERSION=${PROJECT_VERSION} -P
          ${CMAKE_CURRENT_SOURCE_DIR}/version.cmake
  BYPRODUCTS ${version_source}
  VERBATIM)
ordeal_library(os_version HEADERS version.h SOURCES ${version_source})
add_dependencies(ordeal_os_version ordeal_build_commit)
