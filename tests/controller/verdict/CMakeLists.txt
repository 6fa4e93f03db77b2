# One seed takes a few milliseconds only if the model is optimised too.
ordeal_test(verdict_test SOURCES model_data.cc model_store.cc scenario.cc verdict_test.cc virtual_run.cc
  DEPS ordeal::campaign ordeal::formats PLAIN)
add_test(NAME verdict_long_test COMMAND verdict_test)
set_tests_properties(verdict_long_test PROPERTIES ENVIRONMENT ORDEAL_SEEDS=1..100000 LABELS long TIMEOUT 3600)
