#include "actors/core/catalog/merger.hpp"

#include <algorithm>
#include <functional>

#include "actors/core/catalog/mapping.hpp"
#include "actors/core/catalog/names.hpp"
#include "actors/core/catalog/stamps.hpp"
#include "actors/core/model/catalog/tables.hpp"

namespace muster::catalog {

namespace {

namespace tables = model::catalog;

/// How long a stamp is kept for clients that repeat their query.
constexpr milliseconds stamp_kept{60'000};

/// All nodes and all versions must agree on these checksums, because a client
/// compares the stamps that are made from them when it switches nodes.
template <class Record>
std::uint64_t checksum_of(const Record& record) {
  return std::hash<std::string>{}(to_bytes(record));
}

/// Covers the host's data that affects its instances.
std::uint64_t checksum_of_host(const host_summary& one) {
  auto sum = one.record->modify_index();
  for (const auto& [id, check] : one.host_checks)
    sum += check->modify_index();
  return sum;
}

void count_spelling(spelling_map& in, const pb::HostedServiceRecord& of,
                    std::uint64_t sign) {
  auto counts = in.get(of.name());
  counts.instances += sign;
  for (const auto& tag : of.tags())
    if (const auto times = counts.tags.get(tag) + sign; times != 0)
      counts.tags.insert_or_assign(tag, times);
    else
      counts.tags.erase(tag);
  if (counts.instances != 0)
    in.insert_or_assign(of.name(), std::move(counts));
  else
    in.erase(of.name());
}

} // namespace

/// One step from a snapshot to the next. Nothing is kept for single instances,
/// so each checksum changes by what an endpoint contributes to the new snapshot
/// minus what it contributed to the old one.
class merge_round {
public:
  merge_round(merger& of, const table_snapshot_ptr& stored, wall_time now)
      : of_(of), was_(*of.merged_), is_(was_), now_(now) {
    is_.stored_ = stored;
  }

  static merged_snapshot_ptr first(std::vector<std::string> tags) {
    merged_snapshot out(std::make_shared<const table_snapshot>());
    out.tags_ =
        std::make_shared<const std::vector<std::string>>(std::move(tags));
    return std::make_shared<const merged_snapshot>(std::move(out));
  }

  /// It can be called once.
  merged_snapshot_ptr run(const pb::Rows& changed,
                          std::vector<std::string>& restamped) {
    find_changes(changed);
    named_set<service_summary>::changes summaries;
    for (auto& [name, one] : drafts_) {
      update_sources(name, one);
      update_endpoints(one);
      const auto group = tables::index_of_service(name);
      if (restamp(group, one.is->index))
        restamped.push_back(group);
      const bool is_needed = one.is->derived || one.is->index.stamp != 0;
      summaries[name] = is_needed ? std::move(one.is) : nullptr;
    }
    is_.summaries_ = is_.summaries_.with(summaries);
    for (const auto& name : hosts_)
      update_implicit_host(name);
    for (std::size_t n = 0; n < is_.stamps_.size(); ++n)
      if (const std::string group(merged_snapshot::stamped_groups[n]);
          restamp(group, is_.stamps_[n]))
        restamped.push_back(group);
    return std::make_shared<const merged_snapshot>(std::move(is_));
  }

private:
  /// The positions in `merged_snapshot::stamped_groups`.
  enum : std::uint8_t { all_hosts, all_services, all_checks };
  /// The signs of contributions, in arithmetic modulo 2^64.
  static constexpr std::uint64_t added = 1;
  static constexpr std::uint64_t removed = ~std::uint64_t{0};

  struct draft {
    service_sources was;
    std::shared_ptr<service_summary> is;
    std::set<endpoint> changed;
    bool has_host_changed = false;
  };

  /// What an endpoint contributes before and after the step.
  struct listed_change {
    std::string address;
    std::vector<listed_instance> was, is;
    /// Another changed endpoint has the same host and port.
    bool has_other_address = false;
  };

  draft& draft_of(std::string_view name) {
    auto& out = drafts_[std::string(name)];
    if (out.is)
      return out;
    const auto known = was_.summaries_.find(name);
    out.is = known ? std::make_shared<service_summary>(*known)
                   : std::make_shared<service_summary>();
    if (!known)
      out.is->name = name;
    out.was = out.is->sources;
    return out;
  }

  void note_group(std::string_view group) {
    if (const auto name = service_of_group(group))
      note_service(*name);
  }

  void note_service(std::string_view name) {
    if (was_.summaries_.find(name))
      draft_of(name);
  }

  void find_changes(const pb::Rows& changed) {
    follow_hosts();
    for (auto& [name, views] : std::exchange(of_.seen_, {}))
      for (auto& [key, view] : views)
        draft_of(name).is->sources.set_view(key, std::move(view));
    if (was_.summaries_.empty())
      return;
    is_.stored_->services().compare_with(
        was_.stored_->services(), [this](const service* a, const service* b) {
          note_service((b != nullptr ? b : a)->name);
        });
    for (const auto& row : changed.rows())
      if (row.key().table()
          == static_cast<std::uint32_t>(tables::index_table::id))
        note_group(row.key().key());
    for (const auto& [until, group] : of_.expiries_) {
      if (until > now_)
        break;
      note_group(group);
    }
  }

  void follow_hosts() {
    std::vector<std::string_view> changed;
    is_.stored_->hosts().compare_with(
        was_.stored_->hosts(), [&](const host* a, const host* b) {
          const registered_hosts::record_ptr none;
          const auto& before = a != nullptr ? a->record : none;
          const auto& after = b != nullptr ? b->record : none;
          if (before != after)
            is_.registered_.replace(before, after);
          if (a == nullptr || b == nullptr || a->summary != b->summary)
            changed.push_back((b != nullptr ? b : a)->name);
        });
    if (!was_.summaries_.empty())
      for (const auto name : changed)
        note_instances_on(name);
  }

  /// This includes those that move to the host because it was registered.
  void note_instances_on(std::string_view host_name) {
    hosts_.emplace(host_name);
    auto addresses = was_.addresses_on(host_name);
    for (auto& each : is_.addresses_on(host_name))
      if (std::ranges::find(addresses, each) == addresses.end())
        addresses.push_back(std::move(each));
    for (const auto& address : addresses)
      was_.addresses_.visit_at(address, [&](const address_index::entry& at) {
        auto& one = draft_of(at.service);
        one.changed.emplace(address, at.port);
        one.has_host_changed = true;
        ++one.is->host_changes;
      });
  }

  void update_sources(const std::string& name, draft& one) {
    auto& summary = *one.is;
    auto& sources = summary.sources;
    if (sources.views().empty())
      summary.derived = nullptr;
    else if (!summary.derived)
      summary.derived = std::make_shared<const render_cache>();
    sources.set_stored(summary.derived ? is_.stored_->find_service(name)
                                       : nullptr);
    sources.add_changed_endpoints(one.was, one.changed);
  }

  void update_endpoints(draft& one) {
    // The changed endpoints by their host and port, which make an ID unique.
    std::map<std::pair<std::string, std::uint32_t>, listed_change> ports;
    for (const auto& where : one.changed) {
      count_override(one.was, where, removed, *one.is);
      count_override(one.is->sources, where, added, *one.is);
      listed_change change{where.first, listed_at(was_, one.was, where),
                           listed_at(is_, one.is->sources, where)};
      if (is_repetition(one, change))
        continue;
      update_index(one, where, change);
      for (const auto* side : {&change.was, &change.is})
        if (!side->empty()) {
          auto& known =
              ports
                  .try_emplace(
                      {tables::lower(side->front().host), where.second}, change)
                  .first->second;
          known.has_other_address |= known.address != where.first;
        }
    }
    for (auto& [port, change] : ports)
      update_checksums(one, port.first, port.second, change);
  }

  /// Clients often register what they have registered before.
  static bool is_repetition(const draft& one, const listed_change& change) {
    const auto is_same = [](const auto& a, const auto& b) {
      return a.id == b.id && *a.from == *b.from;
    };
    return !one.has_host_changed
           && std::ranges::equal(change.was, change.is, is_same);
  }

  static std::vector<listed_instance> listed_at(const merged_snapshot& in,
                                                const service_sources& from,
                                                const endpoint& where) {
    auto out = from.listed_at(where);
    for (auto& each : out)
      each.host = in.registered_.host_for(where.first);
    return out;
  }

  void update_index(draft& one, const endpoint& where,
                    const listed_change& change) {
    const auto has_unhealthy = [](const std::vector<listed_instance>& all) {
      return std::ranges::any_of(all, [](const auto& each) {
        return !each.from->healthy || has_warning(*each.from);
      });
    };
    address_index::entry at{where.first, one.is->name, where.second,
                            has_unhealthy(change.is)};
    const bool stays = !change.was.empty() && !change.is.empty();
    if (!stays || change.was.front().host != change.is.front().host)
      for (const auto* side : {&change.was, &change.is})
        if (!side->empty())
          hosts_.insert(tables::lower(side->front().host));
    if (change.is.empty()) {
      if (!change.was.empty())
        is_.addresses_.remove(at);
      return;
    }
    // Its host may have changed while a stored instance was hiding it.
    if (!stays && one.was.stored_at(where) != nullptr)
      ++one.is->host_changes;
    if (!stays || at.has_unhealthy != has_unhealthy(change.was))
      is_.addresses_.put(std::move(at));
  }

  void update_checksums(draft& one, const std::string& host_name,
                        std::uint32_t port, listed_change& change) {
    const auto is_other = [&change](const std::string& address) {
      return address != change.address;
    };
    if (change.has_other_address
        || std::ranges::any_of(was_.addresses_on(host_name), is_other)) {
      change.was = was_.listed_on(one.was, host_name, port);
      change.is = is_.listed_on(one.is->sources, host_name, port);
    }
    for (const auto& each : change.was)
      if (tables::lower(each.host) == host_name)
        count_listed(was_, each, removed, *one.is);
    for (const auto& each : change.is)
      if (tables::lower(each.host) == host_name)
        count_listed(is_, each, added, *one.is);
  }

  void count_override(const service_sources& from, const endpoint& where,
                      std::uint64_t sign, service_summary& into) {
    const auto found = from.override_at(where);
    if (!found)
      return;
    const auto& stored = *found->stored;
    const auto record = found->record();
    const auto sum = record ? checksum_of(*record)
                            : std::hash<std::string>{}(tables::on_host(
                                stored.on->name, stored.what->id()));
    is_.stamps_[all_services].sum += sign * sum;
    into.index.sum += sign * (sum + checksum_of_host(*stored.on));
  }

  void count_listed(const merged_snapshot& in, const listed_instance& one,
                    std::uint64_t sign, service_summary& into) {
    const auto record = in.record_of(one);
    const auto of_service = checksum_of(record);
    const auto of_check = checksum_of(check_record(record, one.from->healthy));
    const auto stored = in.stored_->find_host(one.host);
    const auto of_host = stored ? checksum_of_host(*stored->summary) : 0;
    is_.stamps_[all_services].sum += sign * of_service;
    is_.stamps_[all_checks].sum += sign * of_check;
    into.index.sum += sign * (of_service + of_check + of_host);
    count_spelling(into.spellings, record, sign);
  }

  void update_implicit_host(const std::string& name) {
    const auto before = was_.implicit_address(name);
    const auto after = is_.implicit_address(name);
    if (before == after)
      return;
    std::uint64_t difference = 0;
    if (before) {
      const auto record = implicit_host(*before);
      difference -= checksum_of(record);
      is_.implicit_.remove(record);
    }
    if (after) {
      const auto record = implicit_host(*after);
      difference += checksum_of(record);
      is_.implicit_.add(record);
    }
    is_.stamps_[all_hosts].sum += difference;
    is_.stamps_[all_checks].sum += difference;
  }

  /// Starts or ends the time for which a stamp is kept without contributions.
  bool has_expired(const std::string& group, const group_stamp& one) {
    auto known = of_.expiry_of_.find(group);
    if (known == of_.expiry_of_.end()) {
      if (one.sum == 0) {
        of_.expiry_of_.emplace(group, now_ + stamp_kept);
        of_.expiries_.emplace(now_ + stamp_kept, group);
      }
      return false;
    }
    if (one.sum == 0 && now_ < known->second)
      return false;
    of_.expiries_.erase({known->second, group});
    of_.expiry_of_.erase(known);
    return one.sum == 0;
  }

  /// Returns whether the group's index has changed.
  bool restamp(const std::string& group, group_stamp& one) {
    if (one.sum == 0 && one.stamp == 0)
      return false;
    if (has_expired(group, one)) {
      one = {};
      return true;
    }
    const auto over = one.sum + is_.stored_->index_of(group);
    if (one.stamp != 0 && over == one.over)
      return false;
    one.over = over;
    one.stamp = stamp_after(one.stamp, to_unix_ms(now_), digits_of(over));
    return true;
  }

  merger& of_;
  const merged_snapshot& was_;
  merged_snapshot is_;
  const wall_time now_;
  std::map<std::string, draft> drafts_;
  /// The hosts that may have become implicit ones, or ceased to be.
  std::set<std::string> hosts_;
};

merger::merger(std::vector<std::string> tags)
    : merged_(merge_round::first(std::move(tags))) {}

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
    seen_[name][key] = std::move(view);
  else if (seen_.contains(name) || !merged_->views_of(name).empty())
    seen_[name][key] = nullptr;
}

std::vector<std::string> merger::merge(const table_snapshot_ptr& stored,
                                       const pb::Rows& changed, wall_time now) {
  std::vector<std::string> restamped;
  const bool has_expiries =
      !expiries_.empty() && expiries_.begin()->first <= now;
  if (stored.get() != &merged_->stored() || !seen_.empty() || has_expiries)
    merged_ = merge_round(*this, stored, now).run(changed, restamped);
  return restamped;
}

} // namespace muster::catalog
