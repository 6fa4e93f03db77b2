#include "controller/env/faults/link_probe.h"

#include "controller/env/wire/agent_wire.h"
#include "os/json.h"

#include <fmt/format.h>
#include <boost/json.hpp>

#include <algorithm>
#include <cmath>

namespace ordeal::env {
namespace {

namespace json = boost::json;

constexpr std::uint32_t kBurstCount = 50;
/// Over all delayed links together. A larger burst queues behind itself, which reads as a longer delay.
constexpr std::size_t kDelayedBurstMax = 150;
constexpr std::uint32_t kPadding = 1200;
constexpr std::uint32_t kPacket = kPadding + 90;  ///< with all headers, about
/// What a busy machine may add to a delay before that counts as another delay.
constexpr Duration kSlack = milliseconds(10);
/// Of a narrow line, which other packets use too.
constexpr double kRateSlack = 1.15;
constexpr double kDeviations = 3.29;  // 99.9 % of a normal distribution

/// Of two families.
void add_family(LinkSeen& seen, const json::value& family) {
  const std::uint64_t arrived = os::count_at(family, "/arrived");
  if (arrived == 0 || !os::part_at(family, "/late_ns").is_object()) return;
  const auto mean = Duration(static_cast<std::int64_t>(os::count_at(family, "/late_ns/mean")));
  const auto least = Duration(static_cast<std::int64_t>(os::count_at(family, "/late_ns/min")));
  const auto all = static_cast<std::int64_t>(seen.arrived + arrived);
  seen.late_min = seen.arrived == 0 ? least : std::min(seen.late_min, least);
  seen.late_mean = Duration((seen.late_mean.ns() * static_cast<std::int64_t>(seen.arrived) +
                             mean.ns() * static_cast<std::int64_t>(arrived)) /
                            all);
  seen.arrived += arrived;
  seen.twice += os::count_at(family, "/twice");
  seen.overtaken += os::count_at(family, "/overtaken");
  const std::uint64_t span = os::count_at(family, "/span_ns");
  // One family after the other is sent, so the line was each one's own for a time: the faster counts.
  if (span > 0 && arrived > 2)
    seen.bytes_per_second =
        std::max(seen.bytes_per_second, os::count_at(family, "/bytes") * 1'000'000'000 / span);
}

/// Whether `count` of `of` may come of a share in percent.
bool fits_share(std::uint64_t count, std::uint64_t of, double percent) {
  const double share = std::min(percent, 100.0) / 100;
  const double expected = static_cast<double>(of) * share;
  return std::abs(static_cast<double>(count) - expected) <=
         kDeviations * std::sqrt(expected * (1 - share)) + 1;
}

/// That at least one of two independent things happens, in percent.
double either(double one, double other) {
  return one + other - one * other / 100;
}

}  // namespace

PacketFault weather_of(const Cut& link, const std::vector<PacketFault>& faults) {
  PacketFault all;
  for (const PacketFault& fault : faults) {
    if (std::find(fault.links.begin(), fault.links.end(), link) == fault.links.end()) continue;
    all.delay = all.delay + fault.delay;
    all.jitter = all.jitter + fault.jitter;
    all.loss = either(all.loss, either(fault.loss, fault.corrupt));
    all.duplicates = either(all.duplicates, fault.duplicates);
    all.overtaking = all.overtaking || fault.overtaking;
    if (fault.bytes_per_second > 0 &&
        (all.bytes_per_second == 0 || fault.bytes_per_second < all.bytes_per_second))
      all.bytes_per_second = fault.bytes_per_second;
    all.clogged = all.clogged || fault.clogged;
    if (fault.size_max > 0 && (all.size_max == 0 || fault.size_max < all.size_max))
      all.size_max = fault.size_max;
  }
  return all;
}

LinkBurst burst_for(const std::map<Cut, PacketFault>& expected) {
  LinkBurst burst{kBurstCount, 0, milliseconds(60)};
  std::uint64_t narrowest = 0;
  for (const auto& [link, weather] : expected) {
    burst.wait = std::max(burst.wait, weather.delay + weather.jitter + milliseconds(60));
    const std::uint64_t rate = weather.bytes_per_second;
    if (rate > 0 && (narrowest == 0 || rate < narrowest)) narrowest = rate;
  }
  const bool by_size = std::any_of(expected.begin(), expected.end(),
                                   [](const auto& link) { return link.second.size_max > 0; });
  if (by_size) burst.padding = kPadding;
  const bool only_delayed = std::all_of(expected.begin(), expected.end(), [](const auto& link) {
    const PacketFault& weather = link.second;
    return weather.delay > Duration() && weather.loss == 0 && weather.duplicates == 0 && !weather.overtaking;
  });
  if (only_delayed && !expected.empty()) burst.count = timing_burst_count(expected.size());
  if (narrowest == 0) return burst;
  // Two families, a third of a second each.
  burst.padding = kPadding;
  burst.count = static_cast<std::uint32_t>(std::clamp<std::uint64_t>(narrowest / 3 / kPacket, 3, 200));
  burst.wait = burst.wait + seconds(1);
  return burst;
}

std::uint32_t timing_burst_count(std::size_t links) {
  return static_cast<std::uint32_t>(
      std::clamp<std::size_t>(kDelayedBurstMax / std::max<std::size_t>(links, 1), 3, kBurstCount));
}

bool only_too_late(const LinkMatrix& matrix, const std::map<Cut, PacketFault>& expected,
                   const std::map<Cut, std::uint64_t>& sent) {
  return std::all_of(expected.begin(), expected.end(), [&](const auto& link) {
    LinkSeen prompt = matrix.at(link.first);
    prompt.late_mean = link.second.delay;
    return difference(link.first, prompt, link.second, sent.at(link.first)).empty();
  });
}

bool no_longer_delays(const PacketFault& healed, const LinkSeen& seen, const PacketFault& weather) {
  // A delay holds every datagram, so a single faster one refutes it.
  if (healed.delay > Duration() && seen.late_min < weather.delay + healed.delay) return true;
  if (healed.bytes_per_second > 0)
    return static_cast<double>(seen.bytes_per_second) >
           static_cast<double>(healed.bytes_per_second) * kRateSlack;
  if (healed.overtaking) return seen.overtaken == 0;
  return healed.delay + healed.jitter == Duration();
}

Status parse_timings(const HttpAnswer& answer, NodeId to, LinkMatrix& matrix) {
  if (!answer.answered || answer.status != 200) return answer_error(answer, to);
  const json::value root = os::read_json(answer.body);
  const json::object* timings = os::part_at(root, "/timings").if_object();
  if (timings == nullptr)
    return Error{
        ErrorCode::kInternal,
        fmt::format("{}'s agent did not report the arrival times of the probe datagrams", node_name(to))};
  for (const auto& peer : *timings) {
    const NodeId from = parse_node_name({peer.key().data(), peer.key().size()});
    if (from == kNoNode || !peer.value().is_object()) continue;
    LinkSeen& seen = matrix[Cut{from, to}] = {};
    for (const auto& family : peer.value().get_object()) {
      add_family(seen, family.value());
    }
  }
  return {};
}

std::string difference(const Cut& link, const LinkSeen& seen, const PacketFault& weather,
                       std::uint64_t sent) {
  const std::string name = fmt::format("{}->{}", node_name(link.from), node_name(link.to));
  if (weather.clogged)
    return seen.arrived == 0
               ? ""
               : fmt::format("{} should be clogged, but {} datagrams arrived", name, seen.arrived);
  // The datagrams are larger than any such limit.
  if (weather.size_max > 0)
    return seen.arrived == 0
               ? ""
               : fmt::format("{} should drop large packets, but {} arrived", name, seen.arrived);
  const bool narrow = weather.bytes_per_second > 0;
  const std::uint64_t lost = sent - std::min(sent, seen.arrived);
  // What shares a narrow line with the load may find no room on it: more may be lost there, but not less.
  const bool crowded_out =
      narrow && static_cast<double>(lost) * 100 >= static_cast<double>(sent) * weather.loss;
  if (!crowded_out && !fits_share(lost, sent, weather.loss))
    return fmt::format("{} should drop {:g} % of packets, but {} of {} datagrams arrived", name, weather.loss,
                       seen.arrived, sent);
  if (!fits_share(seen.twice, seen.arrived, weather.duplicates))
    return fmt::format("{} should duplicate {} % of packets, but {} of {} arrived twice", name,
                       weather.duplicates, seen.twice, seen.arrived);
  if (seen.arrived == 0) return narrow ? fmt::format("no datagram arrived over {}", name) : "";
  if (narrow && seen.late_min >= weather.delay) {
    if (static_cast<double>(seen.bytes_per_second) <=
        static_cast<double>(weather.bytes_per_second) * kRateSlack)
      return {};
    return fmt::format("{} should carry {} bytes/s, not {}", name, weather.bytes_per_second,
                       seen.bytes_per_second);
  }
  // A busy machine adds delay, which says nothing about a loss or a duplication.
  const bool is_timed =
      weather.delay + weather.jitter > Duration() || weather.loss + weather.duplicates + weather.corrupt == 0;
  if (is_timed && (seen.late_min < weather.delay || seen.late_mean > weather.delay + weather.jitter + kSlack))
    return fmt::format("{} should have a delay of {} to {}, not {}", name, to_text(weather.delay),
                       to_text(weather.delay + weather.jitter), to_text(seen.late_mean));
  if (weather.overtaking && seen.overtaken == 0)
    return fmt::format("{} should reorder packets, but all datagrams arrived in order", name);
  return {};
}

Value to_value(const LinkMatrix& matrix, const std::map<Cut, PacketFault>& expected, std::uint64_t sent) {
  std::int64_t arrived = 0;
  std::int64_t twice = 0;
  std::int64_t overtaken = 0;
  std::int64_t late = 0;
  std::int64_t rate = 0;
  for (const auto& [link, weather] : expected) {
    const auto it = matrix.find(link);
    if (it == matrix.end()) continue;
    const auto came = static_cast<std::int64_t>(it->second.arrived);
    arrived += came;
    twice += static_cast<std::int64_t>(it->second.twice);
    overtaken += static_cast<std::int64_t>(it->second.overtaken);
    late += it->second.late_mean.us() * came;
    if (weather.bytes_per_second > 0)
      rate = std::max(rate, static_cast<std::int64_t>(it->second.bytes_per_second));
  }
  const auto all = static_cast<std::int64_t>(sent * expected.size());
  return Value::Map{{"links", static_cast<std::int64_t>(expected.size())},
                    {"sent", all},
                    {"arrived", arrived},
                    {"twice", twice},
                    {"overtaken", overtaken},
                    {"late-us", arrived == 0 ? std::int64_t{0} : late / arrived},
                    {"bytes-per-second", rate}};
}

Value add_link_measures(const Value& one, const Value& other) {
  const auto of = [](const Value& measure, std::string_view name) {
    const Value* figure = measure.find(name);
    return figure == nullptr ? 0 : *figure->as_int();
  };
  Value::Map sum{{"links", of(other, "links")}};
  for (const char* name : {"sent", "arrived", "twice", "overtaken"})
    sum[name] = of(one, name) + of(other, name);
  const std::int64_t arrived = std::max<std::int64_t>(of(one, "arrived") + of(other, "arrived"), 1);
  sum["late-us"] =
      (of(one, "late-us") * of(one, "arrived") + of(other, "late-us") * of(other, "arrived") + arrived / 2) /
      arrived;
  return sum;
}

}  // namespace ordeal::env
