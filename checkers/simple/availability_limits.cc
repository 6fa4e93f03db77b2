#include "checkers/simple/availability.h"

#include <fmt/format.h>

#include <optional>

namespace ordeal {
namespace {

std::optional<double> as_number(const Value& value) {
  if (value.as_int() != nullptr) return static_cast<double>(*value.as_int());
  if (value.as_double() != nullptr) return *value.as_double();
  return std::nullopt;
}

}  // namespace

Result<AvailabilityLimits> AvailabilityLimits::parse(const Value& value) {
  AvailabilityLimits limits;
  limits.ok_fraction = as_number(value);
  if (limits.ok_fraction || value.is_nil()) return limits;
  const Value::Map* map = value.as_map();
  if (map == nullptr) return invalid_argument("the availability limits must be a map or a number");
  for (const auto& [name, limit] : *map) {
    std::optional<double>* const member = name == "ok-fraction"        ? &limits.ok_fraction
                                          : name == "gap-seconds"      ? &limits.gap_seconds
                                          : name == "recovery-seconds" ? &limits.recovery_seconds
                                                                       : nullptr;
    if (member == nullptr) {
      return invalid_argument(fmt::format(
          "unknown availability limit \"{}\". Choose from ok-fraction, gap-seconds and recovery-seconds",
          name));
    }
    *member = as_number(limit);
    if (!*member)
      return invalid_argument(fmt::format("the limit {} is {}, which is not a number", name, to_text(limit)));
  }
  return limits;
}

}  // namespace ordeal
