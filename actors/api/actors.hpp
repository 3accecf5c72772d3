#pragma once

#include "actors/api/actor_handle.hpp"
#include "actors/api/messages.hpp"

/// Typed interfaces of the actors that other folders may use. One line per
/// message says what it does; the structs' comments have shapes and errors.
///
/// Errors travel as `caf::error` made by `to_caf(error)`;
/// `protocols/base/async/ask` turns them back into `muster::error`.
namespace muster::api {

/// A Raft group member (one per partition held here).
using replica_actor =
    actor_handle<replies_to<propose, model::outcome>,
                 replies_to<read_barrier, log_index>>;

/// Applies and reads a partition's tables; detached, a small fixed pool.
using state_actor =
    actor_handle<replies_to<load_config, config_loaded>,
                 replies_to<load_service, service_state>,
                 replies_to<query, answer>>;

/// Fans out changes of the configs of one (namespace, group).
using config_group_actor =
    actor_handle<replies_to<watch_configs, done>,
                 replies_to<unwatch_configs, done>,
                 reacts_to<model::event>>;

/// Who is in the cluster, and where the groups are.
using placement_actor =
    actor_handle<replies_to<survey_members, member_survey>,
                 replies_to<change_member, model::outcome>>;

// -- service ------------------------------------------------------------------

/// Publishes ephemeral instances of one client, replacing what this client
/// published to this service before (G 7.5); empty `instances` is accepted.
/// -> done, once readers see it. `failed_precondition`: the service is of the
/// other kind; `invalid_argument`: bad heart-beat times.
struct publish_instances {
  request_meta meta;
  /// `<ip>:<port>#true` or a connection id.
  compact_string client_id;
  /// The connection whose end retracts this; null for heart-beat clients.
  any_actor owner;
  std::vector<std::shared_ptr<const naming::instance>> instances;
  /// Done on this node even if another one is responsible for the client: here
  /// and below. Set by nodes that ask each other.
  bool here = false;
};
/// To the owner: what it published was refused (the answer went to who asked).
struct publish_refused {
  service_key key;
  /// As published.
  std::vector<std::shared_ptr<const naming::instance>> refused;
  /// What the service has of this client instead, as before.
  std::vector<std::shared_ptr<const naming::instance>> held;
};
/// Retracts all that a client published to this service. -> done, also if there
/// was nothing.
struct retract_instances {
  request_meta meta;
  std::string client_id;
  bool here = false;
};
/// A heart-beat of an HTTP client. -> beat_answer
struct beat_instance {
  request_meta meta;
  std::string client_id;
  /// Registers the instance if unknown (full beat); null = light beat.
  std::shared_ptr<const naming::instance> full;
  bool here = false;
};
struct beat_answer {
  bool known = false; ///< false: the client has to register again
  milliseconds interval{5000};
};
/// Changes that go through partition 0 (persistent instances, definitions,
/// overrides): proposes, then answers once this service's view shows it.
/// -> model::outcome
struct change_service {
  request_meta meta;
  std::shared_ptr<const pb::Command> command;
};
/// -> how many watches this service has.
struct count_watchers {};

using service_actor =
    actor_handle<replies_to<publish_instances, done>,
                 replies_to<retract_instances, done>,
                 replies_to<beat_instance, beat_answer>,
                 replies_to<change_service, model::outcome>,
                 replies_to<watch_service, naming::service_view_ptr>,
                 replies_to<unwatch_service, done>,
                 replies_to<count_watchers, std::size_t>,
                 reacts_to<model::event>>;

// -- namespaces ---------------------------------------------------------------

class service_slot;

/// -> service_opened. Creates the service's actor and slot on first use.
struct open_service {
  request_meta meta;
  service_key key;
};
struct service_opened {
  std::shared_ptr<service_slot> slot;
};
/// -> config_group_actor for (namespace, group), created on first use.
struct open_config_group {
  request_meta meta;
  std::string space;
  std::string group;
};
/// -> service_page: names of existing services, sorted. Blank group = all.
struct list_services {
  request_meta meta;
  std::string space;
  std::string group;
};
struct service_page {
  std::vector<std::shared_ptr<service_slot>> services;
};

/// Supervises the services and config groups of all namespaces; delegates to
/// the namespace's own actor.
using namespaces_actor =
    actor_handle<replies_to<open_service, service_opened>,
                 replies_to<open_config_group, config_group_actor>,
                 replies_to<list_services, service_page>,
                 replies_to<watch_names, done>,
                 replies_to<unwatch_names, done>>;

} // namespace muster::api

MUSTER_LOCAL_MESSAGE(api::done)
MUSTER_LOCAL_MESSAGE(api::propose)
MUSTER_LOCAL_MESSAGE(api::read_barrier)
MUSTER_LOCAL_MESSAGE(api::load_config)
MUSTER_LOCAL_MESSAGE(api::config_loaded)
MUSTER_LOCAL_MESSAGE(api::load_service)
MUSTER_LOCAL_MESSAGE(api::service_state)
MUSTER_LOCAL_MESSAGE(api::query)
MUSTER_LOCAL_MESSAGE(api::answer)
MUSTER_LOCAL_MESSAGE(api::survey_members)
MUSTER_LOCAL_MESSAGE(api::member_survey)
MUSTER_LOCAL_MESSAGE(api::change_member)
MUSTER_LOCAL_MESSAGE(api::watch_configs)
MUSTER_LOCAL_MESSAGE(api::unwatch_configs)
MUSTER_LOCAL_MESSAGE(api::config_fired)
MUSTER_LOCAL_MESSAGE(api::watch_service)
MUSTER_LOCAL_MESSAGE(api::unwatch_service)
MUSTER_LOCAL_MESSAGE(api::service_fired)
MUSTER_LOCAL_MESSAGE(api::watch_names)
MUSTER_LOCAL_MESSAGE(api::unwatch_names)
MUSTER_LOCAL_MESSAGE(api::name_fired)
MUSTER_LOCAL_MESSAGE(api::publish_instances)
MUSTER_LOCAL_MESSAGE(api::publish_refused)
MUSTER_LOCAL_MESSAGE(api::retract_instances)
MUSTER_LOCAL_MESSAGE(api::beat_instance)
MUSTER_LOCAL_MESSAGE(api::beat_answer)
MUSTER_LOCAL_MESSAGE(api::change_service)
MUSTER_LOCAL_MESSAGE(api::count_watchers)
MUSTER_LOCAL_MESSAGE(api::open_service)
MUSTER_LOCAL_MESSAGE(api::service_opened)
MUSTER_LOCAL_MESSAGE(api::open_config_group)
MUSTER_LOCAL_MESSAGE(api::list_services)
MUSTER_LOCAL_MESSAGE(api::service_page)
MUSTER_LOCAL_MESSAGE(api::config_group_actor)
MUSTER_LOCAL_MESSAGE(naming::service_view_ptr)
MUSTER_LOCAL_MESSAGE(model::outcome)
MUSTER_LOCAL_MESSAGE(model::event)
MUSTER_LOCAL_MESSAGE(log_index)
