#include "protocols/frontend/pipeline/traffic_control.hpp"

#include <algorithm>
#include <chrono>
#include <limits>
#include <utility>

#include <prometheus/metric_family.h>
#include <spdlog/spdlog.h>

#include "actors/core/base/network.hpp"

namespace muster::common {

namespace {

using prometheus::MetricFamily;
using prometheus::MetricType;

constexpr std::size_t any_number = std::numeric_limits<std::size_t>::max();
constexpr milliseconds second{1000};
constexpr std::string_view no_point = "none";
constexpr std::string_view connection = "Connection";

std::string text_of(std::string_view whose, std::uint32_t limit) {
  return "tps" + std::string(whose) + " over limit :" + std::to_string(limit);
}

/// Omits zero values, because most series are always zero.
void add(MetricFamily& to, std::string_view point, const char* of,
         std::uint64_t value) {
  if (value == 0)
    return;
  auto& one = to.metric.emplace_back();
  one.label = {{"point", std::string(point)}, {"kind", of}};
  one.counter.value = static_cast<double>(value);
}

} // namespace

struct traffic_control::counted_point {
  std::atomic<bool> has_rule{false}; ///< spares most requests the lookup
  std::array<std::atomic<std::uint64_t>, kinds> refused{};
  std::atomic<std::uint64_t> only_counted{0};
};

struct traffic_control::active_rule {
  point_rule rule;
  token_bucket bucket = {};
};

traffic_control::place::~place() {
  if (home_)
    home_->leave(key_);
}

traffic_control::delay_slot::delay_slot(traffic_control& home,
                                        std::string_view address)
    : home_(home), key_(network_of(address)) {
  if (!home_.delayed_by_address_.take(key_))
    return;
  is_taken_ = home_.delayed_.take();
  if (!is_taken_)
    home_.delayed_by_address_.give(key_);
}

traffic_control::delay_slot::~delay_slot() {
  if (!is_taken_)
    return;
  home_.delayed_by_address_.give(key_);
  home_.delayed_.give();
}

traffic_control::traffic_control(const traffic_limits& limits,
                                 std::span<const std::string_view> points,
                                 const clock& time)
    : limits_(limits), time_(time), delayed_(limits.delayed_max),
      // One address must not use up the slots of all others.
      delayed_by_address_(limits.delayed_max - limits.delayed_max / 4),
      rules_(no_eviction),
      on_(limits.address_requests != 0 || limits.user_requests != 0),
      connections_(limits.address_connections), clients_max_(any_number) {
  points_.emplace(std::string{}, std::make_unique<counted_point>());
  for (const auto name : points)
    points_.try_emplace(std::string(name), std::make_unique<counted_point>());
}

traffic_control::~traffic_control() = default;

void traffic_control::apply(traffic_rules rules) {
  for (const auto& [name, point] : points_) {
    const auto rule = rules.points.find(name);
    set_rule(*point, rule == rules.points.end() ? nullptr : &rule->second);
  }
  auto networks = std::make_shared<network_set>();
  for (const auto& address : rules.watched)
    networks->insert(network_of(address));
  watched_.store(std::move(networks));
  clients_max_ = rules.clients_max.value_or(any_number);
  on_ = limits_.address_requests != 0 || limits_.user_requests != 0
        || !rules.points.empty();
}

void traffic_control::set_rule(counted_point& point, const point_rule* rule) {
  rules_.update(&point, [&](std::optional<active_rule>& active) {
    if (rule == nullptr)
      active.reset();
    else if (!active || active->rule != *rule)
      active = active_rule{.rule = *rule};
    point.has_rule = active.has_value();
  });
}

std::optional<overload> traffic_control::take_by_rule(counted_point& point) {
  if (!point.has_rule.load(std::memory_order_relaxed))
    return std::nullopt;
  const auto now = time_.steady();
  point_rule rule;
  const auto wait =
      rules_.update(&point, [&](std::optional<active_rule>& active) {
        if (!active)
          return milliseconds{0};
        rule = active->rule;
        return active->bucket.take(rule.limit, now);
      });
  if (wait == milliseconds{0})
    return std::nullopt;
  if (rule.only_counts) {
    ++point.only_counted;
    return std::nullopt;
  }
  ++point.refused[static_cast<std::size_t>(kind::point)];
  return overload{text_of("", rule.limit.count), wait};
}

bool traffic_control::has_point(std::string_view name) const {
  return !name.empty() && points_.contains(name);
}

traffic_control::counted_point&
traffic_control::find(std::string_view point) const {
  const auto at = points_.find(point);
  return *(at == points_.end() ? points_.find(std::string_view{}) : at)->second;
}

std::optional<overload> traffic_control::take(kind of, std::string_view point,
                                              std::string_view key,
                                              std::uint32_t per_second) {
  const auto wait = by_key_.take(static_cast<rule_number>(of), key,
                                 {per_second, second}, time_.steady());
  if (wait == milliseconds{0})
    return std::nullopt;
  ++find(point).refused[static_cast<std::size_t>(of)];
  return overload{
      text_of(of == kind::user ? " of this user" : " of this address",
              per_second),
      wait};
}

std::optional<overload> traffic_control::arrive(std::string_view point,
                                                const permission& needs,
                                                std::string_view address) {
  if (limits_.address_requests == 0 || !needs.is_rate_limited())
    return std::nullopt;
  return take(kind::address, point, network_of(address),
              limits_.address_requests);
}

std::optional<overload> traffic_control::go_on(std::string_view point,
                                               const permission& needs,
                                               const access::caller& caller) {
  if (limits_.user_requests != 0 && needs.is_rate_limited() && caller.who
      && !caller.who->name.empty())
    if (auto over =
            take(kind::user, point, caller.who->name, limits_.user_requests))
      return over;
  return take_by_rule(find(point));
}

void traffic_control::count_overload(std::string_view point,
                                     std::string_view address) {
  ++find(point).refused[static_cast<std::size_t>(kind::overload)];
  count_late(address);
}

void traffic_control::count_late(std::string_view address) {
  const auto now = time_.steady();
  if (overloaded_at_.exchange(now, std::memory_order_relaxed)
      < now - std::chrono::minutes{1})
    spdlog::warn("this node is overloaded, and has begun to refuse requests or "
                 "to serve them late, the first of them from {}",
                 address);
  affected_callers_.update(now.time_since_epoch() / std::chrono::minutes{1},
                           [address](std::optional<busiest_callers>& callers) {
                             if (!callers)
                               callers.emplace();
                             callers->count(address);
                           });
}

std::vector<busiest_callers::caller> traffic_control::most_affected() const {
  const auto callers_in = [this](std::int64_t minute) {
    return affected_callers_.read(minute, [](const busiest_callers* callers) {
      return callers != nullptr ? *callers : busiest_callers{};
    });
  };
  const auto minute =
      time_.steady().time_since_epoch() / std::chrono::minutes{1};
  const auto current = callers_in(minute);
  return current.has_evidence() ? current.list()
                                : callers_in(minute - 1).list();
}

bool traffic_control::was_overloaded(milliseconds within) const {
  return overloaded_at_.load(std::memory_order_relaxed)
         > time_.steady() - within;
}

// -- long-lived clients ------------------------------------------------------

result<traffic_control::place> traffic_control::enter(std::string key) {
  if (clients_.fetch_add(1) >= clients_max_.load()) {
    --clients_;
    if (!key.empty())
      connections_.give(key);
    ++connections_over_[0];
    return fail(errc::resource_exhausted,
                "connections over limit :"
                    + std::to_string(clients_max_.load()));
  }
  return place(shared_from_this(), std::move(key));
}

result<traffic_control::place>
traffic_control::connect(std::string_view address) {
  if (limits_.address_connections == 0)
    return enter({});
  auto key = network_of(address);
  if (!connections_.take(key)) {
    if (!lets_exceed(address)) {
      ++connections_over_[1];
      return fail(errc::resource_exhausted,
                  "connections of this address over limit :"
                      + std::to_string(limits_.address_connections));
    }
    connections_.take_beyond(key);
  }
  return enter(std::move(key));
}

result<traffic_control::place> traffic_control::hold() {
  return enter({});
}

void traffic_control::leave(const std::string& key) {
  --clients_;
  if (!key.empty())
    connections_.give(key);
}

bool traffic_control::lets_exceed(std::string_view address) {
  const auto watched = watched_.load();
  if (!watched || !watched->contains(network_of(address)))
    return false;
  ++connections_over_[2];
  return true;
}

// -- metrics -----------------------------------------------------------------

std::vector<MetricFamily> traffic_control::Collect() const {
  MetricFamily refused{
      "muster_limits_refused_total",
      "Requests and connections rejected by a limit, by limit point and scope",
      MetricType::Counter,
      {}};
  MetricFamily counted{
      "muster_limits_monitored_total",
      "Requests and connections that exceeded a monitor-only limit",
      MetricType::Counter,
      {}};
  constexpr std::array<const char*, kinds> names{"point", "address", "user",
                                                 "overload"};
  for (const auto& [name, point] : points_) {
    const auto shown = name.empty() ? no_point : std::string_view(name);
    for (std::size_t i = 0; i < kinds; ++i)
      add(refused, shown, names[i], point->refused[i]);
    add(counted, shown, "point", point->only_counted);
  }
  add(refused, connection, "point", connections_over_[0]);
  add(refused, connection, "address", connections_over_[1]);
  add(counted, connection, "address", connections_over_[2]);
  std::vector<MetricFamily> out;
  for (auto* family : {&refused, &counted})
    if (!family->metric.empty())
      out.push_back(std::move(*family));
  return out;
}

} // namespace muster::common
