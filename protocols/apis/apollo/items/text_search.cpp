#include "protocols/apis/apollo/items/text_search.hpp"

#include <algorithm>
#include <cstddef>
#include <memory>
#include <string>
#include <utility>

#include "actors/core/base/utf8.hpp"
#include "actors/core/model/apollo/settings.hpp"
#include "protocols/apis/apollo/items/steps.hpp"
#include "protocols/apis/apollo/structure/query_helpers.hpp"

namespace muster::apollo {

namespace {
namespace text_search {

using itemwork::Found;
using itemwork::Read;
using model::apollo::lower;

constexpr std::size_t hits_max = 50;
/// For each pass. A page has at most 500 rows, or about 1 MiB.
constexpr std::size_t pages_max = 64;

/// Makes three passes: over applications, over keys and over values.
struct search {
  std::string text; ///< in lower case
  bool includes_items = true;
  Read next;
  std::size_t pages = 0;
  json::array apps, items;
  bool is_incomplete = false;

  bool matches(const std::string& candidate) const {
    return lower(candidate).contains(text);
  }

  /// Returns false if the list is full.
  bool add(json::array& hits, json::object hit) {
    const bool has_room = hits.size() < hits_max;
    if (has_room)
      hits.emplace_back(std::move(hit));
    is_incomplete = is_incomplete || !has_room;
    return has_room;
  }

  /// Returns false if the list is full.
  bool take(const api_caller& who, const ap::items::Piece& piece) {
    if (const auto& app = piece.app(); piece.has_app())
      return (!matches(app.app()) && !matches(app.name()))
             || !who.may(right::read, model::apollo::place_of({}, app.app()))
             || add(apps, {{"appId", app.app()}, {"name", app.name()}});
    const auto& place = piece.filled().place();
    if (!who.may(right::read, place))
      return true;
    return std::ranges::all_of(piece.filled().items(), [&](const auto& item) {
      const bool is_listed =
          next.walk().in_key().empty() && matches(item.key());
      return is_listed
             || add(items, {{"appId", place.app()},
                            {"env", place.env()},
                            {"clusterName", place.cluster()},
                            {"namespaceName", place.name()},
                            {"key", item.key()}});
    });
  }

  /// Returns false after the last pass.
  bool start_next_pass() {
    auto& walk = *next.mutable_walk();
    if (!includes_items || !walk.in_value().empty())
      return false;
    const bool is_for_keys = walk.table() == Read::Walk::APPS;
    walk.set_table(Read::Walk::NAMESPACES);
    walk.set_in_key(is_for_keys ? text : "");
    walk.set_in_value(is_for_keys ? "" : text);
    walk.clear_from();
    pages = 0;
    return true;
  }
};

step read_next_page(const std::shared_ptr<search>& job) {
  return lookup<itemwork::domain>(
      job->next, [job](call& in, const Found& found) -> step {
        const bool has_room =
            std::ranges::all_of(found.pieces(), [&](const auto& piece) {
              return job->take(in.who, piece);
            });
        if (has_room && !found.next().empty()) {
          job->next.mutable_walk()->set_from(found.next());
          if (++job->pages < pages_max)
            return read_next_page(job);
          job->is_incomplete = true;
        }
        if (job->start_next_pass())
          return read_next_page(job);
        return ok(json::object{{"apps", job->apps},
                               {"items", job->items},
                               {"hasMoreData", job->is_incomplete}});
      });
}

} // namespace text_search
} // namespace

step search_by_text(call& in) {
  const auto job = std::make_shared<text_search::search>();
  job->text = model::apollo::lower(to_utf8(in.required("query")));
  // Matching time grows with the product of both lengths.
  in.require(job->text.size() <= 256, "query must be at most 256 bytes");
  job->next.mutable_walk()->mutable_envs()->Add(in.shared.envs.begin(),
                                                in.shared.envs.end());
  return lookup<structure::domain>(
      structure::question(in, ap::structure::Read::SETTINGS),
      [job](call&, const ap::structure::Found& portal) {
        job->includes_items = model::apollo::flag_in(
            portal.settings(), "searchByItem.switch", true);
        return text_search::read_next_page(job);
      });
}

} // namespace muster::apollo
