#pragma once

#include <array>
#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "actors/core/base/compact_string.hpp"
#include "actors/core/base/shared_list.hpp"
#include "muster/catalog.pb.h"

/// Indexes from the Consul catalog's hosts to Nacos service instances. Copies
/// share their contents, as those of `shared_list` do.
namespace muster::catalog {

/// Lets a search for failing checks skip the healthy instances of services, and
/// the implicit hosts that have no others. Some of those may still be included.
enum class instance_filter : std::uint8_t { all, unhealthy };

/// The services that the catalog lists at each address and port. Addresses are
/// ordered by their implicit name, which is `host_name_of` in lower case.
class address_index {
public:
  struct entry {
    compact_address address;
    compact_string service; ///< the catalog name, in lower case
    std::uint32_t port = 0;
    bool has_unhealthy = false;

    bool is_among(instance_filter filter) const noexcept {
      return filter == instance_filter::all || has_unhealthy;
    }
  };

  /// Both do nothing if there is nothing to change.
  void put(entry item);
  void remove(const entry& item);

  /// The addresses with this implicit name, sorted. There is rarely a second.
  std::vector<std::string> addresses_named(std::string_view name) const;
  void visit_at(std::string_view address,
                const std::function<void(const entry&)>& visit) const;
  /// Returns the implicit name after `name`, or without one the first.
  std::optional<std::string> next_name(const std::optional<std::string>& name,
                                       instance_filter filter) const;

private:
  shared_list<entry>::iterator lower_bound(const entry& item) const;

  shared_list<entry> entries_;
};

/// The hosts that were registered explicitly, by their addresses.
class registered_hosts {
public:
  using record_ptr = std::shared_ptr<const pb::HostRecord>;

  /// Either record may be null or implicit.
  void replace(const record_ptr& was, const record_ptr& is);
  /// Returns the name of the host for instances at this address. A client's
  /// host takes precedence over a cluster member's and over the implicit one.
  std::string host_for(std::string_view address) const;

private:
  shared_list<record_ptr> by_address_;
};

/// The names of the implicit hosts, by the start of their IDs.
class implicit_host_ids {
public:
  void add(const pb::HostRecord& host);
  void remove(const pb::HostRecord& host);
  std::size_t size() const noexcept { return entries_.size(); }

  /// Calls `visit` with the lower-case names of the hosts whose IDs may start
  /// with `prefix`, until it returns false.
  void visit(std::string_view prefix,
             const std::function<bool(std::string_view)>& visit) const;

private:
  struct entry {
    std::array<char, 8> start{};
    compact_address name;
    std::string_view id() const { return {start.data(), start.size()}; }
  };
  static entry entry_of(const pb::HostRecord& host);
  std::size_t position_of(const entry& item) const;

  shared_list<entry> entries_;
};

} // namespace muster::catalog
