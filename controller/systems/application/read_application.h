#pragma once
// Reads an application from the user's own files. The user's own tools parse them: `docker compose config`,
// `helm template` and `kubectl kustomize`. What a private copy cannot be isolated from is refused.

#include "controller/env/application/application.h"
#include "controller/systems/external/batch_program.h"
#include "controller/systems/external/description.h"

#include <filesystem>
#include <optional>
#include <string>
#include <utility>
#include <vector>

namespace ordeal::env {

/// Stands for the namespace of a run until that has one.
inline constexpr const char* kExampleNamespace = "ordeal-00000000";

/// `folder`: where the source's paths start. `name`: of the system, from which a release gets its name.
/// kUnsupported: a tool is missing. kInvalidArgument: the files are wrong. Application::refusal lists all
/// that cannot be isolated, each with its file and line.
[[nodiscard]] Result<Application> read_application(ApplicationSource source, const std::string& folder,
                                                   const std::string& name);

/// "docker" or "k8s".
[[nodiscard]] std::string environment_of(ApplicationSource::Kind kind);

/// The standard output of such a tool. kInvalidArgument quotes its complaint.
[[nodiscard]] Result<std::string> run_tool(const BatchProgram& tool, std::string_view input = "");

/// Why a copy of this file or folder of the machine cannot replace it. Empty: it can.
[[nodiscard]] std::string why_not_copied(const std::filesystem::path& source);

/// Splits a word such as "db:cap_add" into the component and its part. None: it has another form.
[[nodiscard]] std::optional<std::pair<std::string, std::string>> part_named(const std::string& word);

/// Whether a container with this capability could change the machine, or its own confinement.
[[nodiscard]] bool escapes_isolation(std::string capability);

/// For Application::refusal. Each is "FILE:LINE: WHAT".
[[nodiscard]] std::string refusal_text(const std::vector<std::string>& refusals);

}  // namespace ordeal::env
