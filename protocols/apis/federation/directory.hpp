#pragma once

#include <map>
#include <memory>
#include <string>

#include "protocols/apis/federation/export/exporter.hpp"
#include "protocols/apis/federation/follow/catalogs.hpp"

namespace muster::federation {

/// Coordinates replication with other datacenters' clusters: keeps the link
/// state (`site::state`) current, and owns the module's jobs and what they
/// share. The main thread starts and stops it; all else is on the module's
/// event loop.
class directory : public std::enable_shared_from_this<directory> {
public:
  explicit directory(site_ptr here);

  void start();
  void stop();

  /// Null once the module is stopping.
  std::shared_ptr<exporter> exports();

private:
  boost::asio::awaitable<bool> refresh(frontend::job_round& round);
  boost::asio::awaitable<bool> mark_homes(frontend::job_round& round);
  boost::asio::awaitable<bool> create_identity(frontend::job_round& round);
  void start_followers(const wire::State& state);

  const site_ptr here_;
  frontend::job refreshing_;
  frontend::job marking_;
  frontend::job identifying_;
  std::map<std::string, std::unique_ptr<frontend::job>> followers_;
  std::shared_ptr<exporter> exporter_;
  std::shared_ptr<remote_catalogs> catalogs_;
  /// Makes `stop` wait until the loop has stopped the followers.
  std::optional<frontend::watcher> presence_;
};

} // namespace muster::federation
