#include "controller/run/examiner/acknowledged_writes.h"

#include <gtest/gtest.h>

namespace ordeal {
namespace {

/// Whether a final read of this state lacks a write, after an insert and a delete with this outcome.
bool lacks_a_write_of_row(OpType delete_outcome, const Value& state) {
  const auto transaction = [](const char* f, const Value& value) {
    return make_op(ProcessId(0), "txn", {}, Value::List(1, Value(Value::List{f, 1, value})));
  };
  AcknowledgedWrites writes{Plan()};
  for (auto [op, outcome] : {std::pair(transaction("insert", 7), OpType::kOk),
                             std::pair(transaction("delete", {}), delete_outcome)}) {
    writes.add(op);
    op.type = outcome;
    writes.add(op);
  }
  return writes.missing_from(transaction("r", state)).has_value();
}

TEST(AcknowledgedWrites, OfARowIncludeItsDelete) {
  const Value row = Value::List(1, Value(7));
  EXPECT_TRUE(lacks_a_write_of_row(OpType::kFail, {}));
  EXPECT_FALSE(lacks_a_write_of_row(OpType::kFail, row));
  EXPECT_FALSE(lacks_a_write_of_row(OpType::kInfo, {}));
  EXPECT_FALSE(lacks_a_write_of_row(OpType::kInfo, row));
  EXPECT_FALSE(lacks_a_write_of_row(OpType::kOk, {}));
  EXPECT_TRUE(lacks_a_write_of_row(OpType::kOk, row));
}

}  // namespace
}  // namespace ordeal
