ordeal_test(svg_test SOURCES svg_test.cc DEPS ordeal::svg)
