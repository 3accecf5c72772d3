#include "tests/unit/actors/core/catalog/oracle/copying_merger.hpp"

#include <algorithm>
#include <functional>

#include "actors/core/catalog/mapping.hpp"
#include "actors/core/catalog/names.hpp"
#include "actors/core/catalog/stamps.hpp"
#include "actors/core/model/catalog/tables.hpp"
#include "actors/core/naming/publication.hpp"

namespace muster::catalog::copying {

namespace {

namespace tables = model::catalog;

/// How long a stamp is kept for clients that repeat their query.
constexpr milliseconds stamp_kept{60'000};

template <class Table>
pb::Rows::Row& erase(pb::Rows& rows, const std::string& key) {
  auto& row = *rows.add_rows();
  row.mutable_key()->set_table(static_cast<std::uint32_t>(Table::id));
  row.mutable_key()->set_key(key);
  return row;
}

/// Returns a checksum of the record, which is the same on all nodes.
template <class Table>
std::uint64_t put(pb::Rows& rows, const std::string& key,
                  const typename Table::value_type& record) {
  auto& row = erase<Table>(rows, key);
  row.set_record(to_bytes(record));
  return std::hash<std::string>{}(row.record());
}

template <class Table>
bool is_of(const pb::Rows::Row& row) {
  return row.key().table() == static_cast<std::uint32_t>(Table::id);
}

bool is_member_host(const host& one) {
  return one.record->meta().contains(std::string(server_key));
}

bool is_registered(const std::shared_ptr<const host>& one) {
  return one && (!one->record->is_implicit() || is_member_host(*one));
}

/// Selects the host for instances at an address from `registered` (address and
/// name pairs). A client's host takes precedence over a cluster member's.
std::string host_for_address(
    const std::string& address, const table_snapshot& stored,
    const std::set<std::pair<std::string, std::string>>& registered) {
  const std::string* member = nullptr;
  for (auto each = registered.lower_bound({address, {}});
       each != registered.end() && each->first == address; ++each) {
    const auto one = stored.find_host(each->second);
    if (!one || !is_member_host(*one))
      return each->second;
    if (member == nullptr)
      member = &each->second;
  }
  return member != nullptr ? *member : host_name_of(address);
}

bool is_overridden(const naming::hosted_instance& one) {
  return one.is_from_catalog() && one.shown != one.registered;
}

/// If two clients register the same instance, the healthy one wins, and then
/// the newest connection. IDs of connections, which order the hosts, start with
/// their time.
bool replaces(const naming::hosted_instance& later,
              const naming::instance& earlier) {
  return later.shown->healthy != earlier.healthy
             ? later.shown->healthy
             : !naming::lives_by_beats(later.client_id);
}

/// Returns a checksum of the host's data that affects its instances.
std::uint64_t sum_of(const host& one) {
  auto sum = one.record->modify_index();
  for (const auto& [id, check] : one.summary->host_checks)
    sum += check->modify_index();
  return sum;
}

std::optional<std::string> service_of(std::string_view group) {
  static const auto front = tables::index_of_service({});
  if (!group.starts_with(front))
    return std::nullopt;
  return std::string(group.substr(front.size()));
}

/// Calls `visit` for the hosts that only one of two views has. Null is empty.
template <class Visit>
void visit_changed_hosts(const naming::service_view* before,
                         const naming::service_view* after,
                         const Visit& visit) {
  const naming::host_list none;
  (after ? after->hosts : none)
      .compare_with(
          before ? before->hosts : none, naming::stands_before,
          [&](const naming::hosted_ptr* was, const naming::hosted_ptr* is) {
            if (was && is && *was == *is)
              return;
            for (const auto* each : {was, is})
              if (each)
                visit(**each);
          });
}

} // namespace

bool merger::adds_something(const service_key& key,
                            const naming::service_view_ptr& view) {
  constexpr std::size_t scanned_max = 64;
  const auto adds = [](const naming::hosted_instance& one) {
    return !one.is_from_catalog() || is_overridden(one);
  };
  const auto before = idle_views_.extract(key);
  if (!view)
    return false;
  bool found = false;
  if (before)
    visit_changed_hosts(before.mapped().get(), view.get(),
                        [&](const auto& one) { found = found || adds(one); });
  else
    found = std::ranges::any_of(view->hosts,
                                [&](const auto& one) { return adds(*one); });
  if (!found && view->hosts.size() > scanned_max)
    idle_views_.emplace(key, view);
  return found;
}

void merger::see(const service_key& key, naming::service_view_ptr view) {
  const auto name = tables::lower(name_in_catalog(key.view()));
  if (adds_something(key, view))
    names_[name].views[key] = std::move(view);
  else if (const auto known = names_.find(name); known != names_.end())
    known->second.views.erase(key);
  else
    return;
  due_names_.insert(name);
}

pb::Rows merger::merge(const table_snapshot& stored, const pb::Rows& changed,
                       wall_time now) {
  if (!merged_ && names_.empty())
    return {};
  stored_ = &stored;
  if (!merged_)
    begin();
  for (const auto& row : changed.rows())
    pass_on(row);
  for (const auto& name : std::exchange(due_names_, {}))
    show(name);
  for (const auto& name : std::exchange(due_hosts_, {}))
    show_host(name);
  for (const auto& [group, until] : fading_)
    if (until <= now)
      due_groups_.insert(group);
  for (const auto& group : std::exchange(due_groups_, {}))
    stamp(group, now);
  if (names_.empty() && groups_.empty())
    merged_ = nullptr;
  else if (!out_.rows().empty())
    merged_ = std::make_shared<const table_snapshot>(merged_->with(out_));
  return std::exchange(out_, {});
}

void merger::begin() {
  merged_ = std::make_shared<const table_snapshot>(*stored_);
  registered_.clear();
  stored_->hosts().visit({}, [&](const host& one) {
    if (is_registered(stored_->find_host(one.name)))
      registered_.emplace(one.record->address(), one.record->name());
    return true;
  });
}

void merger::pass_on(const pb::Rows::Row& row) {
  std::string_view key = row.key().key();
  if (is_of<tables::index_table>(row)) {
    if (auto name = service_of(key))
      due_names_.insert(std::move(*name));
    due_groups_.emplace(key);
    return;
  }
  const bool is_host = is_of<tables::host_table>(row);
  if (!is_host && !is_of<tables::service_table>(row)
      && !is_of<tables::check_table>(row))
    return;
  *out_.add_rows() = row;
  std::string name;
  if (!key_codec::take(key, name))
    corrupt("a host's key does not parse");
  if (is_host)
    note_host(name);
  const auto was = merged_->find_host(name);
  const auto is = stored_->find_host(name);
  if (!was || !hosts_.contains(name) || (is && sum_of(*is) == sum_of(*was)))
    return;
  due_hosts_.insert(name);
  note_services_on(*was);
}

void merger::note_services_on(const host& on) {
  for (const auto& [id, one] : on.services)
    if (const auto known = names_.find(tables::lower(one->name()));
        known != names_.end()) {
      known->second.has_host_changed = true;
      due_names_.insert(known->first);
    }
}

/// When a host is registered, the instances at its address move to it.
void merger::note_host(const std::string& name) {
  if (const auto was = merged_->find_host(name))
    registered_.erase({was->record->address(), was->record->name()});
  const auto is = stored_->find_host(name);
  if (!is_registered(is))
    return;
  registered_.emplace(is->record->address(), is->record->name());
  const auto& address = is->record->address();
  std::vector<std::string> others{host_name_of(address)};
  for (auto each = registered_.lower_bound({address, {}});
       each != registered_.end() && each->first == address; ++each)
    others.push_back(each->second);
  for (const auto& other : others)
    if (const auto there = merged_->find_host(other))
      note_services_on(*there);
}

std::set<merger::endpoint> merger::changed_endpoints(const std::string& name,
                                                     same_name& of) const {
  std::set<endpoint> out;
  const auto entry_of = [&out](const instance& one) {
    const endpoint where(ip_of(one), one.what->port());
    out.insert(where);
    return std::pair(where, place(one.on->name, one.what->id()));
  };
  const auto before = std::exchange(of.stored, stored_->find_service(name));
  visit_changed(before.get(), of.stored.get(),
                [&](const instance* was, const instance* is) {
                  if (was)
                    of.stored_places.erase(entry_of(*was));
                  if (is)
                    of.stored_places.insert(entry_of(*is));
                });
  const auto note = [&out](const naming::hosted_instance& one) {
    out.emplace(one.shown->ip, one.shown->port);
  };
  auto views = std::exchange(of.shown_views, of.views);
  for (const auto& [key, view] : of.views) {
    const auto was = views.extract(key);
    visit_changed_hosts(was ? was.mapped().get() : nullptr, view.get(), note);
  }
  for (const auto& [key, gone] : views)
    visit_changed_hosts(gone.get(), nullptr, note);
  if (std::exchange(of.has_host_changed, false))
    for (const auto& each : of.wanted)
      out.insert(each.first);
  return out;
}

merger::added_map merger::wanted(const same_name& of,
                                 const endpoint& where) const {
  const pb::HostedServiceRecord* taken = nullptr;
  if (const auto first = of.stored_places.lower_bound({where, {}});
      first != of.stored_places.end() && first->first == where)
    taken = of.stored->lower_bound(first->second.first, first->second.second)
                ->what.get();
  added_map out;
  for (const auto& [key, view] : of.views) {
    const auto spelled = name_in_catalog(key.view());
    for (const auto& each :
         naming::hosts_at(view->hosts, where.first, where.second)) {
      const auto& one = *each->shown;
      if (taken != nullptr) {
        if (is_overridden(*each))
          out[{taken->host(), taken->id()}] = {each->shown, spelled,
                                               each->registered};
      } else if (is_for_catalog(*each)) {
        const place at{host_for_address(one.ip, *stored_, registered_),
                       id_in_catalog(spelled, one)};
        if (auto& slot = out[at]; !slot.from || replaces(*each, *slot.from))
          slot = {each->shown, spelled};
      }
    }
  }
  return out;
}

/// Returns the places whose content may have changed.
std::set<merger::place> merger::update_claims(const std::string& name,
                                              same_name& of) const {
  std::set<place> out;
  for (const auto& where : changed_endpoints(name, of)) {
    if (const auto was = of.wanted.extract(where))
      for (const auto& each : was.mapped()) {
        of.claims.erase({each.first, where});
        out.insert(each.first);
      }
    auto is = wanted(of, where);
    for (const auto& each : is) {
      of.claims.emplace(each.first, where);
      out.insert(each.first);
    }
    if (!is.empty())
      of.wanted.emplace(where, std::move(is));
  }
  return out;
}

void merger::show(const std::string& name) {
  const auto known = names_.find(name);
  if (known == names_.end())
    return;
  auto& of = known->second;
  added_map now;
  for (const auto& at : update_claims(name, of)) {
    added is;
    for (auto claim = of.claims.lower_bound({at, {}});
         claim != of.claims.end() && claim->first == at; ++claim)
      if (!is.from || !is.from->healthy)
        is = of.wanted.at(claim->second).at(at);
    if (const auto old = of.shown.find(at); old != of.shown.end()) {
      const auto& was = old->second;
      of.sum -= was.counted;
      const bool stays = is.from && !was.overrides && !is.overrides
                         && (was.from == is.from || *was.from == *is.from);
      if (!stays) {
        remove(at, was);
        of.shown.erase(old);
      }
    }
    if (is.from)
      now.emplace(at, std::move(is));
  }
  for (auto& [at, one] : now) {
    const auto [found, is_new] = of.shown.try_emplace(at, std::move(one));
    auto& kept = found->second;
    if (is_new)
      add(at, kept);
    const auto on = stored_->find_host(at.first);
    kept.counted = kept.service_sum + kept.check_sum + (on ? sum_of(*on) : 0);
    of.sum += kept.counted;
  }
  const auto group = tables::index_of_service(name);
  const auto before = groups_.find(group);
  count(group, of.sum - (before == groups_.end() ? 0 : before->second.sum));
  if (of.views.empty())
    names_.erase(known);
}

void merger::add(const place& at, added& one) {
  if (one.overrides) {
    lay_over(at, one);
  } else {
    const auto record = service_record(at.first, one.service, *one.from, tags_);
    const auto check = check_record(record, one.from->healthy);
    one.service_sum = put<tables::service_table>(
        out_, tables::on_host(at.first, at.second), record);
    one.check_sum = put<tables::check_table>(
        out_, tables::on_host(at.first, check.id()), check);
    auto& on = hosts_[tables::lower(at.first)];
    on.address = one.from->ip;
    if (on.instances++ == 0)
      due_hosts_.insert(tables::lower(at.first));
  }
  count(tables::all_services, one.service_sum);
  count(tables::all_checks, one.check_sum);
}

void merger::lay_over(const place& at, added& one) {
  const auto& is = *one.from;
  const auto& was = *one.overrides;
  auto record = *stored_->find_host(at.first)->services.at(at.second);
  const auto key = tables::on_host(at.first, at.second);
  if ((!is.enabled && was.enabled) || !(is.weight > 0)) {
    erase<tables::service_table>(out_, key);
    one.service_sum = std::hash<std::string>{}(key);
    return;
  }
  if (is.weight != was.weight)
    record.set_weight_passing(service_record({}, {}, is, {}).weight_passing());
  for (const auto& [name, value] : is.metadata)
    if (const auto old = was.metadata.find(name);
        old == was.metadata.end() || old->second != value)
      (*record.mutable_meta())[std::string(name)] = value;
  one.service_sum = put<tables::service_table>(out_, key, record);
}

void merger::remove(const place& at, const added& one) {
  show_stored(at);
  count(tables::all_services, -one.service_sum);
  count(tables::all_checks, -one.check_sum);
  if (!one.overrides && --hosts_.at(tables::lower(at.first)).instances == 0)
    due_hosts_.insert(tables::lower(at.first));
}

/// Restores the stored rows at this place; usually there are none.
void merger::show_stored(const place& at) {
  const auto on = stored_->find_host(at.first);
  const auto check = "service:" + at.second;
  auto& service_row =
      erase<tables::service_table>(out_, tables::on_host(at.first, at.second));
  if (on && on->services.contains(at.second))
    service_row.set_record(to_bytes(*on->services.at(at.second)));
  auto& check_row =
      erase<tables::check_table>(out_, tables::on_host(at.first, check));
  if (on && on->checks.contains(check))
    check_row.set_record(to_bytes(*on->checks.at(check)));
}

void merger::show_host(const std::string& name) {
  const auto used = hosts_.find(name);
  const auto stored = stored_->find_host(name);
  const auto key = key_codec::encode(name);
  const auto alive = tables::on_host(name, tables::host_is_alive);
  std::uint64_t sum = 0;
  if (!stored && used->second.instances > 0) {
    const auto record = implicit_host(used->second.address);
    sum = put<tables::host_table>(out_, key, record);
    put<tables::check_table>(out_, alive, alive_check(record.name()));
  } else {
    if (!stored)
      erase<tables::host_table>(out_, key);
    if (!stored || !stored->checks.contains(tables::host_is_alive))
      erase<tables::check_table>(out_, alive);
  }
  const auto difference = sum - std::exchange(used->second.sum, sum);
  count(tables::all_hosts, difference);
  count(tables::all_checks, difference);
  if (used->second.instances == 0)
    hosts_.erase(used);
}

void merger::count(std::string_view group, std::uint64_t difference) {
  if (difference == 0)
    return;
  groups_[std::string(group)].sum += difference;
  due_groups_.emplace(group);
}

void merger::stamp(const std::string& group, wall_time now) {
  auto known = groups_.find(group);
  if (known != groups_.end() && known->second.sum != 0) {
    fading_.erase(group);
  } else if (known != groups_.end()
             && fading_.try_emplace(group, now + stamp_kept).first->second
                    <= now) {
    fading_.erase(group);
    groups_.erase(std::exchange(known, groups_.end()));
  }
  pb::IndexRecord record;
  record.set_index(stored_->index_of(group));
  if (known != groups_.end()) {
    auto& one = known->second;
    const auto over = one.sum + record.index();
    if (one.stamp != 0 && over == one.over)
      return;
    one.over = over;
    one.stamp = stamp_after(one.stamp, to_unix_ms(now), digits_of(over));
    record.set_index(one.stamp);
  }
  if (record.index() == 0)
    erase<tables::index_table>(out_, group);
  else
    put<tables::index_table>(out_, group, record);
}

} // namespace muster::catalog::copying
