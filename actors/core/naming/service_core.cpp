#include "actors/core/naming/service_core.hpp"

#include <algorithm>
#include <iterator>
#include <set>
#include <tuple>
#include <unordered_map>
#include <utility>

#include "actors/core/base/invariant.hpp"
#include "actors/core/naming/override_lifetime.hpp"

namespace muster::naming {

namespace {

constexpr std::string_view persistent_suffix = "#false";

constexpr std::string_view interval_key = "preserved.heart.beat.interval";
constexpr std::string_view unhealthy_key = "preserved.heart.beat.timeout";
constexpr std::string_view delete_key = "preserved.ip.delete.timeout";
/// Nacos skips the check of what has this set to `true`.
constexpr std::string_view unchecked_key = "enableClientBeat";

auto order_of(const hosted_ptr& h) {
  const auto& i = *h->registered;
  return std::tuple(std::string_view(i.cluster), std::string_view(i.ip), i.port,
                    std::string_view(h->client_id));
}

bool is_same_place(const hosted_ptr& a, const hosted_ptr& b) {
  const auto& x = *a->registered;
  const auto& y = *b->registered;
  return x.port == y.port && x.ip == y.ip && x.cluster == y.cluster;
}

/// A view that is taken over can show overrides that the core has not loaded.
bool differs(const hosted_ptr& h) {
  return h->shown != h->registered;
}

bool is_at(const hosted_ptr& h, const instance_place& place) {
  const auto& i = *h->registered;
  return i.port == place.port && i.ip == place.ip && i.cluster == place.cluster;
}

/// A time in milliseconds from metadata; what is no number counts as absent.
milliseconds time_of(const metadata_map& metadata, std::string_view key,
                     milliseconds fallback) {
  if (metadata.empty())
    return fallback;
  const auto value = parse_number<std::uint32_t>(metadata.get(key));
  return value ? milliseconds(*value) : fallback;
}

bool is_unchecked(const metadata_map& metadata) {
  return !metadata.empty() && metadata.get(unchecked_key) == "true";
}

std::uint32_t to_ms(milliseconds t) {
  return static_cast<std::uint32_t>(t.count());
}

} // namespace

bool stands_before(const hosted_ptr& a, const hosted_ptr& b) {
  // Comparisons of two views mostly meet the same host on both sides.
  return a != b && order_of(a) < order_of(b);
}

std::string kind_refusal(const service_key& key, bool is_ephemeral) {
  const auto [is, other] = is_ephemeral
                             ? std::pair("ephemeral", "persistent")
                             : std::pair("persistent", "ephemeral");
  return "Current service " + key.group + "@@" + key.service + " is " + is
         + " service, can't register " + other + " instance.";
}

service_core::service_core(service_key key, const service_rules& rules,
                           steady_time now, const sharing* shared)
  : service_core(std::make_shared<const service_key>(std::move(key)), rules,
                 now, shared) {}

service_core::service_core(std::shared_ptr<const service_key> key,
                           const service_rules& rules, steady_time now,
                           const sharing* shared)
  : key_(std::move(key)), rules_(rules), shared_(shared) {
  touched(now);
  dirty_ = false;
}

void service_core::take_over(const service_view& last, steady_time now) {
  if (last.definition != *definition_)
    definition_.edit() = last.definition;
  kind_fixed_ = last.kind_fixed && !last.kind_is_open;
  hosts_ = last.hosts;
  for (auto n = hosts_.size(); n-- > 0;)
    if (!hosts_[n]->is_own())
      hosts_.erase(n);
  version_ = last.version;
  last_ref_ms_ = last.last_ref_ms;
  for (const auto& h : hosts_) {
    if (!h->registered->ephemeral)
      continue;
    auto& c = clients_[h->client_id];
    c.hosts.push_back(h);
    if (!is_own(c))
      c.kind = client_kind::remote;
    else if (lives_by_beats(h->client_id))
      c.kind = client_kind::heart_beat;
    else
      c.kind = client_kind::orphan;
    has_orphans_ |= c.kind == client_kind::orphan;
    if (h->shown->healthy != h->registered->healthy)
      c.state = h->shown->healthy ? health::healed : health::sick;
    c.seen = now;
  }
  if (last.version == 0)
    await_clients(now);
  for (auto& [id, c] : clients_) {
    set_times(c);
    note_deadline(c);
  }
  touched(now);
}

/// Connections of this process tell the next core at once; SDKs that have to
/// connect anew need longer.
void service_core::await_clients(steady_time since) {
  const auto longer = rules_.earlier_process_kept - rules_.orphan_kept;
  for (auto& [id, c] : clients_) {
    // The orphans of other nodes have `lost_owner_kept`, which is long enough.
    const bool connects = c.kind == client_kind::orphan && is_own(c);
    if (c.kind != client_kind::stream) // it is here, and has no deadline
      c.seen = std::max(c.seen, connects ? since + longer : since);
  }
}

void service_core::load(stored_service stored, steady_time now) {
  std::vector<hosted_ptr> old;
  for (const auto& h : hosts_)
    if (!h->registered->ephemeral)
      old.push_back(h);
  erase(old);
  const bool has_overrides = !overrides_->by_place.empty()
                             || !stored.overrides.empty()
                             || std::ranges::any_of(hosts_, differs);
  overrides_.reset();
  for (auto& [place, values] : stored.overrides) {
    overrides_.edit().moved.push_back(place);
    overrides_.edit().by_place[std::move(place)].values = std::move(values);
  }
  for (const auto& each : catalog_->endpoints)
    catalog_.edit().outdated.insert(each.first);

  // A record fixes the kind. Without one it stays as registrations fixed it,
  // and a removed record leaves no empty service behind.
  const bool by_registration = kind_fixed_ && definition_->ephemeral
                               && !(has_record_ && hosts_.empty());
  has_record_ = stored.definition.has_value();
  kind_fixed_ = has_record_ || by_registration;
  definition_.reset();
  if (stored.definition)
    definition_.edit() = std::move(*stored.definition);

  if (has_overrides)
    lay_overrides_anew();
  for (const auto& i : stored.instances)
    add_persistent(i);
  load_synced(std::move(stored.synced), now);
  // The definition may take all out of the check, or back into it.
  next_expiry_ = steady_time::max();
  for (const auto& [id, c] : clients_)
    note_deadline(c);
  touched(now);
}

void service_core::add_persistent(const instance_ptr& one) {
  auto id = one->ip + ':' + std::to_string(one->port);
  id += persistent_suffix;
  const auto made = host(filled_in(one), id, health::as_registered, nullptr);
  insert({&made, 1});
}

void service_core::change_definition(service_definition definition) {
  const bool was_unchecked = is_unchecked(definition_->metadata);
  has_record_ = kind_fixed_ = true;
  definition_.edit() = std::move(definition);
  if (is_unchecked(definition_->metadata) == was_unchecked)
    return;
  next_expiry_ = steady_time::max();
  for (const auto& [id, c] : clients_)
    note_deadline(c);
}

void service_core::change_stored(stored_change change, steady_time now) {
  if (change.definition)
    change_definition(std::move(*change.definition));
  for (const auto& each : change.endpoints) {
    auto old = hosts_at(hosts_, each.ip, each.port);
    std::erase_if(old, [](const auto& h) { return h->registered->ephemeral; });
    erase(old);
    for (const auto& i : each.instances)
      add_persistent(i);
  }
  for (auto& [place, values] : change.overrides)
    change_override(place, std::move(values));
  if (!change.synced.empty())
    change_synced(std::move(change.synced), now);
  touched(now);
}

void service_core::change_override(const instance_place& place,
                                   std::optional<instance_override> values) {
  auto& all = overrides_.edit();
  if (const auto was = all.by_place.extract(place);
      was && was.mapped().lapses_at)
    all.away.erase({*was.mapped().lapses_at, place});
  if (values) {
    all.by_place[place].values = std::move(*values);
    all.moved.push_back(place);
  }
  if (catalog_->endpoints.contains({place.ip, place.port}))
    catalog_.edit().outdated.emplace(place.ip, place.port);
  for (auto n = first_at(place).index();
       n < hosts_.size() && is_at(hosts_[n], place); ++n) {
    const auto was = hosts_[n];
    const auto owner = was->registered->ephemeral
                         ? clients_.find(was->client_id)
                         : clients_.end();
    const bool has_owner = owner != clients_.end();
    auto is = host(was->registered, was->client_id,
                   has_owner ? owner->second.state : health::as_registered,
                   was->from);
    if (has_owner)
      std::ranges::replace(owner->second.hosts, was, is);
    hosts_.replace(n, std::move(is));
  }
}

result<void> service_core::check_publication(
  const std::vector<instance_ptr>& in) const {
  if (kind_fixed_ && !definition_->ephemeral)
    return fail(errc::failed_precondition, kind_refusal(*key_, false));
  if (in.size() > rules_.batch_max)
    return fail(errc::resource_exhausted,
                "more than " + std::to_string(rules_.batch_max)
                  + " instances in one publication");
  for (const auto& i : in) {
    if (i->metadata.empty())
      continue;
    const auto beat = time_of(i->metadata, interval_key, rules_.beat_interval);
    if (time_of(i->metadata, unhealthy_key, rules_.unhealthy_after) < beat
        || time_of(i->metadata, delete_key, rules_.delete_after) < beat)
      return fail(errc::invalid_argument,
                  "Instance 'heart beat interval' must less than 'heart beat "
                  "timeout' and 'ip delete timeout'.");
  }
  return {};
}

result<void> service_core::publish(const compact_string& client_id,
                                   client_kind kind,
                                   const std::vector<instance_ptr>& instances,
                                   steady_time now) {
  if (auto ok = check_publication(instances); !ok)
    return ok;
  if (instances.empty()) {
    kind_fixed_ = true;
    retract(client_id, now);
    touched(now);
    return {};
  }
  place(client_id, kind, health::as_registered, own_origin(false), instances,
        now);
  if (shared_)
    told(clients_.find(client_id)->second);
  return {};
}

/// Calls `visit(host, client)` for what other connections, present or past,
/// have published at the address, port and cluster of `host`.
template <class Visit>
void service_core::each_other_connection(const hosted_ptr& host, Visit visit) {
  const auto consider = [&](const hosted_ptr& other) {
    if (!is_same_place(other, host))
      return false;
    const auto& id = other->client_id;
    if (id != host->client_id && !lives_by_beats(id))
      if (const auto owner = clients_.find(id); owner != clients_.end())
        visit(other, owner->second);
    return true;
  };
  // Hosts are sorted by place and then by client, so these are neighbors.
  const auto at = locate(hosts_, host);
  for (auto it = at; it != hosts_.begin() && consider(*std::prev(it)); --it) {
  }
  for (auto it = at; it != hosts_.end() && consider(*it); ++it) {
  }
}

/// Puts a publication in the place of the client's earlier one.
void service_core::place(const compact_string& client_id, client_kind kind,
                         health state, const origin_ptr& from,
                         const std::vector<instance_ptr>& instances,
                         steady_time now) {
  kind_fixed_ = true;
  const auto found = clients_.try_emplace(client_id).first;
  auto& c = found->second;
  const auto old = std::exchange(c.hosts, {});
  c.kind = kind;
  c.state = state;
  c.switching_ms = c.switching_ms != 0 && now < c.switching_until()
                     ? to_ms(c.switching_until() - now)
                     : 0;
  c.seen = now;
  // The owner decides whether it is a drain, so that all nodes agree.
  const bool is_registration
    = kind == client_kind::stream || kind == client_kind::heart_beat;
  for (const auto& i : instances) {
    auto registered = filled_in(i);
    if (is_registration)
      registered = marked_if_drained(registered, client_id);
    c.hosts.push_back(host(std::move(registered), found->first, c.state, from));
  }
  set_times(c);
  if (old.size() == 1 && c.hosts.size() == 1
      && is_same_place(old.front(), c.hosts.front())) {
    hosts_.replace(locate(hosts_, old.front()).index(), c.hosts.front());
  } else {
    erase(old);
    insert(c.hosts);
  }
  if (kind == client_kind::stream && (has_orphans_ || shared_))
    each_other_connection(c.hosts.front(), [&](const auto&, const client& other) {
      // A live connection of this node is a second publisher, not a former one.
      if (other.kind != client_kind::stream)
        c.switching_ms = to_ms(rules_.switching_kept);
    });
  replace_orphans(c);
  note_deadline(c);
  touched(now);
}

/// Connected clients come back with a new id. What they publish again takes the
/// place of what was kept for them, in the same view. Not the other way round: of
/// two that are kept the older one may be heard of last.
void service_core::replace_orphans(const client& c) {
  if (!has_orphans_)
    return;
  std::set<hosted_ptr> gone;
  for (const auto& h : c.hosts)
    each_other_connection(h, [&](const hosted_ptr& other, const client& owner) {
      if (owner.kind == client_kind::orphan
          && !(c.from() && owner.from() && *c.from() < *owner.from()))
        gone.insert(other);
    });
  for (const auto& h : gone) {
    const auto owner = clients_.find(h->client_id);
    if (owner->second.hosts.size() > 1) {
      owner->second.hosts.remove(h);
    } else {
      told_removed(owner->second, false);
      clients_.erase(owner);
    }
  }
  erase(std::vector<hosted_ptr>(gone.begin(), gone.end()));
}

void service_core::disconnect(std::string_view client_id, steady_time now) {
  const auto found = clients_.find(client_id);
  if (found == clients_.end())
    return;
  auto& c = found->second;
  bool is_kept = c.switching_ms != 0 && now < c.switching_until();
  if (is_kept)
    each_other_connection(c.hosts.front(), [&](const auto&, const client& other) {
      // It has already registered through its next connection.
      if (other.kind == client_kind::stream
          || (c.from() && other.from() && *c.from() < *other.from()))
        is_kept = false;
    });
  if (!is_kept) {
    retract(client_id, now);
    return;
  }
  c.kind = client_kind::orphan;
  c.switching_ms = 0;
  c.seen = now + rules_.switching_kept - rules_.orphan_kept;
  has_orphans_ = true;
  note_deadline(c);
}

std::vector<instance_ptr>
service_core::published_by(std::string_view client_id) const {
  std::vector<instance_ptr> all;
  if (const auto found = clients_.find(client_id); found != clients_.end())
    for (const auto& h : found->second.hosts)
      all.push_back(h->registered);
  return all;
}

result<beat_result> service_core::beat(std::string_view client_id,
                                       const instance_ptr& full,
                                       steady_time now) {
  const auto found = clients_.find(client_id);
  if (found != clients_.end()) {
    auto& c = found->second;
    c.seen = now;
    const auto& first = *c.hosts.front()->registered;
    const bool heals = c.state == health::sick
                       || (c.state == health::as_registered && !first.healthy);
    if (heals)
      set_health(c, health::healed);
    if (shared_ && (heals || !is_own(c) || c.from()->taken)) {
      c.kind = client_kind::heart_beat;
      own(c, false);
      note_deadline(c);
    }
    if (heals) {
      note_deadline(c);
      touched(now);
    }
    return beat_result{
      true, time_of(first.metadata, interval_key, rules_.beat_interval)};
  }
  if (kind_fixed_ && !definition_->ephemeral
      && client_id.ends_with(heart_beat_suffix)) {
    const auto address
      = client_id.substr(0, client_id.size() - heart_beat_suffix.size());
    const auto colon = address.rfind(':');
    const auto port = parse_number<std::uint16_t>(address.substr(colon + 1));
    const auto id = std::string(address).append(persistent_suffix);
    if (port
        && std::ranges::any_of(hosts_at(hosts_, address.substr(0, colon), *port),
                               [&](auto& h) { return h->client_id == id; }))
      return beat_result{true, rules_.beat_interval};
  }
  if (!full)
    return beat_result{false, rules_.beat_interval};
  if (auto ok = publish(client_id, client_kind::heart_beat, {full}, now); !ok)
    return std::unexpected(std::move(ok.error()));
  return beat_result{
    true, time_of(full->metadata, interval_key, rules_.beat_interval)};
}

void service_core::expire(steady_time now) {
  if (lapse_catalog(now))
    touched(now);
  if (now < next_expiry_)
    return;
  next_expiry_ = steady_time::max();
  has_orphans_ = false;
  bool changed = false;
  std::vector<hosted_ptr> gone;
  for (auto it = clients_.begin(); it != clients_.end();) {
    auto& c = it->second;
    if (const auto due = deadline_of(c); due && *due <= now) {
      changed = true;
      if (const auto end = removal_of(c); end && *end <= now) {
        told_removed(c, false);
        gone.insert(gone.end(), c.hosts.begin(), c.hosts.end());
        it = clients_.erase(it);
        continue;
      }
      set_health(c, health::sick);
      if (shared_)
        own(c, c.from()->taken);
    }
    has_orphans_ |= c.kind == client_kind::orphan;
    note_deadline(c);
    ++it;
  }
  erase(gone);
  if (changed)
    touched(now);
}

void service_core::set_watched(bool watched, steady_time now) {
  const bool was_dirty = dirty_;
  watched_ = watched;
  touched(now);
  dirty_ = was_dirty;
}

bool service_core::forget(steady_time now) {
  if (has_record_ || has_hosts())
    return false;
  kind_fixed_ = false;
  definition_.reset();
  touched(now);
  return true;
}

std::optional<steady_time> service_core::next_deadline() const noexcept {
  std::optional<steady_time> next;
  if (next_expiry_ != steady_time::max())
    next = next_expiry_;
  const auto consider = [&next](steady_time t) {
    if (!next || t < *next)
      next = t;
  };
  if (const auto idle = idle_at())
    consider(*idle);
  if (const auto& lapses = catalog_->lapses; !lapses.empty())
    consider(lapses.begin()->first);
  if (const auto& away = overrides_->away; !away.empty())
    consider(away.begin()->first);
  return next;
}

bool service_core::is_idle(steady_time now) const noexcept {
  const auto idle = idle_at();
  return idle && *idle <= now;
}

service_view_ptr service_core::publish_view(wall_time now) {
  auto view = std::make_shared<service_view>();
  // Starting from the time of day keeps versions rising when a service is
  // forgotten and comes again.
  version_ = version_ == 0 ? to_unix_ms(now) : version_ + 1;
  last_ref_ms_ = std::max(to_unix_ms(now), last_ref_ms_ + 1);
  view->key = *key_;
  view->version = version_;
  view->last_ref_ms = last_ref_ms_;
  view->definition = *definition_;
  view->kind_fixed = kind_fixed_;
  view->hosts = hosts_;
  add_catalog(*view);
  add_remote(*view);
  dirty_ = false;
  return view;
}

// -- hosts --------------------------------------------------------------------

/// Equal instances must compare as equal, so the default ID has only one form.
instance_ptr service_core::filled_in(const instance_ptr& in) const {
  const auto names_default_id = [this](const instance& one) {
    return !one.custom_id.empty()
           && is_default_id(one.custom_id, one, key_->view());
  };
  if (!in->cluster.empty() && !names_default_id(*in))
    return in;
  auto out = std::make_shared<instance>(*in);
  if (out->cluster.empty())
    out->cluster = default_cluster;
  if (names_default_id(*out))
    out->custom_id = {};
  return out;
}

hosted_ptr service_core::host(instance_ptr registered,
                              const compact_string& client_id, health state,
                              const origin_ptr& from,
                              instance_source source) const {
  const overlay* laid = nullptr;
  if (const auto& all = overrides_->by_place; !all.empty()) {
    const auto it
      = all.find({registered->ip, registered->port, registered->cluster});
    laid = it == all.end() ? nullptr : &it->second;
  }
  const bool healthy = state == health::as_registered ? registered->healthy
                                                      : state == health::healed;
  auto out = std::make_shared<hosted_instance>();
  out->client_id = client_id;
  out->from = from;
  out->source = source;
  out->registered = std::move(registered);
  if (laid || healthy != out->registered->healthy) {
    auto shown = std::make_shared<instance>(*out->registered);
    shown->healthy = healthy;
    if (laid) {
      out->is_offline = laid->values.enabled == false;
      out->keep_seconds = laid->values.keep_seconds;
      shown->weight = laid->values.weight.value_or(shown->weight);
      shown->enabled
        = !out->is_draining() && laid->values.enabled.value_or(shown->enabled);
      shown->metadata.set_all(laid->values.metadata);
    }
    out->shown = std::move(shown);
  } else {
    out->shown = out->registered;
  }
  return out;
}

host_list::iterator service_core::locate(const host_list& in,
                                         const hosted_ptr& host) {
  // Each step of a binary search costs cache misses, and a scan reads no host.
  constexpr std::size_t scanned_max = 128;
  const auto first = in.size() <= scanned_max
                         ? in.begin()
                         : in.partition_point([&](const hosted_ptr& h) {
                             return stands_before(h, host);
                           });
  const auto it = std::find(first, in.end(), host);
  MUSTER_INVARIANT(it != in.end(), "a client's host is in the list");
  return it;
}

void service_core::insert_into(host_list& list, const hosted_ptr& host) {
  const auto behind = list.partition_point(
    [&](const hosted_ptr& h) { return !stands_before(host, h); });
  list.insert(behind.index(), host);
}

void service_core::insert(std::span<const hosted_ptr> hosts) {
  for (const auto& h : hosts) {
    insert_into(hosts_, h);
    note_moved(*h->registered);
  }
}

void service_core::erase(std::span<const hosted_ptr> hosts) {
  for (const auto& h : hosts) {
    hosts_.erase(locate(hosts_, h).index());
    const auto& gone = *h->registered;
    note_moved(gone);
    if (overrides_->by_place.empty() || !(gone.enabled || gone.has_drained))
      continue;
    // An "online" that it did not need must not enable the next registration,
    // which can be the same client in its drain.
    const instance_place at{gone.ip, gone.port, gone.cluster};
    auto& all = overrides_.edit().by_place;
    if (const auto laid = all.find(at); laid != all.end() && !is_present(at)
                                        && laid->second.values.enabled == true)
      laid->second.values.enabled.reset();
  }
}

void service_core::set_health(client& c, health state) {
  if (c.state == state)
    return;
  c.state = state;
  host_anew(c, c.from());
}

void service_core::host_anew(client& c, origin_ptr from) {
  for (auto& h : c.hosts) {
    const auto at = locate(hosts_, h).index();
    h = host(h->registered, h->client_id, c.state, from);
    hosts_.replace(at, h);
  }
}

void service_core::set_times(client& c) const {
  const auto& metadata = c.hosts.front()->registered->metadata;
  c.checked = !is_unchecked(metadata);
  c.has_own_times
    = !metadata.empty()
      && (metadata.contains(unhealthy_key) || metadata.contains(delete_key));
}

/// Most clients have the default, and their metadata need not be read.
milliseconds service_core::timeout_of(const client& c, std::string_view key,
                                      milliseconds fallback) {
  return c.has_own_times
           ? time_of(c.hosts.front()->registered->metadata, key, fallback)
           : fallback;
}

bool service_core::is_checked(const client& c) const {
  return c.checked && !is_unchecked(definition_->metadata);
}

/// When it goes, if nothing is heard of it; nothing: that is not for the clock.
std::optional<steady_time> service_core::removal_of(const client& c) const {
  if (c.kind == client_kind::orphan && is_own(c))
    return c.seen + rules_.orphan_kept;
  if (c.kind == client_kind::orphan) {
    // A client that beats seldom needs its own time to be heard elsewhere.
    const bool beats = lives_by_beats(c.hosts.front()->client_id);
    const auto own_time = std::min(
      rules_.client_kept, timeout_of(c, delete_key, rules_.delete_after));
    return c.seen
           + (beats ? std::max(rules_.lost_owner_kept, own_time)
                    : rules_.lost_owner_kept);
  }
  if (c.kind != client_kind::heart_beat)
    return std::nullopt;
  const auto longest = c.seen + rules_.client_kept;
  if (!rules_.expire_instances || !is_checked(c))
    return longest;
  return std::min(longest,
                  c.seen + timeout_of(c, delete_key, rules_.delete_after));
}

std::optional<steady_time> service_core::deadline_of(const client& c) const {
  const auto removed = removal_of(c);
  if (c.kind != client_kind::heart_beat || c.state == health::sick
      || !is_checked(c))
    return removed;
  return std::min(
    *removed, c.seen + timeout_of(c, unhealthy_key, rules_.unhealthy_after));
}

void service_core::note_deadline(const client& c) {
  if (const auto due = deadline_of(c))
    next_expiry_ = std::min(next_expiry_, *due);
}

// -- overrides, idleness ------------------------------------------------------

host_list::iterator service_core::first_at(const instance_place& place) const {
  return hosts_.partition_point([&](const hosted_ptr& h) {
    using place_view
      = std::tuple<std::string_view, std::string_view, std::uint32_t>;
    const auto& i = *h->registered;
    return place_view(i.cluster.view(), i.ip.view(), i.port)
           < place_view(place.cluster, place.ip, place.port);
  });
}

bool service_core::is_present(const instance_place& place) const {
  if (const auto it = first_at(place); it != hosts_.end() && is_at(*it, place))
    return true;
  const auto found = catalog_->endpoints.find({place.ip, place.port});
  return found != catalog_->endpoints.end()
         && std::ranges::any_of(found->second.candidates, [&](const auto& one) {
              return catalog_->by_key.at(one.second).registered->cluster
                     == place.cluster;
            });
}

void service_core::note_moved(const instance& one) {
  if (!overrides_->by_place.empty())
    overrides_.edit().moved.push_back({one.ip, one.port, one.cluster});
}

void service_core::lay_overrides_anew() {
  std::unordered_map<const hosted_instance*, hosted_ptr> renewed;
  const auto renew = [&](hosted_ptr& h, health state) {
    auto fresh = host(h->registered, h->client_id, state, h->from);
    renewed.emplace(h.get(), fresh);
    h = std::move(fresh);
  };
  // Keeps the keys of `renewed` alive.
  const auto old = std::exchange(hosts_, {});
  for (auto& [id, c] : clients_)
    for (auto& h : c.hosts)
      renew(h, c.state);
  for (const auto& h : old) {
    const auto it = renewed.find(h.get());
    hosts_.push_back(it != renewed.end() ? it->second
                                         : host(h->registered, h->client_id,
                                                health::as_registered, nullptr));
  }
}

std::optional<steady_time> service_core::idle_at() const noexcept {
  if (!idle_since_ || (kind_fixed_ && !rules_.forget_empty))
    return std::nullopt;
  // Overrides would go with it too early, or stay behind for ever.
  auto at = *idle_since_ + rules_.empty_kept;
  if (const auto& away = overrides_->away; !away.empty())
    at = std::max(at, away.rbegin()->first);
  return at;
}

void service_core::touched(steady_time now) {
  dirty_ = true;
  if (overrides_.is_allocated())
    track_absent_overrides(now);
  const bool by_hand
    = has_record_ && (definition_->by_hand || !definition_->clusters.empty());
  const bool idle = !has_hosts() && !watched_ && !by_hand;
  if (!idle)
    idle_since_.reset();
  else if (!idle_since_)
    idle_since_ = now;
}

} // namespace muster::naming
