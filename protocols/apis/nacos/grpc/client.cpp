#include "protocols/apis/nacos/grpc/client.hpp"

#include <algorithm>
#include <utility>

#include "protocols/base/async/ask.hpp"
#include "protocols/apis/nacos/codec/resource_name.hpp"
#include "protocols/apis/nacos/grpc/lock_session.hpp"
#include "protocols/apis/nacos/grpc/push.hpp"

namespace muster::nacos::remote {

namespace {

constexpr std::int64_t tell_active_every_ms = 1000;

bool has_naming_module(const api::client_info& info) {
  return std::ranges::any_of(info.labels, [](const auto& label) {
    return label.first == "module"
           && (label.second == "naming" || label.second == "ai");
  });
}

/// What is read by a push; empty: nothing that needs a permission.
std::string pushed_resource(const api::push_item& item) {
  using what = api::push_item::what;
  const auto type_of = [](api::name_kind kind) {
    return kind == api::name_kind::config ? config_type : naming_type;
  };
  switch (item.kind) {
  case what::config:
    return resource_name(config_type, item.config.view());
  case what::service:
    return resource_name(naming_type, item.service->key.view());
  case what::name:
    return resource_name(type_of(item.name.kind), {item.name.space, {}, {}});
  case what::names:
    return resource_name(type_of(item.names->kind),
                         {item.names->space, {}, {}});
  default:
    return {};
  }
}

} // namespace

client::client(api::client_info info, std::shared_ptr<rpc::stream> stream,
               std::string server_ip, const clock& time,
               const common::authorizer& auth,
               std::function<void(client&)> on_close)
    : info_(std::move(info)), stream_(std::move(stream)),
      server_ip_(std::move(server_ip)), on_close_(std::move(on_close)),
      naming_(has_naming_module(info_)), auth_(auth), time_(time),
      since_(time.wall()),
      told_active_ms_(time.steady().time_since_epoch().count()
                      - tell_active_every_ms) {
  // nop
}

void client::touch(steady_time now) {
  const auto ms = now.time_since_epoch().count();
  auto told = told_active_ms_.load(std::memory_order_relaxed);
  if (ms - told < tell_active_every_ms
      || !told_active_ms_.compare_exchange_strong(told, ms))
    return;
  common::tell(actor_, api::client_active{});
}

milliseconds client::silent_for(steady_time now) const noexcept {
  const auto told = told_active_ms_.load(std::memory_order_relaxed);
  return milliseconds{std::max<std::int64_t>(
    0, now.time_since_epoch().count() - told)};
}

bool client::may_have_moved(steady_time now) const {
  constexpr milliseconds move_time_max{30'000};
  const auto cause = std::max(asked_to_move(), refused_at_.load());
  return closed_ || (cause != steady_time{} && now - cause < move_time_max);
}

lock_session&
client::locks(api::node& node,
              const std::shared_ptr<frontend::watch_group>& watches) {
  if (!has_lock_session_.exchange(true))
    locks_ = std::make_shared<lock_session>(*this, node, watches);
  return *locks_;
}

void client::notify_lock(const lock_notification& event) {
  std::unique_lock lock(mutex_);
  const auto id = ++last_question_;
  lock.unlock();
  stream_->write(render_lock_notification(event, id, server_ip_));
}

void client::mark_ended() {
  ended_.store(true);
  if (locks_)
    locks_->close();
}

void client::send_setup_ack() {
  stream_->write(setup_ack(server_ip_));
}

/// A naming client has a new token in time, but may not call for days: that the
/// one it showed has ended does not count.
void client::note_caller(const common::admitted& who) {
  const auto until = naming_ ? std::nullopt : who.by.until;
  const auto last = caller_.load();
  if (last && last->caller.who == who.caller.who && last->by.until == until
      && last->by.credentials == who.by.credentials)
    return;
  auto noted = std::make_shared<common::admitted>(who);
  noted->by.until = until;
  caller_.store(std::move(noted));
}

/// With the rights of this moment, whatever they were when it subscribed.
bool client::may_read(const api::push_item& item) const {
  if (!auth_.guards(common::scope::open))
    return true;
  const auto name = pushed_resource(item);
  if (name.empty())
    return true;
  const auto last = caller_.load();
  return last && auth_.renew(*last).may(access::action::read, name);
}

bool client::push(const api::push_item& item, std::uint64_t request_id) {
  if (!may_read(item)) {
    // It comes back with a new token, or is told that it may not. But instances
    // end with their connection: there the push is tried again.
    if (!naming_)
      close("the client's credentials expired or no longer allow "
            "reading this resource");
    return false;
  }
  if (item.kind == api::push_item::what::config && api::is_go_sdk(info_)) {
    const std::lock_guard lock(mutex_);
    unconfirmed_.insert(item.config);
  }
  const auto blank = item.kind == api::push_item::what::config
                     && left_tenant_blank(item.config);
  const auto stamp = item.service ? stamp_of(item.service.get()) : 0;
  auto rendered = render_push(item, request_id,
                              {server_ip_, info_.connection_id, blank, stamp});
  last_push_bytes_ = rendered.size();
  return stream_->write(std::move(rendered));
}

void client::close(std::string_view reason) {
  if (closed_.exchange(true))
    return;
  // Not OK: some clients take an orderly end for nothing at all.
  stream_->close({errc::unavailable, std::string{reason}});
  on_close_(*this);
}

void client::ask_cache(const key_view& config, cache_reader then) {
  constexpr std::size_t unanswered_max = 16;
  std::unique_lock lock(mutex_);
  if (readers_.size() == unanswered_max)
    readers_.erase(readers_.begin());
  const auto id = ++last_question_;
  readers_.emplace(id, std::move(then));
  lock.unlock();
  stream_->write(cache_question(group_key(config), id, server_ip_));
}

cache_reader client::take_reader(std::uint64_t request_id) {
  const std::lock_guard lock(mutex_);
  auto found = readers_.extract(request_id);
  return found ? std::move(found.mapped()) : nullptr;
}

std::vector<config_key>
client::unconfirmed_pushes(std::span<const key_view> listened) {
  const std::lock_guard lock(mutex_);
  for (const auto& key : listened)
    if (!unconfirmed_.empty())
      unconfirmed_.erase({std::string(key.space), std::string(key.group),
                          std::string(key.name)});
  return {unconfirmed_.begin(), unconfirmed_.end()};
}

std::uint64_t client::stamp_of(const naming::service_view* view) {
  const auto now = time_.wall();
  const milliseconds lead = api::clock_lead();
  const std::lock_guard lock(mutex_);
  if (view == nullptr)
    return stamps_.of_unknown(now, lead);
  return stamps_.of_view(key_hash{}(view->key), view->last_ref_ms, now, lead);
}

void client::note_tenant(const config_key& key, bool blank) {
  if (key.space != public_namespace)
    return;
  const std::lock_guard lock(mutex_);
  if (!usual_known_) {
    usual_known_ = true;
    usually_blank_ = blank;
  }
  if (blank == usually_blank_)
    unusual_.erase(hash_of(key));
  else
    unusual_.insert(hash_of(key));
}

void client::forget_config(const config_key& key) {
  const std::lock_guard lock(mutex_);
  unusual_.erase(hash_of(key));
  unconfirmed_.erase(key);
}

bool client::left_tenant_blank(const config_key& key) const {
  if (key.space != public_namespace)
    return false;
  const std::lock_guard lock(mutex_);
  return usually_blank_ != unusual_.contains(hash_of(key));
}

std::size_t client::hash_of(const config_key& key) {
  return key_hash{}(key);
}

} // namespace muster::nacos::remote
