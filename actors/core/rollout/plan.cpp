#include "actors/core/rollout/plan.hpp"

#include <algorithm>
#include <array>
#include <charconv>
#include <cmath>
#include <utility>
#include <vector>

#include "actors/core/base/ascii.hpp"
#include "actors/core/base/ip_ranges.hpp"
#include "actors/core/base/join.hpp"
#include "actors/core/base/split.hpp"
#include "actors/core/base/text.hpp"

namespace muster::rollout {

namespace {
namespace planning {

using stage = wire::Plan::Stage;

constexpr std::uint32_t bake_seconds_max = 7 * 86'400;
constexpr int places_max = 16;
constexpr std::size_t zone_bytes_max = 64;
constexpr std::size_t query_bytes_max = 4'096;
constexpr std::size_t service_bytes_max = 1'024;
constexpr std::array<std::pair<char, std::uint32_t>, 3> units{
    {{'h', 3'600}, {'m', 60}, {'s', 1}}};

result<void> require(bool holds, std::string otherwise) {
  return holds ? result<void>{}
               : fail(errc::invalid_argument, std::move(otherwise));
}

result<void> check_stage(const stage& one) {
  const auto places = one.zones_size() + one.networks_size();
  MUSTER_TRY(require((one.percent() == 0) != (places == 0)
                         && one.percent() <= 100 && places <= places_max,
                     "a stage has a percentage from 1 to 100, or up to 16 "
                     "zones and networks"));
  for (const auto& zone : one.zones())
    MUSTER_TRY(require(!zone.empty() && zone.size() <= zone_bytes_max
                           && ascii::is_made_of(zone, "_-."),
                       "a zone has 1 to 64 letters, digits and _-."));
  for (const auto& network : one.networks())
    MUSTER_TRY(require(!network.empty() && ascii::is_made_of(network, ".:/")
                           && ip_ranges::parse(network).has_value(),
                       "a network has the form 10.1.0.0/16"));
  return require(one.bake_seconds() >= 1
                     && one.bake_seconds() <= bake_seconds_max,
                 "a bake time must be from 1 s to 7 days");
}

bool is_service(std::string_view name) {
  return name.size() <= service_bytes_max && !take_until(name, '/').empty()
         && !take_until(name, '/').empty() && !name.empty();
}

bool covers(const wire::Plan& plan, const wire::Plan& minimum) {
  auto wanted = minimum.stages().begin();
  for (const auto& one : plan.stages()) {
    if (wanted == minimum.stages().end())
      break;
    if (clients_text(one) == clients_text(*wanted)
        && one.bake_seconds() >= wanted->bake_seconds())
      ++wanted;
    // Any other stage could reach more clients than the one that is due.
    else if (wanted->percent() != 100
             && (one.percent() == 0 || one.percent() > wanted->percent()))
      return false;
  }
  return wanted == minimum.stages().end();
}

std::uint32_t seconds_in(std::string_view text) {
  for (const auto& [unit, seconds] : units)
    if (!text.empty() && ascii::lower(text).ends_with(unit))
      if (const auto count =
              parse_number<std::uint32_t>(text.substr(0, text.size() - 1)))
        return std::min(*count, bake_seconds_max + 1) * seconds;
  return 0;
}

bool parse_clients(std::string_view text, stage& to) {
  if (text.ends_with('%')) {
    text.remove_suffix(1);
    to.set_percent(
        parse_number<std::uint32_t>(ascii::trim(text, " ")).value_or(0));
    return to.percent() != 0;
  }
  for (auto part : split_trimmed(text, "+")) {
    const auto kind = ascii::lower(ascii::trim(take_until(part, '='), " "));
    if (kind != "zone" && kind != "network")
      return false;
    *(kind == "zone" ? to.add_zones() : to.add_networks()) =
        ascii::trim(part, " ");
  }
  return !text.empty();
}

} // namespace planning
} // namespace

result<void> check_plan(const wire::Plan& plan) {
  using namespace planning;
  MUSTER_TRY(require(plan.stages_size() <= stages_max
                         && plan.checks_size() <= checks_max
                         && plan.services_size() <= services_max,
                     "a rollout has at most 20 stages, 10 queries and 20 "
                     "services"));
  std::uint32_t reached = 0;
  for (const auto& one : plan.stages()) {
    MUSTER_TRY(check_stage(one));
    MUSTER_TRY(require(reached < 100
                           && (one.percent() == 0 || one.percent() > reached),
                       "the percentages of the stages must rise, and 100% "
                       "must be the last stage"));
    reached = std::max(reached, one.percent());
  }
  MUSTER_TRY(require(plan.stages().empty() || reached == 100,
                     "the last stage must be 100%"));
  for (const auto& check : plan.checks())
    MUSTER_TRY(require(!ascii::trim(check.query(), " \t\r\n").empty()
                           && check.query().size() <= query_bytes_max
                           && std::isfinite(check.max()),
                       "a query has 1 to 4096 bytes and a finite limit"));
  return require(std::ranges::all_of(plan.services(), is_service),
                 "name a service as NAMESPACE/GROUP/NAME");
}

result<wire::Plan> combine(const wire::Plan& minimum, wire::Plan requested,
                           bool is_reviewed) {
  using namespace planning;
  if (requested.stages().empty())
    *requested.mutable_stages() = minimum.stages();
  MUSTER_TRY(require(!requested.stages().empty(),
                     "queries, services and --timed-only need stages, and the "
                     "policy has none; add --stages"));
  MUSTER_TRY(require(covers(requested, minimum),
                     "the policy requires the stages " + stages_text(minimum)
                         + "; a change can only lengthen them or add smaller "
                           "ones"));
  MUSTER_TRY(require(!requested.timed_only() || minimum.timed_only()
                         || minimum.stages().empty() || is_reviewed,
                     "the policy has no approvers, so only the policy itself "
                     "can allow --timed-only"));
  MUSTER_TRY(require(requested.services().empty() || !minimum.services().empty()
                         || minimum.stages().empty() || is_reviewed,
                     "the policy has no approvers, so only the policy itself "
                     "can limit the health check with --service"));
  requested.set_timed_only(requested.timed_only() || minimum.timed_only());
  MUSTER_TRY(require(requested.services().empty() || !minimum.services().empty()
                         || minimum.stages().empty() || !requested.timed_only(),
                     "with --timed-only, a wrong --service would turn off the "
                     "policy's health check; leave out --service"));
  for (const auto& check : minimum.checks())
    if (std::ranges::none_of(requested.checks(), [&check](const auto& own) {
          return own.query() == check.query() && own.max() <= check.max();
        }))
      *requested.add_checks() = check;
  for (const auto& service : minimum.services())
    if (std::ranges::count(requested.services(), service) == 0)
      requested.add_services(service);
  MUSTER_TRY(check_plan(requested));
  return requested;
}

result<void> parse_stages(std::string_view text, wire::Plan& to) {
  using namespace planning;
  const auto parts = split_trimmed(text, ",");
  MUSTER_TRY(require(!parts.empty(), "there is no stage"));
  for (const auto part : parts) {
    const auto colon = std::min(part.rfind(':'), part.size() - 1);
    auto& one = *to.add_stages();
    one.set_bake_seconds(seconds_in(ascii::trim(part.substr(colon + 1), " ")));
    MUSTER_TRY(require(
        one.bake_seconds() != 0
            && parse_clients(ascii::trim(part.substr(0, colon), " "), one),
        "a stage has the form 10%:5m, zone=a:30s or network=10.1.0.0/16:1h, "
        "not "
            + std::string(part)));
  }
  return check_plan(to);
}

std::string clients_text(const wire::Plan::Stage& stage) {
  if (stage.percent() != 0)
    return std::to_string(stage.percent()) + '%';
  std::vector<std::string> parts;
  for (const auto& zone : stage.zones())
    parts.push_back("zone=" + zone);
  for (const auto& network : stage.networks())
    parts.push_back("network=" + network);
  return join(parts, "+");
}

std::string duration_text(std::uint64_t seconds) {
  for (const auto& [unit, length] : planning::units)
    if (seconds >= length && seconds % length == 0)
      return std::to_string(seconds / length) + unit;
  return "0s";
}

std::string stages_text(const wire::Plan& plan) {
  return join(plan.stages(), ",", [](const wire::Plan::Stage& one) {
    return clients_text(one) + ':' + duration_text(one.bake_seconds());
  });
}

std::string number_text(double value) {
  constexpr int digits = 6;
  std::array<char, 32> buffer{};
  const auto end = std::to_chars(buffer.begin(), buffer.end(), value,
                                 std::chars_format::general, digits);
  return {buffer.begin(), end.ptr};
}

} // namespace muster::rollout
