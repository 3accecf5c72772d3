#include "protocols/xds/rules/rule_set.hpp"

#include <algorithm>
#include <utility>

#include "protocols/xds/rules/grpc_limits.hpp"
#include "protocols/xds/rules/rule_size.hpp"

namespace muster::xds {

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
  size_ += size - state.size;
  state = {std::make_shared<const rule_document>(std::move(*read)), size, {}};
}

void rule_set::erase(const std::string& source) {
  if (const auto found = sources_.extract(source))
    size_ -= found.mapped().size;
}

void rule_set::add_sources(rule_resolver& to) const {
  for (const auto& [source, state] : sources_) {
    if (!state.rejection.empty())
      to.problems.push_back(
          {source,
           state.rejection
               + (state.in_force ? "; the last valid version stays"
                                 : "; the rule is not")
               + " in force",
           true});
    if (state.in_force)
      to.add(source, *state.in_force);
  }
}

std::vector<service_key> rule_set::resolve(const service_ages& ages) {
  rule_resolver combined(ages);
  add_sources(combined);
  auto resolved = combined.resolve({&replayed_, &routings_});
  if (combined.broken_sources.empty())
    replayed_.clear();
  problems_ = std::move(combined.problems);
  notes_ = std::move(combined.notes);
  existence_ = std::move(combined.existence);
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
    if (std::ranges::count(versions, source, &past_version::source) == 0)
      versions.push_back({0, source, nullptr});
  std::ranges::stable_sort(versions, {}, &past_version::order);
  rule_set past;
  for (const auto& [order, source, document] : versions) {
    past.sources_[source].in_force =
        document ? document : sources_.at(source).in_force;
    past.resolve(ages);
  }
  return std::move(past.routings_);
}

routing_ptr rule_set::routing_of(const service_key& service) const {
  const auto found = routings_.find(service);
  return found == routings_.end() ? nullptr : found->second;
}

} // namespace muster::xds
