ordeal_test(plan_test SOURCES plan_test.cc plans_test.cc policy_plan_test.cc protocol_rules_test.cc round_choice_test.cc DEPS ordeal::run Boost::json)
