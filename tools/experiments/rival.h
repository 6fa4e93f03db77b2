#pragma once
// A claim's rival is the most plausible setting in which its result could turn. It is an experiment of its
// own, so that a new rival leaves the claim's results valid.

#include "tools/experiments/tree.h"

namespace ordeal::experiments {

/// The experiment that the key `rival` of a claim's file describes, without the changes under its `with`.
/// Throws as yaml::fail does.
[[nodiscard]] Tree rival_of(const Tree& root);

}  // namespace ordeal::experiments
