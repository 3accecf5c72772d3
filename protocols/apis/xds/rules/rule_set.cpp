#include "protocols/apis/xds/rules/rule_set.hpp"

#include <algorithm>
#include <utility>

#include "protocols/apis/xds/rules/grpc_limits.hpp"
#include "protocols/apis/xds/rules/rule_size.hpp"

namespace muster::xds {

namespace {

/// Either may be null. All nodes agree on `stored`, so it wins a tie.
const document_ptr& later_version(const document_ptr& own,
                                  const document_ptr& stored) {
  return !stored || (own && own->revision > stored->revision) ? own : stored;
}

document_ptr before_creation(const rule_document& first) {
  auto out = std::make_shared<rule_document>();
  out->has_history = first.has_history;
  return out;
}

} // namespace

void rule_set::put(const std::string& source, result<rule_document> read) {
  auto& state = sources_[source];
  const auto size = read ? size_of(*read) : 0;
  if (read && size_ - state.size + size > namespace_size_max)
    read = fail(errc::resource_exhausted, std::string(namespace_size_message));
  if (!read) {
    state.rejection = std::move(read.error().message);
    return;
  }
  for (auto& one : grpc_limits_of(*read))
    read->notes.push_back(std::move(one));
  if (const auto before = valid_version(source); !before)
    replaced_.try_emplace(source, before_creation(*read));
  else if (before->text != read->text)
    replaced_.try_emplace(source, before);
  size_ += size - state.size;
  state = {std::make_shared<const rule_document>(std::move(*read)), size, {}};
}

void rule_set::erase(const std::string& source) {
  if (auto before = valid_version(source))
    replaced_.try_emplace(source, std::move(before));
  set_stored(version_use::last_valid, source, nullptr);
  if (const auto found = sources_.extract(source))
    size_ -= found.mapped().size;
}

void rule_set::set_stored(version_use use, const std::string& source,
                          document_ptr version) {
  if (const auto old = stored_.extract({use, source}))
    stored_size_ -= size_of(*old.mapped());
  // Each use can need a namespace's worth, and as much may await its removal.
  if (!version || stored_size_ + size_of(*version) > 4 * namespace_size_max)
    return;
  stored_size_ += size_of(*version);
  stored_[{use, source}] = std::move(version);
}

document_ptr rule_set::stored(version_use use,
                              const std::string& source) const {
  const auto found = stored_.find({use, source});
  return found != stored_.end() ? found->second : nullptr;
}

document_ptr rule_set::valid_version(const std::string& source) const {
  const auto found = sources_.find(source);
  if (found == sources_.end())
    return nullptr;
  const auto& state = found->second;
  if (state.rejection.empty())
    return state.in_force;
  return later_version(state.in_force, stored(version_use::last_valid, source));
}

void rule_set::add_sources(rule_resolver& to) const {
  for (const auto& [source, state] : sources_) {
    const auto valid = valid_version(source);
    if (!state.rejection.empty())
      to.problems.push_back({source,
                             state.rejection
                                 + (valid ? "; the last valid version stays"
                                          : "; the rule is not")
                                 + " in force",
                             true});
    if (valid)
      to.add(source, *valid);
  }
}

/// Also forgets the replaced versions that no broken route can need.
rule_set::documents
rule_set::versions_before_breakage(rule_resolver& resolved) {
  std::size_t size = 0;
  const auto is_relevant = [&](const std::string& source,
                               const rule_document& version) {
    if (!resolved.broken_sources.contains(source)
        && !resolved.affects_broken_routes(version))
      return false;
    size += size_of(version);
    return size <= namespace_size_max;
  };
  std::erase_if(replaced_, [&](const auto& each) {
    return !is_relevant(each.first, *each.second);
  });
  auto out = replaced_;
  size = 0;
  for (const auto& [name, version] : stored_)
    if (const auto& [use, source] = name;
        use == version_use::last_routable && is_relevant(source, *version))
      out[source] = later_version(out[source], version);
  return out;
}

/// What the broken routes were before their sources changed. Empty if those
/// versions restore none of them.
routing_map rule_set::recover_routes(rule_resolver& resolved,
                                     const service_ages& ages) {
  const auto earlier = versions_before_breakage(resolved);
  if (earlier.empty())
    return {};
  auto all = earlier;
  for (const auto& [source, state] : sources_)
    if (auto valid = valid_version(source))
      all.emplace(source, std::move(valid));
  rule_resolver past(ages);
  for (const auto& [source, version] : all)
    past.add(source, *version);
  auto routings = past.resolve({});
  if (std::ranges::all_of(resolved.broken_services, [&](const auto& service) {
        return routings[service].routes.empty();
      }))
    return {};
  // A further change must not put a broken version in place of a stored one.
  for (const auto& [source, version] : earlier)
    replaced_[source] = needed_[{version_use::last_routable, source}] = version;
  routing_map out;
  for (auto& [service, routing] : routings)
    out[service] = std::make_shared<const service_routing>(std::move(routing));
  return out;
}

std::vector<service_key> rule_set::resolve(const service_ages& ages) {
  needed_.clear();
  for (const auto& [source, state] : sources_)
    if (!state.rejection.empty())
      if (auto valid = valid_version(source))
        needed_[{version_use::last_valid, source}] = std::move(valid);
  std::optional<rule_resolver> combined(std::in_place, ages);
  add_sources(*combined);
  auto resolved = combined->resolve({&replayed_, &routings_});
  if (const auto recovered = recover_routes(*combined, ages);
      !recovered.empty()) {
    // A history also has the versions that were replaced before any node had
    // read them. But only configs that still have a part in a route are
    // replayed.
    const bool is_history_complete =
        std::ranges::all_of(replaced_, [&](const auto& each) {
          return each.second->has_history
                 && combined->broken_sources.contains(each.first);
        });
    add_sources(combined.emplace(ages));
    resolved = is_history_complete
                   ? combined->resolve({&replayed_, &recovered, &routings_})
                   : combined->resolve({&recovered, &replayed_, &routings_});
  }
  if (combined->broken_sources.empty())
    replayed_.clear();
  problems_ = std::move(combined->problems);
  notes_ = std::move(combined->notes);
  existence_ = std::move(combined->existence);
  rivals_ = std::move(combined->rivals);
  std::vector<service_key> changed;
  std::erase_if(routings_, [&](const auto& each) {
    if (!resolved.contains(each.first))
      changed.push_back(each.first);
    return !resolved.contains(each.first);
  });
  for (auto& [service, routing] : resolved)
    if (auto& known = routings_[service]; !known || *known != routing) {
      known = std::make_shared<const service_routing>(std::move(routing));
      changed.push_back(service);
    }
  return changed;
}

std::optional<bool> rule_set::existed(const service_key& service) const {
  const auto found = existence_.find(service);
  return found == existence_.end() ? std::nullopt
                                   : std::optional(found->second);
}

std::set<std::string>
rule_set::sources_of_broken_routes(const service_ages& ages) const {
  rule_resolver combined(ages);
  add_sources(combined);
  combined.resolve({});
  return std::move(combined.broken_sources);
}

routing_map rule_set::replay(const std::set<std::string>& sources,
                             std::vector<past_version> versions,
                             const service_ages& ages) const {
  for (const auto& source : sources)
    if (std::ranges::count(versions, source, &past_version::source) == 0
        && !stored(version_use::last_routable, source))
      versions.push_back({0, source, nullptr});
  std::ranges::stable_sort(versions, {}, &past_version::order);
  rule_set past;
  for (const auto& [name, version] : stored_)
    if (name.first == version_use::last_routable)
      past.sources_[name.second].in_force = version;
  for (const auto& [order, source, document] : versions) {
    past.sources_[source].in_force =
        document ? document : valid_version(source);
    past.resolve(ages);
  }
  return std::move(past.routings_);
}

routing_ptr rule_set::routing_of(const service_key& service) const {
  const auto found = routings_.find(service);
  return found == routings_.end() ? nullptr : found->second;
}

} // namespace muster::xds
