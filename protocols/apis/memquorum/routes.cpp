#include "protocols/apis/memquorum/routes.hpp"

#include <algorithm>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include <boost/asio/ip/address.hpp>

#include "actors/core/base/ascii.hpp"
#include "actors/core/base/base64.hpp"
#include "actors/core/base/utf8.hpp"
#include "protocols/apis/memquorum/context.hpp"
#include "protocols/apis/memquorum/engines.hpp"
#include "protocols/apis/memquorum/topics.hpp"
#include "protocols/apis/memquorum/values.hpp"
#include "protocols/base/fields/field_reader.hpp"
#include "protocols/base/http/error_status.hpp"
#include "protocols/base/http/origin.hpp"
#include "protocols/base/text/json.hpp"
#include "protocols/base/text/json_out.hpp"
#include "protocols/base/text/words.hpp"

namespace muster::memquorum {

namespace {
namespace rest_api {

using common::context;
using common::json_kind;
using common::json_out;
using http::method;
using http::response;

/// The limit allows for a value that is written with escapes.
constexpr std::size_t set_bytes_max = std::size_t{16} << 20;

const api_context& api_context_of(const context& c) {
  return c.dependencies<api_context>();
}

common::call_scope scope_of(const context& c) {
  return {c.node, c.request.meta};
}

// -- responses ---------------------------------------------------------------

template <class Fill>
response object(const Fill& fill, unsigned status = 200) {
  std::string body;
  json_out out(body);
  fill(out.object());
  out.end();
  return http::reply(status, "application/json", std::move(body));
}

response refuse(const error& why) {
  const auto status =
      why.code == errc::unknown ? 504 : common::http_status_of(why.code);
  const auto text = status >= 500 ? "ERROR: " + why.message : why.message;
  return object([&](json_out& out) { out.member("error", text); }, status);
}

response turn_away(const common::refusal& why, const http::request& /*asked*/) {
  return object([&](json_out& out) { out.member("error", why.detail); },
                common::status_of(why.kind));
}

response succeed(std::string_view message) {
  return object([message](json_out& out) {
    out.member("success", true).member("message", message);
  });
}

// -- request parsing ---------------------------------------------------------

result<void> check_site(const http::request& asked) {
  if (!common::is_from_other_site(asked))
    return {};
  return fail(errc::permission_denied, "cross-site requests are not allowed");
}

/// An empty body is treated as an empty object.
result<common::json_document> body_of(const http::request& asked) {
  if (!is_utf8(asked.body))
    return fail(errc::invalid_argument, "the body is not UTF-8");
  auto body = common::parse_json(common::blank(asked.body) ? "{}" : asked.body);
  if (!body)
    return fail(errc::invalid_argument,
                "the body is not JSON: " + body.error().message);
  if (!(*body)->is(json_kind::object))
    return fail(errc::invalid_argument, "the body is not a JSON object");
  return body;
}

/// A number is used exactly as it is written.
constexpr frontend::field_dialect body_dialect{.flags_are_text = false};

/// The operands in either style. The views point into the request and `body`.
struct operands {
  common::json_document body;
  std::string_view user;
  std::string_view key;
  std::string_view pattern;
};

result<operands> operands_of(const http::request& asked) {
  operands out;
  out.user = asked.path_value("userId");
  out.key = asked.path_value("key");
  if (asked.verb != method::post) {
    if (!out.key.empty())
      return out;
    out.pattern = asked.params().get("pattern");
    return out;
  }
  MUSTER_TRY(check_site(asked));
  auto body = body_of(asked);
  MUSTER_TRY(body);
  out.body = std::move(*body);
  if (!out.user.empty())
    return out;
  std::optional<error> wrong;
  frontend::field_reader in(*out.body, body_dialect, &wrong);
  out.user = in.text_or("userId");
  out.key = in.text_or("key", out.key);
  out.pattern = in.text_or("pattern");
  if (wrong)
    return std::unexpected(std::move(*wrong));
  return out;
}

std::vector<std::string> name_resources(const common::route& row,
                                        const http::request& asked) {
  if (row.needs.of != permissions::read.of)
    return {};
  if (const auto user = asked.path_value("userId"); !user.empty())
    return {user_resource(user)};
  const auto sent = operands_of(asked);
  return {user_resource(sent ? sent->user : std::string_view{})};
}

// -- values -------------------------------------------------------------------

result<std::string_view> value_of(const result<operands>& sent) {
  MUSTER_TRY(sent);
  const auto& value = (*sent->body)["value"];
  if (value.is(json_kind::null))
    return fail(errc::invalid_argument, "Value is required");
  if (!value.is(json_kind::text))
    return fail(errc::invalid_argument, "Value must be a string");
  return value.text();
}

awaitable<response> set(context& c) {
  const auto sent = operands_of(c.request);
  const auto value = value_of(sent);
  if (!value)
    co_return refuse(value.error());
  c.request.change_details.add("key", sent->key);
  const auto done =
      co_await write_value(scope_of(c), sent->user, sent->key, *value);
  co_return done ? succeed(value_was_set) : refuse(done.error());
}

awaitable<response> get(context& c) {
  const auto sent = operands_of(c.request);
  if (!sent)
    co_return refuse(sent.error());
  const bool is_base64 =
      ascii::lower(c.request.params().get("encoding")) == "base64";
  auto value = co_await read_value(scope_of(c), sent->user, sent->key,
                                   api_context_of(c).tables);
  if (!value)
    co_return refuse(value.error());
  if (*value && is_base64)
    *value = encode(base64::plain, **value);
  else if (*value && !is_utf8(**value))
    co_return refuse({errc::failed_precondition, std::string(value_is_binary)});
  co_return object([&value](json_out& out) {
    if (*value)
      out.member("value", std::string_view{**value});
    out.member("found", value->has_value());
  });
}

awaitable<response> erase(context& c) {
  const auto sent = operands_of(c.request);
  if (!sent)
    co_return refuse(sent.error());
  c.request.change_details.add("key", sent->key);
  const auto existed =
      co_await write_value(scope_of(c), sent->user, sent->key, std::nullopt);
  if (!existed)
    co_return refuse(existed.error());
  co_return object([&](json_out& out) { out.member("success", *existed); });
}

awaitable<response> list(context& c) {
  const auto sent = operands_of(c.request);
  if (!sent)
    co_return refuse(sent.error());
  const auto keys = co_await list_keys(scope_of(c), sent->user, sent->pattern);
  if (!keys)
    co_return refuse(keys.error());
  co_return object([&keys](json_out& out) { out.key("keys").values(*keys); });
}

// -- the cluster --------------------------------------------------------------

awaitable<response> health(context& c) {
  const auto trouble = unavailability_reason(c.node);
  const auto fill = [&](json_out& out) {
    out.member("status", trouble ? "unhealthy" : "healthy")
        .member("service", "MemQuorum API Gateway")
        .member("timestamp", to_unix_ms(c.node.time().wall()));
    if (trouble)
      out.member("error", *trouble);
  };
  co_return object(fill, trouble ? 503 : 200);
}

response actuator_verdict(bool is_up, const char* otherwise) {
  return object(
      [&](json_out& out) { out.member("status", is_up ? "UP" : otherwise); },
      is_up ? 200 : 503);
}

/// Liveness decides on a restart, which would not restore a lost majority.
awaitable<response> liveness(context& c) {
  co_return actuator_verdict(c.node.state() != api::node_state::impaired,
                             "DOWN");
}

awaitable<response> readiness(context& c) {
  co_return actuator_verdict(!unavailability_reason(c.node), "OUT_OF_SERVICE");
}

awaitable<response> cluster_status(context& c) {
  const auto members = c.node.members();
  const auto others =
      std::ranges::count_if(members->all, [&members](const api::member& each) {
        return each.id != members->self && each.state == api::member_state::up;
      });
  co_return object([&](json_out& out) {
    out.member("totalNodes", others + 1)
        .member("activeConnections", others)
        .member("totalShards", shard_count(c.node))
        .member("timestamp", to_unix_ms(c.node.time().wall()));
  });
}

void write_leader(json_out& out, std::string_view name) {
  if (name.empty())
    out.member("leaderId", nullptr);
  else
    out.member("leaderId", name);
}

void write_shards(json_out& out, const std::vector<engine>& all,
                  const std::vector<node_id>& leaders) {
  out.key("shards").array();
  for (std::uint32_t shard = 0; shard < leaders.size(); ++shard) {
    out.object().member("shard", shard);
    write_leader(out, name_of(all, leaders[shard]));
    out.key("replicas").array();
    for (const auto& each : all)
      if (std::ranges::binary_search(each.shards, shard))
        out.value(each.name);
    out.end().end();
  }
  out.end().key("nodes").array();
  for (const auto& each : all)
    out.object()
        .member("nodeId", each.name)
        .member("address", each.address)
        .member("role", each.role)
        .member("healthy", each.is_healthy)
        .end();
  out.end();
}

awaitable<response> shards(context& c) {
  std::vector<node_id> leaders(shard_count(c.node));
  for (std::uint32_t shard = 0; shard < leaders.size(); ++shard)
    leaders[shard] = co_await find_leader(scope_of(c), shard);
  co_return object([&](json_out& out) {
    out.member("totalShards", leaders.size());
    write_shards(out, engines_of(c.node), leaders);
  });
}

// -- administration -----------------------------------------------------------

/// Rejects all web pages, because DNS rebinding can make any page same-origin.
result<common::json_document> order_of(const http::request& asked) {
  if (asked.has_header("Origin"))
    return fail(
        errc::permission_denied,
        "requests from web pages (with an Origin header) are not allowed");
  return body_of(asked);
}

/// A request that comes through a proxy on this machine is not local.
bool is_from_here(const http::request& asked) {
  namespace ip = boost::asio::ip;
  boost::system::error_code bad;
  auto from = ip::make_address(std::string(asked.peer_ip), bad);
  if (from.is_v6() && from.to_v6().is_v4_mapped())
    from = ip::make_address_v4(ip::v4_mapped, from.to_v6());
  return !bad && from.is_loopback() && !asked.has_header("Forwarded")
         && !asked.has_header("X-Forwarded-For")
         && !asked.has_header("X-Real-IP");
}

awaitable<response> shut_down(context& c) {
  if (const auto order = order_of(c.request); !order)
    co_return refuse(order.error());
  if (c.request.caller.who == access::anybody() && !is_from_here(c.request))
    co_return refuse({errc::permission_denied,
                      "shutdown requires an administrator's token "
                      "or a request from the node's own host"});
  api_context_of(c).process.end();
  co_return succeed("Shutting down");
}

awaitable<response> transfer_leadership(context& c) {
  const auto order = order_of(c.request);
  if (!order)
    co_return refuse(order.error());
  std::optional<error> wrong;
  frontend::field_reader in(**order, body_dialect, &wrong);
  std::string name(in.text_or("nodeId"));
  if (wrong)
    co_return refuse(*wrong);
  const auto leader = co_await move_leadership(scope_of(c), std::move(name));
  if (!leader)
    co_return refuse(to_write_error(leader.error()));
  co_return object([&](json_out& out) {
    const auto all = engines_of(c.node);
    write_leader(out.member("success", true), name_of(all, *leader));
  });
}

awaitable<response> show_topics(context& c) {
  const auto topics = co_await list_topics(scope_of(c));
  if (!topics)
    co_return refuse(topics.error());
  co_return object([&topics](json_out& out) {
    out.key("topics").array();
    for (const auto& [name, topic] : *topics) {
      out.object().member("topic", name).key("partitions").values(topic.shards);
      out.member("entries", topic.entries)
          .member("bytes", topic.bytes)
          .member("groups", topic.groups)
          .end();
    }
    out.end();
  });
}

awaitable<response> erase_topic(context& c) {
  if (const auto order = order_of(c.request); !order)
    co_return refuse(order.error());
  std::string name(c.request.path_value("topic"));
  c.request.change_details.add("topic", name);
  const auto existed = co_await delete_topic(scope_of(c), std::move(name));
  if (!existed)
    co_return refuse(to_write_error(existed.error()));
  co_return object([&](json_out& out) { out.member("success", *existed); });
}

awaitable<response> erase_kafka_offsets(context& c) {
  if (const auto order = order_of(c.request); !order)
    co_return refuse(order.error());
  std::string name(c.request.path_value("topic"));
  c.request.change_details.add("topic", name);
  if (name == c.dependencies<api_context>().kafka_topic)
    co_return refuse({errc::failed_precondition,
                      "the Kafka input reads this topic, and would apply all "
                      "its records again; first change memquorum.kafka.topic "
                      "or disable the input on all members"});
  const auto existed =
      co_await delete_kafka_offsets(scope_of(c), std::move(name));
  if (!existed)
    co_return refuse(to_write_error(existed.error()));
  co_return object([&](json_out& out) { out.member("success", *existed); });
}

result<void> check_logger(const http::request& asked) {
  const auto name = asked.path_value("name");
  if (common::same_letters(name, "root") || name == "muster"
      || name.starts_with("com.github.sydowma"))
    return {};
  return fail(errc::not_found, "unknown logger; the only logger is ROOT");
}

awaitable<response> show_logger(context& c) {
  if (const auto fine = check_logger(c.request); !fine)
    co_return refuse(fine.error());
  const auto level = ascii::upper(api_context_of(c).process.log_level());
  co_return object([&level](json_out& out) {
    out.member("configuredLevel", level).member("effectiveLevel", level);
  });
}

result<void> set_log_level(const context& c) {
  MUSTER_TRY(check_logger(c.request));
  const auto order = order_of(c.request);
  MUSTER_TRY(order);
  std::optional<error> wrong;
  frontend::field_reader in(**order, body_dialect, &wrong);
  const auto wanted =
      in.text_or("configuredLevel", api_context_of(c).first_log_level);
  if (wrong)
    return std::unexpected(std::move(*wrong));
  return c.node.set_log_level(ascii::lower(wanted));
}

awaitable<response> change_logger(context& c) {
  c.request.change_details.add("logger", c.request.path_value("name"));
  const auto done = set_log_level(c);
  co_return done ? http::reply(204, {}, {}) : refuse(done.error());
}

awaitable<response> scrape(context& c) {
  co_return http::reply(200, "text/plain;version=0.0.4;charset=utf-8",
                        api_context_of(c).process.scrape());
}

constexpr common::route row(method verb, std::string_view path,
                            const common::permission& needs,
                            common::handler call, std::size_t bytes_max = 0) {
  return {verb, path, needs, common::compat_switch::none, call, bytes_max};
}

constexpr std::string_view one_key = "/api/v1/memory/users/{userId}/keys/{key}";
constexpr std::string_view logger = "/actuator/loggers/{name}";

using common::route_trait::io_thread;
using common::route_trait::probe;

constexpr common::route rows[] = {
    row(method::post, one_key, permissions::write, &set, set_bytes_max)
        .with(io_thread),
    row(method::get, one_key, permissions::read, &get).with(io_thread),
    row(method::del, one_key, permissions::write, &erase).with(io_thread),
    row(method::get, "/api/v1/memory/users/{userId}/keys", permissions::read,
        &list)
        .with(io_thread),
    row(method::post, "/api/v1/memory/set", permissions::write, &set,
        set_bytes_max)
        .with(io_thread),
    row(method::post, "/api/v1/memory/get", permissions::read, &get)
        .with(io_thread),
    row(method::post, "/api/v1/memory/delete", permissions::write, &erase)
        .with(io_thread),
    row(method::post, "/api/v1/memory/list", permissions::read, &list)
        .with(io_thread),
    row(method::get, "/api/v1/memory/health", permissions::anybody, &health)
        .with(probe),
    row(method::get, "/api/v1/memory/shards", permissions::see_cluster, &shards)
        .with(io_thread),
    row(method::get, "/api/v1/memory/cluster/status", permissions::see_cluster,
        &cluster_status)
        .with(io_thread),
    row(method::post, "/api/v1/admin/shutdown", permissions::administer,
        &shut_down),
    row(method::post, "/api/v1/admin/transfer-leadership",
        permissions::administer, &transfer_leadership),
    row(method::get, "/api/v1/admin/topics", permissions::inspect,
        &show_topics),
    row(method::del, "/api/v1/admin/topics/{topic}", permissions::administer,
        &erase_topic),
    row(method::del, "/api/v1/admin/kafka/offsets/{topic}",
        permissions::administer, &erase_kafka_offsets),
    row(method::get, "/actuator/health", permissions::anybody, &liveness)
        .with(probe),
    row(method::get, "/actuator/health/liveness", permissions::anybody,
        &liveness)
        .with(probe),
    row(method::get, "/actuator/health/readiness", permissions::anybody,
        &readiness)
        .with(probe),
    row(method::get, "/actuator/prometheus", permissions::scrape, &scrape),
    row(method::get, logger, permissions::inspect, &show_logger),
    row(method::post, logger, permissions::administer, &change_logger),
};

} // namespace rest_api
} // namespace

common::product http_product(std::shared_ptr<const api_context> shared) {
  return {.name = "memquorum",
          .context_path = {},
          .routes = rest_api::rows,
          .refuse = &rest_api::turn_away,
          .parts = std::move(shared),
          .paths = {.slashes_in_values = true},
          .name_resources = &rest_api::name_resources,
          .audit = {.is_deletion = [](std::string_view pattern) {
            return pattern.ends_with("/delete");
          }}};
}

} // namespace muster::memquorum
