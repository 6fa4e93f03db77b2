#include "nemesis/agent/routes.h"

#include "common/text_parts.h"
#include "common/user_text.h"
#include "nemesis/agent/confinement.h"
#include "nemesis/agent/json.h"
#include "nemesis/agent/mechanisms.h"
#include "nemesis/agent/remotes/look_up.h"
#include "nemesis/agent/restart.h"
#include "nemesis/agent/sockets.h"
#include "os/clocks.h"

#include <arpa/inet.h>
#include <fmt/format.h>
#include <ifaddrs.h>
#include <net/if.h>
#include <boost/json/array.hpp>
#include <boost/json/serialize.hpp>
#include <boost/json/value.hpp>

#include <algorithm>
#include <array>
#include <fstream>
#include <map>
#include <utility>

namespace ordeal::agent {
namespace {

HttpResponse ok(std::string body) {
  return {200, std::move(body)};
}

HttpResponse failure(const Error& error) {
  switch (error.code) {
    case ErrorCode::kInvalidArgument:
      return {400, error_body("bad_request", error.message)};
    case ErrorCode::kNotFound:
      return {404, error_body("not_found", error.message)};
    case ErrorCode::kUnavailable:
      return {409, error_body("conflict", error.message)};
    case ErrorCode::kUnsupported:
      return {422, error_body("unsupported", error.message)};
    default:
      return {500, error_body("internal", error.message)};
  }
}

/// A target in a message: the answer is JSON, and what is sent need not be UTF-8.
std::string shown(std::string target) {
  std::replace_if(
      target.begin(), target.end(), [](char c) { return c < ' ' || c > '~'; }, '?');
  return target;
}

HttpResponse not_allowed(const HttpRequest& request, const std::string& allow) {
  return {405,
          error_body("method_not_allowed",
                     fmt::format("{} accepts {}, not {}", shown(request.target), allow, request.method)),
          "application/json", allow};
}

/// As the header Allow lists them. Empty: there is no such target.
std::string methods_of(const std::string& target) {
  static const std::map<std::string, std::string> kMethods = {{"/faults", "GET, DELETE"},
                                                              {"/lease", "POST"},
                                                              {"/probe", "POST"},
                                                              {"/peers", "GET, PUT"},
                                                              {"/copy", "PUT"},
                                                              {"/ready", "POST"},
                                                              {"/sync", "POST"},
                                                              {"/restart", "POST"},
                                                              {"/file-calls", "GET, PUT"},
                                                              {"/file-calls/held", "POST"},
                                                              {"/file-calls/started", "POST"},
                                                              {"/connections", "GET"},
                                                              {"/resolve", "POST"},
                                                              {"/caller", "GET"},
                                                              {"/quit", "POST"},
                                                              {"/node", "GET"},
                                                              {"/capabilities", "GET"},
                                                              {"/metrics", "GET"}};
  return kMethods.contains(target) ? kMethods.at(target) : "";
}

/// Those by which another node could reach this one, in the families in which `known` has one.
boost::json::array interface_addresses(const PeerAddresses& known) {
  boost::json::array found;
  ifaddrs* all = nullptr;
  if (getifaddrs(&all) != 0) return found;
  for (const ifaddrs* each = all; each != nullptr; each = each->ifa_next) {
    if (each->ifa_addr == nullptr || (each->ifa_flags & IFF_LOOPBACK) != 0) continue;
    const int family = each->ifa_addr->sa_family;
    std::array<char, INET6_ADDRSTRLEN> text{};
    if (family == AF_INET && !known.ipv4.empty()) {
      inet_ntop(family, &reinterpret_cast<const sockaddr_in*>(each->ifa_addr)->sin_addr, text.data(),
                text.size());
    } else if (family == AF_INET6 && !known.ipv6.empty()) {
      inet_ntop(family, &reinterpret_cast<const sockaddr_in6*>(each->ifa_addr)->sin6_addr, text.data(),
                text.size());
    }
    if (text[0] != '\0') found.emplace_back(text.data());
  }
  freeifaddrs(all);
  return found;
}

}  // namespace

Routes::Routes(const Options& options, Service& service, const Mechanisms& mechanisms,
               FileCallListener& calls, ProbePort& probes, Metrics& metrics, const Capabilities& capabilities,
               OnWorker on_worker, std::function<void()> end)
    : options_(options),
      service_(service),
      mechanisms_(mechanisms),
      calls_(calls),
      replica_(options.pid_file, options.target),
      probes_(probes),
      metrics_(metrics),
      capabilities_(capabilities),
      others_(options.is_unnamed ? std::set<NodeId>() : others_than(options.node, options.peers)),
      on_worker_(std::move(on_worker)),
      end_(std::move(end)) {
  if (options.confines) traffic_.start();
}

void Routes::handle(const HttpRequest& request, const HttpServer::Reply& reply) {
  dispatch(request, [this, reply](HttpResponse response) {
    metrics_.count_request(response.status);
    reply(std::move(response));
  });
}

void Routes::dispatch(const HttpRequest& request, const HttpServer::Reply& reply) {
  constexpr std::string_view kFault = "/faults/";
  const std::string& target = request.target;
  if (target.starts_with(kFault)) return fault(request, target.substr(kFault.size()), reply);
  const std::string methods = methods_of(target);
  if (methods.empty() || (target == "/copy" && !options_.is_unnamed))
    return reply(failure({ErrorCode::kNotFound,
                          fmt::format("unknown path {}. See docs/internals/agent-api.md", shown(target))}));
  if (std::ranges::count(split_at(methods, ", "), request.method) == 0)
    return reply(not_allowed(request, methods));
  if (target == "/faults" && request.method == "GET") return answer(reply, [this] { return list_faults(); });
  if (target == "/faults") return answer(reply, [this] { return remove_faults(); });
  if (target == "/lease") return lease(request, reply);
  if (target == "/probe") return probe(request, reply);
  if (target == "/peers") return peers(request, reply);
  if (target == "/copy") return copy(request, reply);
  if (target == "/ready") return answer(reply, [this] { return ready(); });
  if (target == "/sync") return answer(reply, [this] { return sync(); });
  if (target == "/restart") return restart(request, reply);
  if (target == "/file-calls") return file_calls(request, reply);
  if (target == "/file-calls/held")
    return calls_.await_held([reply](const boost::json::object& held) { reply(ok(serialize(held))); });
  if (target == "/file-calls/started")
    return reply(ok(fmt::format(R"({{"io_uring":"{}"}})", calls_.end_start())));
  if (target == "/connections") return connections(reply);
  if (target == "/resolve") return resolve(request, reply);
  if (target == "/caller")
    return reply(ok(fmt::format(R"({{"address":"{}","gateway":"{}"}})", request.caller, default_gateway())));
  if (target == "/quit") return quit(reply);
  if (target == "/node") return reply(ok(fmt::format(R"({{"node":"{}"}})", member_name(self_))));
  if (target == "/capabilities") return reply(ok(capabilities_body(capabilities_, mechanisms_, options_)));
  ORDEAL_CHECK(target == "/metrics");
  answer(reply, [this] { return metrics(); });
}

HttpResponse Routes::metrics() {
  // Looks at the rules so that their counters are fresh. Ignored: the other numbers are worth having alone.
  static_cast<void>(service_.list().ok());
  return {200, metrics_.text(), "text/plain; version=0.0.4"};
}

HttpResponse Routes::list_faults() {
  const auto views = service_.list();
  return views ? ok(list_body(*views, os::monotonic_now())) : failure(views.error());
}

HttpResponse Routes::remove_faults() {
  const auto gone = service_.remove_all();
  return gone ? ok(answers_body(*gone)) : failure(gone.error());
}

void Routes::fault(const HttpRequest& request, const std::string& id, const HttpServer::Reply& reply) {
  if (!is_fault_id(id))
    return reply(failure(
        {ErrorCode::kInvalidArgument, "a fault id must be 1 to 64 characters from A-Z a-z 0-9 . _ -"}));
  if (request.method == "DELETE") {
    return answer(reply, [this, id] {
      const auto gone = service_.remove(id);
      return gone ? ok(answer_body(*gone)) : failure(gone.error());
    });
  }
  if (request.method != "PUT") return reply(not_allowed(request, "PUT, DELETE"));
  const auto put = parse_put(request.body, mechanisms_);
  if (!put) return reply(failure(put.error()));
  answer(reply, [this, id, put = *put] {
    const auto done = service_.put(id, put.body, put.lease);
    return done ? ok(answer_body(*done)) : failure(done.error());
  });
}

void Routes::lease(const HttpRequest& request, const HttpServer::Reply& reply) {
  const auto lease = parse_lease(request.body);
  if (!lease) return reply(failure(lease.error()));
  answer(reply, [this, lease = *lease] {
    const Status renewed = service_.renew(lease);
    return renewed ? list_faults() : failure(renewed.error());
  });
}

void Routes::probe(const HttpRequest& request, const HttpServer::Reply& reply) {
  const auto probe = parse_probe(request.body, others_);
  if (!probe) return reply(failure(probe.error()));
  if (const auto* emit = std::get_if<EmitProbe>(&*probe))
    return reply(
        ok(arrivals_body("emit", probes_.emit(emit->nonce, emit->count, emit->padding), std::nullopt, true)));
  if (const auto* collect = std::get_if<CollectProbe>(&*probe)) {
    return probes_.collect(collect->nonce, collect->expectation, [reply](const ProbePort::Collection& all) {
      reply(ok(arrivals_body("collect", all.arrivals, std::nullopt, all.complete, all.timings)));
    });
  }
  if (const auto* reach = std::get_if<ReachProbe>(&*probe)) {
    return probes_.reach(reach->count, reach->timeout,
                         [reply, count = reach->count](const ProbePort::Collection& all) {
                           reply(ok(arrivals_body("reach", all.arrivals, count, all.complete)));
                         });
  }
  answer(reply, [this] {
    const auto observed = replica_.observe();
    return observed ? ok(replica_body(*observed)) : failure(observed.error());
  });
}

void Routes::peers(const HttpRequest& request, const HttpServer::Reply& reply) {
  if (request.method == "GET") return reply(ok(peers_body(probes_.peers())));
  const auto parsed = parse_peers(request.body, options_.peers);
  if (!parsed) return reply(failure(parsed.error()));
  if (!parsed->contains(self_)) return reply(failure({ErrorCode::kUnavailable, "this node has no name yet"}));
  others_ = others_than(self_, *parsed);
  if (Status bound = probes_.set_peers(*parsed, self_); !bound) return reply(failure(bound.error()));
  answer(reply, [this, members = *parsed, self = self_] {
    Status done = options_.is_unnamed ? Status() : confine(options_, members);
    // To the mechanisms of an unnamed agent, every member is another node.
    Peers others = members;
    if (options_.is_unnamed) others.at(self) = {};
    if (done) done = service_.set_peers(others);
    return done ? ok(peers_body(members)) : failure(done.error());
  });
}

void Routes::copy(const HttpRequest& request, const HttpServer::Reply& reply) {
  JsonObject body = JsonObject::parse(request.body);
  const std::vector<std::string> addresses = body.texts("addresses");
  const std::string node = body.has("node") ? body.text("node") : member_name(self_);
  if (Status known = body.finish(); !known) return reply(failure(known.error()));
  if (body.has("node") && !options_.peers.contains(member_id(node)))
    return reply(failure(invalid_argument("node must be one of the peers")));
  self_ = member_id(node);
  Options wider = options_;
  wider.allowed.insert(wider.allowed.end(), addresses.begin(), addresses.end());
  answer(reply, [wider] {
    const Status done = confine(wider, {});
    return done ? ok("{}") : failure(done.error());
  });
}

HttpResponse Routes::ready() const {
  const std::string& file = options_.ready_file;
  if (file.empty() || std::ofstream(file)) return ok("{}");
  return failure({ErrorCode::kInternal, fmt::format("--ready-file: cannot write {}", file)});
}

HttpResponse Routes::sync() const {
  for (const auto& mechanism : mechanisms_) {
    if (Status done = mechanism->make_durable(); !done) return failure(done.error());
  }
  return ok("{}");
}

void Routes::restart(const HttpRequest& request, const HttpServer::Reply& reply) {
  JsonObject body = JsonObject::parse(request.body);
  const std::string task = body.text("task");
  const bool wipes = body.flag("wipe");
  if (Status known = body.finish(); !known) return reply(failure(known.error()));
  answer(reply, [this, task, wipes] {
    const Status done = restart_with_task(options_, calls_, task, wipes);
    return done ? ok("{}") : failure(done.error());
  });
}

/// Not on the worker thread: a held call must not wait for a fault that takes seconds.
void Routes::file_calls(const HttpRequest& request, const HttpServer::Reply& reply) {
  if (request.method == "GET") return reply(ok(boost::json::serialize(calls_.counts())));
  const auto wanted = parse_wanted_holds(request.body);
  if (!wanted) return reply(failure(wanted.error()));
  calls_.set_holds(*wanted);
  reply(ok("{}"));
}

void Routes::connections(const HttpServer::Reply& reply) {
  answer(reply, [this, members = probes_.peers(),
                 self = options_.peers.contains(self_) ? self_ : options_.peers.begin()->first] {
    const std::vector<SocketEntry> sockets = read_sockets();
    const PeerConnections found = count_peer_connections(sockets, members, self);
    const Partners partners = find_partners(sockets);
    boost::json::object body{
        {"connections", found.open},
        {"callers", boost::json::array(partners.callers.begin(), partners.callers.end())},
        {"callees", boost::json::array(partners.callees.begin(), partners.callees.end())},
        {"addresses", interface_addresses(members.at(self))}};
    if (options_.confines) {
      const SeenTraffic seen = traffic_.seen();
      boost::json::object& lookups = body["lookups"].emplace_object();
      // A name may have any bytes, and JSON takes only UTF-8.
      for (const auto& [name, addresses] : seen.lookups)
        lookups[terminal_text(name)] = boost::json::array(addresses.begin(), addresses.end());
      body["refused"] = boost::json::array(seen.refused.begin(), seen.refused.end());
      body["http"] = boost::json::array(seen.http.begin(), seen.http.end());
    }
    if (found.last_closed) body["last_closed_ms"] = found.last_closed->ms();
    return ok(boost::json::serialize(body));
  });
}

void Routes::resolve(const HttpRequest& request, const HttpServer::Reply& reply) {
  JsonObject body = JsonObject::parse(request.body);
  const Result<std::string> name = body.finish(body.text("name"));
  if (!name) return reply(failure(name.error()));
  answer(reply, [name = *name] {
    const auto found = resolve_host(name);
    if (!found)
      return failure(
          {found.error().code, fmt::format("cannot resolve {}: {}", shown(name), found.error().message)});
    return ok(boost::json::serialize(
        boost::json::object{{"addresses", boost::json::array(found->begin(), found->end())}}));
  });
}

void Routes::quit(const HttpServer::Reply& reply) {
  on_worker_([this, reply] {
    const HttpResponse removed = remove_faults();
    reply(removed);
    // An agent that could not heal stays, and tries again.
    if (removed.status == 200) end_();
  });
}

void Routes::answer(const HttpServer::Reply& reply, std::function<HttpResponse()> work) {
  on_worker_([work = std::move(work), reply] { reply(work()); });
}

}  // namespace ordeal::agent
