#pragma once
// --inspect: keeps the private copy of an application up after a failed round, so that its user can look into
// it. The run's usual cleanup follows, and covers a controller that is killed meanwhile.

#include "controller/campaign/observer.h"
#include "controller/env/cluster.h"
#include "controller/report/report.h"

#include <functional>

namespace ordeal::campaign {

/// If the evidence is invalid, tells the observer what is wrong and how to reach each component, and waits
/// for an interrupt. `keep_alive` is called a few times a second meanwhile. Requires: the load has ended.
void offer_inspection(const Plan& plan, report::ReportInput evidence, env::Cluster& cluster,
                      Observer& observer, const std::function<void()>& keep_alive);

}  // namespace ordeal::campaign
