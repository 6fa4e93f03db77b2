#include "nemesis/faults/fault.h"

namespace ordeal {

std::vector<std::string_view> Fault::shapes() const {
  std::vector<std::string_view> names;
  for (const ShapeTraits& shape : fault_traits(kind()).shapes) {
    if (!shape.name.empty()) names.push_back(shape.name);
  }
  return names;
}

}  // namespace ordeal
