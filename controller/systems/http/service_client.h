#pragma once
// `ordeal http-system load`: the clients that ask an application through its Services during a planned
// change. They run inside the cluster. Half of them keep their connections, and the others open a new one
// for each request.
//
// The controller sends the line `go` or `stop`, and gets one line of JSON for each:
//
//   {"now_ms": 9120, "open": 2, "requests": [{"to": 0, "kept": true, "sent_ms": 9003, "ended_ms": 9104,
//                                             "error": "", "cut": false}]}
//
// It lists the requests that have ended since the last line. `open` counts the others. The program ends with
// its input.

#include "common/result.h"

#include <string>
#include <vector>

namespace ordeal::http_system {

/// `words`: the options of the HTTP check, `timeout_ms=N`, and `to=ADDRESS:PORT` for each Service. Without a
/// `path`, the clients only connect. With `listen=PORT`, the lines go over the first connection to that port
/// that sends one, and not over standard input and output.
[[nodiscard]] Status run_service_load(const std::vector<std::string>& words);

}  // namespace ordeal::http_system
