#include "node/kv/codec.h"

#include "common/fields.h"

#include <algorithm>

namespace ordeal::kv {
namespace {

constexpr std::uint8_t kFormat = 1;         // of replies, and the first of commands
constexpr std::uint8_t kCommandFormat = 2;  // of the commands that are made now
constexpr std::uint8_t kCommandWithToken = 3;
constexpr std::uint8_t kCommandWithTimeout = 4;
constexpr std::uint8_t kCommandWithDeletion = 5;
constexpr std::uint8_t kReplyWithToken = 2;
constexpr std::size_t kTimeoutSize = 9;  // version and timeout
constexpr std::size_t kStepSizeMin = 5;  // kind and an empty key

/// A stored value is made of standard types.
struct ResultLayout {
  static auto of(StepResult& r) { return std::tie(r.ok, r.version, r.value); }
};

void encode_step(Encoder& encoder, const Step& step) {
  encoder.u8(static_cast<std::uint8_t>(step.kind));
  encoder.bytes(step.key);
  if (has_value(step.kind)) encoder.bytes(step.value);
  if (!has_expected(step.kind)) return;
  encoder.boolean(step.expected.has_value());
  if (step.expected) encoder.bytes(*step.expected);
}

Step decode_step(Decoder& decoder) {
  Step step;
  const std::uint8_t kind = decoder.u8();
  if (kind < static_cast<std::uint8_t>(StepKind::kGet) ||
      kind > static_cast<std::uint8_t>(StepKind::kAdvance))
    decoder.fail();
  step.kind = static_cast<StepKind>(kind);
  step.key = decoder.bytes();
  if (has_value(step.kind)) step.value = decoder.bytes();
  if (has_expected(step.kind) && decoder.boolean()) step.expected = Bytes(decoder.bytes());
  return step;
}

bool deletes(const Command& command) {
  return std::ranges::count(command.steps, StepKind::kDelete, &Step::kind) > 0;
}

}  // namespace

void encode_stored(Encoder& encoder, const Stored& stored) {
  FieldCodec<ResultLayout>::put(encoder, stored);
}

Stored decode_stored(Decoder& decoder) {
  Stored stored;
  FieldCodec<ResultLayout>::get(decoder, stored);
  return stored;
}

Bytes encode(const Command& command) {
  Encoder encoder;
  if (deletes(command)) encoder.u8(kCommandWithDeletion);
  encoder.u8(command.token.empty() ? kCommandFormat : kCommandWithToken);
  if (!command.token.empty()) encoder.bytes(command.token);
  encoder.boolean(command.session.has_value());
  if (command.session) {
    encoder.u64(command.session->client);
    encoder.u64(command.session->sequence);
  }
  encoder.u32(static_cast<std::uint32_t>(command.steps.size()));
  for (const Step& step : command.steps) encode_step(encoder, step);
  return std::move(encoder).take();
}

Bytes encode(const Command& command, Duration timeout) {
  Encoder encoder;
  encoder.u8(kCommandWithTimeout);
  encoder.i64(timeout.ns());
  encoder.raw(encode(command));
  return std::move(encoder).take();
}

std::optional<Duration> timeout_of(std::string_view command) {
  Decoder decoder(command);
  if (decoder.u8() != kCommandWithTimeout) return std::nullopt;
  const Duration timeout(decoder.i64());
  if (timeout <= Duration() || timeout > kTimeoutMax) return std::nullopt;
  return timeout;
}

Result<Command> decode_command(std::string_view bytes) {
  if (timeout_of(bytes)) bytes.remove_prefix(kTimeoutSize);
  Decoder decoder(bytes);
  Command command;
  std::uint8_t format = decoder.u8();
  const bool must_delete = format == kCommandWithDeletion;
  if (must_delete) format = decoder.u8();
  if (format < (must_delete ? kCommandFormat : kFormat) || format > kCommandWithToken) decoder.fail();
  if (format == kCommandWithToken) command.token = decoder.bytes();
  if (decoder.boolean()) {
    const std::uint64_t client = decoder.u64();
    command.session = SessionStamp{client, decoder.u64()};
  }
  const std::uint32_t count = decoder.count(kStepSizeMin);
  command.steps.reserve(count);
  for (std::uint32_t i = 0; i < count && decoder.ok(); ++i) command.steps.push_back(decode_step(decoder));
  if (must_delete && !deletes(command)) decoder.fail();
  if (!decoder.finished()) return Error{ErrorCode::kCorruption, "the bytes are not an encoded command"};
  return command;
}

bool is_first_version(std::string_view command) {
  return command.front() == static_cast<char>(kFormat);
}

bool ends_tombstones(std::string_view command) {
  return command[timeout_of(command) ? kTimeoutSize : 0] == static_cast<char>(kCommandWithDeletion);
}

Bytes encode(const Reply& reply) {
  Encoder encoder;
  encoder.u8(reply.token.empty() ? kFormat : kReplyWithToken);
  if (!reply.token.empty()) encoder.bytes(reply.token);
  FieldCodec<ResultLayout>::put(encoder, reply.code, reply.duplicate, reply.index, reply.results);
  return std::move(encoder).take();
}

Result<Reply> decode_reply(std::string_view bytes) {
  Decoder decoder(bytes);
  Reply reply;
  const std::uint8_t format = decoder.u8();
  if (format != kFormat && format != kReplyWithToken) decoder.fail();
  if (format == kReplyWithToken) reply.token = decoder.bytes();
  const std::uint8_t code = decoder.u8();
  if (code > static_cast<std::uint8_t>(ReplyCode::kInvalid)) decoder.fail();
  reply.code = static_cast<ReplyCode>(code);
  reply.duplicate = decoder.boolean();
  reply.index = decoder.id<LogIndex>();
  FieldCodec<ResultLayout>::get(decoder, reply.results);
  if (!decoder.finished()) return Error{ErrorCode::kCorruption, "the bytes are not an encoded reply"};
  return reply;
}

}  // namespace ordeal::kv
