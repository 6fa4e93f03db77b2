#include <fmt/format.h>

#include <string>

#include "checkers/c_api/border.h"
#include "checkers/c_api/history_handle.h"
#include "checkers/driver/driver.h"
#include "checkers/driver/json_model.h"
#include "checkers/formats/json_text.h"

// NOLINTNEXTLINE(readability-identifier-naming): the name of C.
struct ordeal_finding {
  ordeal_verdict verdict = ORDEAL_UNKNOWN;
  std::string why;
  std::string json;
};

namespace ordeal::c_api {
namespace {

ordeal_verdict number_of(Verdict verdict) {
  switch (verdict) {
    case Verdict::kValid:
      return ORDEAL_VALID;
    case Verdict::kUnknown:
      return ORDEAL_UNKNOWN;
    case Verdict::kInvalid:
      return ORDEAL_INVALID;
  }
  return ORDEAL_UNKNOWN;
}

/// The limits of a budget; without one those that check_file has too.
Result<CheckLimits> limits_of(const ordeal_budget* budget) {
  CheckLimits limits;
  if (budget == nullptr) return limits;
  if (budget->struct_size != sizeof(ordeal_budget)) {
    return invalid_argument(
        fmt::format("the budget's struct_size is {}, but version {} of this library expects {}",
                    budget->struct_size, ordeal_checkers_version(), sizeof(ordeal_budget)));
  }
  if (!(budget->seconds >= 0)) {  // also not-a-number
    return invalid_argument(fmt::format("the budget's seconds are {}, expected 0 or more", budget->seconds));
  }
  if (budget->steps_max > 0) limits.steps_max = budget->steps_max;
  limits.memory_bytes = budget->memory_bytes > 0 ? budget->memory_bytes : UINT64_MAX;
  limits.seconds = budget->seconds;
  limits.threads = budget->threads;
  if (budget->stop != nullptr) {
    limits.stop = [stop = budget->stop, context = budget->stop_context] { return stop(context) != 0; };
  }
  return limits;
}

Status check_whole(const ordeal_history& history) {
  if (!history.whole) {
    return Error{
        ErrorCode::kResourceExhausted,
        "the history is incomplete because memory ran out while an event was added. Free the history"};
  }
  if (history.well_formed) return {};
  const Status status = history.loaded.history.check_well_formed();
  if (status.ok()) return {};
  return Error{status.error().code, status.error().message + " (counted from 0)"};
}

/// `check(loaded, limits)` gives a Result<Finding>.
template <class Check>
Status make_finding(const ordeal_history* history, const ordeal_budget* budget, ordeal_finding** finding,
                    const Check& check) {
  if (finding == nullptr) return null_argument("finding");
  *finding = nullptr;
  if (history == nullptr) return null_argument("history");
  const Result<CheckLimits> limits = limits_of(budget);
  if (!limits.ok()) return limits.error();
  if (Status whole = check_whole(*history); !whole.ok()) return whole;
  const Result<Finding> found = check(history->loaded, *limits);
  if (!found.ok()) return found.error();
  *finding = new ordeal_finding{number_of(found->verdict), found->why, print_json(to_value(*found))};
  return {};
}

Result<OwnModel> own_model_of(const ordeal_model* model) {
  if (model == nullptr) return null_argument("model");
  if (model->struct_size != sizeof(ordeal_model))
    return invalid_argument(
        fmt::format("the model's struct_size is {}, but version {} of this library expects {}",
                    model->struct_size, ordeal_checkers_version(), sizeof(ordeal_model)));
  if (model->description == nullptr) return null_argument("the model's description");
  if (model->step == nullptr) return null_argument("the model's step");
  return make_json_model(model->description, [model](const std::string& question) -> Result<std::string> {
    const char* answer = model->step(model->context, question.c_str());
    if (answer == nullptr) return invalid_argument("the model's step returned NULL");
    return std::string(answer);
  });
}

}  // namespace
}  // namespace ordeal::c_api

// The functions of C are in no namespace.
using namespace ordeal;
using namespace ordeal::c_api;

extern "C" {

ordeal_code ordeal_check(const ordeal_history* history, const char* model, const ordeal_budget* budget,
                         ordeal_finding** finding, char** message) {
  return guarded(message, [&] {
    return make_finding(history, budget, finding,
                        [&](const LoadedHistory& loaded, const CheckLimits& limits) {
                          return check_loaded(loaded, model != nullptr ? model : "", limits);
                        });
  });
}

ordeal_code ordeal_check_model(const ordeal_history* history, const ordeal_model* model,
                               const ordeal_budget* budget, ordeal_finding** finding, char** message) {
  const auto check = [&](const LoadedHistory& loaded, const CheckLimits& limits) -> Result<Finding> {
    Result<OwnModel> own = own_model_of(model);
    if (!own.ok()) return own.error();
    return check_loaded(loaded, *make_own_model_checker(*std::move(own)), limits);
  };
  return guarded(message, [&] { return make_finding(history, budget, finding, check); });
}

ordeal_verdict ordeal_finding_verdict(const ordeal_finding* finding) {
  return finding != nullptr ? finding->verdict : ORDEAL_UNKNOWN;
}

const char* ordeal_finding_why(const ordeal_finding* finding) {
  return finding != nullptr ? finding->why.c_str() : "";
}

const char* ordeal_finding_json(const ordeal_finding* finding) {
  return finding != nullptr ? finding->json.c_str() : "null";
}

void ordeal_finding_free(ordeal_finding* finding) {
  delete finding;
}

}  // extern "C"
