#pragma once

#include <cstddef>
#include <optional>
#include <set>
#include <string>
#include <string_view>

#include "actors/api/messages.hpp"
#include "protocols/base/limits/keyed_table.hpp"
#include "protocols/base/limits/limits.hpp"

namespace muster::nacos::remote {

/// Bounds of one kind of fuzzy watch.
struct fuzzy_bounds {
  std::size_t patterns_max = 20;
  /// A pattern that matches more names is watched, but the client is told.
  std::size_t matches_max = 500;
};

/// How many distinct patterns this server holds, all clients together, per kind.
/// Any thread.
class fuzzy_limits {
public:
  explicit fuzzy_limits(fuzzy_bounds configs = {}, fuzzy_bounds services = {})
    : configs_(configs), services_(services) {
    // nop
  }

  const fuzzy_bounds& of(api::name_kind kind) const noexcept {
    return (kind == api::name_kind::config ? configs_ : services_).bounds;
  }

  /// `client` holds the pattern from now on. False above the limit: it does not.
  bool hold(const void* client, api::name_kind kind, std::string_view pattern) {
    auto& in = patterns_of(kind);
    return in.holders.update(pattern, [&](std::optional<clients>& all) {
      if (!all && !in.places.take())
        return false;
      (all ? *all : all.emplace()).insert(client);
      return true;
    });
  }
  void release(const void* client, api::name_kind kind,
               std::string_view pattern) {
    auto& in = patterns_of(kind);
    in.holders.update(pattern, [&](std::optional<clients>& all) {
      if (all && in.leave(*all, client))
        all.reset();
    });
  }
  /// The client has gone.
  void release_all(const void* client) {
    for (auto* in : {&configs_, &services_})
      in->holders.erase_if([&](clients& all) { return in->leave(all, client); });
  }

private:
  using clients = std::set<const void*>;
  struct patterns {
    explicit patterns(fuzzy_bounds given)
      : bounds(given), places(given.patterns_max) {}

    /// Returns true, and frees the pattern's place, if no client is left.
    bool leave(clients& all, const void* client) {
      all.erase(client);
      if (all.empty())
        places.give();
      return all.empty();
    }

    const fuzzy_bounds bounds;
    common::permits places;
    /// One shard, because every client that disconnects goes through all.
    common::keyed_table<std::string, clients> holders{common::no_eviction, 1};
  };

  patterns& patterns_of(api::name_kind kind) {
    return kind == api::name_kind::config ? configs_ : services_;
  }

  patterns configs_;
  patterns services_;
};

} // namespace muster::nacos::remote
