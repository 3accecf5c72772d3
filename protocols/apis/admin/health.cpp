#include "protocols/apis/admin/health.hpp"

#include <atomic>
#include <cstdint>
#include <map>
#include <memory>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include <boost/asio/post.hpp>

#include "actors/api/node.hpp"
#include "actors/support/breakers/breaker.hpp"
#include "protocols/base/text/json_out.hpp"
#include "protocols/frontend/pipeline/readiness.hpp"

namespace muster::admin {

namespace {

using api::node_state;
using boost::asio::awaitable;
using common::context;
using common::json_out;

constexpr milliseconds loop_silence_max{5'000};

struct health_dependencies final : common::product_dependencies {
  common::io_pool* pool = nullptr;
  /// For each event loop, when its unanswered ping was posted, or zero.
  std::vector<std::shared_ptr<std::atomic<steady_time>>> asked_at;
  outage_check is_outage;
};

const health_dependencies& dependencies_of(const context& c) {
  return c.dependencies<health_dependencies>();
}

// Each of the following functions describes a problem, or returns "".

/// A probe posts a ping to every loop, and later probes check whether it ran.
/// No probe waits, and pings do not pile up on a hung loop.
std::string loop_trouble(const context& c) {
  const auto& deps = dependencies_of(c);
  const auto now = c.node.time().steady();
  bool hangs = false;
  for (std::size_t i = 0; i < deps.asked_at.size(); ++i) {
    steady_time since{};
    if (deps.asked_at[i]->compare_exchange_strong(since, now))
      boost::asio::post(deps.pool->io(i),
                        [cell = deps.asked_at[i]] { *cell = steady_time{}; });
    else if (now - since > loop_silence_max)
      hangs = true;
  }
  return hangs ? "an HTTP event loop is not responding" : "";
}

std::string node_trouble(const context& c) {
  return c.node.state() != node_state::impaired
             ? pipeline::readiness_of(c.node).reason
             : "";
}

std::string storage_trouble(const context& c) {
  return c.node.state() == node_state::impaired
             ? pipeline::readiness_of(c.node).reason
             : "";
}

std::string cluster_trouble(const context& c) {
  if (auto excluded = api::exclusion_reason(c.node); !excluded.empty())
    return excluded;
  std::vector<partition_id> all;
  for (std::uint64_t n = 0; n <= c.node.facts().partitions; ++n)
    all.push_back(partition_id{n});
  const pipeline::readiness_needs needs{
      .leaders = all, .election_time = pipeline::default_election_time};
  return !pipeline::leaders_of(c.node, needs).is_ready()
             ? "a partition has no leader; check that a majority of the "
               "members is running and connected"
             : "";
}

struct component {
  std::string_view name;
  std::string (*trouble)(const context&);
};
constexpr component components[] = {{"node", &node_trouble},
                                    {"storage", &storage_trouble},
                                    {"cluster", &cluster_trouble},
                                    {"loops", &loop_trouble}};

std::string first_trouble(const context& c) {
  for (const auto& each : components)
    if (auto found = each.trouble(c); !found.empty())
      return found;
  return {};
}

/// Leaves the object open.
json_out& begin_status(json_out& out, std::string_view trouble) {
  out.object().member("status", trouble.empty() ? "UP" : "DOWN");
  return trouble.empty() ? out : out.member("message", trouble);
}

/// The worst state for each kind of system; targets are left to the metrics,
/// because this route is public. No state affects readiness.
void write_breakers(json_out& out) {
  std::map<std::string, breaker_state> worst;
  for (const auto& each : breakers::list())
    if (auto& state = worst[each.system];
        state != breaker_state::open && each.state != breaker_state::closed)
      state = each.state;
  if (worst.empty())
    return;
  out.key("breakers").object();
  for (const auto& [system, state] : worst)
    out.member(system, breakers::name_of(state));
  out.end();
}

void write_components(json_out& out, const context& c) {
  out.key("components").object();
  for (const auto& each : components)
    begin_status(out.key(each.name), each.trouble(c)).end();
  out.end();
  write_breakers(out);
}

void write_as_batata(json_out& out, const context& c) {
  const auto members = c.node.members();
  begin_status(out.key("database"), storage_trouble(c)).end();
  begin_status(out.key("cluster"), cluster_trouble(c))
      .member("memberCount", members->all.size())
      .member("isLeader",
              c.node.facts().standalone
                  || c.node.group(partition_id{0}).leader == members->self)
      .end();
}

http::response verdict(const context& c, std::string_view trouble,
                       void (*details)(json_out&, const context&) = nullptr) {
  std::string body;
  json_out out(body);
  begin_status(out, trouble);
  if (details != nullptr)
    details(out, c);
  out.end();
  return http::reply(trouble.empty() ? 200 : 503, "application/json",
                     std::move(body));
}

awaitable<http::response> live(context& c) {
  co_return verdict(c, loop_trouble(c));
}

awaitable<http::response> ready(context& c) {
  auto trouble = first_trouble(c);
  const bool lacks_only_a_leader = !trouble.empty()
                                   && pipeline::is_ready_for_reads(c.node)
                                   && loop_trouble(c).empty();
  if (lacks_only_a_leader && c.request.params().get("stale") == "true") {
    const auto& is_outage = dependencies_of(c).is_outage;
    const auto others = c.node.members()->all.size() - 1;
    bool is_needed = true;
    if (is_outage)
      is_needed = co_await is_outage(others);
    if (is_needed)
      trouble.clear();
  }
  co_return verdict(c, trouble);
}

awaitable<http::response> by_component(context& c) {
  co_return verdict(c, first_trouble(c), &write_components);
}

awaitable<http::response> as_batata(context& c) {
  co_return verdict(c, first_trouble(c), &write_as_batata);
}

constexpr common::route probe(std::string_view path, common::handler call) {
  return {.verb = http::method::get,
          .pattern = path,
          .needs = common::always_public,
          .call = call,
          .traits = common::route_trait::probe};
}

constexpr common::route own_rows[] = {probe("/health", &by_component),
                                      probe("/health/live", &live),
                                      probe("/health/ready", &ready)};
constexpr common::route foreign_rows[] = {
    probe("/actuator/health", &ready), probe("/v3/console/health", &as_batata),
    probe("/v3/console/health/detailed", &as_batata)};

} // namespace

void add_health(std::vector<common::product>& to, common::io_pool* pool,
                std::string console_path, outage_check is_outage) {
  auto deps = std::make_shared<health_dependencies>();
  while (pool != nullptr && deps->asked_at.size() < pool->size())
    deps->asked_at.push_back(std::make_shared<std::atomic<steady_time>>());
  deps->pool = pool;
  deps->is_outage = std::move(is_outage);
  to.push_back({.name = "muster",
                .context_path = {},
                .routes = own_rows,
                .parts = deps});
  to.push_back({.name = "muster",
                .context_path = std::move(console_path),
                .routes = foreign_rows,
                .parts = deps});
}

} // namespace muster::admin
