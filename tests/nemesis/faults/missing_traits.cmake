# Run by cmake -P with COMPILER, SOURCE_DIR and WORK_DIR. Compiles edited copies of the table of fault traits, with all warnings
# off, and expects an error from each copy that lacks a row or a trait.
file(READ ${SOURCE_DIR}/nemesis/faults/traits.h header)
file(READ ${SOURCE_DIR}/nemesis/faults/traits.cc source)

# An empty `error` means that the copy must compile.
function(expect what header_text source_text error)
  file(WRITE ${WORK_DIR}/nemesis/faults/traits.h "${header_text}")
  file(WRITE ${WORK_DIR}/traits.cc "${source_text}")
  execute_process(COMMAND ${COMPILER} -std=c++23 -w -fsyntax-only -I${WORK_DIR} ${WORK_DIR}/traits.cc
                  RESULT_VARIABLE failed ERROR_VARIABLE output)
  if(error STREQUAL "")
    if(failed)
      message(FATAL_ERROR "${what} does not compile:\n${output}")
    endif()
  elseif(NOT failed OR NOT output MATCHES "${error}")
    message(FATAL_ERROR "${what} should fail with '${error}'. The compiler's exit code is ${failed}:\n${output}")
  endif()
  message(STATUS "${what}: as expected")
endfunction()

string(REPLACE "  kUnknown," "  kMeteor,\n  kUnknown," new_header "${header}")
expect("a kind without a row" "${new_header}" "${source}" "each FaultKind needs a row")

# The control: the same kind compiles once it has a row, here a copy of the last one.
string(REGEX MATCH "FaultTraits{[^}]*FaultKind::kUnknown[^}]*}," last_row "${source}")
string(REPLACE "kUnknown," "kMeteor," row "${last_row}")
function(expect_row what new_row error)
  string(REPLACE "${last_row}" "${new_row}${last_row}" new_source "${source}")
  expect("${what}" "${new_header}" "${new_source}" "${error}")
endfunction()
expect_row("a kind with a complete row" "${row}" "")

string(REGEX MATCHALL "\\.[a-z_]+ = [^,]*" traits "${row}")
if(NOT traits)
  message(FATAL_ERROR "found no traits in the row '${row}'")
endif()
foreach(trait IN LISTS traits)
  string(REPLACE "${trait}," "" short_row "${row}")
  expect_row("a row without ${trait}" "${short_row}" "trait_is_missing")
endforeach()

string(REGEX REPLACE "(ShapeTraits{[^}]*), \"paused\"}" "\\1}" short_source "${source}")
expect("a shape without its last trait" "${header}" "${short_source}" "trait_is_missing")
