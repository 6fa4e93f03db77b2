#include "common/kv_api.h"

#include "common/text_parts.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>

namespace ordeal::kv {
namespace {

constexpr std::array kKinds = {StepKind::kGet,     StepKind::kPut,    StepKind::kDelete,  StepKind::kCas,
                               StepKind::kAppend,  StepKind::kAdd,    StepKind::kRemove,  StepKind::kRaise,
                               StepKind::kAcquire, StepKind::kExtend, StepKind::kRelease, StepKind::kAdvance};

bool has_ttl(StepKind kind) {
  return kind == StepKind::kAcquire || kind == StepKind::kExtend;
}

std::optional<std::string> find_fault_of_locking(const Step& step) {
  if ((step.kind == StepKind::kRaise || step.kind == StepKind::kAdvance) && !read_number(step.value))
    return fmt::format("{} takes a 64-bit integer", to_text(step.kind));
  if (!has_ttl(step.kind)) return std::nullopt;
  const std::int64_t ttl_ms = read_number(step.expected.value_or("")).value_or(0);
  if (ttl_ms >= 1 && ttl_ms <= kTtlMsMax && !step.value.empty()) return std::nullopt;
  return fmt::format("{} needs an owner as its value, and ttl_ms from 1 to {}", to_text(step.kind),
                     kTtlMsMax);
}

}  // namespace

bool Command::read_only() const {
  return std::all_of(steps.begin(), steps.end(),
                     [](const Step& step) { return step.kind == StepKind::kGet; });
}

std::string_view to_text(StepKind kind) {
  switch (kind) {
    case StepKind::kGet:
      return "get";
    case StepKind::kPut:
      return "put";
    case StepKind::kDelete:
      return "delete";
    case StepKind::kCas:
      return "cas";
    case StepKind::kAppend:
      return "append";
    case StepKind::kAdd:
      return "add";
    case StepKind::kRemove:
      return "remove";
    case StepKind::kRaise:
      return "raise";
    case StepKind::kAcquire:
      return "acquire";
    case StepKind::kExtend:
      return "extend";
    case StepKind::kRelease:
      return "release";
    case StepKind::kAdvance:
      return "advance";
  }
  return "get";
}

std::optional<StepKind> parse_step_kind(std::string_view text) {
  for (const StepKind kind : kKinds) {
    if (text == to_text(kind)) return kind;
  }
  return std::nullopt;
}

bool has_value(StepKind kind) {
  return kind != StepKind::kGet && kind != StepKind::kDelete;
}

bool has_expected(StepKind kind) {
  return kind == StepKind::kCas || kind == StepKind::kAdd || has_ttl(kind);
}

std::string_view expected_name(StepKind kind) {
  if (has_ttl(kind)) return "ttl_ms";
  return kind == StepKind::kAdd ? "least" : "expected";
}

bool is_lock_step(StepKind kind) {
  return has_ttl(kind) || kind == StepKind::kRelease || kind == StepKind::kAdvance;
}

std::optional<std::int64_t> read_number(std::string_view text) {
  return to_number<std::int64_t>(text);
}

std::optional<std::string> find_fault(const Command& command) {
  if (command.steps.empty()) return "the command has no steps";
  if (command.steps.size() > kStepsMax) {
    return fmt::format("{} steps, at most {} are allowed", command.steps.size(), kStepsMax);
  }
  for (const Step& step : command.steps) {
    if (step.key.empty()) return "a key is empty";
    if (step.key.size() > kKeySizeMax) {
      return fmt::format("a key has {} bytes, at most {} are allowed", step.key.size(), kKeySizeMax);
    }
    const std::size_t size = std::max(step.value.size(), step.expected ? step.expected->size() : 0);
    if (size > kValueSizeMax)
      return fmt::format("a value has {} bytes, at most {} are allowed", size, kValueSizeMax);
    if (auto fault = find_fault_of_locking(step)) return fault;
    if (step.kind != StepKind::kAdd) continue;
    if (!read_number(step.value) || (step.expected && !read_number(*step.expected)))
      return "add takes 64-bit integers";
  }
  return std::nullopt;
}

}  // namespace ordeal::kv
