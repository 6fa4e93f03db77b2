#pragma once
// An exhaustive switch over the alternatives of a std::variant.

#include <concepts>
#include <utility>
#include <variant>

namespace ordeal {

/// Lets one case take several alternatives: `[](const OneOf<A, B> auto& either) { ... }`.
template <class Type, class... Types>
concept OneOf = (std::same_as<Type, Types> || ...);

template <class... Cases>
struct Overloaded : Cases... {
  using Cases::operator()...;
};

/// Calls the case that takes the alternative which `variant` holds. An alternative without a case does not
/// compile, so a caller that must notice new alternatives has no case for plain `auto`.
template <class Variant, class... Cases>
decltype(auto) match(Variant&& variant, Cases... cases) {
  return std::visit(Overloaded<Cases...>{std::move(cases)...}, std::forward<Variant>(variant));
}

}  // namespace ordeal
