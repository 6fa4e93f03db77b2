#pragma once
// The routes of docs/internals/agent-api.md: which request asks what of whom. Faults are the service's, on
// the worker thread; probes over the network are the probe port's, on the I/O thread, so that waiting for one
// never delays a fault.

#include "nemesis/agent/api.h"
#include "nemesis/agent/calls/listener.h"
#include "nemesis/agent/capabilities.h"
#include "nemesis/agent/http_server.h"
#include "nemesis/agent/mechanism.h"
#include "nemesis/agent/metrics.h"
#include "nemesis/agent/options.h"
#include "nemesis/agent/probe_port.h"
#include "nemesis/agent/replica.h"
#include "nemesis/agent/service.h"
#include "nemesis/agent/traffic_watch.h"

#include <functional>
#include <set>
#include <string>

namespace ordeal::agent {

class Routes {
 public:
  /// Runs work on the worker thread, then lets expiry be planned anew.
  using OnWorker = std::function<void(std::function<void()> work)>;

  /// `mechanisms`: what they can do is asked on any thread, and never changes. `end` ends the agent.
  Routes(const Options& options, Service& service, const Mechanisms& mechanisms, FileCallListener& calls,
         ProbePort& probes, Metrics& metrics, const Capabilities& capabilities, OnWorker on_worker,
         std::function<void()> end);

  void handle(const HttpRequest& request, const HttpServer::Reply& reply);

 private:
  void dispatch(const HttpRequest& request, const HttpServer::Reply& reply);
  // Each requires a method that its target accepts.
  void fault(const HttpRequest& request, const std::string& id, const HttpServer::Reply& reply);
  void lease(const HttpRequest& request, const HttpServer::Reply& reply);
  void probe(const HttpRequest& request, const HttpServer::Reply& reply);
  void peers(const HttpRequest& request, const HttpServer::Reply& reply);
  void copy(const HttpRequest& request, const HttpServer::Reply& reply);
  void restart(const HttpRequest& request, const HttpServer::Reply& reply);
  void file_calls(const HttpRequest& request, const HttpServer::Reply& reply);
  void connections(const HttpServer::Reply& reply);
  void resolve(const HttpRequest& request, const HttpServer::Reply& reply);
  void quit(const HttpServer::Reply& reply);
  /// Answers with what `work` gives on the worker thread.
  void answer(const HttpServer::Reply& reply, std::function<HttpResponse()> work);

  // These run on the worker thread.
  [[nodiscard]] HttpResponse list_faults();
  [[nodiscard]] HttpResponse remove_faults();
  [[nodiscard]] HttpResponse ready() const;
  [[nodiscard]] HttpResponse sync() const;
  [[nodiscard]] HttpResponse metrics();

  const Options& options_;
  Service& service_;
  const Mechanisms& mechanisms_;
  FileCallListener& calls_;
  const Replica replica_;
  ProbePort& probes_;
  Metrics& metrics_;
  const Capabilities& capabilities_;
  std::set<NodeId> others_;
  NodeId self_ = options_.node;  ///< of the I/O thread; PUT /copy changes it
  TrafficWatch traffic_;
  OnWorker on_worker_;
  std::function<void()> end_;
};

}  // namespace ordeal::agent
