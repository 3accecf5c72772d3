#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "actors/core/model/table.hpp"
#include "muster/catalog.pb.h"

/// Stored indexes of the Consul catalog's documents, checks and ports. Older
/// releases lack them, so index_build.hpp adds them in steps. Pure, any thread.
namespace muster::model::catalog {

/// Activates the indexes and adds a limited batch of the stored rows. Returns
/// whether they are complete.
bool build_lookups(state_writer& state);
bool are_lookups_active(const state_reader& state);
bool are_lookups_complete(const state_reader& state);

/// A `lookup_index` that is written only while the indexes are active.
template <table_id Id, auto Keys>
struct late_index {
  static constexpr table_id id = Id;

  template <class Value>
  static void change(state_writer& w, std::string_view key, const Value* was,
                     const Value* is) {
    // Heartbeats pass one object as both, and so do not allocate here.
    if (was == is)
      return;
    using keys = std::vector<std::string>;
    if ((was ? Keys(key, *was) : keys{}) != (is ? Keys(key, *is) : keys{})
        && are_lookups_active(w))
      lookup_index<Id, Keys>::change(w, key, was, is);
  }
};

std::vector<std::string> fields_of_document(std::string_view key,
                                            const pb::DocumentRecord& record);
/// Omits the checks that belong to no service.
std::vector<std::string> service_of_check(std::string_view key,
                                          const pb::CheckRecord& record);
/// Omits the ports below `first_sidecar_port`.
std::vector<std::string> port_of_service(std::string_view key,
                                         const pb::HostedServiceRecord& record);
/// Returns the prefix of the keys in `services_by_port`.
std::string port_on_host(std::string_view host, std::uint32_t port);

using documents_by_field = late_index<table_id{250}, fields_of_document>;
using checks_by_service = late_index<table_id{251}, service_of_check>;
using services_by_port = late_index<table_id{252}, port_of_service>;

} // namespace muster::model::catalog
