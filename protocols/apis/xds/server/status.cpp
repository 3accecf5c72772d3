#include "protocols/apis/xds/server/status.hpp"

#include <algorithm>
#include <iterator>
#include <string>
#include <tuple>
#include <utility>
#include <vector>

#include "actors/core/base/utf8.hpp"
#include "protocols/apis/xds/server/rule_routes.hpp"
#include "protocols/apis/xds/server/session.hpp"
#include "protocols/base/async/ask.hpp"
#include "protocols/base/async/io_pool.hpp"
#include "protocols/base/async/wait_for.hpp"
#include "protocols/base/metrics/metric_list.hpp"
#include "protocols/base/text/json_out.hpp"
#include "protocols/frontend/routing/json_handler.hpp"
#include "protocols/frontend/store/questions.hpp"

namespace muster::xds {

namespace {
namespace status_api {

using boost::asio::awaitable;
using common::json_out;

constexpr std::size_t clients_max = 200; // of each node
constexpr std::size_t problems_max = 500;

struct client_row {
  bool is_accepting;
  std::string id;
  std::string json;
  auto operator<=>(const client_row&) const = default;
};

struct client_list {
  std::size_t matches = 0;
  std::vector<client_row> rows;
};

/// Clients that reject their configuration come first.
client_list clients_of(const event_loop& loop, std::string_view id_part) {
  std::vector<std::tuple<bool, std::string_view, const session*>> found;
  for (const auto* one : loop.sessions)
    if (one->client().id.contains(id_part))
      found.emplace_back(!one->is_rejecting(), one->client().id, one);
  std::ranges::sort(found);
  client_list out{found.size(), {}};
  found.resize(std::min(found.size(), clients_max));
  for (const auto& [is_accepting, id, one] : found) {
    std::string json;
    json_out to(json);
    one->write_status(to);
    out.rows.push_back({is_accepting, std::string(id), std::move(json)});
  }
  return out;
}

/// A standalone node that listens on every address advertises none, so it is
/// named as the caller has reached it.
std::string address_of(const api::node& node, std::string_view host_header) {
  const auto& facts = node.facts();
  const auto& ip = facts.advertised_ip;
  if ((ip == "0.0.0.0" || ip == "::") && !host_header.empty())
    return to_utf8(host_header.substr(0, 256));
  return cluster::address_text(ip, facts.http_port);
}

awaitable<std::string> describe_node(std::string address, const hub& streams,
                                     std::string id_part) {
  client_list all;
  for (std::size_t i = 0; i < streams.loop_count(); ++i) {
    const auto start = [&](auto done) {
      streams.on_loop(i, [id_part, done](const event_loop& loop) {
        done(clients_of(loop, id_part));
      });
    };
    auto part = co_await common::wait_for<client_list>(start);
    all.matches += part->matches;
    std::ranges::move(part->rows, std::back_inserter(all.rows));
  }
  std::ranges::sort(all.rows);
  all.rows.resize(std::min(all.rows.size(), clients_max));
  std::string json;
  json_out to(json);
  to.object()
      .member("address", address)
      .member("clientCount", all.matches)
      .key("clients")
      .array();
  for (const auto& row : all.rows)
    to.raw(row.json);
  to.end().end();
  co_return json;
}

void write_problems(const registry_snapshot& of, json_out& to) {
  std::size_t count = 0;
  const auto add = [&](std::string_view source, std::string_view message) {
    if (++count <= problems_max)
      to.object().member("source", source).member("message", message).end();
  };
  to.key("problems").array();
  for (const auto& [space, rules] : of.rules)
    for (const auto& one : rules->problems())
      add(one.source, one.message);
  for (const auto& [service, messages] : of.service_problems)
    for (const auto& message : messages)
      add("service " + service, message);
  to.end().member("problemCount", std::exchange(count, 0)).key("notes").array();
  for (const auto& [space, rules] : of.rules)
    for (const auto& one : rules->notes())
      add(one.source, one.message);
  for (const auto& [service, messages] : of.service_notes)
    for (const auto& message : messages)
      add("service " + service, message);
  to.end().member("noteCount", count);
}

awaitable<http::response> show(common::context& c) {
  const auto& shared = c.dependencies<api_context>();
  const std::string id_part(c.request.params().get("id").substr(0, 256));
  const auto snapshot = shared.streams->latest();
  std::string json;
  json_out to(json);
  to.object()
      .member("ready", snapshot != nullptr)
      .member("services", snapshot ? snapshot->services.size() : 0);
  write_problems(snapshot ? *snapshot : registry_snapshot{}, to);
  const auto name = address_of(c.node, c.request.header("Host"));
  const auto own = co_await describe_node(name, *shared.streams, id_part);
  api::front_end_answers others;
  if (!c.node.facts().standalone) {
    auto asked = co_await common::ask_members(
        c.node, c.request.meta, common::question_about(status_topic, id_part));
    if (!asked)
      co_return common::plain_refusal({.kind = common::refusal_kind::busy,
                                       .detail = asked.error().message,
                                       .allow = {}},
                                      c.request);
    others = std::move(*asked);
  }
  to.key("nodes").array().raw(own);
  for (const auto& one : others.answers)
    to.raw(one);
  to.end().key("silentNodes").values(others.silent).end();
  co_return frontend::json_response(std::move(json));
}

awaitable<void> answer(api::node& node, std::shared_ptr<const hub> streams,
                       std::string id_part,
                       std::function<void(result<std::string>)> respond) {
  const auto address = address_of(node, {});
  respond(co_await describe_node(address, *streams, std::move(id_part)));
}

/// The handlers check the permissions for the config or the services.
constexpr common::permission may_inspect{common::scope::open,
                                         common::action::read,
                                         common::resource::identity, "xds"};

/// The status is for administrators, because it names services of all
/// namespaces.
constexpr common::route rows[] = {
    {http::method::get,
     "/v1/xds/status",
     {common::scope::accounts, common::action::read, common::resource::fixed,
      "console/xds"},
     common::compat_switch::none,
     &show},
    {http::method::post, "/v1/xds/check", may_inspect,
     common::compat_switch::none, &check_rule, check_body_bytes_max},
    {http::method::post, "/v1/xds/explain", may_inspect,
     common::compat_switch::none, &explain_request}};

void collect_metrics(const hub& streams, common::metric_list& out) {
  const auto number = [](std::uint64_t value) {
    return static_cast<double>(value);
  };
  out.gauge("muster_xds_streams", "Open xDS streams", number(streams.streams));
  for (std::size_t i = 0; i < resource_type_count; ++i) {
    const std::string type(short_name_of(static_cast<resource_type>(i)));
    out.counter("muster_xds_responses_total", "xDS responses sent",
                number(streams.responses[i]), {{"type", type}});
    out.counter("muster_xds_nack_total", "xDS responses that a client rejected",
                number(streams.nacks[i]), {{"type", type}});
  }
  for (const auto& [reason, count] :
       {std::pair{"limit", &streams.streams_over_limit},
        {"ack_timeout", &streams.ack_timeouts},
        {"no_majority", &streams.streams_without_majority}})
    out.counter("muster_xds_streams_dropped_total",
                "xDS streams ended by xds.streams-max, "
                "xds.ack-timeout-seconds or a lost majority",
                number(*count), {{"reason", reason}});
  const auto snapshot = streams.latest();
  const auto& shown = snapshot ? *snapshot : registry_snapshot{};
  out.gauge("muster_xds_services", "Services that xDS serves",
            number(shown.services.size()));
  out.gauge("muster_xds_records",
            "Stored ages of namesakes, and stored last valid rules",
            number(shown.record_count));
  for (const auto& [source, count] :
       {std::pair{"rule", shown.rule_problem_count},
        {"service", shown.service_problems.size()}})
    out.gauge("muster_xds_problems",
              "Problems in routing rules, and services with ignored values",
              number(count), {{"source", source}});
}

} // namespace status_api
} // namespace

common::product status_product(std::shared_ptr<const api_context> shared) {
  return {.name = "xds",
          .context_path = "/muster",
          .routes = status_api::rows,
          .parts = std::move(shared)};
}

api::question_handler status_handler(api::node& node, common::io_pool& pool,
                                     std::shared_ptr<const hub> streams) {
  return [&node, &pool, streams = std::move(streams)](
             std::string id_part,
             std::function<void(result<std::string>)> respond) {
    pool.spawn([&node, streams, id_part = std::move(id_part),
                respond = std::move(respond)] {
      return status_api::answer(node, streams, id_part, respond);
    });
  };
}

std::shared_ptr<prometheus::Collectable>
make_metrics(std::shared_ptr<const hub> streams) {
  return common::make_collector(
      [source = std::move(streams)](common::metric_list& out) {
        status_api::collect_metrics(*source, out);
      });
}

} // namespace muster::xds
