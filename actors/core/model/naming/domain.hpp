#pragma once

#include "actors/core/model/domain_list.hpp"
#include "muster/query.pb.h"

namespace muster::model {

/// Namespaces, and the durable parts of services: definitions, persistent
/// instances, overrides.
struct naming_domain {
  static constexpr std::array watched_tables{table_id::name_space};
  using commands = kinds<
      command_kind<pb::Command::kNamespacePut, &pb::Command::namespace_put>,
      command_kind<pb::Command::kNamespaceRemove,
                   &pb::Command::namespace_remove>,
      command_kind<pb::Command::kServicePut, &pb::Command::service_put>,
      command_kind<pb::Command::kServiceRemove, &pb::Command::service_remove>,
      command_kind<pb::Command::kInstancePut, &pb::Command::instance_put>,
      command_kind<pb::Command::kInstanceRemove, &pb::Command::instance_remove>,
      command_kind<pb::Command::kOverridePut, &pb::Command::override_put>,
      command_kind<pb::Command::kOverrideRemove,
                   &pb::Command::override_remove>>;
  using queries =
      kinds<query_kind<pb::Query::kNamespaces, &pb::Query::namespaces,
                       &pb::Answer::mutable_namespaces>,
            query_kind<pb::Query::kServices, &pb::Query::services,
                       &pb::Answer::mutable_services>>;

  static std::uint32_t command_set_of(const pb::OverridePut& command);

  static result<void> check(const pb::NamespacePut& command);
  static result<void> check(const pb::NamespaceRemove& command);
  static result<void> check(const pb::ServicePut& command);
  static result<void> check(const pb::ServiceRemove& command);
  static result<void> check(const pb::InstancePut& command);
  static result<void> check(const pb::InstanceRemove& command);
  static result<void> check(const pb::OverridePut& command);
  static result<void> check(const pb::OverrideRemove& command);

  static applied apply(const apply_step& step, const pb::NamespacePut& command);
  static applied apply(const apply_step& step,
                       const pb::NamespaceRemove& command);
  static applied apply(const apply_step& step, const pb::ServicePut& command);
  static applied apply(const apply_step& step,
                       const pb::ServiceRemove& command);
  static applied apply(const apply_step& step, const pb::InstancePut& command);
  static applied apply(const apply_step& step,
                       const pb::InstanceRemove& command);
  static applied apply(const apply_step& step, const pb::OverridePut& command);
  static applied apply(const apply_step& step,
                       const pb::OverrideRemove& command);

  static void query(const state_reader& state,
                    const pb::NamespacesRead& request, pb::Namespaces& answer);
  static void query(const state_reader& state, const pb::ServicesRead& what,
                    pb::ServiceNames& answer);

  static void differences(const state_reader& before, const state_reader& after,
                          const change_sink& notify);
};

} // namespace muster::model
