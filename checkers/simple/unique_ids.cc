#include "checkers/simple/unique_ids.h"

#include "checkers/dense_numbers.h"
#include "checkers/simple/judging.h"

#include <fmt/format.h>

#include <vector>

namespace ordeal {
namespace {

void judge_generator(const HistoryTable& history, const std::vector<OperationRow>& operations,
                     FindingBuilder& builder) {
  DenseNumbers ids;
  std::vector<OperationRow> first;  // by id
  std::int64_t generated = 0;
  for (const OperationRow& operation : operations) {
    if (outcome_of(history, operation) != OpType::kOk) continue;
    ++generated;
    const std::uint32_t id = ids.number(history.value(operation.complete).bits);
    if (id == first.size()) {
      first.push_back(operation);
      continue;
    }
    const std::string text = to_text(result_of(history, operation));
    accuse(builder, "duplicated",
           {step_by(history, first[id], "got " + text), step_by(history, operation, "got " + text + " too")},
           fmt::format("the id {} was issued twice", text));
  }
  builder.add("generated", generated);
}

std::string judge_ids(const HistoryTable& history, const Budget& budget, FindingBuilder& builder) {
  for (const char* figure : {"duplicated", "generated"}) builder.count(figure, 0);
  judge_keys(history, budget, {"generate"}, builder,
             [&](const auto& operations) { judge_generator(history, operations, builder); });
  const std::int64_t generated = builder.figure("generated");
  if (generated == 0) builder.give_up("no id was generated: nothing was checked");
  return fmt::format("{} ids, all different", generated);
}

}  // namespace

std::unique_ptr<Checker> make_unique_ids_checker() {
  return make_judging_checker("unique-ids", judge_ids);
}

}  // namespace ordeal
