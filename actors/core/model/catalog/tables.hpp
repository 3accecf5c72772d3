#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "actors/core/model/apply_step.hpp"
#include "actors/core/model/catalog/groups.hpp"
#include "actors/core/model/catalog/lookups.hpp"
#include "actors/core/model/table.hpp"
#include "muster/catalog.pb.h"

/// The Consul catalog's tables of hosts, services, checks, sessions and keys.
/// Key layouts and numbers are part of the disk format.
namespace muster::model::catalog {

/// Returns the key of a service or check on a host.
std::string on_host(std::string_view host, std::string_view id);

// -- indexes: each ends with the row's own key --------------------------------

std::vector<std::string> session_of_key(std::string_view key,
                                        const pb::KvRecord& record);
std::vector<std::string> time_of_tombstone(std::string_view key,
                                           const pb::KvTombstone& record);
std::vector<std::string> time_of_delay(std::string_view key,
                                       const pb::LockDelayRecord& record);
/// Returns one entry per check that the session depends on, and one with an
/// empty check for its host.
std::vector<std::string> needs_of_session(std::string_view key,
                                          const pb::SessionRecord& record);
std::vector<std::string> id_of_host(std::string_view key,
                                    const pb::HostRecord& record);
std::vector<std::string> name_of_service(std::string_view key,
                                         const pb::HostedServiceRecord& record);
std::vector<std::string> session_of_document(std::string_view key,
                                             const pb::DocumentRecord& record);

using keys_by_session = lookup_index<table_id{71}, session_of_key>;
using kv_table = table<table_id{70}, pb::KvRecord, keys_by_session>;
using tombstones_by_time = lookup_index<table_id{73}, time_of_tombstone>;
using tombstone_table =
    table<table_id{72}, pb::KvTombstone, tombstones_by_time>;
using delays_by_time = lookup_index<table_id{75}, time_of_delay>;
using lock_delay_table =
    table<table_id{74}, pb::LockDelayRecord, delays_by_time>;
using sessions_by_need = lookup_index<table_id{77}, needs_of_session>;
using session_table = table<table_id{76}, pb::SessionRecord, sessions_by_need>;
using hosts_by_id = lookup_index<table_id{79}, id_of_host>;
using host_table = table<table_id{78}, pb::HostRecord, hosts_by_id>;
using services_by_name = lookup_index<table_id{81}, name_of_service>;
using service_table = table<table_id{80}, pb::HostedServiceRecord,
                            services_by_name, services_by_port>;
using check_table = table<table_id{82}, pb::CheckRecord, checks_by_service>;
using index_table = table<table_id{83}, pb::IndexRecord>;
using documents_by_session = lookup_index<table_id{85}, session_of_document>;
using document_table = table<table_id{84}, pb::DocumentRecord,
                             documents_by_session, documents_by_field>;

/// Records a change to a group of rows (groups.hpp).
void touch(const apply_step& step, std::string_view group);

} // namespace muster::model::catalog
