#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>

#include "actors/api/catalog.hpp"
#include "protocols/apis/xds/mapping/records.hpp"
#include "protocols/frontend/jobs/job.hpp"

namespace muster::catalog {
struct document;
} // namespace muster::catalog

/// Persists xDS state (service ages and earlier traffic rule versions; see
/// mapping/records.hpp) as documents of the service catalog, which every node
/// has in memory and every release can store.
namespace muster::xds {

/// Empty if the document is not a record.
std::optional<record_key> key_of_record(const catalog::document& document);
std::optional<std::uint64_t> stored_age(const catalog::table_snapshot& in,
                                        const service_key& service);
/// The versions of a namespace's rules. They point into `in`.
std::map<record_key, stored_record>
stored_versions(const catalog::table_snapshot& in, const std::string& space);

/// The job that writes and removes records. The feed owns it, and calls
/// `follow` on the job's thread.
class record_store : public std::enable_shared_from_this<record_store> {
public:
  explicit record_store(frontend::job_context context);

  void start(std::size_t thread);
  void stop() { job_.stop(); }
  /// `now` was encoded with `catalog`. `may_differ` says whether other records
  /// may be needed or stored than at the last call.
  void follow(snapshot_ptr now, api::catalog_ptr catalog, bool may_differ);

private:
  boost::asio::awaitable<bool> write(frontend::job_round& round);

  frontend::job job_;
  snapshot_ptr snapshot_;
  api::catalog_ptr catalog_;
  record_planner planner_;
  std::set<std::string> full_namespaces_; ///< each is logged once
  steady_time paused_until_{};
};

} // namespace muster::xds
