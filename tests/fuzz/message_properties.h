#pragma once
// What must hold for any bytes that the agent's faults on messages read. A violation aborts.

#include "common/check.h"
#include "nemesis/agent/messages/protocols.h"
#include "nemesis/agent/messages/segment.h"

#include <string_view>

namespace ordeal::fuzz {

inline void check_request_line(std::string_view bytes, const agent::RequestLine& line) {
  ORDEAL_CHECK(bytes.starts_with(line.method + " "));
  std::string_view target = bytes.substr(line.method.size() + 1);
  target = target.substr(0, target.find_first_of("? "));
  // A request to a proxy has a scheme and a host before its path, and may leave the path out.
  const std::size_t scheme = target.find("://");
  if (!target.starts_with('/') && scheme != std::string_view::npos) {
    const std::string_view rest = target.substr(scheme + 3);
    const std::string_view host = rest.substr(0, rest.find('/'));
    ORDEAL_CHECK(line.path == (host == rest ? "/" : rest.substr(host.size())));
  } else {
    ORDEAL_CHECK(line.path == target);
  }
}

inline void check_http(std::string_view bytes) {
  const auto line = agent::read_request_line(bytes);
  if (line) check_request_line(bytes, *line);
  const std::size_t size = agent::whole_request_size(bytes);
  ORDEAL_CHECK(size <= bytes.size());
  ORDEAL_CHECK(size == 0 || agent::whole_request_size(bytes.substr(0, size)) == size);
  ORDEAL_CHECK(!line || !agent::is_interim_reply(bytes));
  bool is_unfinished = false;
  const std::size_t handshake = agent::tls_handshake_size(bytes, is_unfinished);
  ORDEAL_CHECK(handshake == 0 ? !is_unfinished : !line);
}

inline void check_dns(std::string_view bytes) {
  const auto query = agent::read_dns_query(bytes);
  if (!query) return;
  const std::string reply = agent::dns_error(*query, true);
  ORDEAL_CHECK(reply.size() <= bytes.size() && reply.starts_with(bytes.substr(0, 2)));
  ORDEAL_CHECK(!agent::read_dns_query(reply));
}

inline void check_segment(std::string_view bytes) {
  const auto segment = agent::read_segment(bytes);
  if (!segment) return;
  const std::string written = agent::write_segment(*segment);
  const auto again = agent::read_segment(written);
  ORDEAL_CHECK(again && again->from == segment->from && again->to == segment->to &&
               again->data == segment->data && again->sequence == segment->sequence &&
               again->flags == segment->flags);
}

inline void check_messages(std::string_view bytes) {
  check_http(bytes);
  check_dns(bytes);
  check_segment(bytes);
}

}  // namespace ordeal::fuzz
