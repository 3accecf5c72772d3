#include "actors/core/base/field_lengths.hpp"
#include "protocols/apis/nacos/codec/health_checker.hpp"
#include "protocols/apis/nacos/codec/names.hpp"
#include "protocols/apis/nacos/naming/handlers.hpp"
#include "protocols/apis/nacos/naming/stored.hpp"
#include "protocols/frontend/store/naming_command.hpp"

/// A cluster's health check settings, and setting the health of instances that
/// are not checked.
namespace muster::nacos::naming_admin {

namespace {

using command_ptr = std::shared_ptr<const pb::Command>;

constexpr std::size_t checker_bytes_max = 4'096;
constexpr std::size_t clusters_max = 1'000;
/// All clusters of a service are stored in one record.
constexpr std::size_t cluster_metadata_bytes_max = 16'384;

or_error<pb::ClusterRecord> read_settings(const context& c) {
  MUSTER_TRY(need_all(
      c, {"clusterName", "checkPort", "useInstancePort4Check", "healthChecker"},
      &missing_required));
  const auto& params = c.request.params();
  const auto at_own_port =
      strict_flag("useInstancePort4Check", params.get("useInstancePort4Check"));
  MUSTER_TRY(at_own_port);
  const auto port = parse_number<std::uint16_t>(trim(params.get("checkPort")));
  if (!port)
    return refuse(invalid("checkPort must be a number from 0 to 65535"));
  if (params.get("healthChecker").size() > checker_bytes_max)
    return refuse(invalid("healthChecker is longer than "
                          + std::to_string(checker_bytes_max) + " bytes"));
  const auto checker = parse_checker(params.get("healthChecker"));
  MUSTER_TRY(checker);
  if (*port == 0 && !*at_own_port && checker->kind != naming::check_kind::none)
    return refuse(invalid("checkPort 0 cannot be probed"));
  if (auto fault = check_lengths(
          {{"metadata", params.get("metadata"), cluster_metadata_bytes_max}}))
    return refuse(invalid(std::move(*fault)));
  const auto metadata =
      read_metadata(params.get("metadata"), wire_code::service_metadata_error);
  MUSTER_TRY(metadata);
  if (auto fault = check_metadata(*metadata, parts_of(c).rules))
    return refuse(illegal_name(std::move(*fault)));
  pb::ClusterRecord out;
  out.set_health_checker(checker_json(*checker));
  out.set_check_port(*port);
  out.set_use_instance_port(*at_own_port);
  for (const auto& [name, value] : *metadata)
    (*out.mutable_metadata())[name] = value;
  return out;
}

or_error<command_ptr> cluster_command(context& c, const service_key& key) {
  auto record = read_settings(c);
  MUSTER_TRY(record);
  const auto view = view_of(c, key.view());
  if (!exists(view.get()))
    return refuse({400, wire_code::service_not_exist,
                   "service " + grouped_name(key) + " not found!"});
  const std::string name{read_cluster(c.request.params())};
  const auto& known = view->definition.clusters;
  if (known.size() >= clusters_max && !known.contains(name))
    return refuse(invalid("the service has settings for "
                          + std::to_string(clusters_max)
                          + " clusters already"));
  auto command = stamped(c);
  auto& put = *command.mutable_service_put();
  common::set_key(*put.mutable_key(), key);
  put.set_mode(pb::ServicePut::MERGE_CLUSTERS);
  put.mutable_record()->set_ephemeral(view->definition.ephemeral);
  (*put.mutable_record()->mutable_clusters())[name] = std::move(*record);
  return share(std::move(command));
}

or_error<bool> read_health(const context& c) {
  for (const auto* name : {"healthy", "valid"})
    if (const auto text = c.request.params().get(name); !blank(text))
      return strict_flag(name, text);
  return refuse(is_of_v1(c) ? missing_required("healthy")
                            : missing_form("healthy", "Boolean"));
}

or_error<command_ptr> health_command(context& c, const service_key& key) {
  const auto healthy = read_health(c);
  MUSTER_TRY(healthy);
  const auto place = read_place(c.request, version_of(c));
  MUSTER_TRY(place);
  const auto view = view_of(c, key.view());
  const auto host =
      find_host(view.get(), key, place->ip, place->port, place->cluster);
  MUSTER_TRY(host);
  if (!(*host)->is_own())
    return refuse(belongs_to_other_api(**host));
  const auto& one = *(*host)->registered;
  const auto checker =
      parse_checker(shown_cluster(c, *view, one.cluster).health_checker);
  if (checker && checker->kind != naming::check_kind::none)
    return refuse({400, wire_code::server_error,
                   "health check is still working, service: "
                       + grouped_name(key) + ", cluster: " + one.cluster});
  if (one.ephemeral)
    return refuse(
        {400, wire_code::instance_error,
         "cannot set the health of an ephemeral instance, which depends on its "
         "heartbeats or connection; disable the instance instead"});
  pb::ChecksChange change;
  auto& verdict = *change.mutable_by_hand();
  common::set_key(*verdict.mutable_key(), key);
  verdict.set_ip(one.ip);
  verdict.set_port(one.port);
  verdict.set_cluster(one.cluster);
  verdict.set_healthy(*healthy);
  return command_of(c.node, change);
}

handled carry_out(context& c, decltype(&health_command) make) {
  const auto key = read_service_key(c, version_of(c));
  MUSTER_CO_TRY(key);
  const auto command = make(c, *key);
  MUSTER_CO_TRY(command);
  const auto done =
      co_await common::change_service(scope_of(c), *key, *command);
  MUSTER_CO_TRY(done);
  co_return ok_response(c);
}

} // namespace

handled cluster_update(context& c) {
  return carry_out(c, &cluster_command);
}

handled health_update(context& c) {
  return carry_out(c, &health_command);
}

handled_json checker_types(context& /*c*/) {
  co_return R"({"TCP":{},)"
            R"("HTTP":{"path":"","headers":"","expectedResponseCode":200},)"
            R"("MYSQL":{"user":null,"pwd":null,"cmd":null},"NONE":{}})";
}

} // namespace muster::nacos::naming_admin
