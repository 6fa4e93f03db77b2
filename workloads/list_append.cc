#include "workloads/list_append.h"

namespace ordeal {

const WorkloadKind& list_append_kind() {
  static const WorkloadKind kind = IntegerKind<ListAppendWorkload>::make(
      "list-append", "transactions that append to lists and read them, checked for strict serializability",
      "txn [[r, KEY, null], [append, KEY, NUMBER], ...] -> the same list with the lists read");
  return kind;
}

}  // namespace ordeal
