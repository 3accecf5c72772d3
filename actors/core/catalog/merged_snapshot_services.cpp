// The part of the merged snapshot that derives the records of services.
#include <map>
#include <set>

#include "actors/core/catalog/mapping.hpp"
#include "actors/core/catalog/merged_snapshot.hpp"

namespace muster::catalog {

namespace {

/// A service's records, and what they were derived from.
struct derived_service {
  service records;
  service_sources sources;
  registered_hosts registered;
  std::uint64_t host_changes = 0;
  std::size_t bytes = 0;
};

/// Estimates the memory of a derived instance with its check and its host.
std::size_t derived_bytes(const instance& one) {
  constexpr std::size_t fixed_bytes = 2'400;
  constexpr std::size_t entry_bytes = 128;
  if (one.what->create_index() != 0) // the stored snapshot holds it
    return 0;
  auto out = fixed_bytes;
  for (const auto& each : one.what->meta())
    out += entry_bytes + each.first.size() + each.second.size();
  for (const auto& tag : one.what->tags())
    out += entry_bytes + 2 * tag.size();
  return out;
}

} // namespace

/// Derives a service by changing an earlier result, at a cost that follows the
/// number of changes.
class merged_snapshot::service_builder {
public:
  service_builder(const merged_snapshot& in, const service_summary& of)
      : in_(in), of_(of) {}

  /// Returns null if the result cannot be built from `base`.
  std::shared_ptr<const derived_service> change(const derived_service& base) {
    std::set<endpoint> changed;
    of_.sources.add_changed_endpoints(base.sources, changed);
    visit_changed(base.sources.stored().get(), of_.sources.stored().get(),
                  [this](const instance* was, const instance* is) {
                    reset_stored(is != nullptr ? *is : *was);
                  });
    for (const auto& where : changed) {
      reset(base.sources, base.registered, where);
      reset(of_.sources, in_.registered_, where);
    }
    if (may_hide_unchanged_ && !base.sources.views().empty())
      return nullptr;
    for (const auto& where : changed)
      if (const auto found = of_.sources.override_at(where))
        apply(*found);
    for (const auto& [host_name, port] : ports_)
      for (const auto& one : in_.listed_on(of_.sources, host_name, port))
        next_[{host_name, one.id}] = make(host_name, one);
    return finish(base);
  }

  /// Starts from the stored instances alone.
  std::shared_ptr<const derived_service> build() {
    derived_service base;
    base.sources = of_.sources.without_views();
    if (const auto& stored = of_.sources.stored())
      base.records.instances = stored->instances;
    return change(base);
  }

private:
  /// A host name in lower case, and an instance ID.
  using place = std::pair<std::string, std::string>;

  static bool is_at(const service& in, shared_list<instance>::iterator found,
                    const place& at) {
    return found != in.instances.end() && found->on->name == at.first
           && found->what->id() == at.second;
  }

  /// Unless something replaces it later, the place shows what is stored.
  void reset(place at) {
    std::optional<instance> shown;
    if (const auto& stored = of_.sources.stored())
      if (const auto found = stored->lower_bound(at.first, at.second);
          is_at(*stored, found, at))
        shown = *found;
    next_[std::move(at)] = std::move(shown);
  }

  void reset_stored(const instance& one) {
    may_hide_unchanged_ =
        may_hide_unchanged_ || one.what->id().starts_with(derived_id_prefix);
    reset({one.on->name, one.what->id()});
  }

  void reset(const service_sources& from, const registered_hosts& hosts,
             const endpoint& where) {
    if (const auto* const stored = from.stored_at(where))
      reset_stored(*stored);
    for (auto& one : from.listed_at(where)) {
      auto host_name = model::catalog::lower(hosts.host_for(where.first));
      ports_.emplace(host_name, where.second);
      reset({std::move(host_name), std::move(one.id)});
    }
  }

  void apply(const overridden_instance& one) {
    auto& shown = next_[{one.stored->on->name, one.stored->what->id()}];
    shown.reset();
    if (auto record = one.record())
      shown =
          instance{one.stored->on, std::move(record), one.stored->own_checks};
  }

  instance make(const std::string& host_name, const listed_instance& one) {
    instance out;
    if (const auto stored = in_.stored_->find_host(host_name)) {
      out.on = stored->summary;
      out.own_checks = stored->checks_by_service.get(one.id);
    } else {
      if (!last_implicit_ || last_implicit_->record->address() != one.from->ip)
        last_implicit_ = implicit_bare_host(one.from->ip).summary;
      out.on = last_implicit_;
    }
    out.what =
        std::make_shared<const pb::HostedServiceRecord>(in_.record_of(one));
    const auto check = std::make_shared<const pb::CheckRecord>(
        check_record(*out.what, one.from->healthy));
    out.own_checks.insert_or_assign(check->id(), check);
    return out;
  }

  std::shared_ptr<const derived_service> finish(const derived_service& base) {
    auto out = std::make_shared<derived_service>();
    out->sources = of_.sources;
    out->registered = in_.registered_;
    out->host_changes = of_.host_changes;
    out->bytes = base.bytes;
    auto& records = out->records;
    records.name = of_.name.view();
    records.instances = base.records.instances;
    for (auto& [at, one] : next_) {
      const auto found = records.lower_bound(at.first, at.second);
      if (is_at(records, found, at)) {
        out->bytes -= derived_bytes(*found);
        records.instances.erase(found.index());
      }
      if (one) {
        out->bytes += derived_bytes(*one);
        records.instances.insert(found.index(), std::move(*one));
      }
    }
    return out;
  }

  const merged_snapshot& in_;
  const service_summary& of_;
  /// The places that may have changed. Without a value, the place is empty.
  std::map<place, std::optional<instance>> next_;
  /// The hosts and ports whose instances must be derived again.
  std::set<std::pair<std::string, std::uint32_t>> ports_;
  std::shared_ptr<const host_summary> last_implicit_;
  /// A stored instance was reset, and an unchanged derived one may have its ID.
  bool may_hide_unchanged_ = false;
};

std::shared_ptr<const service>
merged_snapshot::derive(const service_summary& of, bool is_kept) const {
  auto found = of.derived->find<derived_service>(0);
  if (found && found->host_changes != of.host_changes)
    found = nullptr;
  if (!found || found->sources != of.sources) {
    if (found)
      found = service_builder(*this, of).change(*found);
    if (!found)
      found = service_builder(*this, of).build();
    if (is_kept)
      of.derived->keep(0, found, sizeof(derived_service) + found->bytes);
  }
  if (found->records.instances.empty())
    return nullptr;
  return {found, &found->records};
}

std::shared_ptr<const service>
merged_snapshot::find_service(std::string_view name) const {
  const auto summary = summaries_.empty()
                           ? nullptr
                           : summaries_.find(model::catalog::lower(name));
  return summary && summary->derived ? derive(*summary, true)
                                     : stored_->find_service(name);
}

std::span<const naming::service_view_ptr>
merged_snapshot::views_of(std::string_view name) const {
  if (!summaries_.empty())
    if (const auto summary = summaries_.find(model::catalog::lower(name)))
      return summary->sources.views();
  return {};
}

void merged_snapshot::visit_services(
    const std::function<void(const service&)>& visit,
    const std::function<void(const spelling_map&)>& summarized) const {
  auto stored = stored_->services().begin();
  const auto end = stored_->services().end();
  summaries_.visit({}, [&](const service_summary& one) {
    if (!one.derived)
      return true;
    for (; stored != end && (*stored)->name <= one.name; ++stored)
      if ((*stored)->name != one.name)
        visit(**stored);
    if (summarized && !one.sources.stored()) {
      if (!one.spellings.empty())
        summarized(one.spellings);
    } else if (const auto found = derive(one, false)) {
      // Keeping all of these would displace what clients read often.
      visit(*found);
    }
    return true;
  });
  for (; stored != end; ++stored)
    visit(**stored);
}

void merged_snapshot::visit_changed_services(
    const merged_snapshot* earlier,
    const std::function<void(std::string_view)>& visit) const {
  static const merged_snapshot empty(std::make_shared<const table_snapshot>());
  const auto& before = earlier != nullptr ? *earlier : empty;
  const auto visit_name = [&visit](const auto* was, const auto* is) {
    visit((is != nullptr ? is : was)->name);
  };
  stored_->services().compare_with(before.stored_->services(), visit_name);
  summaries_.compare_with(before.summaries_, visit_name);
}

} // namespace muster::catalog
