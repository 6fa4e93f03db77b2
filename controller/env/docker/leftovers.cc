#include "controller/env/docker/leftovers.h"

#include "controller/env/docker/own_container.h"
#include "os/json.h"
#include "os/percent.h"

#include <fmt/format.h>
#include <boost/json.hpp>

#include <signal.h>
#include <unistd.h>

#include <algorithm>
#include <ctime>
#include <map>

namespace ordeal::env::docker {
namespace {

constexpr std::int64_t kYoung = 120;  ///< seconds; a run that begins may not have all of its parts
constexpr std::int64_t kUnusedMax = 24 * 60 * 60;  ///< of an image

struct LeftNetwork {
  std::string id;
  Labels labels;
  std::int64_t created = 0;
};

/// "2026-12-23T09:28:18.55Z" as seconds since 1970; 0 when it cannot be read.
std::int64_t seconds_of(const std::string& time) {
  std::tm parts{};
  return ::strptime(time.c_str(), "%Y-%m-%dT%H:%M:%S", &parts) == nullptr ? 0 : ::timegm(&parts);
}

Result<std::vector<LeftNetwork>> list_networks(const Engine& engine, const std::string& label) {
  const std::string filters =
      boost::json::serialize(boost::json::object{{"label", boost::json::array{label}}});
  const auto answer = engine.ask("GET", "/networks?filters=" + os::percent_encode(filters));
  if (!answer.ok()) return answer.error();
  const boost::json::value root = os::read_json(*answer);
  std::vector<LeftNetwork> networks;
  for (const boost::json::value& entry : os::list_at(root, "")) {
    if (!entry.is_object()) continue;
    LeftNetwork network{os::text_at(entry, "/Id"), {}, seconds_of(os::text_at(entry, "/Created"))};
    if (os::part_at(entry, "/Labels").is_object()) {
      for (const char* name : {kRunLabel, kControllerLabel})
        network.labels[name] = os::text_at(entry, fmt::format("/Labels/{}", name));
    }
    networks.push_back(std::move(network));
  }
  return networks;
}

/// A run as its parts on the engine show it.
struct FoundRun {
  std::string controller;
  std::int64_t youngest = 0;
  bool running = false;
};

bool is_dead(const FoundRun& run, std::int64_t now) {
  const Life life = life_of(run.controller);
  if (life != Life::kUnknown) return life == Life::kDead;
  // Its agents end when nobody speaks to them.
  return !run.running && now - run.youngest > kYoung;
}

/// Takes back what does not expire: a pause, a limit, a kill. What the container's owner has done stays.
Status let_go(const Engine& engine, const ContainerEntry& agent, const std::string& target) {
  // An agent that is asked to end removes its rules; one that is killed leaves them to expire.
  if (tell_container(engine, agent.id, "kill?signal=TERM").ok())
    static_cast<void>(wait_for_container(engine, agent.id, seconds(5)).ok());
  const auto state = look_at_container(engine, target);
  if (!state.ok()) return state.error().code == ErrorCode::kNotFound ? Status() : Status(state.error());
  const auto is_marked = [&](const std::string& mark) {
    return (agent.name + ".").find(mark + ".") != std::string::npos;
  };
  if (state->paused && is_marked(kPausedMark)) {
    if (Status done = tell_container(engine, target, "unpause"); !done.ok()) return done;
  }
  const auto limit = agent.labels.find(kCpuLabel);
  if (limit != agent.labels.end() && is_marked(cpu_mark(update_body(state->cpu, 0)))) {
    const auto done = engine.ask("POST", "/containers/" + target + "/update", limit->second);
    if (!done.ok()) return done.error();
  }
  // A run kills the agent together with the target. A target that its owner has stopped stays so.
  const auto own = look_at_container(engine, agent.id);
  if (!own.ok() || own->exit_code != 128 + SIGKILL) return {};
  // Ignored: one that was being shut down has ended by then, and one that still runs needs no start.
  if (state->running) static_cast<void>(wait_for_container(engine, target, seconds(5)).ok());
  return tell_container(engine, target, "start");
}

/// Containers inherit labels from their images, so a label alone does not make one ours.
Result<std::vector<ContainerEntry>> list_ours(const Engine& engine, const std::string& label) {
  auto containers = list_containers(engine, label);
  if (!containers.ok()) return containers;
  std::erase_if(*containers, [](const ContainerEntry& container) {
    const auto run = container.labels.find(kRunLabel);
    return run == container.labels.end() || !run->second.starts_with("ordeal-") ||
           !container.name.starts_with(run->second);
  });
  // In the order of the nodes, so that targets that are started get back their addresses.
  std::sort(containers->begin(), containers->end(),
            [](const auto& one, const auto& other) { return one.name < other.name; });
  return containers;
}

/// Those that no container uses: the engine refuses to remove others.
std::vector<std::string> remove_old_images(const Engine& engine, std::int64_t now) {
  std::vector<std::string> removed;
  const auto answer =
      engine.ask("GET", "/images/json?filters=" + os::percent_encode(R"({"label":["ordeal.image"]})"));
  if (!answer.ok()) return removed;
  const boost::json::value root = os::read_json(*answer);
  for (const boost::json::value& image : os::list_at(root, "")) {
    const std::int64_t* created = os::part_at(image, "/Created").if_int64();
    if (created == nullptr || now - *created < kUnusedMax) continue;
    const std::string id = os::text_at(image, "/Id");
    if (engine.ask("DELETE", "/images/" + id).ok()) removed.push_back(id);
  }
  return removed;
}

/// A label alone does not make them ours either: each has the run's name too.
Status remove_volumes_and_images(const Engine& engine, const std::string& run) {
  const std::string filters =
      "?filters=" + os::percent_encode(fmt::format(R"({{"label":["{}={}"]}})", kRunLabel, run));
  const auto volumes = engine.ask("GET", "/volumes" + filters);
  if (!volumes.ok()) return volumes.error();
  const auto images = engine.ask("GET", "/images/json" + filters);
  if (!images.ok()) return images.error();
  Status first;
  const auto remove = [&](const char* kind, const std::string& name) {
    if (!name.starts_with(run)) return;
    const auto removed = engine.ask("DELETE", kind + name);
    if (first.ok() && !removed.ok() && removed.error().code != ErrorCode::kNotFound) first = removed.error();
  };
  const boost::json::value volume_list = os::read_json(*volumes);
  for (const boost::json::value& volume : os::list_at(volume_list, "/Volumes"))
    remove("/volumes/", os::text_at(volume, "/Name"));
  const boost::json::value image_list = os::read_json(*images);
  for (const boost::json::value& image : os::list_at(image_list, "")) {
    for (const boost::json::value& tag : os::list_at(image, "/RepoTags"))
      remove("/images/", os::text_at(tag, ""));
  }
  return first;
}

/// The controller's own container may have joined it.
Result<std::string> remove_network(const Engine& engine, const std::string& id) {
  const auto seen = engine.ask("GET", "/networks/" + id);
  if (!seen.ok()) return seen.error();
  const boost::json::value network = os::read_json(*seen);
  for (const auto& member : os::object_at(network, "/Containers")) {
    const std::string body = fmt::format(R"({{"Container":"{}","Force":true}})", std::string(member.key()));
    static_cast<void>(
        engine.ask("POST", "/networks/" + id + "/disconnect", body).ok());  // Ignored: the removal tells.
  }
  return engine.ask("DELETE", "/networks/" + id);
}

}  // namespace

std::string cpu_mark(std::string update) {
  std::erase_if(update, [](char c) { return c == '{' || c == '}' || c == '"' || c == ':'; });
  return "." + update;
}

Status remove_run(const Engine& engine, const std::string& run) {
  const std::string label = std::string(kRunLabel) + "=" + run;
  const auto containers = list_ours(engine, label);
  if (!containers.ok()) return containers.error();
  Status first;
  for (const ContainerEntry& container : *containers) {
    if (const auto target = container.labels.find(kTargetLabel); target != container.labels.end()) {
      Status freed = let_go(engine, container, target->second);
      if (!freed.ok()) {
        if (first.ok()) first = std::move(freed);
        continue;  // the agent's labels tell the next sweep what is left to do
      }
    }
    const auto log = container.labels.find(kLogLabel);
    // Ignored: the run may have been removed from the store.
    if (log != container.labels.end()) static_cast<void>(keep_output(engine, container.id, log->second).ok());
    Status removed = remove_container(engine, container.id);
    if (first.ok()) first = std::move(removed);
  }
  // The network goes last, because a sweep finds the rest by it.
  if (first.ok()) first = remove_volumes_and_images(engine, run);
  if (!first.ok()) return first;
  const auto networks = list_networks(engine, label);
  if (!networks.ok()) return networks.error();
  for (const LeftNetwork& network : *networks) {
    const auto removed = remove_network(engine, network.id);
    if (first.ok() && !removed.ok() && removed.error().code != ErrorCode::kNotFound) first = removed.error();
  }
  // Only a controller in a container has a reaper, which may be this process.
  return first.ok() && find_own_container(engine) ? remove_container(engine, reaper_name(run)) : first;
}

Result<Swept> sweep(const Engine& engine) {
  const auto containers = list_ours(engine, kRunLabel);
  if (!containers.ok()) return containers.error();
  const auto networks = list_networks(engine, kRunLabel);
  if (!networks.ok()) return networks.error();
  std::map<std::string, FoundRun> runs;
  const auto add = [&](const Labels& labels, std::int64_t created, bool running) {
    const auto name = labels.find(kRunLabel);
    const auto controller = labels.find(kControllerLabel);
    if (name == labels.end()) return;
    FoundRun& run = runs[name->second];
    if (controller != labels.end()) run.controller = controller->second;
    run.youngest = std::max(run.youngest, created);
    run.running = run.running || running;
  };
  for (const ContainerEntry& container : *containers)
    add(container.labels, container.created, container.state == "running" || container.state == "paused");
  for (const LeftNetwork& network : *networks) add(network.labels, network.created, false);
  const std::int64_t now = std::time(nullptr);
  Swept swept;
  Status first;
  for (const auto& [name, run] : runs) {
    if (!is_dead(run, now)) continue;
    Status removed = remove_run(engine, name);
    if (first.ok()) first = std::move(removed);
    swept.runs.push_back(name);
  }
  if (!first.ok()) return first.error();
  swept.images = remove_old_images(engine, now);
  return swept;
}

Result<std::vector<std::string>> clean() {
  const auto engine = Engine::find();
  // A context that does not exist is no reason to fail the cleanup of other environments.
  if (!engine.ok() && engine.error().code == ErrorCode::kInvalidArgument)
    return Error{ErrorCode::kUnsupported, engine.error().message};
  if (!engine.ok()) return engine.error();
  const auto swept = sweep(*engine);
  // Not kUnsupported, which means that there is no engine and so nothing to clean.
  if (!swept.ok()) return Error{ErrorCode::kInternal, swept.error().message};
  std::vector<std::string> removed;
  for (const std::string& run : swept->runs)
    removed.push_back(fmt::format("the containers of {}, whose controller is no longer running", run));
  for (const std::string& image : swept->images)
    removed.push_back(fmt::format("the image {} of an older build", image));
  return removed;
}

Caretaker take_care_of(const Engine& engine, const std::string& run) {
  return Caretaker([&] {
    // Twice: what the controller had asked for last may have come into being meanwhile.
    for (int time = 0; time < 2; ++time) {
      ::sleep(1);
      static_cast<void>(remove_run(engine, run).ok());  // Ignored: the next sweep tells
    }
  });
}

}  // namespace ordeal::env::docker
