#pragma once
// The transactions of rw-register, held to what a store without a leader can promise to a session (Terry et
// al.: Session guarantees for weakly consistent replicated data, PDIS 1994). Each guarantee has a finding of
// its own, so that a run says which of them a system keeps.

#include "workloads/rw_register.h"

namespace ordeal {

class CausalSessionWorkload : public RwRegisterWorkload {
 public:
  using RwRegisterWorkload::RwRegisterWorkload;

  [[nodiscard]] std::string_view name() const override { return "causal-session"; }
  [[nodiscard]] bool accepts_empty_keys() const override { return true; }
  [[nodiscard]] std::vector<std::unique_ptr<Checker>> checkers() const override;
};

}  // namespace ordeal
