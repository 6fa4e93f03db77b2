#pragma once
// A workload whose options are whole numbers, as the catalogue lists it. The workload has
//
//   struct Options          its members, with their usual values;
//   kOptions                an array of IntegerOption<Options>, as a plan names them;
//   a constructor that takes Options.

#include "common/text_parts.h"
#include "common/yaml/fields.h"
#include "workloads/kind.h"

#include <fmt/format.h>

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace ordeal {

template <class Options>
struct IntegerOption {
  std::string_view name;
  std::uint32_t Options::*member;
  std::uint32_t low = 0;
  std::uint32_t high = 0;
};

template <class W>
class IntegerKind {
 public:
  static WorkloadKind make(std::string_view name, std::string_view text, std::string_view asks) {
    return {name,
            text,
            asks,
            read,
            check,
            print,
            [](const WorkloadOptions& options) -> std::unique_ptr<Workload> {
              return std::make_unique<W>(options_of(options));
            }};
  }

  static WorkloadKind make_external(std::string_view name, std::string_view text, std::string_view asks) {
    WorkloadKind kind = make(name, text, asks);
    kind.is_external = true;
    return kind;
  }

 private:
  using Options = typename W::Options;

  static void read(const YamlNode& node, const std::string& path, WorkloadOptions& options) {
    Options taken;
    std::vector<yaml::Field> fields = {yaml::text_field("name", options.name)};
    for (const auto& option : W::kOptions)
      fields.push_back(yaml::integer_field(option.name, taken.*option.member));
    yaml::read_map(node, path, fields);
    Value::Map members;
    for (const auto& option : W::kOptions) members.emplace(option.name, fmt::to_string(taken.*option.member));
    options.value = std::move(members);
  }

  /// A plan that does not say anything of its workload was never read.
  static Options options_of(const WorkloadOptions& options) {
    Options taken;
    for (const auto& option : W::kOptions) {
      if (const std::string* text = options.value.member(option.name).as_string())
        taken.*option.member = to_number<std::uint32_t>(*text).value();
    }
    return taken;
  }

  static std::optional<OptionProblem> check(const WorkloadOptions& options, const LoadShape& /*load*/) {
    const Options taken = options_of(options);
    for (const auto& option : W::kOptions) {
      if (auto problem = check_option(fmt::format("workload.{}", option.name), taken.*option.member,
                                      option.low, option.high))
        return problem;
    }
    return std::nullopt;
  }

  static std::string print(const WorkloadOptions& options) {
    const Options taken = options_of(options);
    std::string out;
    for (const auto& option : W::kOptions)
      out += fmt::format("  {}: {}\n", option.name, taken.*option.member);
    return out;
  }
};

}  // namespace ordeal
