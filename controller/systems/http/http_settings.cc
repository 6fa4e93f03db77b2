#include "controller/systems/http/http_settings.h"

#include "common/duration.h"
#include "common/quantity.h"
#include "common/user_text.h"

#include <fmt/format.h>

#include <algorithm>
#include <cctype>
#include <optional>
#include <sstream>

namespace ordeal::http_system {
namespace {

/// What to write instead. None: the value was taken.
using Advice = std::optional<std::string>;

Advice unless(bool fits, const char* advice) {
  return fits ? Advice() : Advice(advice);
}

bool is_visible_ascii(std::string_view text) {
  return std::ranges::all_of(text, [](unsigned char c) { return c > ' ' && c < 0x7f; });
}

bool is_word_with(std::string_view text, std::string_view others) {
  return std::ranges::all_of(text, [&](unsigned char c) {
    return std::isalnum(c) != 0 || others.find(static_cast<char>(c)) != std::string_view::npos;
  });
}

std::optional<long> number_within(std::string_view text, std::uint64_t least, std::uint64_t most) {
  const Result<std::uint64_t> number = parse_whole_number(text);
  if (!number.ok() || *number < least || *number > most) return std::nullopt;
  return static_cast<long>(*number);
}

bool read_statuses(const std::string& text, Settings& settings) {
  settings.statuses.clear();
  std::istringstream parts(text);
  for (std::string part; std::getline(parts >> std::ws, part, ',');) {
    const std::size_t dash = part.find('-');
    const std::optional<long> first = number_within(part.substr(0, dash), 200, 599);
    const std::optional<long> last =
        dash == std::string::npos ? first : number_within(part.substr(dash + 1), 200, 599);
    if (!first || !last || *last < *first) return false;
    settings.statuses.emplace_back(*first, *last);
  }
  return !settings.statuses.empty();
}

/// A password in the URL would be stored with the run.
bool is_plain_url(std::string_view url) {
  if (!url.starts_with("http://") && !url.starts_with("https://")) return false;
  const std::string_view rest = url.substr(url.find("//") + 2);
  const std::string_view authority = rest.substr(0, rest.find_first_of("/?#"));
  return is_visible_ascii(url) && !authority.empty() && is_word_with(authority, ".-_:[]");
}

bool is_header_line(std::string_view line) {
  const std::size_t colon = line.find(':');
  return colon != std::string_view::npos && colon > 0 && is_word_with(line.substr(0, colon), "-_.") &&
         line.find_first_not_of(' ', colon + 1) != std::string_view::npos &&
         std::ranges::none_of(line, [](unsigned char c) { return c < ' ' || c == 0x7f; });
}

Advice read_length(const std::string& text, Duration& into) {
  const Result<Duration> length = parse_duration(text);
  if (length.ok()) into = *length;
  return unless(length.ok() && *length > Duration(), "Write a duration above 0, such as 3s or 500ms");
}

Advice read_switch(const std::string& text, bool& into) {
  const Result<bool> on = parse_boolean(text);
  if (on.ok()) into = *on;
  return unless(on.ok(), "Write yes or no");
}

Advice read_option(const std::string& name, const std::string& value, Settings& settings) {
  if (name == "path") {
    settings.path = value;
    return unless(value.starts_with('/') && is_visible_ascii(value),
                  "Start it with /, and percent-encode spaces and other special characters");
  }
  if (name == "port") {
    settings.port = static_cast<std::uint16_t>(number_within(value, 1, 65'535).value_or(0));
    return unless(settings.port != 0, "Write a number from 1 to 65535");
  }
  if (name == "hostname") {
    settings.host = value;
    return unless(is_word_with(value, ".-_"), "Write a host name without a scheme, port or path");
  }
  if (name == "url") {
    settings.url = value;
    settings.takes_url = true;
    return unless(value.empty() || is_plain_url(value),
                  "Write a URL without a user or password, such as http://web.test.svc/healthz");
  }
  if (name == "status")
    return unless(read_statuses(value, settings),
                  "Write codes or ranges from 200 to 599, such as 200 or 200-299,401");
  if (name == "success") {
    // A bare 99 would be read as parts in 1,000, and nearly any run would pass.
    const Result<std::uint64_t> share = parse_share(value.ends_with('%') ? value : value + "%", kAllRequests);
    const bool fits = share.ok() && *share >= 10 && *share <= kAllRequests;
    if (fits) settings.success = static_cast<std::uint32_t>(*share);
    return unless(fits, "Write a percentage from 1% to 100%, such as 99.5%");
  }
  if (name == "https") return read_switch(value, settings.https);
  if (name == "verify") return read_switch(value, settings.verifies);
  if (name == "availability" && value == "if-replicated") {
    settings.needs_availability = false;
    return std::nullopt;
  }
  if (name == "availability") return read_switch(value, settings.checks_availability);
  if (name == "wait") return read_length(value, settings.wait);
  if (name == "outage") return read_length(value, settings.outage);
  if (name != "text" && name != "ca") return "This version of Ordeal does not know the option";
  (name == "text" ? settings.text : settings.ca) = value;
  return std::nullopt;
}

}  // namespace

bool Settings::expects(long status) const {
  return std::ranges::any_of(
      statuses, [&](const auto& range) { return range.first <= status && status <= range.second; });
}

Result<Settings> parse_settings(const std::vector<std::string>& arguments, std::string_view header) {
  Settings settings;
  for (const std::string& argument : arguments) {
    const std::string name = argument.substr(0, argument.find('='));
    const std::string value = argument.substr(std::min(name.size() + 1, argument.size()));
    if (const Advice advice = read_option(name, value, settings)) {
      // A refused URL may hold a password.
      const std::string shown = name == "url" ? "not usable" : fmt::format("'{}'", terminal_text(value));
      return invalid_argument(fmt::format("the option '{}' is {}. {}", terminal_text(name), shown, *advice));
    }
  }
  if (!header.empty() && !is_header_line(header))
    return invalid_argument(
        "the option 'header' is not usable. Write one line with a name and a value, such as "
        "'Authorization: Bearer TOKEN'");
  settings.header = header;
  return settings;
}

}  // namespace ordeal::http_system
