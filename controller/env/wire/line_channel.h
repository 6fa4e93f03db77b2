#pragma once
// Lines of text over a connected stream socket: between the controller and a client at a place of its own.
// The two take turns, so at most one line is on its way.

#include "controller/env/wire/transport.h"

#include <functional>
#include <string>

namespace ordeal::env {

class LineChannel {
 public:
  /// The socket stays the caller's. It and `transport` must outlive this.
  LineChannel(int socket, Transport& transport);
  LineChannel(const LineChannel&) = delete;
  LineChannel& operator=(const LineChannel&) = delete;
  ~LineChannel();

  /// Calls back once: from the transport's wait with the next line as the body, or unanswered when the other
  /// side is gone. If that is known already, at once. Requires: nobody listens yet.
  void listen(Transport::Callback callback);
  /// Sends a line, which has no line break in it, and listens.
  void ask(std::string line, Transport::Callback callback);

 private:
  void receive();
  void hang_up(bool sent);

  const int socket_;
  Transport& transport_;
  bool closed_ = false;
  std::string received_;
  Transport::Callback listener_;
};

}  // namespace ordeal::env
