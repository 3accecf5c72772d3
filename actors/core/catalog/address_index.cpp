#include "actors/core/catalog/address_index.hpp"

#include <algorithm>
#include <compare>
#include <utility>

#include "actors/core/base/ascii.hpp"
#include "actors/core/catalog/names.hpp"
#include "actors/core/model/catalog/groups.hpp"

namespace muster::catalog {

namespace {
namespace addresses {

unsigned char in_name(char c) noexcept {
  if (c == '.' || c == ':')
    return '-';
  return static_cast<unsigned char>(ascii::to_lower(c));
}

/// Compares the implicit names of two addresses without building them.
std::strong_ordering compare_names(std::string_view a,
                                   std::string_view b) noexcept {
  for (std::size_t n = 0; n < std::min(a.size(), b.size()); ++n)
    if (a[n] != b[n] && in_name(a[n]) != in_name(b[n]))
      return in_name(a[n]) <=> in_name(b[n]);
  return a.size() <=> b.size();
}

std::strong_ordering compare(std::string_view a, std::string_view b) noexcept {
  const auto by_name = compare_names(a, b);
  return by_name != 0 ? by_name : a <=> b;
}

std::strong_ordering compare(const address_index::entry& a,
                             const address_index::entry& b) noexcept {
  const auto by_address = compare(a.address.view(), b.address.view());
  return by_address != 0 ? by_address
                         : std::pair(a.service.view(), a.port)
                               <=> std::pair(b.service.view(), b.port);
}

bool is_member(const pb::HostRecord& one) {
  return one.meta().contains(std::string(server_key));
}

bool is_registered(const registered_hosts::record_ptr& one) {
  return one && (!one->is_implicit() || is_member(*one));
}

bool is_before(const pb::HostRecord& a, const pb::HostRecord& b) {
  if (a.address() != b.address())
    return a.address() < b.address();
  return std::pair(is_member(a), std::string_view(a.name()))
         < std::pair(is_member(b), std::string_view(b.name()));
}

} // namespace addresses
} // namespace

shared_list<address_index::entry>::iterator
address_index::lower_bound(const entry& item) const {
  return entries_.partition_point(
      [&](const entry& each) { return addresses::compare(each, item) < 0; });
}

void address_index::put(entry item) {
  const auto at = lower_bound(item);
  if (at == entries_.end() || addresses::compare(*at, item) != 0)
    entries_.insert(at.index(), std::move(item));
  else if (at->has_unhealthy != item.has_unhealthy)
    entries_.replace(at.index(), std::move(item));
}

void address_index::remove(const entry& item) {
  const auto at = lower_bound(item);
  if (at != entries_.end() && addresses::compare(*at, item) == 0)
    entries_.erase(at.index());
}

std::vector<std::string>
address_index::addresses_named(std::string_view name) const {
  std::vector<std::string> out;
  // The comparison would take these for hyphens.
  if (name.contains('.') || name.contains(':'))
    return out;
  auto at = entries_.partition_point([&](const entry& each) {
    return addresses::compare_names(each.address, name) < 0;
  });
  while (at != entries_.end()
         && addresses::compare_names(at->address, name) == 0) {
    const std::string_view last = out.emplace_back(at->address.view());
    at = entries_.partition_point([&](const entry& each) {
      return addresses::compare(each.address.view(), last) <= 0;
    });
  }
  return out;
}

void address_index::visit_at(
    std::string_view address,
    const std::function<void(const entry&)>& visit) const {
  for (auto at = lower_bound({address, {}, 0});
       at != entries_.end() && at->address == address; ++at)
    visit(*at);
}

std::optional<std::string>
address_index::next_name(const std::optional<std::string>& name,
                         instance_filter filter) const {
  auto at = entries_.partition_point([&](const entry& each) {
    return name && addresses::compare_names(each.address, *name) <= 0;
  });
  while (at != entries_.end() && !at->is_among(filter))
    ++at;
  if (at == entries_.end())
    return std::nullopt;
  return model::catalog::lower(host_name_of(at->address));
}

void registered_hosts::replace(const record_ptr& was, const record_ptr& is) {
  const auto position_of = [this](const pb::HostRecord& one) {
    return by_address_
        .partition_point([&](const record_ptr& each) {
          return addresses::is_before(*each, one);
        })
        .index();
  };
  if (addresses::is_registered(was))
    by_address_.erase(position_of(*was));
  if (addresses::is_registered(is))
    by_address_.insert(position_of(*is), is);
}

std::string registered_hosts::host_for(std::string_view address) const {
  const auto first = by_address_.partition_point(
      [&](const record_ptr& each) { return each->address() < address; });
  return first != by_address_.end() && (*first)->address() == address
             ? (*first)->name()
             : host_name_of(address);
}

implicit_host_ids::entry
implicit_host_ids::entry_of(const pb::HostRecord& host) {
  entry out{{}, model::catalog::lower(host.name())};
  host.id().copy(out.start.data(), out.start.size());
  return out;
}

std::size_t implicit_host_ids::position_of(const entry& item) const {
  return entries_
      .partition_point([&](const entry& each) {
        return std::pair(each.id(), each.name.view())
               < std::pair(item.id(), item.name.view());
      })
      .index();
}

void implicit_host_ids::add(const pb::HostRecord& host) {
  auto added = entry_of(host);
  const auto position = position_of(added);
  entries_.insert(position, std::move(added));
}

void implicit_host_ids::remove(const pb::HostRecord& host) {
  entries_.erase(position_of(entry_of(host)));
}

void implicit_host_ids::visit(
    std::string_view prefix,
    const std::function<bool(std::string_view)>& visit) const {
  const auto start = prefix.substr(0, entry{}.start.size());
  auto at = entries_.partition_point(
      [&](const entry& each) { return each.id() < start; });
  while (at != entries_.end() && at->id().starts_with(start) && visit(at->name))
    ++at;
}

} // namespace muster::catalog
