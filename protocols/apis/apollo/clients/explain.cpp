#include "protocols/apis/apollo/clients/explain.hpp"

#include <algorithm>
#include <set>
#include <utility>

#include "actors/core/model/apollo/names.hpp"
#include "actors/core/model/apollo/structure.hpp"
#include "actors/core/model/changes/targets.hpp"
#include "actors/core/rollout/selection.hpp"
#include "protocols/apis/apollo/clients/client_request.hpp"
#include "protocols/base/text/words.hpp"

namespace muster::apollo {

namespace {
namespace explaining {

using frontend::client_description;
using frontend::delivery;
using kind = delivery::kind;
using structure_domain = model::apollo_structure_domain;

cl::Read query_for(const pb::changes::Target& config,
                   const client_description& client) {
  cl::Read query;
  auto& asked = *query.mutable_config();
  asked.set_env(config.env());
  asked.set_name(config.name());
  asked.set_label(client.tag);
  auto& described = *asked.mutable_client();
  described.set_app(config.space());
  described.set_cluster(config.group());
  described.set_data_center(std::string(client.label("zone")));
  described.set_ip(client.ip);
  return query;
}

/// A client reads a cluster that it names, the default one, or a branch.
bool is_branch(const cl::Visit& source, const cl::Client& client) {
  const auto& cluster = source.place().cluster();
  return cluster != model::apollo::default_cluster
         && !common::same_letters(cluster, client.cluster())
         && !common::same_letters(cluster, client.data_center());
}

std::string sources_text(const cl::Served& served, const cl::Client& client) {
  std::string text;
  for (const auto& source : served.sources()) {
    const auto& place = source.place();
    text += text.empty() ? "it reads " : ", laid over ";
    text += is_branch(source, client) ? "a gray branch"
                                      : "the cluster " + place.cluster();
    text += common::same_letters(place.app(), client.app())
                ? ""
                : " of the public namespace of " + place.app();
  }
  return text;
}

void describe(const cl::Served& served, const cl::Client& client,
              delivery& out) {
  out.version = served.release_key();
  out.gets = kind::main;
  for (const auto& source : served.sources())
    if (is_branch(source, client) && out.gray.empty()) {
      out.gets = kind::gray;
      out.gray = source.place().cluster();
      out.reason = "a gray rule matches its address or label";
    }
  const auto selects = [&client](const std::string& selection) {
    return rollout::selection::parse(selection).selects(client.ip(),
                                                        client.data_center());
  };
  if (!served.selections().empty())
    out.rollout_seed = rollout::selection::parse(served.selections(0)).seed;
  if (out.rollout_seed && out.gets == kind::main)
    frontend::describe_selection(
        std::ranges::any_of(served.selections(), selects), out);
  out.reason += (out.reason.empty() ? "" : "; ") + sources_text(served, client);
}

awaitable<result<structure_domain::found>>
list_structure(common::context& call, structure_domain::read::Kind listed,
               std::string app) {
  structure_domain::read query;
  query.set_kind(listed);
  query.mutable_place()->set_app(std::move(app));
  co_return co_await read<structure_domain>(call.node, call.request.meta, query,
                                            consistency::local);
}

} // namespace explaining
} // namespace

awaitable<result<std::vector<frontend::delivery>>>
explain_namespace(common::context& call, const pb::changes::Target& config,
                  const frontend::client_description& client) {
  using namespace explaining;
  const auto query = query_for(config, client);
  const auto found =
      co_await look_up(call.node, query, call.request.meta.trace);
  MUSTER_CO_TRY(found);
  std::vector<delivery> all{{.ip = client.ip, .app = config.space()}};
  auto& out = all.front();
  const auto& guard = found->guard();
  const bool needs_key = !guard.secrets().empty() && !guard.only_observes();
  if (needs_key && client.caller) {
    out.gets = kind::denied;
    out.reason = "the application accepts only requests that are signed";
    out.missing_permission = "an access key of " + config.space();
  } else if (found->served().sources().empty()) {
    out.reason = "the application or the namespace does not exist, or has no "
                 "release in a cluster that it reads";
  } else {
    describe(found->served(), query.config().client(), out);
    out.reason += needs_key ? "; it must sign with an access key" : "";
  }
  co_return all;
}

awaitable<result<std::vector<frontend::neighbor>>>
find_neighbors(common::context& call, const pb::changes::Target& config,
               const std::vector<std::string>& envs) {
  using namespace explaining;
  const auto apps =
      co_await list_structure(call, structure_domain::read::APPS, {});
  MUSTER_CO_TRY(apps);
  std::vector<pb::changes::Target> namesakes;
  for (const auto& env : envs)
    if (env != config.env())
      namesakes.emplace_back(config).set_env(env);
  for (const auto& row : apps->apps())
    if (!common::same_letters(row.app(), config.space())
        && frontend::is_near_name(config.space(), row.app()))
      namesakes.emplace_back(config).set_space(row.app());
  std::vector<frontend::neighbor> out;
  for (const auto& other : namesakes) {
    const auto query = query_for(other, {});
    const auto found = co_await look_up(call.node, query);
    MUSTER_CO_TRY(found);
    if (!found->served().sources().empty())
      out.push_back({other});
  }
  // Without an application, the list has the public namespaces.
  std::set<std::string> names;
  for (const auto& app : {config.space(), std::string()}) {
    const auto found =
        co_await list_structure(call, structure_domain::read::DEFINITIONS, app);
    MUSTER_CO_TRY(found);
    for (const auto& definition : found->definitions())
      names.insert(definition.name());
  }
  for (const auto& name : names)
    out.emplace_back(frontend::neighbor{config}).config.set_name(name);
  co_return out;
}

} // namespace muster::apollo
