# One seed takes a few milliseconds only if the model is optimised too.
ordeal_test(verdict_test SOURCES copies_test.cc daily_use_test.cc evidence_test.cc limits_test.cc model_data.cc model_shop.cc model_store.cc races_test.cc scenario.cc verdict_test.cc virtual_run.cc
  DEPS ordeal::campaign ordeal::formats ordeal::results PLAIN)
ordeal_add_test(NAME verdict_long_test COMMAND ${ORDEAL_TENTH} 100000 env ORDEAL_SEEDS={first}..{last} $<TARGET_FILE:verdict_test>)
set_tests_properties(verdict_long_test PROPERTIES LABELS long TIMEOUT 3600)
add_custom_target(verdict_long_test DEPENDS verdict_test) # what `./test unit` builds for it
add_dependencies(tests_long verdict_long_test)
