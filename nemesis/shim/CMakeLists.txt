ordeal_library(shim HEADERS clocks.h deadlines.h durable_size.h find_library.h linkage.h record.h)

# Preloaded into any program, so it brings nothing along but the C library. A sanitizer's own library must come first in a
# program, so there is none in such a build, and agents say that they cannot do these faults.
if(NOT ORDEAL_SANITIZE)
  add_library(ordeal-shim SHARED library.cc clock_hooks.cc disk_hooks.cc restart_hooks.cc library.h)
  ordeal_compile_options(ordeal-shim)
  target_include_directories(ordeal-shim PRIVATE ${PROJECT_SOURCE_DIR})
  target_compile_options(ordeal-shim PRIVATE -fno-exceptions -fno-rtti -fno-threadsafe-statics -U_FORTIFY_SOURCE)
  # Not linked against this machine's C library, so its symbols have no versions and bind to the program's own, be that an
  # older glibc or musl. Before 2.34 glibc has dlsym in libdl; a newer image may lack that file. As an auxiliary
  # library it is loaded only if it is there.
  target_link_options(ordeal-shim PRIVATE -nostdlib -Wl,--auxiliary=libdl.so.2)
  target_link_libraries(ordeal-shim PRIVATE gcc)
  set_target_properties(ordeal-shim PROPERTIES OUTPUT_NAME ordeal_shim CXX_VISIBILITY_PRESET hidden UNITY_BUILD OFF
                                               LIBRARY_OUTPUT_DIRECTORY ${CMAKE_BINARY_DIR}/bin)
  install(TARGETS ordeal-shim LIBRARY DESTINATION lib/ordeal COMPONENT ordeal)
endif()
