#include "protocols/transport/dns/services.hpp"

#include <utility>

#include "actors/api/service_directory.hpp"
#include "actors/core/base/ascii.hpp"
#include "protocols/transport/dns/live_hosts.hpp"
#include "protocols/transport/dns/name.hpp"

namespace muster::dns {

namespace {

using ascii::lower;

/// No name contains a NUL byte.
std::string folded(const key_view& key) {
  return lower(key.space) + '\0' + lower(key.group) + '\0' + lower(key.name);
}

/// The entry of `spellings` for the last labels of a service's name.
std::string ending_entry(std::string_view labels) {
  return '\0' + std::string(labels);
}

bool leads_to(const live_hosts& hosts, const ip_address& address) {
  for (std::size_t i = 0; i < hosts.size(); ++i)
    if (const auto one = hosts[i]; one.is_address && one.address == address)
      return true;
  return false;
}

} // namespace

naming::service_view_ptr services::view_of(const key_view& key) const {
  const auto slot = all_.find(key);
  auto view = slot ? slot->view() : nullptr;
  // A slot without a kind belongs to a service that is only being waited for.
  return view && view->kind_fixed ? view : nullptr;
}

naming::service_view_ptr services::find(const key_view& wanted) {
  if (auto view = view_of(wanted))
    return view;
  if (const auto name = lower(wanted.name); name != wanted.name)
    if (auto view = view_of({wanted.space, wanted.group, name}))
      return view;
  const auto key = spelled(wanted);
  return key ? view_of(key->view()) : nullptr;
}

bool services::has_group(std::string_view space, std::string_view group) {
  return spelled({space, group, {}}).has_value();
}

bool services::has_name_ending(const key_view& ending) {
  const auto entry = ending_entry(ending.name);
  return spelled({ending.space, ending.group, entry}).has_value();
}

std::optional<service_key> services::spelled(const key_view& wanted) {
  const auto key = folded(wanted);
  const auto look = [&](const std::shared_ptr<const spellings>& known)
      -> std::optional<service_key> {
    if (!known)
      return std::nullopt;
    const auto it = known->find(key);
    return it == known->end() ? std::nullopt : std::optional{it->second};
  };
  if (auto found = look(spellings_.current()))
    return found;
  return look(spellings_.renew(time_, [this] { return read_spellings(); }));
}

services::spellings services::read_spellings() const {
  spellings out;
  const auto enter = [&](service_key key) {
    // Pick the same one of several spellings on every node.
    const auto [it, is_new] = out.try_emplace(folded(key.view()), key);
    if (!is_new && key < it->second)
      it->second = std::move(key);
  };
  for (const auto& space : all_.spaces()) {
    enter({space, {}, {}});
    for (const auto& slot : all_.in_space(space)) {
      const auto& key = slot->key();
      enter({key.space, key.group, {}});
      enter(key);
      if (key.service.size() > name::bytes_max)
        continue;
      const std::string_view whole = key.service;
      for (auto dot = whole.find('.'); dot != whole.npos;
           dot = whole.find('.', dot + 1))
        enter({key.space, key.group, ending_entry(whole.substr(dot + 1))});
    }
  }
  return out;
}

std::vector<naming::service_view_ptr> services::at(const ip_address& address) {
  if (const auto known = places_.current())
    if (auto found = at(*known, address); !found.empty())
      return found;
  const auto known = places_.renew(time_, [this] { return read_places(); });
  return known ? at(*known, address) : std::vector<naming::service_view_ptr>{};
}

std::vector<naming::service_view_ptr>
services::at(const places& known, const ip_address& address) const {
  std::vector<naming::service_view_ptr> out;
  const auto it = known.find(address);
  if (it == known.end())
    return out;
  for (const auto& key : it->second) // they may have changed since
    if (auto view = view_of(key.view());
        view && leads_to(live_hosts(view), address))
      out.push_back(std::move(view));
  return out;
}

services::places services::read_places() const {
  places out;
  for (const auto& space : all_.spaces())
    for (const auto& slot : all_.in_space(space)) {
      const live_hosts hosts(slot->view());
      for (std::size_t i = 0; i < hosts.size(); ++i)
        if (const auto one = hosts[i]; one.is_address) {
          auto& there = out[one.address];
          if (there.empty() || there.back() != slot->key())
            there.push_back(slot->key());
        }
    }
  for (auto& [address, keys] : out)
    std::ranges::sort(keys);
  return out;
}

} // namespace muster::dns
