#include "node/kv/state_view.h"

#include "node/kv/codec.h"
#include "node/kv/state_machine.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

namespace ordeal::kv {
namespace {

std::string step_text(const Step& step) {
  switch (step.kind) {
    case StepKind::kGet:
      return "read " + step.key;
    case StepKind::kPut:
      return fmt::format("{}={}", step.key, step.value);
    case StepKind::kDelete:
      return "delete " + step.key;
    case StepKind::kCas:
      return fmt::format("{}={} if {}", step.key, step.value, step.expected.value_or("empty"));
    case StepKind::kAppend:
      return fmt::format("append {} {}", step.key, step.value);
    case StepKind::kAdd:
      return fmt::format("{}+={}", step.key, step.value);
    case StepKind::kRemove:
      return fmt::format("remove {} {}", step.key, step.value);
    default:
      return "change " + step.key;
  }
}

}  // namespace

std::vector<StateView> view_of(const Protocol& core, const ViewRequest& request) {
  if (const auto* viewable = dynamic_cast<const Viewable*>(&core)) return viewable->view(request);
  const ProtocolStatus status = core.status();
  StateView shown{.role = status.role.empty() ? "server" : status.role, .values = view_values(request)};
  for (const auto& [name, figure] : status.figures) shown.facts.emplace_back(name, std::to_string(figure));
  return {shown};
}

StateView::Pairs view_values(const ViewRequest& request) {
  return view_values(request, {&kDataPrefix, 1}, [](std::string_view record) {
    Decoder in(record);
    (void)in.u64();  // Ignored: the version.
    return stored_text(decode_stored(in));
  });
}

StateView::Pairs view_values(const ViewRequest& request, std::string_view key_prefix,
                             std::string (*record_text)(std::string_view record)) {
  StateView::Pairs values;
  for (const Bytes& key : request.keys) {
    const auto record = request.store.get(Space::kState, Bytes(key_prefix) + key);
    const std::optional<Bytes> bytes = record.ok() ? *record : std::nullopt;
    values.emplace_back(key, bytes ? record_text(*bytes) : record.ok() ? stored_text({}) : "unreadable");
  }
  return values;
}

std::string stored_text(const Stored& stored) {
  constexpr std::ptrdiff_t kItemsMax = 5;
  if (const auto* value = std::get_if<Bytes>(&stored)) return *value;
  const auto* list = std::get_if<std::vector<Bytes>>(&stored);
  if (list == nullptr) return "empty";
  if (std::ssize(*list) <= kItemsMax) return fmt::format("[{}]", fmt::join(*list, " "));
  return fmt::format("[… {}] ({} items)", fmt::join(list->end() - kItemsMax, list->end(), " "), list->size());
}

std::string command_text(std::string_view command) {
  const Result<Command> decoded = decode_command(command);
  if (!decoded.ok()) return "malformed";
  std::string text;
  for (const Step& step : decoded->steps) text += (text.empty() ? "" : ", ") + step_text(step);
  return text;
}

}  // namespace ordeal::kv
