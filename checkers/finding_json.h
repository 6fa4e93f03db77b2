#pragma once
// The JSON form of a finding (docs/formats/store.md), for the records that contain one.

#include "checkers/checker.h"
#include "common/json_fields.h"

namespace ordeal {

void json_fields(JsonFields& json, Unchecked& unchecked);
/// Refuses a finding without a verdict.
void json_fields(JsonFields& json, Finding& finding);

}  // namespace ordeal
