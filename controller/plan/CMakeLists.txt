ordeal_library(plan
  HEADERS common_rules.h components.h expectations.h listed_faults.h lock_rules.h maelstrom_plan.h maelstrom_rules.h
          model_rules.h plan.h plan_rules.h policy_rules.h promise.h protocol_rules.h role_rules.h round_rules.h
          known_symptom.h limit_rules.h limits_plan.h member_rules.h round_choice.h round_claims.h sim_section.h stand_ins.h system_kind.h
  SOURCES components.cc expectations.cc listed_faults.cc lock_rules.cc plan_default.cc plan_print.cc plan_rules.cc plan_yaml.cc policy_rules.cc
          limit_rules.cc promise.cc protocol_rules.cc stand_ins.cc system_kind.cc maelstrom_rules.cc member_rules.cc model_rules.cc role_rules.cc round_choice.cc round_claims.cc round_rules.cc
  DEPS ordeal::common ordeal::checker_base ordeal::consistency ordeal::workloads ordeal::clients ordeal::lock_client ordeal::faults ordeal::protocols ordeal::yaml
  PRIVATE_DEPS ordeal::formats)
