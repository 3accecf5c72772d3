#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <string>
#include <vector>

#include "tools/musterctl/migrate/apollo/database.hpp"
#include "tools/musterctl/migrate/apollo/rows.hpp"

namespace muster::ctl::apollo {

/// Reads one Apollo namespace and its gray release branch from Apollo's
/// database, for migration to Muster. It keeps IDs and one piece in memory, not
/// all rows. Throws `unreadable` and `state_error`.
class space {
public:
  /// `main` and `branch` are rows of the table `Namespace`.
  space(const database& from, const row& main, const row* branch);

  /// The digest is not set.
  const mg::Head& head() const { return head_; }

  /// Passes all rows to `take`, the same ones on each call. Release IDs start
  /// at `first_release`.
  void read(std::uint64_t first_release,
            const std::function<void(mg::Piece&)>& take);

  /// What `read` skipped, and why.
  const std::vector<std::string>& remarks() const { return remarks_; }

private:
  class packer;

  std::string rows_in(const std::string& cluster) const;
  ap::Namespace namespace_of(const row& from) const;
  void read_items(packer& out, bool of_branch);
  void read_commits(packer& out, bool of_branch);
  void read_releases(packer& out, bool of_branch, std::uint64_t first);
  void read_history(packer& out, std::uint64_t first);
  /// Adds the data that Apollo keeps in the history and Muster keeps in a
  /// branch's release.
  void complete(ap::Release& gray, std::uint64_t source_id) const;

  const database& from_;
  mg::Head head_;
  /// Maps Apollo's release IDs to positions among the releases of the namespace
  /// and its branch.
  std::map<std::uint64_t, std::uint64_t> releases_;
  /// The branch's own keys, by Apollo's release ID.
  std::map<std::uint64_t, ap::Release> branch_keys_;
  /// The values that the main namespace serves, and Apollo's ID of the release
  /// that the branch serves.
  std::map<std::string, std::string> served_;
  std::uint64_t served_gray_ = 0;
  std::vector<std::string> remarks_;
};

} // namespace muster::ctl::apollo
