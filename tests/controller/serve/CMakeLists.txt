ordeal_test(browse_test SOURCES browse_test.cc DEPS ordeal::serve ordeal::report_sample)
ordeal_test(serve_test SOURCES serve_test.cc DEPS ordeal::serve Threads::Threads LABEL integration)
