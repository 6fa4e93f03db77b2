ordeal_library(search
  HEADERS aim.h aiming.h catalogue.h cause.h doubts.h edits.h experience.h fault_roles.h folder.h grouping.h known.h numbers.h recheck.h wording.h ledger.h name_mask.h opening.h pacer.h page.h planner.h problems.h record.h scenes.h scope.h search.h shrink.h summary.h symptoms.h trial.h worker.h
  SOURCES aim.cc aiming.cc catalogue.cc cause.cc doubts.cc edits.cc experience.cc fault_roles.cc folder.cc grouping.cc known.cc numbers.cc recheck.cc wording.cc ledger.cc name_mask.cc opening.cc pacer.cc page.cc planner.cc problems.cc record.cc record_v1.cc scenes.cc scope.cc search.cc shrink.cc summary.cc symptoms.cc trial.cc worker.cc
  DEPS ordeal::campaign)
