#include "controller/env/k8s/job/mailbox.h"

#include "controller/env/container/run_owner.h"
#include "controller/env/k8s/api/json.h"
#include "controller/env/k8s/objects/pod_settings.h"
#include "os/clocks.h"

#include <fmt/format.h>

#include <algorithm>
#include <cstdlib>

namespace ordeal::env::k8s {
namespace {

constexpr Duration kInboxPauseMin = milliseconds(100);
/// Well below the time after which the command takes a recipient for silent.
constexpr Duration kInboxPauseMax = seconds(4);

std::string letter_value(const Letter& letter) {
  return fmt::format("{} {}", letter.number, letter.text);
}

/// The number is 0 if there is none.
Letter parse_letter(const std::string& value) {
  return {std::strtoull(value.c_str(), nullptr, 10), value.substr(value.find(' ') + 1)};
}

}  // namespace

Rights rights_for_one_mailbox() {
  return {{"configmaps", {"patch", "watch"}}};
}

Status try_mailbox(Api& api) {
  return try_object(api, "configmaps", empty_manifest({docker::draw_run_name()}), "Ordeal's ConfigMap");
}

Result<Right> create_mailbox(Api& api, const Owner& job) {
  const auto missing = missing_rights(api, rights_for_one_mailbox());
  if (!missing.ok()) return missing.error();
  if (!missing->empty()) return Right{"configmaps", {"get"}};
  if (const Status made = api.tell("POST", "configmaps", empty_manifest(job)); !made.ok())
    return made.error();
  return Right{"configmaps", {"get", "watch"}, job.name};
}

Result<std::uint64_t> Outbox::send(const std::string& recipient, const std::string& text) {
  if (Status opened = open(); !opened.ok()) return opened.error();
  Letter letter{numbers_[recipient] + 1, text};
  const Status sent = shared_ == true ? patch(recipient, letter) : post(recipient, letter);
  if (!sent.ok()) return sent.error();
  numbers_[recipient] = letter.number;
  return letter.number;
}

void Outbox::forget(const std::string& recipient) {
  if (numbers_.erase(recipient) > 0) forgotten_.insert(recipient);
}

Status Outbox::open() {
  if (shared_) return {};
  const auto answer = api_.get("configmaps/" + job_.name);
  if (!answer.ok() && answer.error().code != ErrorCode::kNotFound) return answer.error();
  shared_ = answer.ok();
  if (!answer.ok()) return {};
  for (const auto& entry : os::object_at(*answer, "/data"))
    numbers_[std::string(entry.key())] = parse_letter(text_at(entry.value(), "")).number;
  return {};
}

Status Outbox::patch(const std::string& recipient, const Letter& letter) {
  json::object change;
  json::object& data = change["data"].emplace_object();
  for (const std::string& ended : forgotten_) data[ended] = nullptr;
  data[recipient] = letter_value(letter);
  Status patched = api_.tell("PATCH", "configmaps/" + job_.name, json::serialize(change));
  if (patched.ok()) forgotten_.clear();
  return patched;
}

/// Skips the numbers that an earlier process has used.
Status Outbox::post(const std::string& recipient, Letter& letter) {
  json::object object = read_json(empty_manifest(job_)).as_object();
  for (;; ++letter.number) {
    const std::string name = fmt::format("{}-{}", recipient, letter.number);
    object["metadata"].as_object()["name"] = name;
    object["data"].emplace_object()[recipient] = letter_value(letter);
    const auto made = api_.ask({"POST", api_.path("configmaps"), json::serialize(object)});
    if (made.ok()) return {};
    if (api_.ask({"GET", api_.path("configmaps/" + name)}).ok()) continue;
    if (made.error().code != ErrorCode::kPermissionDenied) return made.error();
    return Error{
        ErrorCode::kPermissionDenied,
        made.error().message +
            ". Make room for more ConfigMaps. A new Job needs only one if you may patch and watch them"};
  }
}

Question Inbox::next_question() const {
  // A watch without a version begins with the object as it is now.
  if (way_ == Way::kWatch)
    return {"GET", api_.path("configmaps?watch=true&fieldSelector=metadata.name%3D" + job_), "", true};
  const std::string name = way_ == Way::kPoll ? fmt::format("{}-{}", recipient_, taken_ + 1) : job_;
  return {"GET", api_.path("configmaps/" + name)};
}

std::optional<Letter> Inbox::read(const std::string& text) const {
  const std::string data = way_ == Way::kWatch ? "/object/data/" : "/data/";
  Letter letter = parse_letter(text_at(read_json(text), data + recipient_));
  return letter.number > taken_ ? std::optional(std::move(letter)) : std::nullopt;
}

std::optional<Letter> Inbox::take() {
  api_.wait();
  if (os::monotonic_now() < next_try_) return std::nullopt;
  if (!request_) request_.emplace(api_, next_question());
  const std::optional<Result<std::string>> result = request_->poll();
  std::optional<Letter> letter;
  if (way_ == Way::kWatch) {
    for (const std::string& event : request_->take_lines()) {
      if (auto newer = read(event)) letter = std::move(newer);
    }
  } else if (result && result->ok()) {
    letter = read(**result);
  }
  if (letter) {
    taken_ = letter->number;
    pause_ = Duration();
  }
  if (!result) return letter;
  request_.reset();
  if (way_ == Way::kUnknown && result->ok()) way_ = Way::kWatch;
  if (way_ == Way::kUnknown && result->error().code == ErrorCode::kNotFound) way_ = Way::kPoll;
  pause_ = std::clamp(pause_ + pause_ / 2, kInboxPauseMin, kInboxPauseMax);
  next_try_ = os::monotonic_now() + pause_;
  return letter;
}

}  // namespace ordeal::env::k8s
