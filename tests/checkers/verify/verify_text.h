#pragma once
// ordeal-verify on texts.

#include "checkers/verify/verify.h"

#include <sstream>
#include <string>

namespace ordeal::testing {

struct Outcome {
  int code = 0;
  std::string text;
};

inline Outcome verify_text(const std::string& history, const std::string& certificate) {
  std::istringstream history_stream(history);
  std::istringstream certificate_stream(certificate);
  std::ostringstream out;
  const int code = verify(history_stream, certificate_stream, out, out);
  return {code, out.str()};
}

}  // namespace ordeal::testing
