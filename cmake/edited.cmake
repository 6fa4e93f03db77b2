# Takes the sources that edited.txt lists out of their unity files, so that the next edit of one compiles only that source.
# The file is in the build folder, and has one path within the source on each line. ordeal_set_edited in packages.sh writes it.

set(edited_list ${PROJECT_BINARY_DIR}/edited.txt)
if(NOT EXISTS ${edited_list})
  file(TOUCH ${edited_list})
endif()
set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS ${edited_list})

file(STRINGS ${edited_list} edited_sources)
get_property(compiled_targets GLOBAL PROPERTY ORDEAL_TARGETS)
foreach(source ${edited_sources})
  set_property(SOURCE ${PROJECT_SOURCE_DIR}/${source} TARGET_DIRECTORY ${compiled_targets} PROPERTY SKIP_UNITY_BUILD_INCLUSION ON)
endforeach()
