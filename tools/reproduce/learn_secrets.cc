#include "tools/reproduce/learn_secrets.h"

#include "checkers/detail_members.h"
#include "common/text_parts.h"
#include "common/user_text.h"
#include "controller/systems/credentials.h"
#include "os/files.h"
#include "os/process.h"
#include "tools/reproduce/public_system.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

namespace ordeal::reproduce {
namespace {

/// A password such as `postgres` cannot be hidden. The export has that word in places that anybody can guess,
/// so its masks would give it away.
std::set<std::string> public_words(const FailedRun& run, const PrivateFiles& files) {
  std::set<std::string> words = {run.info.protocol, "true",      "false",    "null",    "None",
                                 "localhost",       "127.0.0.1", "password", "postgres"};
  if (const std::optional<SystemDescription>& system = files.system()) {
    for (const SystemProcess& process : system->all_processes()) {
      const std::string program = std::filesystem::path(process.command.at(0)).filename();
      words.insert({process.name, system->user, program});
    }
  }
  for (const auto& [to, file] : files.all()) words.insert(to.filename());
  for (const env::Component& component : files.application().components)
    words.insert({component.name, component.image, component.image.substr(0, component.image.find(':'))});
  return words;
}

/// The store lacks the value, so it is looked up wherever the run may have found it.
void learn_secret_option(const SystemOption& option, const PrivateFiles& files, Redactor& redactor) {
  if (!option.variable.empty()) redactor.learn_value(os::variable(option.variable.c_str()));
  for (const auto& [to, file] : files.all()) {
    if (file.kind != Private::kEnv) continue;
    const std::string text = text_of(file.from);
    for (const auto& [name, value] : env::find_named_values(text)) {
      if (name == option.variable) redactor.learn_value(value);
    }
  }
  if (const Result<std::string> text = os::read_file(files.origin() / option.file); text.ok())
    redactor.learn_file(*text, /*is_env=*/true);
}

void learn_left_out_settings(const PrivateFiles& files, Redactor& redactor) {
  for (const auto& [to, file] : files.all()) {
    const bool is_env = file.kind == Private::kEnv;
    const bool is_settings = is_env || to.extension() == ".yaml" || to.extension() == ".yml";
    if (files.is_left_out(file) && is_settings && file.kind != Private::kFiles)
      redactor.learn_file(text_of(file.from), is_env);
  }
}

/// Any file may have a password written into it, also one that is public.
void learn_literals_of_files(const PrivateFiles& files, Redactor& redactor) {
  for (const auto& [to, file] : files.all()) {
    // A user who includes such a file wants the receiver to have its values.
    const bool is_wanted =
        !files.is_left_out(file) && (file.kind == Private::kEnv || file.kind == Private::kApplication);
    if (is_wanted || file.kind == Private::kData) continue;
    // The texts within system.yaml have escapes.
    const std::string text = replace_all(text_of(file.from), "\\n", "\n");
    redactor.learn_literals(text, is_program(file.from));
    if (file.kind) redactor.learn_token(only_word_of(text));
  }
}

void learn_literals_of_calls(const std::map<std::int64_t, Value>& calls, Redactor& redactor) {
  for (const auto& [position, of_operation] : calls) {
    if (of_operation.as_list() == nullptr) continue;
    for (const Value& call : *of_operation.as_list())
      redactor.learn_literals(detail_text(call, "command") + "\n" + detail_text(call, "reply"),
                              /*is_program=*/false);
  }
}

void learn_application(const env::Application& application, Redactor& redactor) {
  for (const env::Component& component : application.components)
    redactor.learn_file(component.spec, /*is_env=*/false);
  redactor.learn_credentials(application.shared);
}

}  // namespace

Redactor learn_secrets(const FailedRun& run, const std::map<std::int64_t, Value>& calls,
                       const std::string& plan_text, PrivateFiles& files) {
  Redactor redactor(run.directory, public_words(run, files));
  const std::optional<SystemDescription>& system = files.system();
  for (const SystemOption& option : system ? system->options : std::vector<SystemOption>()) {
    if (!option.secret) continue;
    learn_secret_option(option, files, redactor);
    files.remove(option.file);
  }
  learn_left_out_settings(files, redactor);
  // The passwords of a shipped system are published with Ordeal.
  if (!files.is_shipped()) {
    learn_literals_of_files(files, redactor);
    learn_literals_of_calls(calls, redactor);
    redactor.learn_literals(plan_text, /*is_program=*/false);
  }
  if (!files.with().contains(Private::kApplication)) learn_application(files.application(), redactor);
  // An option may be a credential by its name, or hold one as a header does.
  for (const auto& [name, value] : run.plan.system.options)
    redactor.learn_credentials(fmt::format("{}='{}' {}", name, value, value));
  if (system) {
    for (const auto& [name, command] : system->all_commands())
      redactor.learn_credentials(fmt::to_string(fmt::join(command.words, " ")));
  }
  return redactor;
}

}  // namespace ordeal::reproduce
