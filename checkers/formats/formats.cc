#include "checkers/formats/formats.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <array>

#include "checkers/formats/awdit.h"
#include "checkers/formats/cobra.h"
#include "checkers/formats/dbcop.h"
#include "checkers/formats/dbcop_text.h"
#include "checkers/formats/edn.h"
#include "checkers/formats/etcd.h"
#include "checkers/formats/jepsen_json.h"
#include "checkers/formats/jepsen_log.h"
#include "checkers/formats/json_objects.h"
#include "checkers/formats/jsonl.h"
#include "checkers/formats/plume.h"
#include "common/check.h"
#include "common/user_text.h"

namespace ordeal {
namespace {

constexpr std::string_view kBlank = " \t\r\n\f,";
constexpr std::string_view kByteOrderMark = "\xef\xbb\xbf";

std::string_view after_blank(std::string_view text) {
  const std::size_t start = text.find_first_not_of(kBlank);
  return start == std::string_view::npos ? std::string_view() : text.substr(start);
}

/// Blank text and the comment lines that begin with `mark`, as in EDN and in DBCop's text.
std::string_view after_comments(std::string_view text, std::string_view mark) {
  for (text = after_blank(text); text.starts_with(mark); text = after_blank(text)) {
    const std::size_t end = text.find('\n');
    if (end == std::string_view::npos) return {};
    text.remove_prefix(end);
  }
  return text;
}

/// "r 1 2" or "w 1 2".
bool looks_like_access(std::string_view text) {
  if (text.size() < 3 || (text[0] != 'r' && text[0] != 'w') || text[1] != ' ') return false;
  return text[2] == '-' || (text[2] >= '0' && text[2] <= '9');
}

/// "[x:=1" or "[x==1".
bool looks_like_dbcop_text(std::string_view inside) {
  constexpr std::string_view kWord = "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ_0123456789";
  const std::size_t end = inside.find_first_not_of(kWord);
  if (end == 0 || end == std::string_view::npos) return false;
  inside.remove_prefix(end);
  return inside.starts_with(":=") || inside.starts_with("==");
}

/// One object a line is ours, or Jepsen's members, which need no index, time or f.
HistoryFormat detect_by_members(std::string_view text) {
  const Result<std::optional<JsonObject>> first = JsonObjects(text).next();
  if (!first.ok() || !*first) return HistoryFormat::kJsonl;
  const Value::Map& members = (*first)->members;
  const bool whole = std::ranges::all_of(std::array{"index", "time", "process", "type", "f"},
                                         [&](const char* name) { return members.contains(name); });
  return whole || !members.contains("type") ? HistoryFormat::kJsonl : HistoryFormat::kJepsenJson;
}

HistoryFormat detect_in_braces(std::string_view text, std::string_view inside) {
  if (inside.starts_with("\"ClientId\"") || inside.starts_with("\"ClientID\"")) return HistoryFormat::kEtcd;
  constexpr std::string_view kData = "\"data\"";
  if (inside.starts_with("\"params\"")) return HistoryFormat::kDbcopJson;
  if (inside.starts_with(kData) && after_blank(inside.substr(kData.size())).starts_with(':') &&
      after_blank(after_blank(inside.substr(kData.size())).substr(1)).starts_with('['))
    return HistoryFormat::kDbcopJson;
  if (inside.starts_with('"')) return detect_by_members(text);
  return inside.starts_with('}') || inside.empty() ? HistoryFormat::kJsonl : HistoryFormat::kEdn;
}

HistoryFormat detect_in_brackets(std::string_view inside) {
  const auto begins_json = [](std::string_view text) {
    return text.starts_with('{') && after_blank(text.substr(1)).starts_with('"');
  };
  if (begins_json(inside)) return HistoryFormat::kJepsenJson;
  if (inside.starts_with('[') && begins_json(after_blank(inside.substr(1)))) return HistoryFormat::kDbcopJson;
  return looks_like_dbcop_text(inside) ? HistoryFormat::kDbcopText : HistoryFormat::kEdn;
}

}  // namespace

const std::vector<FormatInfo>& list_formats() {
  static const std::vector<FormatInfo> formats = {
      {HistoryFormat::kJsonl, "jsonl", "JSON lines, Ordeal's native format (docs/formats/history.md)"},
      {HistoryFormat::kEdn, "edn", "EDN as written by Jepsen and Knossos, and Porcupine's key-value lines"},
      {HistoryFormat::kEdnIndependent, "edn-independent",
       "EDN with [key value] values, as written by jepsen.independent"},
      {HistoryFormat::kJepsenJson, "jepsen-json",
       "Jepsen's operations as JSON objects, either in an array (as elle-cli reads them) or concatenated"},
      {HistoryFormat::kJepsenLog, "jepsen-log",
       "Jepsen's console log (jepsen.log), or the history.txt of a Jepsen run"},
      {HistoryFormat::kPlume, "plume",
       "Plume's register transactions, with one r(key,value,session,transaction) per line"},
      {HistoryFormat::kAwdit, "awdit",
       "AWDIT's register transactions, with one r KEY VALUE per line and separator lines between "
       "transactions"},
      {HistoryFormat::kDbcop, "dbcop",
       "DBCop's history.bincode, which PolySI, VeriStrong and AWDIT read too"},
      {HistoryFormat::kDbcopJson, "dbcop-json", "DBCop's newer JSON format"},
      {HistoryFormat::kDbcopText, "dbcop-text",
       "DBCop's newer text format, with transactions such as [x:=1 y==2]"},
      {HistoryFormat::kCobra, "cobra", "a folder of Cobra's logs, one for each client"},
      {HistoryFormat::kEtcd, "etcd", "a report from etcd's robustness tests (client-N/operations.json)"},
  };
  return formats;
}

Result<HistoryFormat> parse_format_name(std::string_view name) {
  std::vector<std::string_view> names;
  for (const FormatInfo& info : list_formats()) {
    if (info.name == name) return info.format;
    names.push_back(info.name);
  }
  return invalid_argument(fmt::format("unknown format \"{}\". Choose one of {}{}", terminal_text(name),
                                      fmt::join(names, ", "), did_you_mean(name, names)));
}

std::string_view to_text(HistoryFormat format) {
  for (const FormatInfo& info : list_formats()) {
    if (info.format == format) return info.name;
  }
  return "jsonl";
}

std::string_view after_byte_order_mark(std::string_view text) {
  return text.starts_with(kByteOrderMark) ? text.substr(kByteOrderMark.size()) : text;
}

std::optional<HistoryFormat> detect_format(std::string_view text) {
  if (looks_like_dbcop(text)) return HistoryFormat::kDbcop;
  text = after_byte_order_mark(text);
  const std::string_view start = after_comments(text, ";");
  if (start.empty())
    return text.find(';') == std::string_view::npos ? HistoryFormat::kJsonl : HistoryFormat::kEdn;
  const std::string_view inside = after_blank(start.substr(1));
  if (start.starts_with('{')) return detect_in_braces(start, inside);
  if (start.starts_with('[')) return detect_in_brackets(inside);
  if (start.starts_with('(') || start.starts_with('#')) return HistoryFormat::kEdn;
  if (start.starts_with("r(") || start.starts_with("w(")) return HistoryFormat::kPlume;
  if (looks_like_access(start)) return HistoryFormat::kAwdit;
  if (looks_like_jepsen_log(text)) return HistoryFormat::kJepsenLog;
  if (const std::string_view bare = after_comments(text, "//"); bare.starts_with('[')) {
    if (looks_like_dbcop_text(after_blank(bare.substr(1)))) return HistoryFormat::kDbcopText;
  }
  return std::nullopt;
}

bool has_bare_transactions(HistoryFormat format) {
  using enum HistoryFormat;
  return std::ranges::count(std::array{kPlume, kAwdit, kDbcop, kDbcopJson, kDbcopText, kCobra}, format) > 0;
}

bool is_folder_format(HistoryFormat format) {
  return format == HistoryFormat::kCobra || format == HistoryFormat::kEtcd;
}

bool is_part_of_folder(HistoryFormat format, std::string_view name) {
  ORDEAL_CHECK(is_folder_format(format));
  return format == HistoryFormat::kCobra ? is_cobra_file(name) : is_etcd_file(name);
}

Result<ParsedHistory> parse_history(std::string_view text, HistoryFormat format) {
  ORDEAL_CHECK(!has_bare_transactions(format));
  if (format == HistoryFormat::kJsonl) return parse_jsonl(text);
  const NamedBytes file{.name = {}, .bytes = text};
  if (format == HistoryFormat::kEtcd) return parse_etcd({&file, 1});
  if (format == HistoryFormat::kJepsenJson) return parse_jepsen_json(text);
  if (format == HistoryFormat::kJepsenLog) return parse_jepsen_log(text);
  return parse_edn_history(text, format == HistoryFormat::kEdn ? EdnValues::kPlain : EdnValues::kIndependent);
}

Result<ParsedTransactions> parse_transactions(std::string_view text, HistoryFormat format) {
  ORDEAL_CHECK(has_bare_transactions(format));
  const NamedBytes file{.name = {}, .bytes = text};
  switch (format) {
    case HistoryFormat::kCobra:
      return parse_cobra({&file, 1});
    case HistoryFormat::kPlume:
      return parse_plume(text);
    case HistoryFormat::kDbcop:
      return parse_dbcop(text);
    case HistoryFormat::kDbcopJson:
      return parse_dbcop_json(text);
    case HistoryFormat::kDbcopText:
      return parse_dbcop_text(text);
    default:
      return parse_awdit(text);
  }
}

Result<ParsedHistory> parse_history(std::span<const NamedBytes> files, HistoryFormat format) {
  ORDEAL_CHECK(format == HistoryFormat::kEtcd);
  return parse_etcd(files);
}

Result<ParsedTransactions> parse_transactions(std::span<const NamedBytes> files, HistoryFormat format) {
  ORDEAL_CHECK(format == HistoryFormat::kCobra);
  return parse_cobra(files);
}

}  // namespace ordeal
