# libordeal-checkers.so: the C API and, within it, all checkers. It is shared, unlike the libraries for C++, because its
# interface keeps its binary form and because Python, Go and the like load nothing else. The header holds the version.
foreach(part MAJOR MINOR)
  file(STRINGS ordeal_checkers.h line REGEX "^#define ORDEAL_CHECKERS_${part} ")
  string(REGEX MATCH "[0-9]+$" ${part} "${line}")
endforeach()

add_library(ordeal_checkers_c SHARED border.cc check.cc history.cc names.cc)
add_library(ordeal::checkers_c ALIAS ordeal_checkers_c)
target_sources(ordeal_checkers_c PUBLIC FILE_SET HEADERS BASE_DIRS ${CMAKE_CURRENT_SOURCE_DIR} FILES ordeal_checkers.h)
target_include_directories(ordeal_checkers_c PRIVATE ${PROJECT_SOURCE_DIR})
target_link_libraries(ordeal_checkers_c PRIVATE ordeal::checker_driver ordeal::formats fmt::fmt)
ordeal_compile_options(ordeal_checkers_c)
target_link_options(ordeal_checkers_c PRIVATE LINKER:--version-script=${CMAKE_CURRENT_SOURCE_DIR}/ordeal_checkers.map)
# The program that loads it may have an older C++ library. The version script hides this copy.
if(NOT ORDEAL_SANITIZE)
  target_link_options(ordeal_checkers_c PRIVATE -static-libstdc++)
endif()
set_target_properties(ordeal_checkers_c PROPERTIES
  OUTPUT_NAME ordeal-checkers VERSION ${MAJOR}.${MINOR} SOVERSION ${MAJOR} CXX_VISIBILITY_PRESET hidden
  LINK_DEPENDS ${CMAKE_CURRENT_SOURCE_DIR}/ordeal_checkers.map VERIFY_INTERFACE_HEADER_SETS ON)
