#include "workloads/unique_ids.h"

#include "checkers/simple/unique_ids.h"
#include "common/yaml/fields.h"
#include "workloads/kind.h"

namespace ordeal {
namespace {

constexpr const char* kGenerator = "ids";
constexpr int kFinalIds = 50;

}  // namespace

const WorkloadKind& unique_ids_kind() {
  static const WorkloadKind kind{
      "unique-ids",
      "generated ids, which must all be different",
      "generate -> a new id, which is a number or a string",
      [](const YamlNode& node, const std::string& path, WorkloadOptions& options) {
        yaml::read_map(node, path, {yaml::text_field("name", options.name)});
      },
      [](const WorkloadOptions&, const LoadShape&) -> std::optional<OptionProblem> { return std::nullopt; },
      [](const WorkloadOptions&) { return std::string(); },
      [](const WorkloadOptions&) -> std::unique_ptr<Workload> {
        return std::make_unique<UniqueIdsWorkload>();
      }};
  return kind;
}

std::optional<Op> UniqueIdsWorkload::next(Rng& /*rng*/, ProcessId process) {
  return make_op(process, "generate", kGenerator);
}

std::optional<Op> UniqueIdsWorkload::next_final(Rng& /*rng*/, ProcessId process) {
  return final_ids_++ < kFinalIds ? std::optional(make_op(process, "generate", kGenerator)) : std::nullopt;
}

bool UniqueIdsWorkload::asks_again(const Op& /*answer*/) const {
  return final_answers_ < kFinalIds;
}

std::vector<std::unique_ptr<Checker>> UniqueIdsWorkload::checkers() const {
  std::vector<std::unique_ptr<Checker>> list;
  list.push_back(make_unique_ids_checker());
  return list;
}

}  // namespace ordeal
