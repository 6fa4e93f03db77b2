// ordeal-verify HISTORY CERTIFICATE: see verify.h, also for the exit codes.

#include <fstream>
#include <iostream>
#include <string>

#include "checkers/verify/verify.h"
#include "os/version.h"

namespace {

constexpr int kUnreadable = 3;
constexpr const char* kUsage =
    "usage: ordeal-verify HISTORY CERTIFICATE\nVerify a certificate written by `ordeal check HISTORY "
    "--certificate CERTIFICATE`. HISTORY must be in JSON lines.\nExit codes: 0 accepted, 1 refused, 2 no "
    "verdict claimed or too large to verify, 3 bad arguments or files.\n";

/// Whether it may be JSON lines. Maps of EDN begin with a brace too, and go on with a keyword.
bool is_jsonl(std::istream& history) {
  if (history.peek() == std::istream::traits_type::eof()) return true;  // verify() says what it lacks
  const bool brace = history.get() == '{';
  const bool keyword = history.peek() == ':';
  history.unget();
  return brace && !keyword;
}

}  // namespace

int main(int argc, char** argv) {
  const std::string first = argc > 1 ? argv[1] : "";
  if (first == "--version") {
    std::cout << "ordeal-verify " << ordeal::os::version_and_commit() << "\n";
    return 0;
  }
  const bool help = first == "--help" || first == "-h";
  if (help || argc != 3) {
    (help ? std::cout : std::cerr) << kUsage;
    return help ? 0 : kUnreadable;
  }
  std::ifstream history(argv[1], std::ios::binary);
  std::ifstream certificate(argv[2], std::ios::binary);
  if (!history || !certificate) {
    std::cerr << "ordeal-verify: " << (history ? argv[2] : argv[1]) << " cannot be opened\n";
    return kUnreadable;
  }
  if (!is_jsonl(history)) {
    std::cerr << "ordeal-verify: " << first << " is not in JSON lines. Convert it first, then check the "
              << "result: ordeal convert " << first << " --to jsonl --output history.jsonl\n";
    return kUnreadable;
  }
  return verify(history, certificate, std::cout, std::cerr);
}
