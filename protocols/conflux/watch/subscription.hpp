#pragma once

#include <set>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "protocols/conflux/door.hpp"
#include "protocols/conflux/watch/notices.hpp"
#include "protocols/frontend/pipeline/access_monitor.hpp"
#include "protocols/frontend/watch/watcher.hpp"

/// What all ways of watching have in common.
namespace muster::conflux {

/// Of `tenant/app/env/name`.
result<pb::Name> name_of_key(std::string_view key);

/// One stream's watches, with its caller's rights. Used by the connection's
/// thread; node and door outlive it.
class subscription final : public frontend::watcher {
public:
  subscription(api::node& node, const door& shared,
               std::shared_ptr<pipeline::access_monitor> access);
  subscription(const subscription&) = delete;
  subscription& operator=(const subscription&) = delete;
  ~subscription() override { access_->require({}); }

  /// All of them, or none. They are in place when this has ended.
  awaitable<result<void>> add(std::vector<std::string> keys);
  void remove(std::span<const std::string> keys);

  /// The notices that have not been sent. Reads releases whose change came
  /// without its record, as after a snapshot.
  awaitable<std::vector<notice_ptr>> take();
  /// Else why the stream has to end: the node stops, or the caller has lost a
  /// right. Asked after each `take`, before anything is told.
  result<void> may_go_on();

private:
  void on_change(const frontend::row_change& change, std::size_t tag) override;
  result<void> may_read_keys(const access::caller& who);

  api::node& node_;
  const door& shared_;
  const std::shared_ptr<pipeline::access_monitor> access_;
  notice_queue place_;
  std::set<std::string> unread_;
};

} // namespace muster::conflux
