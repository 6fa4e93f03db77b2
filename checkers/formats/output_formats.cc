#include "checkers/formats/output_formats.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "checkers/formats/awdit.h"
#include "checkers/formats/cobra.h"
#include "checkers/formats/dbcop.h"
#include "checkers/formats/jepsen_json.h"
#include "checkers/formats/jepsen_log.h"
#include "checkers/formats/jepsen_print.h"
#include "checkers/formats/jsonl.h"
#include "checkers/formats/plain_transactions.h"
#include "checkers/formats/plume.h"
#include "checkers/transactions/register_history.h"

namespace ordeal {
namespace {

bool takes_bare_transactions(OutputFormat format) {
  return format == OutputFormat::kPlume || format == OutputFormat::kAwdit || format == OutputFormat::kDbcop ||
         format == OutputFormat::kCobra;
}

/// Transactions with a key of their own are of several databases, which would become one.
Status check_one_database(const History& history) {
  for (const Op& op : history) {
    const bool single = op.f == "read" || op.f == "write" || op.f == "cas";
    if (single || op.key.is_nil() || op.process == kNemesisProcess) continue;
    return invalid_argument(
        fmt::format("operation {}: it belongs to database {}, but this format holds only one database. "
                    "Convert each database separately",
                    op.index, to_text(op.key)));
  }
  return {};
}

/// Requires: takes_bare_transactions(format).
Result<PrintedHistory> print_plain(const TransactionTable& table, OutputFormat format) {
  if (format == OutputFormat::kAwdit) return print_awdit(table);
  if (format == OutputFormat::kCobra) return print_cobra(table);
  Result<std::string> text = format == OutputFormat::kPlume ? print_plume(table) : print_dbcop(table);
  if (!text.ok()) return text.error();
  return PrintedHistory{.text = *std::move(text), .files = {}, .notes = {}};
}

}  // namespace

const std::vector<OutputFormatInfo>& list_output_formats() {
  static const std::vector<OutputFormatInfo> formats = {
      {OutputFormat::kJsonl, "jsonl", "JSON lines, Ordeal's native format (docs/formats/history.md)"},
      {OutputFormat::kEdn, "edn", "Jepsen's EDN, with one operation per line"},
      {OutputFormat::kEdnIndependent, "edn-independent",
       "Jepsen's EDN with [key value] values, which Jepsen and Knossos use for independent registers"},
      {OutputFormat::kElleEdn, "elle-edn", "EDN with only transactions, as Elle expects"},
      {OutputFormat::kJepsenJson, "jepsen-json",
       "Jepsen's operations in a JSON array, as elle-cli reads them"},
      {OutputFormat::kJepsenLog, "jepsen-log",
       "Jepsen's console log of one register, as Porcupine's etcd test reads it"},
      {OutputFormat::kPorcupineKv, "porcupine-kv",
       "gets, puts and appends, as Porcupine's key-value test reads them"},
      {OutputFormat::kPlume, "plume", "Plume's register transactions"},
      {OutputFormat::kAwdit, "awdit", "the text format of AWDIT's tests"},
      {OutputFormat::kDbcop, "dbcop", "DBCop's history.bincode, which PolySI, VeriStrong and AWDIT read too"},
      {OutputFormat::kCobra, "cobra",
       "a folder of Cobra's logs, which PolySI, VeriStrong and AWDIT read too"},
  };
  return formats;
}

Result<OutputFormat> parse_output_format_name(std::string_view name) {
  std::vector<std::string_view> names;
  for (const OutputFormatInfo& info : list_output_formats()) {
    if (info.name == name) return info.format;
    names.push_back(info.name);
  }
  return invalid_argument(
      fmt::format("unknown output format \"{}\". Choose one of {}", name, fmt::join(names, ", ")));
}

bool is_written_as_folder(OutputFormat format) {
  return format == OutputFormat::kCobra;
}

Result<PrintedHistory> print_history(const History& history, OutputFormat format) {
  switch (format) {
    case OutputFormat::kJsonl:
      return PrintedHistory{.text = print_jsonl(history), .files = {}, .notes = {}};
    case OutputFormat::kEdn:
      return print_edn_history(history);
    case OutputFormat::kEdnIndependent:
      return print_edn_history(history, EdnValues::kIndependent);
    case OutputFormat::kElleEdn:
      return print_elle_edn(history);
    case OutputFormat::kJepsenJson:
      return print_jepsen_json(history);
    case OutputFormat::kJepsenLog:
      return print_jepsen_log(history);
    case OutputFormat::kPorcupineKv:
      return print_porcupine_kv(history);
    case OutputFormat::kPlume:
    case OutputFormat::kAwdit:
    case OutputFormat::kDbcop:
    case OutputFormat::kCobra:
      break;
  }
  if (Status one = check_one_database(history); !one.ok()) return one.error();
  const Result<RegisterHistory> registers = read_register_history(HistoryTable(history));
  if (!registers.ok()) return registers.error();
  return print_transactions(registers->table, format);
}

Result<PrintedHistory> print_transactions(const TransactionTable& table, OutputFormat format) {
  if (!takes_bare_transactions(format))
    return invalid_argument(
        "these transactions have no timestamps, so they can be converted only to plume, awdit, dbcop or "
        "cobra");
  Result<PlainTransactions> plain = make_plain(table);
  if (!plain.ok()) return plain.error();
  Result<PrintedHistory> printed = print_plain(plain->table, format);
  if (!printed.ok()) return printed;
  printed->notes.insert(printed->notes.begin(), plain->notes.begin(), plain->notes.end());
  return printed;
}

}  // namespace ordeal
