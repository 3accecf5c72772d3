#pragma once

#include <cstddef>
#include <memory>
#include <string>
#include <string_view>

#include <boost/asio/awaitable.hpp>

#include "actors/api/node.hpp"
#include "actors/core/access/caller.hpp"
#include "actors/core/audit/ports.hpp"
#include "muster/conflux.pb.h"
#include "protocols/frontend/auth/authorizer.hpp"
#include "protocols/frontend/routing/route.hpp"
#include "protocols/frontend/store/store.hpp"

namespace muster::frontend {
class watch_group;
class webhook_targets;
} // namespace muster::frontend

/// The request context of the Conflux config release API, on any transport.
namespace muster::conflux {

namespace pb = muster::pb::conflux;
using boost::asio::awaitable;

class sealer;           // guards/sealer.hpp
class rate_meter;       // access/authorization.hpp
class maintenance_jobs; // maintenance/maintenance_jobs.hpp

struct watch_limits; // watch/notices.hpp

/// Shared by all threads.
struct api_context : common::product_dependencies {
  common::auth_switches auth;
  std::shared_ptr<common::authenticator> authn;
  std::shared_ptr<audit::recorder> audit; ///< null: nothing is recorded
  std::size_t content_bytes_max = 0;
  std::shared_ptr<sealer> seals;
  std::shared_ptr<rate_meter> rates;
  std::shared_ptr<frontend::watch_group> watchers;
  std::shared_ptr<watch_limits> watches;
  std::shared_ptr<maintenance_jobs> background_jobs;
  std::shared_ptr<const frontend::webhook_targets> webhooks;
};

inline const api_context& api_context_of(const common::context& request) {
  return request.dependencies<api_context>();
}

/// One request. The referenced objects live until its coroutine has ended.
struct call {
  api::node& node;
  const api_context& shared;
  const api::request_meta& meta;
  const access::caller& caller;
  std::string idempotency_key = {};
  /// Reports to the admission chain that the handler checked the permission.
  bool* is_checked = nullptr;
  std::string_view client_ip = {}; ///< for staged rollouts

  void mark_checked() const noexcept {
    if (is_checked != nullptr)
      *is_checked = true;
  }
  /// Fails unless `mark_checked` was called. Call it before any effect.
  result<void> require_checked(std::string_view action) const;
};

using frontend::consistency;

/// Neither function checks permissions.
awaitable<result<pb::Found>> read(api::node& node,
                                  const api::request_meta& meta, pb::Read query,
                                  consistency how = consistency::local);
awaitable<result<pb::Changed>>
change(api::node& node, const api::request_meta& meta, pb::Change update);

} // namespace muster::conflux
