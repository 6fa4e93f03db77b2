#pragma once
// The list of mechanisms: what this agent can do. A new mechanism is a file and a line in mechanisms.cc;
// reconciler, API, guardian and capabilities go through the list.

#include "nemesis/agent/calls/listener.h"
#include "nemesis/agent/capabilities.h"
#include "nemesis/agent/mechanism.h"
#include "nemesis/agent/metrics.h"
#include "nemesis/agent/options.h"

#include <string>
#include <string_view>

namespace ordeal::agent {

/// For the node that the options name. It is not started yet.
[[nodiscard]] std::shared_ptr<FileCallListener> make_listener(const Options& options);
/// For the node that the options name. `metrics` must outlive them.
[[nodiscard]] Mechanisms make_mechanisms(const Options& options, const Capabilities& capabilities,
                                         Metrics& metrics,
                                         const std::shared_ptr<FileCallListener>& calls = make_listener({}));

/// The one that carries out this kind of fault; null when none does.
[[nodiscard]] Mechanism* find_mechanism(const Mechanisms& mechanisms, std::string_view kind);
/// Whether this kind can be done here. kInvalidArgument: no mechanism knows it; the message lists those
/// known.
[[nodiscard]] Status check_kind(const Mechanisms& mechanisms, std::string_view kind);

/// Of GET /capabilities and --capabilities. `options`: of the agent beside a node, if there is one.
[[nodiscard]] std::string capabilities_body(const Capabilities& capabilities, const Mechanisms& mechanisms,
                                            const Options& options = {});

/// Whether packet faults are injected by tc, where it can.
[[nodiscard]] bool uses_tc(const Options& options, const Capabilities& capabilities);

}  // namespace ordeal::agent
