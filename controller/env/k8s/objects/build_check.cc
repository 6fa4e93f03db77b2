#include "controller/env/k8s/objects/build_check.h"

#include "common/user_text.h"
#include "controller/env/k8s/api/json.h"
#include "os/version.h"

#include <fmt/format.h>

#include <climits>

namespace ordeal::env::k8s {
namespace {

/// The exit code of `ordeal` for arguments that it refuses.
constexpr int kRefusedArguments = 254;

/// Machines keep the images that they have pulled, so the new one needs a tag that no other build has.
std::string image_for_this_build(const std::string& image) {
  const std::size_t slash = image.rfind('/');
  const std::string repository =
      image.substr(0, image.find_first_of(":@", slash == std::string::npos ? 0 : slash));
  const std::string_view commit = os::commit();
  return fmt::format("{}:{}{}{}", repository.empty() ? "ordeal" : repository, os::version(),
                     commit.empty() ? "" : "-", commit);
}

}  // namespace

Status check_build(std::string_view build, const std::string& image) {
  if (build == os::version_and_commit()) return {};
  return invalid_argument(
      fmt::format("the image {}{}has {}, but this command is Ordeal {}. Pack a new image with `ordeal image "
                  "--tag {}`, make it "
                  "available to the cluster, and use it in place of the old one",
                  terminal_text(image, PATH_MAX), image.empty() ? "" : " ",
                  build.empty() ? "another build of Ordeal" : "Ordeal " + terminal_text(build),
                  os::version_and_commit(), terminal_text(image_for_this_build(image), PATH_MAX)));
}

void add_build_check(json::object& spec, const std::string& image) {
  json::object check = {{"name", kBuildContainer},
                        {"image", image},
                        {"command", json::array{"ordeal", kBuildCommand, os::version_and_commit()}}};
  const json::object& model = spec.at("containers").at(0).as_object();
  for (const char* key : {"securityContext", "resources"}) {
    if (model.contains(key)) check[key] = model.at(key);
  }
  json::array& first = list_in(spec, "initContainers");
  first.insert(first.begin(), std::move(check));
}

Status check_build_of(const Pod& pod, const std::string& image) {
  if (Status pulled = pod.check_image(kBuildContainer); !pulled.ok()) return pulled;
  const Container& check = pod.container(kBuildContainer);
  if (check.ended_id.empty() || check.exit_code == 0) return {};
  if (check.exit_code == kRefusedArguments) return check_build("", image);
  return invalid_argument(fmt::format(
      "{}, on machine {}. Check that --image contains Ordeal's programs for that machine's architecture",
      pod.hindrance(kBuildContainer), pod.machine));
}

}  // namespace ordeal::env::k8s
