#include "protocols/apis/conflux/watch/subscription.hpp"

#include <algorithm>
#include <set>
#include <utility>

#include "actors/core/audit/text.hpp"
#include "actors/core/base/split.hpp"
#include "actors/core/model/conflux/numbers.hpp"
#include "actors/core/model/conflux/rules.hpp"
#include "actors/core/model/table.hpp"
#include "protocols/apis/conflux/access/authorization.hpp"
#include "protocols/apis/conflux/operations/views.hpp"
#include "protocols/base/async/actor_bridge.hpp"

namespace muster::conflux {

namespace {

notice notice_of(const pb::Release& release) {
  return {notice::kind::upsert,  path_text(release.name()), release.version(),
          release.description(), release.time_ms(),         release.revision()};
}

frontend::row_selector release_row(const pb::Name& name) {
  return frontend::row_selector::one_key(
      model::releases::home, model::releases::release_table,
      key_codec::encode(name.tenant(), name.app(), name.env(), name.name()));
}

notice_ptr notice_in(const frontend::row_change& change) {
  const auto* row = change.row;
  pb::Release release;
  if (row != nullptr && !row->removed && row->record
      && release.ParseFromString(*row->record))
    return std::make_shared<const notice>(notice_of(release));
  pb::Name name;
  key_codec::decode(change.rows.key, *name.mutable_tenant(),
                    *name.mutable_app(), *name.mutable_env(),
                    *name.mutable_name());
  notice out{notice::kind::unread, path_text(name)};
  if (row == nullptr) {
    out.what = notice::kind::lagged;
  } else if (row->removed) {
    out.what = notice::kind::removed;
    out.time_ms = to_unix_ms(common::actor_bridge::here().time().wall());
  }
  return std::make_shared<const notice>(std::move(out));
}

} // namespace

result<pb::Name> name_of_key(std::string_view key) {
  if (std::ranges::count(key, '/') != 3)
    return fail(errc::invalid_argument,
                "a key must have the form tenant/app/env/name, not '"
                    + audit::clip(key) + "'");
  pb::Name out;
  for (auto* part : {out.mutable_tenant(), out.mutable_app(), out.mutable_env(),
                     out.mutable_name()})
    *part = take_until(key, '/');
  MUSTER_TRY(model::releases::check_name(out));
  return out;
}

subscription::subscription(api::node& node, const api_context& shared,
                           std::shared_ptr<pipeline::access_monitor> access,
                           bool& is_checked, std::string_view client_ip)
    : watcher(shared.watchers), node_(node), shared_(shared),
      access_(std::move(access)), place_(shared.watches),
      client_ip_(client_ip) {
  access_->require(
      [this](const access::caller& who) { return may_read_keys(who); });
  is_checked = true;
}

subscription::~subscription() {
  access_->require({});
  for (auto& [key, mark] : marks_)
    mark.note_break();
}

awaitable<result<void>> subscription::add(std::vector<std::string> keys) {
  if (const auto most = shared_.watches->keys;
      keys.empty() || keys.size() > most)
    co_return fail(errc::invalid_argument, "specify 1 to "
                                               + std::to_string(most)
                                               + " configs to watch");
  const auto meta = frontend::with_timeout(node_);
  const auto caller = access_->caller();
  const call by{node_, shared_, meta, caller};
  std::set<std::string> tenants;
  for (const auto& key : keys) {
    const auto name = name_of_key(key);
    MUSTER_CO_TRY(name);
    // This counts as one request per tenant, however many keys it names.
    if (!tenants.insert(name->tenant()).second && may(caller, act::read, *name))
      continue;
    pb::Read what;
    what.set_tenant(name->tenant());
    const auto found = co_await read(node_, meta, std::move(what));
    if (!found && found.error().code != errc::not_found)
      co_return std::unexpected(found.error());
    const bool is_there = found && !found->tenants().empty();
    const auto authorized =
        admit_delivery(by, *name, is_there ? &found->tenants(0) : nullptr);
    MUSTER_CO_TRY(authorized);
  }
  // The periodic check may have run while the tenants were read.
  if (access_->caller().who != caller.who)
    for (const auto& key : keys)
      if (!may(access_->caller(), act::read, *name_of_key(key)))
        co_return fail(errc::permission_denied,
                       "the permission to read " + key + " was revoked");
  auto added = place_.add(keys);
  if (added)
    for (const auto& key : keys) {
      watch(release_row(*name_of_key(key)));
      marks_.try_emplace(
          key, frontend::config_reader{.key = client_ip_, .subject = key});
    }
  co_return added;
}

void subscription::remove(std::span<const std::string> keys) {
  place_.remove(keys);
  for (const auto& key : keys) {
    unread_.erase(key);
    marks_.erase(key);
    if (const auto name = name_of_key(key))
      unwatch(release_row(*name));
  }
}

void subscription::on_change(const frontend::row_change& change,
                             std::size_t /*tag*/) {
  const auto what = change.decoded(&notice_in);
  if (what->what == notice::kind::unread)
    unread_.insert(what->key);
  else
    place_.push(what);
  wake();
}

awaitable<std::vector<notice_ptr>> subscription::take() {
  // Read at most the queue's capacity; the rest follows in the next round.
  for (auto left = watch_limits::kept; left != 0 && !unread_.empty(); --left) {
    const auto key = std::move(unread_.extract(unread_.begin()).value());
    pb::Read what;
    *what.mutable_name() = name_of_key(key).value_or(pb::Name{});
    what.set_release(true);
    const auto meta = frontend::with_timeout(node_);
    const auto found = co_await read(node_, meta, std::move(what));
    // A release that was removed meanwhile has an event of its own.
    if (found && !found->releases().empty())
      place_.push(
          std::make_shared<const notice>(notice_of(found->releases(0))));
    else if (!found && found.error().code != errc::not_found)
      place_.push(
          std::make_shared<const notice>(notice{notice::kind::lagged, key}));
  }
  if (!unread_.empty())
    wake();
  co_return place_.take();
}

result<void> subscription::may_read_keys(const access::caller& caller) {
  if (!caller.who)
    return fail(errc::unauthenticated, "token expired or revoked");
  for (const auto& key : place_.keys())
    if (const auto name = name_of_key(key);
        !name || !may(caller, act::read, *name))
      return fail(errc::permission_denied,
                  "the permission to read " + key + " was revoked");
  return {};
}

result<void> subscription::check_can_continue() {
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

} // namespace muster::conflux
