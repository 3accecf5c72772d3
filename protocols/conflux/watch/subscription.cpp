#include "protocols/conflux/watch/subscription.hpp"

#include <algorithm>
#include <mutex>
#include <set>
#include <utility>

#include <boost/asio/post.hpp>

#include "actors/core/audit/text.hpp"
#include "actors/core/model/releases/numbers.hpp"
#include "actors/core/model/releases/rules.hpp"
#include "actors/core/model/table.hpp"
#include "protocols/conflux/access/gate.hpp"
#include "protocols/conflux/operations/views.hpp"

namespace muster::conflux {

namespace {

constexpr milliseconds read_patience{5'000};

api::request_meta meta_of(const api::node& node) {
  return {{}, node.time().steady() + read_patience};
}

notice notice_of(const pb::Release& release) {
  return {notice::kind::upsert,  path_text(release.name()), release.version(),
          release.description(), release.time_ms(),         release.revision()};
}

/// Makes notices of rows. Those that come without their record, as after a
/// snapshot, are read, one after the other.
class hub_feed : public std::enable_shared_from_this<hub_feed> {
public:
  hub_feed(std::shared_ptr<hub> to, api::node& node, common::io_pool& pool)
      : to_(std::move(to)), node_(node), pool_(pool) {}

  void hear(const model::row_changed& row) {
    pb::Name name;
    if (!key_codec::decode(row.key, *name.mutable_tenant(), *name.mutable_app(),
                           *name.mutable_env(), *name.mutable_name()))
      return to_->lose_track();
    auto key = path_text(name);
    if (!to_->is_watched(key))
      return;
    pb::Release release;
    if (row.removed)
      tell(notice::kind::removed, std::move(key));
    else if (row.record && release.ParseFromString(*row.record))
      to_->tell(notice_of(release));
    else
      read_later(std::move(key));
  }

private:
  void tell(notice::kind what, std::string key) {
    to_->tell({what, std::move(key), 0, {}, to_unix_ms(node_.time().wall())});
  }

  void read_later(std::string key) {
    const std::lock_guard held(lock_);
    unread_.insert(std::move(key));
    if (!std::exchange(is_reading_, true))
      pool_.spawn([me = shared_from_this()] { return me->read_all(); });
  }

  /// Empty: there is none.
  std::string next_unread() {
    const std::lock_guard held(lock_);
    is_reading_ = !unread_.empty();
    return is_reading_ ? unread_.extract(unread_.begin()).value() : "";
  }

  awaitable<void> read_all() {
    for (auto key = next_unread(); !key.empty(); key = next_unread()) {
      pb::Read what;
      *what.mutable_name() = name_of_key(key).value_or(pb::Name{});
      what.set_release(true);
      const auto meta = meta_of(node_);
      const auto found = co_await read(node_, meta, std::move(what));
      // One that is gone meanwhile is told by its own row.
      if (found && !found->releases().empty())
        to_->tell(notice_of(found->releases(0)));
      else if (!found && found.error().code != errc::not_found)
        tell(notice::kind::lagged, key);
    }
  }

  const std::shared_ptr<hub> to_;
  api::node& node_;
  common::io_pool& pool_;
  std::mutex lock_;
  std::set<std::string> unread_; ///< only keys that are watched
  bool is_reading_ = false;
};

std::function<void()>
wake_from_afar(const std::shared_ptr<common::actor_bridge::inbox>& news) {
  return [&io = common::actor_bridge::here().io(), weak = std::weak_ptr(news)] {
    boost::asio::post(io, [weak] {
      if (const auto alive = weak.lock())
        alive->wake();
    });
  };
}

} // namespace

std::shared_ptr<const void> feed_hub(std::shared_ptr<hub> to, api::node& node,
                                     common::io_pool& pool,
                                     const common::listen_to_rows& listen) {
  return listen(model::releases::release_table,
                [feed = std::make_shared<hub_feed>(std::move(to), node, pool)](
                    partition_id from, const model::row_changed& row) {
                  if (from == model::releases::home)
                    feed->hear(row);
                });
}

result<pb::Name> name_of_key(std::string_view key) {
  if (std::ranges::count(key, '/') != 3)
    return fail(errc::invalid_argument,
                "a key must have the form tenant/app/env/name, not '"
                    + audit::clip(key) + "'");
  pb::Name out;
  for (auto* part : {out.mutable_tenant(), out.mutable_app(), out.mutable_env(),
                     out.mutable_name()}) {
    *part = key.substr(0, key.find('/'));
    key.remove_prefix(std::min(part->size() + 1, key.size()));
  }
  if (auto checked = model::releases::check_name(out); !checked)
    return std::unexpected(std::move(checked.error()));
  return out;
}

subscription::subscription(api::node& node, const door& shared,
                           std::shared_ptr<pipeline::access_monitor> access)
    : node_(node), shared_(shared), access_(std::move(access)),
      news_(common::actor_bridge::here().open_inbox()),
      place_(shared.watchers, wake_from_afar(news_)) {
  access_->require(
      [this](const access::caller& who) { return may_read_keys(who); });
}

awaitable<result<void>> subscription::add(std::vector<std::string> keys) {
  if (const auto most = shared_.watchers->limits().keys;
      keys.empty() || keys.size() > most)
    co_return fail(errc::invalid_argument, "specify 1 to "
                                               + std::to_string(most)
                                               + " configs to watch");
  const auto meta = meta_of(node_);
  const auto caller = access_->caller();
  const call by{node_, shared_, meta, caller};
  std::set<std::string> tenants;
  for (const auto& key : keys) {
    const auto name = name_of_key(key);
    if (!name)
      co_return std::unexpected(name.error());
    // It is one request for each tenant, however many keys it names.
    if (!tenants.insert(name->tenant()).second && may(caller, act::read, *name))
      continue;
    pb::Read what;
    what.set_tenant(name->tenant());
    const auto found = co_await read(node_, meta, std::move(what));
    if (!found && found.error().code != errc::not_found)
      co_return std::unexpected(found.error());
    const bool is_there = found && !found->tenants().empty();
    const auto let_in =
        admit(by, act::read, *name, is_there ? &found->tenants(0) : nullptr);
    if (!let_in)
      co_return let_in;
  }
  // The periodic check may have run while the tenants were read.
  if (access_->caller().who != caller.who)
    for (const auto& key : keys)
      if (!may(access_->caller(), act::read, *name_of_key(key)))
        co_return fail(errc::permission_denied,
                       "the permission to read " + key + " was revoked");
  co_return place_.add(keys);
}

result<void> subscription::may_read_keys(const access::caller& who) {
  if (!who.who)
    return fail(errc::unauthenticated, "token expired or revoked");
  for (const auto& key : place_.keys())
    if (const auto name = name_of_key(key);
        !name || !may(who, act::read, *name))
      return fail(errc::permission_denied,
                  "the permission to read " + key + " was revoked");
  return {};
}

result<void> subscription::may_go_on() {
  if (shared_.watchers->is_stopped())
    return fail(errc::unavailable,
                "this node is stopping; watch on another node");
  if (api::is_closed(node_))
    return fail(errc::unavailable,
                "watch unavailable on this node; retry on another node");
  if (const auto& denied = access_->check())
    return std::unexpected(denied->why);
  return {};
}

awaitable<void> subscription::wait(milliseconds longest,
                                   http::client_link* client) {
  const auto until = node_.time().steady() + longest;
  return client != nullptr ? news_->wait(until, *client) : news_->wait(until);
}

} // namespace muster::conflux
