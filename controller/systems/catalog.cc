#include "controller/systems/catalog.h"

#include "controller/plan/system_kind.h"
#include "controller/systems/builtin/builtin_system.h"
#include "controller/systems/external/external_system.h"
#include "controller/systems/maelstrom/maelstrom_system.h"

namespace ordeal::env {

Result<std::shared_ptr<const SystemUnderTest>> load_system_under_test(Plan& plan,
                                                                      const SecretValues& secrets) {
  if (!secrets.empty() && system_kind(plan).id != SystemKind::Id::kExternal)
    return invalid_argument("--secret needs --system, because only a system's own programs read secrets");
  switch (system_kind(plan).id) {
    case SystemKind::Id::kBuiltin:
      return load_builtin_system(plan);
    case SystemKind::Id::kExternal:
      return load_external_system(plan, secrets);
    case SystemKind::Id::kMaelstrom:
      return load_maelstrom_system(plan);
  }
  return Error{ErrorCode::kInternal, "the plan has an unknown kind of system"};
}

}  // namespace ordeal::env
