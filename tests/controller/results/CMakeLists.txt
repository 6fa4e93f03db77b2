ordeal_test(results_test SOURCES verdict_text_test.cc DEPS ordeal::results)
