// GET /muster/v1/explain/config: what a client gets, and why.

#include <algorithm>
#include <array>
#include <string>
#include <utility>
#include <vector>

#include "actors/core/base/ascii.hpp"
#include "actors/core/base/ip_ranges.hpp"
#include "actors/core/base/split.hpp"
#include "actors/core/base/utf8.hpp"
#include "actors/core/model/changes/domain.hpp"
#include "actors/core/model/changes/limits.hpp"
#include "actors/core/model/changes/stages.hpp"
#include "protocols/apis/changes/change_views.hpp"
#include "protocols/apis/changes/context.hpp"
#include "protocols/frontend/routing/json_handler.hpp"

namespace muster::changes {

namespace {
namespace explaining {

using common::context;
using frontend::change_source;
using frontend::client_description;
using frontend::delivery;
using pb::changes::Target;

constexpr std::size_t clients_max = 10'000;
constexpr std::size_t near_matches_max = 10;
constexpr std::size_t labels_max = 64;
constexpr std::size_t text_bytes_max = 1'024;

/// Indexed by `delivery::kind`.
constexpr std::array kind_names{"main", "gray", "rollout", "nothing", "denied"};

async<bool> is_readable(context& call, const change_source& source,
                        const Target& config) {
  if (access::may_everything(call.request.caller))
    co_return true;
  co_return co_await source.may_read(call, config);
}

result<void> read_labels(std::string_view text, client_description& client) {
  while (!text.empty()) {
    auto value = take_until(text, ',');
    const bool has_value = value.contains('=');
    const auto name = common::trim(take_until(value, '='));
    if (!has_value || name.empty() || client.labels.size() == labels_max)
      return fail(errc::invalid_argument,
                  "labels must be up to 64 pairs NAME=VALUE, separated by "
                  "commas");
    client.labels.emplace_back(name, common::trim(value));
  }
  return {};
}

/// An account's permissions are shown only to itself and to administrators.
result<access::principal_ptr> principal_named(const context& call,
                                              std::string_view user) {
  const auto& caller = call.request.caller;
  if (!access::may_everything(caller) && user != frontend::account_of(caller))
    return fail(errc::permission_denied,
                "only an administrator can ask about another user");
  const auto accounts = call.node.accounts();
  if (auto found = accounts ? accounts->find(user) : nullptr)
    return found;
  return fail(errc::not_found, "there is no user " + std::string(user));
}

result<client_description> read_client(const context& call,
                                       const change_source& source) {
  const auto& params = call.request.params();
  for (const auto* name : {"ip", "tag", "labels", "user"})
    if (params.get(name).size() > text_bytes_max || !is_utf8(params.get(name)))
      return fail(errc::invalid_argument,
                  std::string(name) + " must be UTF-8 of at most 1024 bytes");
  client_description client{.ip = std::string(common::trim(params.get("ip"))),
                            .tag =
                                std::string(common::trim(params.get("tag")))};
  MUSTER_TRY(read_labels(common::trim(params.get("labels")), client));
  const auto is_anonymous = read_flag(call, "anonymous");
  MUSTER_TRY(is_anonymous);
  client.is_anonymous = *is_anonymous;
  const auto user = common::trim(params.get("user"));
  if (user.empty() && !client.is_anonymous)
    return client;
  MUSTER_TRY(frontend::refuse_if(!user.empty() && client.is_anonymous,
                                 "pass either user or anonymous"));
  const auto& auth = call.dependencies<api_context>().auth;
  auto principal = user.empty() ? auth.nobody : principal_named(call, user);
  MUSTER_TRY(principal);
  client.caller.emplace().who =
      auth.guards(source.client_scope()) ? *principal : access::anybody();
  return client;
}

/// A client can declare any text as its address, but few do.
result<void> check_address(const std::string& ip,
                           const std::vector<delivery>& found) {
  const auto is_known = [](const delivery& client) {
    return client.held || client.gets == delivery::kind::gray
           || client.gets == delivery::kind::rollout;
  };
  if (ip.empty() || ip_ranges::address_of(ip)
      || std::ranges::any_of(found, is_known))
    return {};
  return fail(errc::invalid_argument,
              "invalid ip \"" + ip
                  + "\": pass the client's IP address, without a port");
}

std::string_view stem_of(std::string_view name) {
  return name.substr(0, name.rfind('.'));
}

/// Returns how `other` differs, or null if it is not near.
const char* difference_of(const Target& missing, const Target& other) {
  const auto name = ascii::lower(missing.name());
  const auto other_name = ascii::lower(other.name());
  const bool has_same_group =
      missing.group() == other.group() && missing.env() == other.env();
  if (missing.name() == other.name()) {
    if (missing.space() != other.space())
      return "namespace";
    if (missing.env() != other.env())
      return "environment";
    return has_same_group ? nullptr : "group";
  }
  if (name != other_name
      && (stem_of(name) == stem_of(other_name) || name == stem_of(other_name)
          || stem_of(name) == other_name))
    return "extension";
  return has_same_group && frontend::is_near_name(name, other_name) ? "name"
                                                                    : nullptr;
}

struct near_match {
  Target config;
  const char* difference;
};

/// Returns only configs that the caller may read.
async<std::vector<near_match>> find_near_matches(context& call,
                                                 const change_source& source,
                                                 const Target& config) {
  const auto neighbors = co_await source.find_neighbors(call, config);
  MUSTER_CO_TRY(neighbors);
  std::vector<near_match> found;
  for (const auto& other : *neighbors) {
    const auto* difference = other.is_scope_named_so
                                 ? "namespaceName"
                                 : difference_of(config, other.config);
    if (difference == nullptr || found.size() == near_matches_max)
      continue;
    const auto is_visible = co_await is_readable(call, source, other.config);
    MUSTER_CO_TRY(is_visible);
    if (*is_visible)
      found.push_back({other.config, difference});
  }
  co_return found;
}

async<void> add_near_matches(context& call, const change_source& source,
                             const Target& config, common::json_out& out) {
  const auto found = co_await find_near_matches(call, source, config);
  MUSTER_CO_TRY(found);
  for (const auto& match : *found) {
    add_scope(out.object(), model::changes::scope_of(match.config));
    out.member("config", model::changes::path_of(match.config))
        .member("differsIn", match.difference)
        .end();
  }
  co_return result<void>{};
}

/// Nobody but an administrator has permissions in a mistyped namespace.
async<std::string> deny(context& call, const change_source& source,
                        const Target& config) {
  std::string message = "this needs the permission to read the config";
  const auto found = co_await find_near_matches(call, source, config);
  if (found && !found->empty()) {
    const auto& meant = found->front().config;
    message += "; did you mean " + model::changes::path_of(meant) + " in "
               + model::policies::scope_name(model::changes::scope_of(meant))
               + '?';
  }
  co_return fail(errc::permission_denied, std::move(message));
}

void add_delivery(const delivery& found, common::json_out& out) {
  out.object()
      .member("ip", found.ip)
      .member("app", found.app)
      .member("gets", kind_names.at(static_cast<std::size_t>(found.gets)))
      .member("reason", found.reason)
      .member("version", found.version)
      .member("gray", found.gray)
      .member("missingPermission", found.missing_permission)
      .member("meetsRollout", found.rollout_seed.has_value())
      .member("isListening", found.held.has_value());
  if (found.held)
    out.member("heldVersion", *found.held);
  out.end();
}

/// The rollout can be that of another API's config, of which this is a copy.
async<void> add_rollout_of(context& call, const Target& config,
                           std::uint64_t seed, common::json_out& out) {
  pb::changes::Read query;
  query.set_rollouts(true);
  const auto count = static_cast<std::uint32_t>(call.node.facts().partitions);
  const auto first = model::changes::partition_of(config, count);
  for (std::uint32_t offset = 0; offset <= count; ++offset) {
    const partition_id partition{(first.value + offset) % (count + 1)};
    const auto client = store_of(call, partition.value);
    const auto found = co_await client.read<model::change_domain>(
        query, frontend::consistency::linearizable);
    MUSTER_CO_TRY(found);
    for (const auto& row : found->changes()) {
      if (model::changes::seed_of(row, partition) != seed)
        continue;
      out.key("rollout")
          .object()
          .member("change",
                  model::changes::id_text({row.id(), partition.value}))
          .member("state", model::changes::state_name(row))
          .member("stage", row.progress().stage())
          .member("stages", row.rollout().stages_size())
          .end();
      co_return result<void>{};
    }
  }
  co_return result<void>{};
}

async<std::string> explain(context& call) {
  const auto config = read_target(call);
  MUSTER_CO_TRY(config);
  const auto& source = **source_for(call, *config);
  const auto is_visible = co_await is_readable(call, source, *config);
  MUSTER_CO_TRY(is_visible);
  if (!*is_visible)
    co_return co_await deny(call, source, *config);
  const auto client = read_client(call, source);
  MUSTER_CO_TRY(client);
  auto found = co_await source.explain(call, *config, *client);
  MUSTER_CO_TRY(found);
  MUSTER_CO_TRY(check_address(client->ip, *found));
  std::string body;
  common::json_out out(body);
  out.object().member("clientCount", found->size()).key("clients").array();
  found->resize(std::min(found->size(), clients_max));
  for (const auto& each : *found)
    add_delivery(each, out);
  out.end();
  const auto met = std::ranges::find_if(*found, [](const delivery& each) {
    return each.rollout_seed.has_value();
  });
  if (met != found->end()) {
    MUSTER_CO_TRY(co_await add_rollout_of(call, *config,
                                          met->rollout_seed.value_or(0), out));
  }
  out.key("nearMatches").array();
  if (std::ranges::count(*found, delivery::kind::nothing, &delivery::gets)
      != 0) {
    MUSTER_CO_TRY(co_await add_near_matches(call, source, *config, out));
  }
  out.end().end();
  co_return body;
}

constexpr common::route rows[] = {
    {.verb = http::method::get,
     .pattern = "/v1/explain/config",
     .needs = {.where = common::scope::accounts,
               .what = common::action::read,
               .of = common::resource::identity,
               .fixed_name = "explain",
               .subject = common::audit_subject::config,
               .checked_in_handler = true},
     .call = &frontend::json_handler<explain>}};

} // namespace explaining
} // namespace

common::product explain_product(std::shared_ptr<const api_context> shared) {
  return {.name = "changes",
          .context_path = "/muster",
          .routes = explaining::rows,
          .parts = std::move(shared)};
}

} // namespace muster::changes
