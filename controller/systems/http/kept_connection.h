#pragma once
// A connection that carries one GET after another, as those of browsers and proxies do.
//
// A server may close an idle connection at any time, also while a request is on its way. Every real client
// then sends a GET again, and so does this. libcurl alone would also repeat a request that the server had
// read and then dropped, which hides a server that exits with open requests. The kernel's counters tell the
// two apart.

#include "controller/systems/http/http_client.h"

#include <cstdint>
#include <memory>
#include <string>

namespace ordeal::http_system {

class KeptConnection {
 public:
  struct Outcome {
    std::string error;     ///< empty: it was served
    long status = 0;       ///< 0: no whole response came
    bool was_cut = false;  ///< the server took the request, and closed the connection without a response
  };

  /// `only_connects`: each `get` opens a connection, and sends nothing.
  explicit KeptConnection(bool only_connects = false);
  KeptConnection(const KeptConnection&) = delete;
  KeptConnection& operator=(const KeptConnection&) = delete;
  ~KeptConnection();

  /// Connects if it has no connection. Blocks.
  [[nodiscard]] Outcome get(const Settings& settings, const std::string& address, Duration timeout);

 private:
  struct Watch;

  std::unique_ptr<Watch> watch_;
  void* easy_;  ///< CURL
  StartingPages starting_;
};

}  // namespace ordeal::http_system
