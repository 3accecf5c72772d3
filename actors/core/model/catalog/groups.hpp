#pragma once

#include <cstdint>
#include <string>
#include <string_view>

#include "actors/core/base/ascii.hpp"

/// Groups of Consul catalog rows whose newest change is recorded, so that
/// blocking queries have an index that also increases when a row is deleted.
/// The names are part of the disk format.
namespace muster::model::catalog {

/// Host and service names are compared ignoring ASCII case.
using ascii::lower;

/// The check by which agents report whether their host is alive.
inline constexpr std::string_view host_is_alive = "serfHealth";
/// A sidecar without a port gets the lowest free one from this port on.
inline constexpr std::uint32_t first_sidecar_port = 21'000;

inline constexpr std::string_view all_sessions = "sessions";
inline constexpr std::string_view all_hosts = "hosts";
inline constexpr std::string_view all_services = "services";
inline constexpr std::string_view all_checks = "checks";
/// Changes when any service loses its last instance.
inline constexpr std::string_view extinctions = "extinctions";
/// Tombstones up to this group's index have been purged.
inline constexpr std::string_view forgotten_keys = "kv/forgotten";
/// Changes when a restore replaces the whole catalog.
inline constexpr std::string_view restores = "restores";

/// The group of a service's instances, with their checks and hosts. It is
/// deleted with the last instance.
std::string index_of_service(std::string_view name);
std::string index_of_documents(std::string_view kind);

/// Returns a document's row key, or without a name the prefix of its kind.
std::string document_key(std::string_view kind, std::string_view name = {});

} // namespace muster::model::catalog
