#pragma once

#include <memory>
#include <string_view>
#include <utility>
#include <vector>

#include "actors/core/access/caller.hpp"
#include "actors/core/base/named_set.hpp"

/// The identities (users, tokens, services) known to access control.
namespace muster::access {

/// A snapshot of all principals. It is immutable and can be used on any thread:
/// an account change creates a new directory, and callers keep the old one.
class directory {
public:
  /// If two principals have the same name, the last one wins.
  explicit directory(const std::vector<principal_ptr>& all);
  explicit directory(named_set<principal> all) : all_(std::move(all)) {}

  /// Returns null if there is no such principal.
  principal_ptr find(std::string_view name) const { return all_.find(name); }

  /// Used to build the next directory.
  const named_set<principal>& all() const noexcept { return all_; }

private:
  named_set<principal> all_;
};
using directory_ptr = std::shared_ptr<const directory>;

} // namespace muster::access
