#pragma once
// Sends the image of our programs to a Docker engine.

#include "common/result.h"
#include "controller/env/container/image.h"
#include "controller/env/docker/engine.h"

#include <string>

namespace ordeal::env::docker {

/// Of images that were made here.
inline constexpr const char* kImageLabel = "ordeal.image";

/// The name of an image with this content, which is sent to the engine when it has none. kNotFound: a program
/// is not on this machine.
[[nodiscard]] Result<std::string> provide_image(const Engine& engine, const ImageContent& content);

}  // namespace ordeal::env::docker
