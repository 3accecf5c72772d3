#pragma once

#include <atomic>
#include <cstddef>
#include <memory>
#include <string>
#include <string_view>

#include <boost/asio/awaitable.hpp>

#include "actors/api/node.hpp"
#include "actors/core/access/caller.hpp"
#include "actors/core/audit/ports.hpp"
#include "muster/conflux.pb.h"
#include "protocols/common/access/authorizer.hpp"
#include "protocols/common/requests/route.hpp"
#include "protocols/frontend/store/store.hpp"

namespace muster::frontend {
class watch_group;
} // namespace muster::frontend

/// The dependencies of all Conflux requests, on any transport.
namespace muster::conflux {

namespace pb = muster::pb::conflux;
using boost::asio::awaitable;

class sealer;     // guards/sealer.hpp
class rate_meter; // access/authorization.hpp
class keeper;     // maintenance/maintenance_jobs.hpp
class courier;    // webhooks/dispatcher.hpp

struct watch_limits; // watch/notices.hpp

/// Shared by all threads.
struct door : common::product_parts {
  common::auth_switches auth;
  std::shared_ptr<common::authenticator> who_is;
  std::shared_ptr<audit::recorder> audit; ///< null: nothing is recorded
  std::size_t content_bytes_max = 0;
  std::shared_ptr<sealer> seals;
  std::shared_ptr<rate_meter> rates;
  std::shared_ptr<frontend::watch_group> watchers;
  std::shared_ptr<watch_limits> watches;
  std::shared_ptr<keeper> chores;
  std::shared_ptr<courier> webhooks;
};

inline const door& door_of(const common::context& request) {
  return static_cast<const door&>(*request.parts);
}

/// One request. The referenced objects live until its coroutine has ended.
struct call {
  api::node& node;
  const door& shared;
  const api::request_meta& meta;
  const access::caller& caller;
  std::string idempotency_key = {};
  /// Reports to the admission chain that the handler checked the permission.
  bool* is_checked = nullptr;

  void mark_checked() const noexcept {
    if (is_checked != nullptr)
      *is_checked = true;
  }
};

using frontend::consistency;

/// Neither function checks permissions.
awaitable<result<pb::Found>> read(api::node& node,
                                  const api::request_meta& meta, pb::Read what,
                                  consistency how = consistency::local);
awaitable<result<pb::Changed>>
change(api::node& node, const api::request_meta& meta, pb::Change what);

} // namespace muster::conflux
