#pragma once

#include <set>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "protocols/apis/conflux/context.hpp"
#include "protocols/apis/conflux/watch/notices.hpp"
#include "protocols/frontend/pipeline/access_monitor.hpp"
#include "protocols/frontend/store/rollout_readers.hpp"
#include "protocols/frontend/watch/watcher.hpp"

/// A client's subscription to config changes, independent of the transport.
namespace muster::conflux {

/// Parses `tenant/app/env/name`.
result<pb::Name> name_of_key(std::string_view key);

/// The watches of one stream, subject to its caller's permissions. It is used
/// on the connection's thread. `node` and `shared` must outlive it.
class subscription final : public frontend::watcher {
public:
  /// Sets `is_checked`, because it authorizes every key that it watches.
  subscription(api::node& node, const api_context& shared,
               std::shared_ptr<pipeline::access_monitor> access,
               bool& is_checked, std::string_view client_ip);
  subscription(const subscription&) = delete;
  subscription& operator=(const subscription&) = delete;
  ~subscription() override;

  /// Adds all keys or none. The watches are active when this completes.
  awaitable<result<void>> add(std::vector<std::string> keys);
  void remove(std::span<const std::string> keys);

  /// Returns the unsent notices. It reads the releases whose change event had
  /// no record, as happens after a snapshot.
  awaitable<std::vector<notice_ptr>> take();
  /// Fails if the stream must end because the node is stopping or the caller
  /// lost a permission. Call it after each `take`, before sending anything.
  result<void> check_can_continue();

private:
  void on_change(const frontend::row_change& change, std::size_t tag) override;
  result<void> may_read_keys(const access::caller& caller);

  api::node& node_;
  const api_context& shared_;
  const std::shared_ptr<pipeline::access_monitor> access_;
  notice_queue place_;
  std::set<std::string> unread_;
  const std::string client_ip_;
  frontend::listener_marks marks_;
};

} // namespace muster::conflux
