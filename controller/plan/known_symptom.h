#pragma once
// An entry of `known` in system.yaml: a weakness that a team has decided to live with. The verdict still
// shows it, but it does not set the exit code.

#include <string>

namespace ordeal {

struct KnownSymptom {
  std::string round;    ///< the name of the rounds, in which `*` stands for any text
  std::string symptom;  ///< as the run words it, such as "lost write"
  std::string reason;

  friend bool operator==(const KnownSymptom&, const KnownSymptom&) = default;
};

}  // namespace ordeal
