#include "protocols/apis/nacos/explain_config.hpp"

#include <algorithm>
#include <string>
#include <utility>

#include "actors/core/base/ascii.hpp"
#include "actors/core/config/choose.hpp"
#include "actors/core/rollout/selection.hpp"
#include "protocols/apis/nacos/clients/survey.hpp"
#include "protocols/apis/nacos/codec/config_choice.hpp"
#include "protocols/apis/nacos/codec/resource_name.hpp"

namespace muster::nacos {

namespace {
namespace explaining_configs {

using frontend::client_description;
using frontend::delivery;
using kind = delivery::kind;

constexpr std::size_t namespaces_max = 200;
constexpr std::size_t rule_bytes_max = 200;

std::string rule_text(const gray_version& gray) {
  const auto rule = gray.expression.size() > rule_bytes_max
                        ? gray.expression.substr(0, rule_bytes_max) + "..."
                        : gray.expression;
  if (gray.rule_type == config::address_rule)
    return "its address is among " + rule;
  return gray.rule_type == config::tag_rule ? "it has the tag " + rule
                                            : "its labels match " + rule;
}

const char* why_nothing(const config_snapshot* snapshot,
                        const client_labels& labels) {
  if (snapshot == nullptr)
    return "there is no such config";
  if (!labels.asked_tag.empty())
    return "it asks for a tag that no gray version has";
  return snapshot->formal
             ? "a rule of its source gives it a version that is not copied"
             : "the config has only gray versions, and none matches it";
}

delivery deliver(const config_snapshot* snapshot, const api::client_info& info,
                 std::string_view asked_tag) {
  // A download over gRPC ignores the tag that the client carries.
  const auto labels = labels_of(
      info, asked_tag, info.connection_id.empty() ? carried_tag(info) : "");
  const auto chosen = preview_choice(snapshot, labels);
  delivery out{.ip = info.client_ip, .app = info.app};
  if (chosen.rollout != nullptr)
    out.rollout_seed =
        rollout::selection::parse(chosen.rollout->expression).seed;
  if (chosen.body == nullptr) {
    out.reason = why_nothing(snapshot, labels);
    return out;
  }
  out.version = chosen.body->md5;
  if (chosen.gray != nullptr) {
    out.gets = kind::gray;
    out.gray = chosen.gray->name;
    out.reason = rule_text(*chosen.gray);
  } else if (out.rollout_seed) {
    frontend::describe_selection(chosen.body == &chosen.rollout->body, out);
  } else {
    out.gets = kind::main;
    out.reason = snapshot->grays.empty() ? "the config has no other version"
                                         : "no gray rule matches it";
  }
  return out;
}

api::client_info info_of(const pb::Watcher& listener) {
  api::client_info info{.connection_id = listener.client_id(),
                        .client_ip = listener.ip(),
                        .remote_address = {},
                        .version = listener.agent(),
                        .app = listener.app(),
                        .labels = {}};
  for (const auto& label : listener.labels())
    info.labels.emplace_back(label.name(), label.value());
  return info;
}

api::client_info info_of(const client_description& client) {
  api::client_info info;
  info.client_ip = client.ip;
  info.app = client.label("AppName");
  info.version = client.label("ClientVersion");
  for (const auto& [name, value] : client.labels)
    info.labels.push_back(as_stream_label(name, value));
  return info;
}

pb::changes::Target target_of(std::string_view space, std::string_view group,
                              std::string_view name) {
  pb::changes::Target config;
  config.set_api(pb::changes::Target::NACOS);
  config.set_space(std::string(space));
  config.set_group(std::string(group));
  config.set_name(std::string(name));
  return config;
}

} // namespace explaining_configs
} // namespace

boost::asio::awaitable<result<std::vector<frontend::delivery>>>
explain_config(common::context& call, const http_parts& parts, key_view key,
               const frontend::client_description& client) {
  using namespace explaining_configs;
  std::vector<delivery> out;
  if (client.caller && !is_readable(*client.caller, config_type, key)) {
    out.push_back(
        {.gets = kind::denied,
         .reason = "it has no permission to read the config",
         .ip = client.ip,
         .missing_permission = "r on " + resource_name(config_type, key)});
    co_return out;
  }
  const common::call_scope by{call.node, call.request.meta};
  const auto snapshot = co_await common::load_config(by, key);
  MUSTER_CO_TRY(snapshot);
  if (client.tag.empty() && client.labels.empty()) {
    pb::WatchersAsked query;
    *query.mutable_config() = clients::name_of(key);
    query.set_ip(client.ip);
    query.set_with_labels(true);
    const auto found = co_await clients::survey_all(call, parts, query);
    MUSTER_CO_TRY(found);
    for (const auto& listener : found->all()) {
      out.push_back(deliver(snapshot->get(), info_of(listener), {}));
      out.back().held =
          listener.watches().empty() ? "" : listener.watches(0).detail();
    }
    std::ranges::stable_sort(out, {}, &delivery::ip);
  }
  if (out.empty())
    out.push_back(deliver(snapshot->get(), info_of(client), client.tag));
  co_return out;
}

boost::asio::awaitable<result<std::vector<frontend::neighbor>>>
find_neighbors(common::context& call, const pb::changes::Target& config) {
  using namespace explaining_configs;
  const common::call_scope by{call.node, call.request.meta};
  const frontend::store first(call.node, call.request.meta, partition_id{0});
  pb::Query query;
  query.mutable_namespaces();
  const auto stored = co_await first.read_local(query);
  MUSTER_CO_TRY(stored);
  std::vector<std::pair<std::string, bool>> spaces{{"public", false}};
  for (const auto& row : stored->what->namespaces().rows())
    if (const bool is_named_so =
            ascii::equal_ignoring_case(row.record().name(), config.space());
        is_named_so || spaces.size() < namespaces_max)
      spaces.emplace(is_named_so ? spaces.begin() : spaces.end(), row.id(),
                     is_named_so);
  std::vector<frontend::neighbor> out;
  for (const auto& [space, is_named_so] : spaces) {
    const key_view namesake{space, config.group(), config.name()};
    const auto found = co_await common::load_config(by, namesake);
    MUSTER_CO_TRY(found);
    if (space != config.space() && (*found || is_named_so))
      out.push_back(
          {target_of(space, config.group(), config.name()), is_named_so});
  }
  query.set_config_names_in(config.space());
  const auto answers = co_await common::ask_partitions(by, query);
  MUSTER_CO_TRY(answers);
  for (const auto& answer : *answers)
    for (const auto& name : answer.what->config_names().names())
      out.push_back({target_of(config.space(), name.group(), name.data_id())});
  co_return out;
}

} // namespace muster::nacos
