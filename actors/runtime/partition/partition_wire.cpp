#include "actors/runtime/partition/partition_wire.hpp"

#include <cstdint>
#include <utility>
#include <variant>

#include "actors/core/model/config/queries.hpp"
#include "actors/support/trace/propagation.hpp"

namespace muster::runtime {

namespace {

void put(const config_version& in, pb::ConfigVersion& out) {
  out.set_id(in.id);
  out.set_content(in.content);
  out.set_md5(in.md5);
  out.set_type(in.type);
  out.set_app_name(in.app_name);
  out.set_encrypted_data_key(in.encrypted_data_key);
  out.set_modify_time_ms(in.modify_time_ms);
}

config_version taken(pb::ConfigVersion& in) {
  return {.id = in.id(),
          .content = std::move(*in.mutable_content()),
          .md5 = std::move(*in.mutable_md5()),
          .type = std::move(*in.mutable_type()),
          .app_name = std::move(*in.mutable_app_name()),
          .encrypted_data_key = std::move(*in.mutable_encrypted_data_key()),
          .modify_time_ms = in.modify_time_ms()};
}

void put(const model::config_changed& in, pb::FedChange& out) {
  model::to_wire(in.key, *out.mutable_config());
  out.set_content_changed(in.content_changed);
  out.set_created(in.created);
  out.set_removed(in.removed);
}

void put(const model::service_changed& in, pb::FedChange& out) {
  auto& name = *out.mutable_service();
  name.set_space(in.key.space);
  name.set_group(in.key.group);
  name.set_service(in.key.service);
  out.set_removed(in.removed);
}

void put(const model::row_changed& in, pb::FedChange& out) {
  out.mutable_row()->set_table(static_cast<std::uint32_t>(in.table));
  out.mutable_row()->set_key(in.key);
  out.set_removed(in.removed);
}

} // namespace

void to_wire(const config_snapshot_ptr& in, pb::ConfigVersions& out) {
  if (!in)
    return;
  out.set_revision(in->revision);
  if (in->formal)
    put(*in->formal, *out.mutable_formal());
  for (const auto& each : in->grays) {
    auto& gray = *out.add_grays();
    gray.set_name(each->name);
    gray.set_rule_type(each->rule_type);
    gray.set_expression(each->expression);
    gray.set_priority(each->priority);
    put(each->body, *gray.mutable_body());
  }
}

config_snapshot_ptr from_wire(const config_key& key, pb::ConfigVersions in) {
  if (!in.has_formal() && in.grays().empty())
    return nullptr;
  auto out = std::make_shared<config_snapshot>();
  out->key = key;
  out->revision = in.revision();
  if (in.has_formal())
    out->formal =
        std::make_shared<const config_version>(taken(*in.mutable_formal()));
  for (auto& each : *in.mutable_grays())
    out->grays.push_back(std::make_shared<const gray_version>(
        gray_version{.name = std::move(*each.mutable_name()),
                     .rule_type = std::move(*each.mutable_rule_type()),
                     .expression = std::move(*each.mutable_expression()),
                     .priority = each.priority(),
                     .body = taken(*each.mutable_body())}));
  return out;
}

void to_wire(const watch::fed_change& in, pb::FedChange& out) {
  out.set_index(in.at.value);
  if (in.trace.is_sampled())
    out.set_traceparent(trace::format_traceparent(in.trace));
  std::visit([&](const auto& what) { put(what, out); }, in.what);
}

watch::fed_change from_wire(const pb::FedChange& in) {
  const log_index at{in.index()};
  if (in.has_row())
    return {at, model::row_changed{static_cast<table_id>(in.row().table()),
                                   in.row().key(), in.removed()}};
  if (in.has_service())
    return {at,
            model::service_changed{{in.service().space(), in.service().group(),
                                    in.service().service()},
                                   in.removed()}};
  return {at, model::config_changed{nullptr, model::from_wire(in.config()),
                                    in.content_changed(), in.created(),
                                    in.removed()}};
}

} // namespace muster::runtime
