#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "tools/musterctl/migrate/apollo/database.hpp"
#include "tools/musterctl/migrate/apollo/rows.hpp"

namespace muster::ctl::apollo {

/// One namespace with its gray branch, as the database has it. Holds ids and
/// one piece in memory, not all rows. Throws `unreadable` and `state_error`.
class space {
public:
  /// Rows of the table `Namespace`.
  space(const database& from, const row& main, const row* branch);

  /// Without its digest.
  const mg::Head& head() const { return head_; }

  /// Gives all its rows, the same at each call. Releases get the ids from
  /// `first_release` on.
  void read(std::uint64_t first_release,
            const std::function<void(mg::Piece&)>& take);

  /// What `read` has left out, and why.
  const std::vector<std::string>& remarks() const { return remarks_; }

private:
  class packer;

  std::string rows_in(const std::string& cluster) const;
  ap::Namespace namespace_of(const row& from) const;
  void read_items(packer& out, bool of_branch);
  void read_commits(packer& out, bool of_branch);
  void read_releases(packer& out, bool of_branch, std::uint64_t first);
  void read_history(packer& out, std::uint64_t first);
  /// Muster keeps with a branch's release what Apollo keeps in the history.
  void complete(ap::Release& gray, std::uint64_t source_id) const;

  const database& from_;
  mg::Head head_;
  /// By Apollo's ids: the place among the releases of both.
  std::map<std::uint64_t, std::uint64_t> releases_;
  /// By Apollo's ids of the branch's releases.
  std::map<std::uint64_t, ap::Release> branch_keys_;
  /// What the main one and the branch serve: its values; Apollo's id.
  std::map<std::string, std::string> served_;
  std::uint64_t served_gray_ = 0;
  std::vector<std::string> remarks_;
};

} // namespace muster::ctl::apollo
