#pragma once

#include <string>
#include <string_view>

/// Groups of rows whose newest change is remembered, so that readers have an
/// index that rises also when a row goes. Their names are part of the disk
/// format.
namespace muster::model::catalog {

/// Names of hosts and services are compared without letter case (of ASCII).
std::string lower(std::string_view name);

/// By this check agents tell whether their host is there.
inline constexpr std::string_view host_is_alive = "serfHealth";

inline constexpr std::string_view all_sessions = "sessions";
inline constexpr std::string_view all_hosts = "hosts";
inline constexpr std::string_view all_services = "services";
inline constexpr std::string_view all_checks = "checks";
/// Any service lost its last instance.
inline constexpr std::string_view extinctions = "extinctions";
/// Up to here tombstones were forgotten.
inline constexpr std::string_view forgotten_keys = "kv/forgotten";
/// An image took the place of everything.
inline constexpr std::string_view restores = "restores";

/// Of the instances of a service, with their checks and hosts. Goes with the
/// last one.
std::string index_of_service(std::string_view name);
std::string index_of_documents(std::string_view kind);

/// The key of a document's row; of all of a kind without a name.
std::string document_key(std::string_view kind, std::string_view name = {});

} // namespace muster::model::catalog
