#include "controller/env/docker/copy/service_image.h"

#include "common/byte_text.h"
#include "common/user_text.h"
#include "controller/env/container/run_owner.h"
#include "controller/env/print_note.h"
#include "os/json.h"
#include "os/percent.h"
#include "os/process.h"

#include <fmt/format.h>

#include <cstdio>
#include <filesystem>

namespace ordeal::env::docker {
namespace {

/// `what`: "pull redis:7".
Status run_docker(const Engine& engine, const std::vector<std::string>& arguments, const std::string& what,
                  std::string_view input = "") {
  constexpr std::size_t kShownBytes = 2000;
  std::vector<std::string> command = docker_command(engine);
  command.insert(command.end(), arguments.begin(), arguments.end());
  const std::string shown = terminal_text(what, kShownBytes);
  print_note("Docker is asked to " + shown);
  const Result<os::CommandOutput> said = os::run_command(command, input);
  if (!said.ok())
    return Error{ErrorCode::kUnsupported,
                 fmt::format("cannot {}, because the command `docker` is missing", shown)};
  if (said->exit_code == 0) return {};
  const std::string end = said->text.substr(said->text.size() - std::min(said->text.size(), kShownBytes));
  return invalid_argument(fmt::format("cannot {}:\n{}", shown, printable(end)));
}

Status pull_service_image(const Engine& engine, const boost::json::value& service) {
  const std::string image = os::text_at(service, "/image");
  const auto there = look_at_image(engine, image);
  if (there.ok() || there.error().code != ErrorCode::kNotFound) return there.ok() ? Status() : there.error();
  if (os::text_at(service, "/pull_policy") == "never")
    return invalid_argument(fmt::format(
        "Docker does not have the image {}, and pull_policy is never. Load it first", terminal_text(image)));
  std::vector<std::string> arguments = {"pull"};
  if (const std::string platform = os::text_at(service, "/platform"); !platform.empty())
    arguments.push_back("--platform=" + platform);
  arguments.insert(arguments.end(), {"--", image});
  return run_docker(engine, arguments, "pull " + image);
}

Status build_service_image(const Engine& engine, const boost::json::value& service, const std::string& tag,
                           const std::string& run) {
  const boost::json::value& build = os::part_at(service, "/build");
  const std::string context = os::text_at(build, "/context");
  const std::string inline_file = os::text_at(build, "/dockerfile_inline");
  const std::string file = os::text_at(build, "/dockerfile");
  // Without --force-rm, a step that fails leaves its container.
  std::vector<std::string> arguments = {"build", "--force-rm", "--tag=" + tag,
                                        fmt::format("--label={}={}", kRunLabel, run)};
  if (!inline_file.empty() || !file.empty()) {
    const std::string path =
        context.starts_with('/') ? (std::filesystem::path(context) / file).string() : file;
    arguments.push_back("--file=" + (inline_file.empty() ? path : "-"));
  }
  for (const char* key : {"target", "network"}) {
    if (const std::string value = os::text_at(build, fmt::format("/{}", key)); !value.empty())
      arguments.push_back(fmt::format("--{}={}", key, value));
  }
  for (const auto& [pointer, flag] :
       {std::pair("/args", "build-arg"), {"/additional_contexts", "build-context"}}) {
    for (const auto& each : os::object_at(build, pointer)) {
      if (each.value().is_string())
        arguments.push_back(
            fmt::format("--{}={}={}", flag, std::string(each.key()), os::text_at(each.value(), "")));
    }
  }
  arguments.insert(arguments.end(), {"--", context});
  return run_docker(engine, arguments, "build " + context, inline_file);
}

class ServiceImages {
 public:
  ServiceImages(const Engine& engine, const Application& application, std::string run)
      : engine_(engine),
        run_(std::move(run)),
        specs_(os::object_at(os::read_json(application.shared), "/x-contexts")) {
    for (const Component& component : application.components)
      specs_.as_object()[component.name] = os::read_json(component.spec);
  }

  Result<std::string> provide(const std::string& name) {
    if (const auto [known, is_new] = images_.try_emplace(name); !is_new) {
      if (!known->second.empty()) return known->second;
      return invalid_argument(fmt::format(
          "the build of {} needs its own image. Correct `additional_contexts`", terminal_text(name)));
    }
    Result<std::string> image = make(os::part_at(specs_, "/" + name));
    if (image.ok()) images_[name] = *image;
    return image;
  }

 private:
  Result<std::string> make(boost::json::value spec) {
    if (os::part_at(spec, "/build").is_null()) {
      for (const auto& other : os::object_at(specs_, "")) {
        // A service may use the image that another one builds.
        if (!os::part_at(other.value(), "/build").is_null() &&
            os::part_at(other.value(), "/image") == os::part_at(spec, "/image"))
          return provide(std::string(other.key()));
      }
      const Status pulled = pull_service_image(engine_, spec);
      return pulled.ok() ? Result<std::string>(os::text_at(spec, "/image")) : pulled.error();
    }
    const boost::json::object contexts = os::object_at(spec, "/build/additional_contexts");
    for (const auto& context : contexts) {
      constexpr std::string_view kService = "service:";  // Only Compose knows this kind of context.
      const std::string source = os::text_at(context.value(), "");
      if (!source.starts_with(kService)) continue;
      Result<std::string> base = provide(source.substr(kService.size()));
      if (!base.ok()) return base;
      spec.at_pointer("/build/additional_contexts").as_object()[context.key()] = "docker-image://" + *base;
    }
    const std::string tag = fmt::format("{}-{}", run_, builds_++);
    const Status built = build_service_image(engine_, spec, tag, run_);
    return built.ok() ? Result<std::string>(tag) : built.error();
  }

  const Engine& engine_;
  std::string run_;
  boost::json::value specs_;
  std::map<std::string, std::string> images_;  ///< empty while it is being made
  int builds_ = 0;
};

}  // namespace

std::vector<std::string> docker_command(const Engine& engine) {
  return {"docker", "--host=unix://" + engine.socket()};
}

Result<boost::json::value> look_at_image(const Engine& engine, const std::string& name) {
  const auto answer = engine.ask("GET", "/images/" + os::percent_encode(name) + "/json");
  if (!answer.ok()) return answer.error();
  return os::read_json(*answer);
}

Result<std::map<std::string, std::string>> provide_service_images(const Engine& engine,
                                                                  const Application& application,
                                                                  const std::string& run) {
  ServiceImages images(engine, application, run);
  std::map<std::string, std::string> names;
  for (const Component& component : application.components) {
    Result<std::string> image = images.provide(component.name);
    if (!image.ok()) return image.error();
    names[component.name] = *std::move(image);
  }
  return names;
}

}  // namespace ordeal::env::docker
