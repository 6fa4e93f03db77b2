#include "tools/cli/numbers.h"

#include "common/duration.h"
#include "common/quantity.h"
#include "common/text_parts.h"
#include "common/user_text.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <cmath>

namespace ordeal::cli {

CLI::Validator whole_number(std::uint64_t low, std::uint64_t high) {
  return {[low, high](std::string& text) -> std::string {
            const auto number = to_number<std::uint64_t>(text);
            if (number && low <= *number && *number <= high) return {};
            return fmt::format("is '{}'; allowed: a whole number, {} to {}", text, low, high);
          },
          ""};
}

CLI::Validator seconds_from(double low, bool above) {
  return {[low, above](std::string& text) -> std::string {
            if (const Result<Duration> length = parse_duration(text); length.ok())
              text = fmt::format("{}", length->seconds());
            const auto number = to_number<double>(text);
            if (number && std::isfinite(*number) && (above ? *number > low : *number >= low)) return {};
            return fmt::format("is '{}'; allowed: a number of seconds, {} {}", text,
                               above ? "above" : "at least", low);
          },
          ""};
}

CLI::Validator mebibytes() {
  return {[](std::string& text) {
            const Result<std::uint64_t> bytes = parse_size(text);
            if (parse_whole_number(text).ok()) return std::string();
            if (!bytes.ok())
              return fmt::format("is '{}'; allowed: a size such as 2GiB, or a number of MiB", text);
            text = std::to_string(*bytes >> 20);
            return std::string();
          },
          ""};
}

CLI::Validator one_of(const std::vector<std::string>& names) {
  const std::string all = fmt::format("{}", fmt::join(names, ", "));
  return {[names, all](std::string& text) -> std::string {
            if (std::find(names.begin(), names.end(), text) != names.end()) return {};
            return fmt::format("unknown value '{}'; allowed: {}{}", text, all,
                               did_you_mean(text, {names.begin(), names.end()}));
          },
          ""};
}

CLI::Validator not_empty() {
  return CLI::Validator(
      [](const std::string& text) { return text.empty() ? std::string("is empty") : std::string(); }, "NAME");
}

std::function<std::string(std::string)> found_by(Result<std::string> (*find)(const std::string&)) {
  return [find](const std::string& name) {
    Result<std::string> path = find(name);
    if (!path.ok()) throw CLI::ValidationError(path.error().message);
    return *std::move(path);
  };
}

}  // namespace ordeal::cli
