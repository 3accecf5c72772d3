#include "tools/musterctl/migrate/apollo/space.hpp"

#include <set>

#include "actors/core/model/apollo/migration.hpp"
#include "actors/core/model/apollo/migration/checks.hpp"
#include "actors/core/model/apollo/names.hpp"

namespace muster::ctl::apollo {

using model::apollo::lower;

/// Packs rows into pieces that a replica can apply in milliseconds.
class space::packer {
public:
  explicit packer(const std::function<void(mg::Piece&)>& take) : take_(take) {}

  /// The piece that the row goes into.
  mg::Piece& room_for(const google::protobuf::MessageLite& one) {
    constexpr std::size_t usual_bytes = std::size_t{256} << 10U;
    constexpr int usual_rows = 500;
    const auto size = one.ByteSizeLong();
    if (rows_ == usual_rows || (rows_ > 0 && bytes_ + size > usual_bytes))
      give(false);
    ++rows_;
    bytes_ += size;
    return piece_;
  }

  mg::Piece::Rows& room_for(const google::protobuf::MessageLite& one,
                            bool of_branch) {
    auto& piece = room_for(one);
    return of_branch ? *piece.mutable_branch() : *piece.mutable_main();
  }

  void give(bool is_last) {
    piece_.set_number(given_++);
    piece_.set_is_last(is_last);
    take_(piece_);
    piece_ = {};
    rows_ = 0;
    bytes_ = 0;
  }

  std::uint64_t items = 0, item_bytes = 0;

private:
  const std::function<void(mg::Piece&)>& take_;
  mg::Piece piece_;
  std::uint32_t given_ = 0;
  int rows_ = 0;
  std::size_t bytes_ = 0;
};

space::space(const database& from, const row& main, const row* branch)
    : from_(from) {
  *head_.mutable_main() = namespace_of(main);
  const auto own = rows_in(head_.main().place().cluster());
  const auto list_releases = [this](const std::string& rows) {
    std::uint64_t newest = 0;
    for (const auto& one :
         from_.all("Release", rows, "Id", "Id, IsAbandoned")) {
      releases_.emplace(number_at(one, "Id"), 0);
      if (!flag_at(one, "IsAbandoned"))
        newest = number_at(one, "Id");
    }
    return newest;
  };
  const auto served = list_releases(own);
  if (branch != nullptr) {
    auto& gray = *head_.mutable_branch() = namespace_of(*branch);
    served_gray_ = list_releases(rows_in(gray.place().cluster()));
    const auto its =
        own + " AND BranchName = " + literal(gray.place().cluster());
    // Only the newest row is in effect.
    for (const auto& one : from_.all("GrayReleaseRule", its, "Id DESC LIMIT 1"))
      if (number_at(one, "BranchStatus") == 1) {
        const auto rules = rules_of(one);
        gray.mutable_rules()->Add(rules.begin(), rules.end());
        *gray.mutable_rule_stamps() = stamps_of(one);
      }
    from_.each("ReleaseHistory", its, [this](const row& one) {
      if (ap::Release keys; take_branch_keys(one, keys))
        branch_keys_[number_at(one, "ReleaseId")] = std::move(keys);
    });
    from_.each("Release", "Id = " + std::to_string(served),
               [this](const row& one) {
                 const auto release = release_of(one);
                 for (const auto& value : release.values())
                   served_[value.key()] = value.value();
               });
  }
  std::uint32_t count = 0;
  for (auto& [id, place] : releases_)
    place = count++;
  head_.set_releases(count);
}

std::string space::rows_in(const std::string& cluster) const {
  const auto& place = head_.main().place();
  return "AppId = " + literal(place.app()) + " AND ClusterName = "
         + literal(cluster) + " AND NamespaceName = " + literal(place.name());
}

ap::Namespace space::namespace_of(const row& from) const {
  auto out = namespace_named(from).head().main();
  out.set_id(number_at(from, "Id"));
  *out.mutable_stamps() = stamps_of(from);
  for (const auto& lock :
       from_.all("NamespaceLock", "NamespaceId = " + std::to_string(out.id())))
    out.set_locked_by(text_at(lock, "DataChange_CreatedBy"));
  return out;
}

void space::read(std::uint64_t first_release,
                 const std::function<void(mg::Piece&)>& take) {
  remarks_.clear();
  packer out(take);
  for (const bool of_branch : {false, true})
    if (!of_branch || head_.has_branch()) {
      read_items(out, of_branch);
      read_commits(out, of_branch);
      read_releases(out, of_branch, first_release);
    }
  read_history(out, first_release);
  out.give(true);
}

void space::read_items(packer& out, bool of_branch) {
  namespace checks = model::apollo::migration;
  const auto& of = of_branch ? head_.branch() : head_.main();
  std::vector<ap::Item> all;
  std::map<std::string, std::size_t> places;
  const auto add = [&](const row& one) {
    auto item = item_of(one);
    out.item_bytes += checks::bytes_of(item);
    if (auto fits = checks::check_item_totals(++out.items, out.item_bytes);
        !fits)
      throw unreadable{std::move(fits.error().message)};
    // Apollo's table allows duplicate keys. A release uses the last value.
    const auto [known, is_new] = places.emplace(item.key(), all.size());
    if (is_new || item.key().empty()) {
      all.push_back(std::move(item));
      return;
    }
    remarks_.push_back("the earlier of two items " + item.key());
    item.set_line(all[known->second].line());
    all[known->second] = std::move(item);
  };
  from_.each("Item", "NamespaceId = " + std::to_string(of.id()), add,
             "LineNum, Id");
  for (auto& item : all) {
    auto& rows = out.room_for(item, of_branch);
    *rows.add_items() = std::move(item);
  }
}

void space::read_commits(packer& out, bool of_branch) {
  const auto& of = of_branch ? head_.branch() : head_.main();
  from_.each("Commit", rows_in(of.place().cluster()), [&](const row& one) {
    ap::Commit commit;
    try {
      commit = commit_of(one);
    } catch (const unreadable& problem) {
      remarks_.push_back("a commit: " + problem.why);
      return;
    }
    auto& rows = out.room_for(commit, of_branch);
    *rows.add_commits() = std::move(commit);
  });
}

void space::read_releases(packer& out, bool of_branch, std::uint64_t first) {
  const auto& of = of_branch ? head_.branch() : head_.main();
  std::set<std::string> keys;
  from_.each("Release", rows_in(of.place().cluster()), [&](const row& one) {
    const auto id = number_at(one, "Id");
    const auto listed = releases_.find(id);
    if (listed == releases_.end())
      throw unreadable{"its releases changed while they were being read"};
    auto release = release_of(one);
    if (!keys.insert(release.key()).second)
      throw unreadable{"two releases have the key " + release.key()};
    release.set_id(first + listed->second);
    if (of_branch)
      complete(release, id);
    auto& rows = out.room_for(release, of_branch);
    *rows.add_releases() = std::move(release);
  });
}

void space::complete(ap::Release& gray, std::uint64_t source_id) const {
  const auto named = branch_keys_.find(source_id);
  if (named != branch_keys_.end())
    *gray.mutable_branch_keys() = named->second.branch_keys();
  auto lacking = served_;
  for (const auto& value : gray.values()) {
    const auto main = lacking.extract(value.key());
    if (named == branch_keys_.end()
        && (!main || main.mapped() != value.value()))
      gray.add_branch_keys(value.key());
  }
  // Older releases only lack keys that the main namespace gained later.
  if (source_id == served_gray_)
    for (const auto& [key, value] : lacking)
      gray.add_deleted_keys(key);
}

void space::read_history(packer& out, std::uint64_t first) {
  const auto& cluster = head_.main().place().cluster();
  const release_ids id_of = [&](std::uint64_t id) -> std::uint64_t {
    const auto found = releases_.find(id);
    return found == releases_.end() ? 0 : first + found->second;
  };
  std::set<std::uint64_t> ended;
  from_.each("ReleaseHistory", rows_in(cluster), [&](const row& one) {
    auto line = history_of(one, id_of);
    if (const auto id = number_at(one, "ReleaseId");
        id != 0 && line.release() == 0
        && lower(line.branch()) != lower(cluster))
      ended.insert(id);
    auto& piece = out.room_for(line);
    *piece.add_histories() = std::move(line);
  });
  if (!ended.empty())
    remarks_.push_back("releases of branches that have ended, which Muster "
                       "does not keep: "
                       + std::to_string(ended.size()));
}

} // namespace muster::ctl::apollo
