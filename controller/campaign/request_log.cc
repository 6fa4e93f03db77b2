#include "controller/campaign/request_log.h"

#include "checkers/detail_members.h"
#include "checkers/formats/json_text.h"
#include "common/text_parts.h"
#include "controller/clients/program_client.h"
#include "controller/env/credentials.h"
#include "controller/report/headline/subject.h"
#include "os/files.h"

#include <algorithm>
#include <set>

namespace ordeal::campaign {
namespace {

constexpr std::uint64_t kCallBytesMax = std::uint64_t{32} << 20U;

/// Those of the headline, the first success of each kind, and the last refusal.
std::set<std::int64_t> telling_positions(const RunResult& run) {
  const HistoryTable& history = run.history;
  std::set<std::int64_t> positions = {kSetUpCalls};
  for (const std::size_t invoke : run.verdict.headline.operations) {
    if (const auto end = report::completion_of(history, invoke))
      positions.insert(static_cast<std::int64_t>(*end));
  }
  std::set<std::string> kinds;
  std::int64_t refused = kSetUpCalls;
  for (const OperationRow& row : history.operations()) {
    if (!row.completed() || history.process(row.invoke) == kNemesisProcess) continue;
    if (history.type(row.complete) != OpType::kOk) {
      refused = row.complete;
    } else if (kinds.insert(history.f_text(row.invoke)).second) {
      positions.insert(row.complete);
    }
  }
  if (run.verdict.headline.operations.empty()) positions.insert(refused);
  return positions;
}

}  // namespace

std::vector<Op> RequestLog::take(std::span<const Op> events) {
  std::vector<Op> plain(events.begin(), events.end());
  for (Op& event : plain) {
    if (auto calls = event.extra.extract(kCallsMember)) add(event.index, std::move(calls.mapped()));
  }
  return plain;
}

void RequestLog::add(std::int64_t position, Value calls) {
  if (calls.as_list() == nullptr) return;
  for (Value& call : *calls.as_list()) {
    if (!keeps_replies_) call.as_map()->erase("reply");
  }
  bytes_ += (calls_[position] = print_json(calls)).size();
  while (bytes_ > kCallBytesMax) bytes_ -= calls_.extract(calls_.upper_bound(kSetUpCalls)).mapped().size();
}

Status RequestLog::write(const RunResult& run, const std::vector<env::Endpoint>& nodes,
                         const env::Secrets& secrets) const {
  // The longest first, because one address may begin with another.
  std::multimap<std::size_t, const env::Endpoint*, std::greater<>> by_length;
  for (const env::Endpoint& node : nodes) by_length.emplace(node.host().size(), &node);
  std::string lines;
  for (const std::int64_t position : telling_positions(run)) {
    Result<Value> calls = calls_.contains(position) ? parse_json(calls_.at(position)) : Error();
    if (!calls.ok()) continue;
    for (Value& call : *calls->as_list()) {
      for (auto& [name, member] : *call.as_map()) {
        std::string text = env::mask_credentials(secrets.mask(*member.as_string()));
        for (const auto& [length, node] : by_length)
          text = replace_all(text, node->host(), "{{" + node_name(node->node) + "}}");
        member = text;
      }
    }
    lines += print_json(Value::Map{{"index", position}, {kCallsMember, *std::move(calls)}}) + "\n";
  }
  return lines.empty() ? Status() : os::replace_file(run.directory / kRequestsFile, lines);
}

std::map<std::int64_t, Value> read_requests(const std::filesystem::path& run) {
  std::map<std::int64_t, Value> calls;
  const Result<std::string> text = os::read_file(run / kRequestsFile);
  for (const std::string_view line : text.ok() ? split_at(*text, "\n") : std::vector<std::string_view>()) {
    if (const Result<Value> read = parse_json(line); read.ok() && read->find(kCallsMember) != nullptr)
      calls[detail_number(*read, "index")] = *read->find(kCallsMember);
  }
  return calls;
}

}  // namespace ordeal::campaign
