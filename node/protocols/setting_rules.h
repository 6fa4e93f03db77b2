#pragma once
// Rules about a protocol's settings that need the whole cluster, where check_value sees one value alone. Only
// `service` has such settings, so they are defined beside its row.

#include "node/protocols/catalog.h"

#include <cstdint>
#include <optional>
#include <string>

namespace ordeal {

struct RefusedSetting {
  std::string name;  ///< calls
  std::string why;   ///< continues the name: "has a cycle through n1; remove one of its calls"
};

/// The first setting that a cluster of n1 to n<nodes> would refuse. Requires: check_value took the values.
[[nodiscard]] std::optional<RefusedSetting> find_refused_setting(const ProtocolRow& row, std::uint32_t nodes,
                                                                 const SettingValues& values);

/// Why these settings give up the guarantee of the row. None: they keep it, or they are refused.
[[nodiscard]] std::optional<std::string> why_settings_waive_promise(const ProtocolRow& row,
                                                                    std::uint32_t nodes,
                                                                    const SettingValues& values);

}  // namespace ordeal
