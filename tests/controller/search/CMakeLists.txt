ordeal_test(search_test SOURCES planner_test.cc DEPS ordeal::search)
