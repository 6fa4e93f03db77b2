#include "controller/clients/padded_client.h"

#include "common/text_parts.h"

#include <fmt/format.h>

#include <utility>

namespace ordeal {
namespace {

class PaddedClient final : public Client {
 public:
  PaddedClient(std::unique_ptr<Client> client, std::size_t size) : client_(std::move(client)), size_(size) {}

  ClientOutput on(Now now, Rng& rng, const ClientInput& input) override {
    ClientOutput output;
    if (const auto* invoke = std::get_if<Invoke>(&input)) {
      Invoke longer = *invoke;
      pad(longer.op.value);
      output = client_->on(now, rng, longer);
    } else {
      output = client_->on(now, rng, input);
    }
    if (!output.outcome) return output;
    trim(output.outcome->value);
    if (const auto seen = output.outcome->extra.find("seen"); seen != output.outcome->extra.end())
      trim(seen->second);
    return output;
  }

 private:
  void pad(Value& value) const {
    if (Value::List* list = value.as_list()) {
      for (Value& item : *list) pad(item);
    } else if (const std::int64_t* number = value.as_int()) {
      value = fmt::format("{:0{}}", *number, size_);
    } else if (const std::string* text = value.as_string()) {
      value = fmt::format("{:.>{}}", *text, size_);
    }
  }

  void trim(Value& value) const {
    if (Value::List* list = value.as_list()) {
      for (Value& item : *list) trim(item);
    }
    const std::string* text = value.as_string();
    if (text == nullptr || text->size() != size_) return;
    if (const auto number = to_number<std::int64_t>(*text)) {
      value = *number;
    } else if (const std::size_t first = text->find_first_not_of('.'); first != std::string::npos) {
      value = text->substr(first);
    }
  }

  std::unique_ptr<Client> client_;
  std::size_t size_;
};

}  // namespace

std::unique_ptr<Client> with_padding(std::unique_ptr<Client> client, std::size_t size) {
  return std::make_unique<PaddedClient>(std::move(client), size);
}

}  // namespace ordeal
