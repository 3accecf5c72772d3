#include "actors/api/tallies.hpp"
#include "protocols/apis/nacos/codec/names.hpp"
#include "protocols/apis/nacos/http/handlers.hpp"
#include "protocols/apis/nacos/naming/handlers.hpp"
#include "protocols/apis/nacos/naming/stored.hpp"
#include "protocols/frontend/store/store.hpp"

/// The naming switches and the other routes under `/ns/operator`.
namespace muster::nacos::naming_admin {

namespace {

using common::json_out;
using record = pb::NamingSwitches;

struct flag_switch {
  std::string_view name;
  bool switch_values::*value;
  bool (record::*is_stored)() const;
  bool (record::*stored)() const;
  void (record::*store)(bool);
};
constexpr flag_switch flag_switches[] = {
    {"healthCheckEnabled", &switch_values::checks, &record::has_checks,
     &record::checks, &record::set_checks},
    {"pushEnabled", &switch_values::pushes, &record::has_pushes,
     &record::pushes, &record::set_pushes},
    {"lightBeatEnabled", &switch_values::light_beats, &record::has_light_beats,
     &record::light_beats, &record::set_light_beats},
    {"defaultInstanceEphemeral", &switch_values::ephemeral_by_default,
     &record::has_ephemeral_by_default, &record::ephemeral_by_default,
     &record::set_ephemeral_by_default}};

struct pace_switch {
  std::string_view name;
  const pb::CheckPace& (record::*stored)() const;
  pb::CheckPace* (record::*store)();
};
/// Indexed by `check_kind`.
constexpr pace_switch pace_switches[naming::probed_kinds] = {
    {"tcpHealthParams", &record::tcp, &record::mutable_tcp},
    {"httpHealthParams", &record::http, &record::mutable_http},
    {"mysqlHealthParams", &record::mysql, &record::mutable_mysql}};

/// Switches that Nacos clients expect but that have no effect in Muster.
constexpr std::pair<std::string_view, std::string_view> fixed_switches[] = {
    {"name", R"("00-00---000-NACOS_SWITCH_DOMAIN-000---00-00")"},
    {"masters", "null"},
    {"adWeightMap", "{}"},
    {"defaultPushCacheMillis", "10000"},
    {"defaultCacheMillis", "3000"},
    {"distroThreshold", "0.7"},
    {"autoChangeHealthCheckEnabled", "true"},
    {"distroEnabled", "true"},
    {"enableStandalone", "true"},
    {"incrementalList", "[]"},
    {"serverStatusSynchronizationPeriodMillis", "2000"},
    {"serviceStatusSynchronizationPeriodMillis", "5000"},
    {"disableAddIP", "false"},
    {"sendBeatOnly", "false"},
    {"limitedUrlMap", "{}"},
    {"distroServerExpiredMillis", "10000"},
    {"pushVersionOfGo", R"("0.1.0")"},
    {"pushVersionOfJava", R"("0.1.0")"},
    {"pushVersionOfPython", R"("0.4.3")"},
    {"pushVersionOfC", R"("1.0.12")"},
    {"pushVersionOfCsharp", R"("0.9.0")"},
    {"enableAuthentication", "false"},
    {"overriddenServerStatus", "null"},
    {"healthCheckWhiteList", "[]"},
    {"checksum", "null"}};

switch_values values_of(const record& stored) {
  switch_values out;
  out.changes = stored.changes();
  for (const auto& one : flag_switches)
    if ((stored.*one.is_stored)())
      out.*one.value = (stored.*one.stored)();
  if (stored.has_beat_interval_ms())
    out.beat_interval = milliseconds{stored.beat_interval_ms()};
  if (stored.has_check_times())
    out.rules.times = stored.check_times();
  for (std::size_t i = 0; i < naming::probed_kinds; ++i)
    if (const auto& pace = (stored.*pace_switches[i].stored)();
        pace.max_ms() != 0)
      out.rules.paces[i] = {milliseconds{pace.min_ms()},
                            milliseconds{pace.max_ms()}, pace.factor()};
  return out;
}

std::string switches_json(const switch_values& values) {
  std::string body;
  json_out out(body);
  out.object()
      .member("clientBeatInterval", values.beat_interval.count())
      .member("checkTimes", values.rules.times);
  for (const auto& one : flag_switches)
    out.member(one.name, values.*one.value);
  for (std::size_t i = 0; i < naming::probed_kinds; ++i)
    out.key(pace_switches[i].name)
        .object()
        .member("max", values.rules.paces[i].max.count())
        .member("min", values.rules.paces[i].min.count())
        .member("factor", values.rules.paces[i].factor)
        .end();
  for (const auto& [name, json] : fixed_switches)
    out.member_raw(name, json);
  out.end();
  return body;
}

or_error<void> read_pace(std::string_view text, pb::CheckPace& into) {
  const auto json = common::parse_json(text, client_json);
  const auto number = [&json](std::string_view name) {
    const auto* member = json ? (*json)->find(name) : nullptr;
    return member != nullptr ? to_real(*member).value_or(0) : 0;
  };
  const auto low = number("min");
  const auto high = number("max");
  const auto factor = number("factor");
  if (low < 100 || high < low || high > 600'000 || factor < 0.1 || factor > 1)
    return refuse(invalid("value must be a JSON object with 100 <= min <= max "
                          "<= 600000 and 0.1 <= factor <= 1"));
  into.set_min_ms(static_cast<std::uint32_t>(low));
  into.set_max_ms(static_cast<std::uint32_t>(high));
  into.set_factor(factor);
  return {};
}

or_error<std::uint32_t> number_within(std::string_view text, std::uint32_t low,
                                      std::uint32_t high) {
  const auto value = parse_number<std::int64_t>(text);
  if (!value)
    return refuse(not_a_number(text));
  if (*value < low || *value > high)
    return refuse(invalid("value must be from " + std::to_string(low) + " to "
                          + std::to_string(high)));
  return static_cast<std::uint32_t>(*value);
}

/// A fixed switch can only be set to its current value.
or_error<void> check_fixed(std::string_view entry, std::string_view value) {
  const auto meant =
      entry == "pushCacheMillis" ? "defaultPushCacheMillis" : entry;
  for (const auto& [name, json] : fixed_switches) {
    if (name != meant)
      continue;
    if (same_letters(json, value))
      return {};
    return refuse(invalid("switch " + std::string{entry}
                          + " cannot be changed in this server: it is always "
                          + std::string{json}));
  }
  return refuse(invalid("there is no switch " + std::string{entry}));
}

or_error<void> read_switch(const context& c, record& into) {
  MUSTER_TRY(need_all(c, {"entry", "value"}, &missing_framework));
  const auto& params = c.request.params();
  if (truth(params.get("debug")))
    return refuse(
        invalid("debug: switches cannot be set for one process only"));
  const auto entry = trim(params.get("entry"));
  const auto value = trim(params.get("value"));
  const auto put = [&into](auto store, const auto& read) -> or_error<void> {
    MUSTER_TRY(read);
    (into.*store)(*read);
    return {};
  };
  for (const auto& one : flag_switches)
    if (one.name == entry)
      return put(one.store, strict_flag("value", value));
  for (const auto& one : pace_switches)
    if (one.name == entry)
      return read_pace(value, *(into.*one.store)());
  // With a longer interval, instances would turn unhealthy between heartbeats.
  if (entry == "clientBeatInterval")
    return put(&record::set_beat_interval_ms,
               number_within(value, 500, 14'000));
  if (entry == "checkTimes" || entry == "healthCheckTimes")
    return put(&record::set_check_times, number_within(value, 1, 100));
  return check_fixed(entry, value);
}

/// Makes this node apply the switches that it is about to report.
awaitable<result<pb::ChecksFound>> catch_up(context& c) {
  return read_stored(scope_of(c), {}, *parts_of(c).switches);
}

} // namespace

awaitable<result<pb::ChecksFound>> read_stored(common::call_scope by,
                                               pb::ChecksRead query,
                                               naming_switches& switches) {
  const frontend::store client(by.node, by.meta, naming_partition);
  auto found = co_await client.read<model::checks_domain>(
      query, frontend::consistency::local, "the switches cannot be read");
  MUSTER_CO_TRY(found);
  switches.follow(values_of(found->switches()));
  co_return found;
}

handled_json switches_get(context& c) {
  if (!parts_of(c).switches)
    co_return switches_json({});
  const auto found = co_await catch_up(c);
  MUSTER_CO_TRY(found);
  co_return switches_json(values_of(found->switches()));
}

handled switch_update(context& c) {
  pb::ChecksChange change;
  MUSTER_CO_TRY(read_switch(c, *change.mutable_switches()));
  if (!parts_of(c).switches)
    co_return refuse(invalid("this server does not support switches"));
  const frontend::store client(c.node, c.request.meta, naming_partition);
  const auto done = co_await client.write<model::checks_domain>(change);
  MUSTER_CO_TRY(done);
  std::ignore = co_await catch_up(c);
  co_return ok_response(c);
}

handled_json push_state_v1(context& c) {
  if (truth(c.request.params().get("reset")))
    co_return refuse(
        invalid("reset is not supported: these counts are metrics, which "
                "reset only when the node restarts"));
  auto& pushes = api::tallies().service_pushes;
  const auto answered = pushes.acknowledged.read().count;
  const auto total = pushes.sent.get();
  std::string body;
  json_out(body)
      .object()
      .member("succeed", static_cast<std::uint64_t>(answered))
      .member("total", static_cast<std::uint64_t>(total))
      .member("ratio", total > 0 ? answered / total : 0)
      .member("reset", false)
      .end();
  co_return body;
}

/// All of Nacos' logs map to Muster's one log.
awaitable<response> log_update(context& c) {
  auto answer = co_await log_level_admin(c);
  if (answer.status == 200)
    answer = ok_response(c);
  co_return answer;
}

} // namespace muster::nacos::naming_admin
