#include "tools/reproduce/learn_secrets.h"

#include "checkers/detail_members.h"
#include "common/text_parts.h"
#include "common/user_text.h"
#include "controller/env/credentials.h"
#include "controller/systems/external/system_secrets.h"
#include "os/files.h"
#include "os/process.h"
#include "tools/reproduce/public_system.h"

namespace ordeal::reproduce {
namespace {

/// The store lacks the value, so it is looked up wherever the run may have found it.
void add_secret_option(const SystemOption& option, const PrivateFiles& files, env::Secrets& secrets) {
  const auto add = [&](std::string_view value) {
    if (value.size() >= env::Secrets::kBytesMin && value.size() <= env::Secrets::kBytesMax &&
        !secrets.is_public(value))
      secrets.add(option.name, std::string(value));
  };
  if (!option.variable.empty()) add(os::variable(option.variable.c_str()));
  for (const auto& [to, file] : files.all()) {
    if (file.kind != Private::kEnv) continue;
    const std::string text = text_of(file.from);
    for (const auto& [name, value] : env::find_named_values(text)) {
      if (name == option.variable) add(value);
    }
  }
  const std::string text = to_utf8(text_of(files.origin() / option.file)).value_or("");
  add(text.substr(0, text.find_last_not_of("\r\n") + 1));
}

/// Any file may have a password written into it, also one that is public.
void learn_files(const PrivateFiles& files, env::Secrets& secrets) {
  for (const auto& [to, file] : files.all()) {
    if (!files.is_wanted(file) && file.kind != Private::kData) env::learn_file(file.from, secrets);
  }
}

void learn_calls(const std::map<std::int64_t, Value>& calls, env::Secrets& secrets) {
  for (const auto& [position, of_operation] : calls) {
    if (of_operation.as_list() == nullptr) continue;
    for (const Value& call : *of_operation.as_list())
      secrets.learn_from(detail_text(call, "command") + "\n" + detail_text(call, "reply"),
                         env::Syntax::kSettings);
  }
}

/// What a file that is left out has besides credentials is private too.
void learn_left_out(const PrivateFiles& files, Redactor& redactor) {
  for (const auto& [to, file] : files.all()) {
    const bool is_env = file.kind == Private::kEnv;
    const bool is_settings = is_env || to.extension() == ".yaml" || to.extension() == ".yml";
    if (files.is_left_out(file) && is_settings && file.kind != Private::kFiles)
      redactor.learn_file(text_of(file.from), is_env);
    if (file.kind && !files.is_wanted(file) && file.kind != Private::kData && !files.is_shipped())
      redactor.learn_token(only_word_of(text_of(file.from)));
  }
  if (files.with().contains(Private::kApplication)) return;
  for (const env::Component& component : files.application().components)
    redactor.learn_file(component.spec, /*is_env=*/false);
}

}  // namespace

Redactor learn_secrets(const FailedRun& run, const std::map<std::int64_t, Value>& calls,
                       const std::string& plan_text, PrivateFiles& files) {
  const std::optional<SystemDescription>& system = files.system();
  std::set<std::string> words =
      env::public_words(system ? &*system : nullptr, run.plan, &files.application());
  for (const auto& [to, file] : files.all()) words.insert(to.filename());
  env::Secrets secrets(std::move(words));
  for (const SystemOption& option : system ? system->options : std::vector<SystemOption>()) {
    if (!option.secret) continue;
    add_secret_option(option, files, secrets);
    files.remove(option.file);
  }
  for (const auto& [name, value] : run.plan.system.options) secrets.learn_setting(name, value);
  // The passwords of a shipped system are published with Ordeal.
  if (!files.is_shipped()) {
    if (system) env::learn_settings(*system, run.plan.system, secrets);
    learn_files(files, secrets);
    learn_calls(calls, secrets);
    secrets.learn_from(plan_text, env::Syntax::kSettings);
  }
  if (!files.with().contains(Private::kApplication)) env::learn_application(files.application(), secrets);
  Redactor redactor(run.directory, std::move(secrets));
  learn_left_out(files, redactor);
  return redactor;
}

}  // namespace ordeal::reproduce
