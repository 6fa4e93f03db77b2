#include "tools/serve/run_query.h"

#include "common/text_parts.h"
#include "common/user_text.h"
#include "controller/store/copy_totals.h"
#include "os/percent.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>

namespace ordeal::report {
namespace {

constexpr std::array<std::string_view, 5> kOrders = {"time", "name", "verdict", "duration", "ops"};

/// Everything a person might search for.
std::string searchable(const RunEntry& entry) {
  std::string text = fmt::format("{} {}", entry.id, outcome_word(entry));
  if (entry.verdict) text += " " + entry.verdict->headline.kind;
  if (entry.info) {
    const RunInfo& info = *entry.info;
    text += fmt::format(" {} {} {} {} seed={}", info.name, info.protocol, info.environment, info.workload,
                        info.seed);
    text += fmt::format(" {} {}", to_iso_text(info.started), info.is_simulated() ? "simulator" : "real");
    for (const std::string& plant : info.plants) text += " " + plant;
  }
  return ascii_lower(std::move(text));
}

bool matches(const RunEntry& entry, std::string_view words) {
  const std::string text = searchable(entry);
  return std::ranges::all_of(split_at(words, " "), [&](std::string_view word) {
    // Else it would be found in "invalid".
    return word == "valid" ? outcome_word(entry) == word : text.contains(word);
  });
}

std::int64_t number_for(const RunEntry& entry, RunOrder order) {
  if (order == RunOrder::kVerdict) {
    return entry.verdict ? static_cast<std::int64_t>(entry.verdict->verdict) : -1;
  }
  if (!entry.verdict) return -1;
  if (order == RunOrder::kDuration) return entry.verdict->length.ns();
  return static_cast<std::int64_t>(all_operations(*entry.verdict).invoked);
}

/// The part of the id after the slash for the time, before it for the name.
std::string_view text_for(const RunEntry& entry, RunOrder order) {
  const std::string_view id = entry.id;
  const std::size_t slash = id.find('/');
  return order == RunOrder::kName ? id.substr(0, slash) : id.substr(slash + 1);
}

bool less(const RunEntry& a, const RunEntry& b, RunOrder order) {
  if (order == RunOrder::kTime || order == RunOrder::kName) return text_for(a, order) < text_for(b, order);
  return number_for(a, order) < number_for(b, order);
}

void read_parameter(std::string_view name, const std::string& value, RunQuery& query) {
  if (name == "q") query.text = value;
  if (name == "run" && !std::ranges::contains(query.chosen, value)) query.chosen.push_back(value);
  if (name == "order") query.descending = value != "asc";
  if (name == "sort") {
    const auto it = std::find(kOrders.begin(), kOrders.end(), value);
    if (it != kOrders.end()) query.order = static_cast<RunOrder>(it - kOrders.begin());
  }
  if (name == "page") {
    if (const std::size_t page = to_number<std::size_t>(value).value_or(0); page > 0) query.page = page;
  }
}

}  // namespace

bool RunQuery::has_chosen(const RunEntry& entry) const {
  return std::ranges::contains(chosen, entry.id);
}

std::string_view to_text(RunOrder order) {
  return kOrders.at(static_cast<std::size_t>(order));
}

RunQuery parse_run_query(std::string_view query) {
  RunQuery result;
  for (const std::string_view parameter : split_at(query, "&")) {
    const std::size_t equals = parameter.find('=');
    if (equals == std::string_view::npos) continue;
    std::optional<std::string> value = os::percent_decode(parameter.substr(equals + 1), os::Plus::kSpace);
    if (value) read_parameter(parameter.substr(0, equals), *value, result);
  }
  return result;
}

std::string print_run_query(const RunQuery& query) {
  std::string out;
  const auto add = [&](std::string_view name, std::string_view value) {
    out += fmt::format("{}{}={}", out.empty() ? "" : "&", name, os::percent_encode(value, os::Slash::kKeep));
  };
  if (!query.text.empty()) add("q", query.text);
  if (query.order != RunOrder::kTime) add("sort", to_text(query.order));
  if (!query.descending) add("order", "asc");
  if (query.page > 1) add("page", fmt::format("{}", query.page));
  for (const std::string& id : query.chosen) add("run", id);
  return out;
}

std::vector<RunEntry> select_runs(std::vector<RunEntry> runs, const RunQuery& query) {
  const std::string words = ascii_lower(query.text);
  std::erase_if(runs,
                [&](const RunEntry& entry) { return !matches(entry, words) && !query.has_chosen(entry); });
  std::stable_sort(runs.begin(), runs.end(), [&](const RunEntry& a, const RunEntry& b) {
    return query.descending ? less(b, a, query.order) : less(a, b, query.order);
  });
  std::ranges::stable_partition(runs, [&](const RunEntry& entry) { return query.has_chosen(entry); });
  return runs;
}

std::string_view outcome_word(const RunEntry& entry) {
  return entry.verdict ? to_text(entry.verdict->verdict) : to_text(entry.state);
}

}  // namespace ordeal::report
