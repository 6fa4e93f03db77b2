#include "controller/store/live.h"

#include "controller/store/document.h"
#include "controller/store/store.h"
#include "os/files.h"

#include <system_error>

namespace ordeal {

/// All but the violation, which comes back as a text.
static void json_fields(JsonFields& json, RunProgress& progress) {
  json.word("phase", progress.phase, RunPhase::kDone, to_text);
  json.field("elapsed_ns", progress.elapsed);
  json.field("invoked", progress.invoked);
  json.field("ok", progress.ok);
  json.field("fail", progress.fail);
  json.field("mismatch", progress.mismatch);
  json.field("info", progress.info);
  json.field("open", progress.open);
  if (const auto name =
          json.converted("leader", progress.leader == kNoNode ? "" : node_name(progress.leader)))
    progress.leader = parse_node_name(*name);
  json.field("term", progress.term);
  json.field("faults_in_force", progress.faults_in_force);
  json.field("faults_asked", progress.faults_asked);
  json.field("faults_verified", progress.faults_verified);
  json.field("faults_healed", progress.faults_healed);
  json.field_if_set("left_ns", progress.left);
}

}  // namespace ordeal

namespace ordeal::report {

static void json_fields(JsonFields& json, LiveRecord& record) {
  json_fields(json, record.progress);
  json.field_if_set("violation", record.violation);
}

std::string print_live(const RunProgress& progress) {
  const LiveRecord record{progress, progress.violation ? to_text(*progress.violation) : ""};
  return print_document(JsonFields::write(record));
}

Result<LiveRecord> parse_live(std::string_view text) {
  return parse_document_as<LiveRecord>(text, "live.json");
}

Status write_live(const std::filesystem::path& run, const RunProgress& progress) {
  return os::replace_file(run / file_names::kLive, print_live(progress), os::Durable::kNo);
}

void remove_live(const std::filesystem::path& run) {
  std::error_code ignored;  // Ignored: a live.json that stays behind goes stale after kLiveFor.
  std::filesystem::remove(run / file_names::kLive, ignored);
}

}  // namespace ordeal::report
