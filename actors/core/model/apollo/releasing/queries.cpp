#include <set>
#include <utility>

#include "actors/core/model/apollo/releasing.hpp"
#include "actors/core/model/apollo/releasing/ledger.hpp"

namespace muster::model::apollo::releasing {

namespace {

/// Counts the rows of one page, and their bytes.
class pager {
public:
  pager(const rp::Read::Page& page, rp::Found& answer)
      : before_(std::uint64_t{page.page()} * page.size()), room_(page.size()),
        answer_(answer) {}

  /// Whether the next row lies before the page.
  bool skips() {
    if (before_ == 0)
      return false;
    --before_;
    return true;
  }

  /// Returns whether there is room for another row.
  bool took(std::size_t bytes) {
    bytes_ += bytes;
    if (bytes_ <= apollo_releases_domain::page_bytes_max)
      return --room_ > 0;
    answer_.Clear();
    answer_.set_refusal("this page is too large; reduce the size parameter");
    return false;
  }

private:
  std::uint64_t before_;
  std::int64_t room_;
  std::size_t bytes_ = 0;
  rp::Found& answer_;
};

void find_active(const state_reader& state, const ap::Namespace& of,
                 const rp::Read::Page& page, rp::Found& answer) {
  pager rows(page, answer);
  each_active(state, of, [&](std::uint64_t /*id*/, std::string_view raw) {
    if (rows.skips())
      return true;
    *answer.add_releases() = releases::parse(raw);
    return rows.took(raw.size());
  });
}

void find_history(const state_reader& state, const ap::Namespace& of,
                  const rp::Read::Page& page, rp::Found& answer) {
  *answer.mutable_main() = of;
  pager rows(page, answer);
  std::set<std::uint64_t> given;
  scan_prefix(state, histories::id, encode(of.id()),
              [&](std::string_view /*key*/, std::string_view raw) {
                if (rows.skips())
                  return true;
                const auto& line = *answer.add_history() =
                    histories::parse(raw);
                auto release = release_with(state, line.release());
                // Count the release for each entry that shows it, although it
                // is sent only once.
                const auto shown = release ? release->ByteSizeLong() : 0;
                if (release && given.insert(release->id()).second)
                  *answer.add_releases() = std::move(*release);
                return rows.took(raw.size() + shown);
              });
}

void find_by_id(const state_reader& state, const rp::Read& what,
                rp::Found& answer) {
  for (const auto id : what.by_id().ids()) {
    auto row = release_with(state, id);
    if (!row || row->place().env() != what.place().env())
      return;
    const auto owner = namespaces::get(state, key_of(row->place()));
    *answer.add_owners() = owner ? main_place(*owner) : row->place();
    *answer.add_releases() = std::move(*row);
  }
}

void find_branch(const state_reader& state, const rp::Read& what,
                 const ap::Namespace& main, rp::Found& answer) {
  *answer.mutable_main() = main;
  if (!what.branch().empty() && lower(what.branch()) != lower(main.branch()))
    answer.set_refusal(no_branch(what.place(), what.branch()));
  else if (auto branch = branch_of(state, main))
    *answer.mutable_branch() = std::move(*branch);
}

void find(const state_reader& state, const rp::Read& what, rp::Found& answer) {
  if (what.has_by_id())
    return find_by_id(state, what, answer);
  const auto row = namespaces::get(state, key_of(what.place()));
  if (!row) {
    // As in Apollo, a missing namespace has an empty list of releases.
    if (what.has_branch())
      answer.set_refusal("namespace not exist for " + in_words(what.place()));
  } else if (what.has_active()) {
    find_active(state, *row, what.active(), answer);
  } else if (what.has_history()) {
    find_history(state, *row, what.history(), answer);
  } else {
    find_branch(state, what, *row, answer);
  }
}

} // namespace

} // namespace muster::model::apollo::releasing

void muster::model::apollo_releases_domain::query(const state_reader& state,
                                                  const read& request,
                                                  found& output) {
  apollo::releasing::find(state, request, output);
}
