# Reads ctest's LastTest.log, and prints "skipped: PROGRAM TEST: REASON" for each test that was skipped.

/^[0-9]+\/[0-9]+ Test: / { program = $3 }

# GoogleTest prints "FILE:LINE: Skipped", then the reason, and then the name and the duration.
/^\[ RUN +\] / { reason = ""; in_reason = 0 }
/^\[  SKIPPED \] .* \([0-9]+ ms\)$/ {
  name = $4
  sub(/,$/, "", name)
  print "skipped: " program " " name ":" (reason == "" ? " no reason given" : reason)
  in_reason = 0
  next
}
in_reason && NF > 0 { reason = reason " " $0 }
/: Skipped$/ { in_reason = 1; next }

# A script prints a line of its own.
!in_reason && sub(/^skipped[:,] /, "") { print "skipped: " program ": " $0 }
