ordeal_test(layering_test SOURCES layering_test.cc rules.cc DEPS ordeal::faults fmt::fmt)
