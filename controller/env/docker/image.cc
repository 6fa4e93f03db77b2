#include "controller/env/docker/image.h"

#include "controller/env/docker/own_container.h"
#include "os/percent.h"

#include <fmt/format.h>

namespace ordeal::env::docker {

Result<std::string> provide_image(const Engine& engine, const ImageContent& content) {
  // The image of `ordeal image` has all that agents need, but not the tools to pack it again.
  if (content.programs == kProgramFolder && content.others.empty()) {
    if (const auto own = find_own_container(engine)) return own->image;
  }
  const auto packed = pack_programs(content);
  if (!packed.ok()) return packed.error();
  const std::string users = users_of(content.user);
  const std::string tag = fingerprint(*packed, users);
  std::string name = "ordeal:" + tag;
  const auto there = engine.ask("GET", "/images/" + name + "/json");
  if (there.ok()) return name;
  if (there.error().code != ErrorCode::kNotFound) return there.error();
  const auto archive = make_archive(*packed, users);
  if (!archive.ok()) return archive.error();
  const std::string label = os::percent_encode(fmt::format("LABEL {}=1", kImageLabel));
  const auto sent =
      engine.ask("POST", fmt::format("/images/create?fromSrc=-&repo=ordeal&tag={}&changes={}", tag, label),
                 *archive, seconds(300));
  if (!sent.ok()) return sent.error();
  // The answer is "yes" before the work is done; what went wrong stands in its text.
  const auto made = engine.ask("GET", "/images/" + name + "/json");
  if (!made.ok())
    return Error{ErrorCode::kInternal,
                 fmt::format("Docker failed to import the image of Ordeal's programs: {}", *sent)};
  return name;
}

}  // namespace ordeal::env::docker
