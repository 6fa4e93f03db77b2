# Run by cmake -P at every build: writes ${OUTPUT}, which defines what version.h declares. Touches the file only when it changes.
set(commit "")
# Sources without Git may lie inside another project's work tree, whose commit says nothing about them.
if(EXISTS "${SOURCE_DIR}/.git")
  execute_process(COMMAND git describe --always --dirty --abbrev=9 --exclude=* WORKING_DIRECTORY "${SOURCE_DIR}"
                  OUTPUT_VARIABLE commit OUTPUT_STRIP_TRAILING_WHITESPACE ERROR_QUIET)
endif()
set(text "${VERSION}")
if(NOT commit STREQUAL "")
  string(APPEND text " (commit ${commit})")
endif()
file(CONFIGURE OUTPUT "${OUTPUT}" @ONLY CONTENT [[
// Written by os/version.cmake.

#include "os/version.h"

namespace ordeal::os {

const char* version() { return "@VERSION@"; }
const char* commit() { return "@commit@"; }
const char* version_and_commit() { return "@text@"; }

}  // namespace ordeal::os
]])
