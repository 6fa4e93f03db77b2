#include "tools/cli/confirmation.h"

#include "common/user_text.h"
#include "controller/plan/listed_faults.h"
#include "nemesis/faults/remote_fault.h"
#include "os/fd.h"
#include "tools/cli/terminal.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <fcntl.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <cctype>
#include <cstdio>

namespace ordeal::cli {
namespace {

/// Whole by itself, because the lines before it may have gone to a file.
std::string attach_question_text(const env::Place& place, const Plan& plan, const AttachQuestion& question) {
  const std::size_t count = question.nodes.size();
  const char* plural = count == 1 ? "" : "s";
  const std::string action =
      question.target.empty()
          ? fmt::format("run programs as root on {} machine{}, change the firewall there", count, plural)
          : fmt::format("write to {} ({} node{})", terminal_text(question.target), count, plural);
  std::string text = fmt::format("\nOrdeal is about to {} and inject faults, {}for {:g} s.\n", action,
                                 question.runs == 1 ? "" : fmt::format("{} times ", question.runs),
                                 plan.time_limit.seconds());
  for (const auto& [name, value] : place.location)
    text += fmt::format("  {}: {}\n", name, terminal_text(value, 1000));
  return text +
         fmt::format("  faults: {}\nGo on? (--yes skips this question) [y/N] ", planned_faults_text(plan));
}

/// Standard input is mostly open for writing too, but not after `< /dev/tty`.
bool write_to_terminal(int terminal, const std::string& text) {
  if (::write(terminal, text.data(), text.size()) > 0) return true;
  std::array<char, 256> name{};
  if (::ttyname_r(terminal, name.data(), name.size()) != 0) return false;
  const os::Fd again(::open(name.data(), O_WRONLY | O_NOCTTY | O_CLOEXEC));
  return ::write(again.get(), text.data(), text.size()) > 0;
}

/// Byte by byte, so that the lines after it stay for the shell. An end of input or a signal means no.
bool reads_yes(int terminal) {
  std::string word;
  for (unsigned char byte = 0; ::read(terminal, &byte, 1) == 1;) {
    if (byte == '\n' || byte == '\r') return word == "y" || word == "yes";
    if (std::isspace(byte) == 0) word += static_cast<char>(std::tolower(byte));
  }
  return false;
}

void add_fault_name(std::vector<std::string>& names, const std::string& name) {
  const std::string shown = terminal_text(name);
  if (std::ranges::find(names, shown) == names.end()) names.push_back(shown);
}

}  // namespace

void print_location(const env::Place& place) {
  for (const auto& [name, value] : place.location) fmt::print("{}: {}\n", name, terminal_text(value, 1000));
  std::fflush(stdout);
}

void print_warnings(const env::Place& place) {
  if (!place.warnings) return;
  for (const std::string& warning : place.warnings()) print_line(warning);
}

std::string planned_faults_text(const Plan& plan) {
  std::vector<std::string> random;
  if (plan.random_faults) {
    for (const std::string& kind : plan.random_faults->kinds) add_fault_name(random, kind);
  }
  std::vector<std::string> listed;
  for (const ListedFault& fault : listed_faults(plan)) add_fault_name(listed, kind_and_remote(fault.request));
  std::vector<std::string> parts;
  if (!random.empty()) parts.push_back(fmt::format("{} at random", fmt::join(random, ", ")));
  if (!listed.empty()) parts.push_back(fmt::format("{} as scheduled", fmt::join(listed, ", ")));
  return parts.empty() ? "none" : fmt::format("{}", fmt::join(parts, "; "));
}

Status confirm_attach(const env::Place& place, const Plan& plan, const AttachQuestion& question, int input) {
  if (::isatty(input) == 0) return {};
  std::fflush(stdout);
  const std::string text = attach_question_text(place, plan, question);
  if (!write_to_terminal(input, text)) fmt::print(stderr, "{}", text);
  if (!reads_yes(input))
    return invalid_argument(
        fmt::format("not confirmed, so Ordeal did not {}. Answer y to go on, or use --yes",
                    question.target.empty() ? "start" : "attach"));
  // The question may have waited for hours.
  const Result<std::vector<std::string>> nodes = place.nodes_of(question.what);
  if (!nodes.ok()) return nodes.error();
  if (*nodes == question.nodes) return {};
  return invalid_argument(
      fmt::format("the nodes of {} changed while Ordeal waited for your answer. Try again",
                  question.target.empty() ? "--hosts" : terminal_text(question.target)));
}

}  // namespace ordeal::cli
