#pragma once

#include <set>
#include <string>
#include <vector>

#include "muster/sync.pb.h"
#include "protocols/frontend/store/store.hpp"

/// The instances and configs that another system owns, and their namespaces.
namespace muster::frontend {

/// All instance entries or all config entries of a source.
boost::asio::awaitable<result<std::vector<pb::SyncedEntry>>>
read_synced_entries(api::node& node, std::string source, bool of_configs);
/// The sources that have anything stored.
boost::asio::awaitable<result<std::set<std::string>>>
read_synced_sources(api::node& node);
/// Removes all instances or all configs of a source.
boost::asio::awaitable<result<void>>
remove_synced_entries(api::node& node, std::string source, bool of_configs);
/// Does nothing if the namespace exists. Its title is its ID.
boost::asio::awaitable<result<void>> create_namespace(store partition_zero,
                                                      std::string space);
partition_id partition_of(const api::node& node, const pb::ConfigKey& key);

} // namespace muster::frontend
