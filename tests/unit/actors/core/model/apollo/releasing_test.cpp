#include <doctest/doctest.h>

#include <array>
#include <map>
#include <optional>
#include <random>
#include <set>
#include <string>
#include <vector>

#include "actors/core/model/apollo/items.hpp"
#include "actors/core/model/apollo/releasing.hpp"
#include "actors/core/model/apollo/structure.hpp"
#include "actors/core/model/apollo/work.hpp"
#include "actors/core/model/check.hpp"
#include "tests/harness/support/map_state.hpp"

using namespace muster;
namespace apollo = model::apollo;
namespace ap = pb::apollo;
namespace rp = ap::releasing;
using releasing = model::apollo_releases_domain;

namespace {

using values = std::map<std::string, std::string>;

/// A namespace and its branch as the manual tells of them.
struct oracle {
  struct gray {
    values items = {};
    std::optional<values> released = {}; ///< of its own items
    std::set<std::string> deleted = {};
  };
  values items;
  std::vector<std::pair<std::uint64_t, values>> active; ///< the newest last
  std::optional<gray> branch;

  values served() const {
    return active.empty() ? values{} : active.back().second;
  }

  std::optional<values> served_gray() const {
    if (!branch || !branch->released)
      return std::nullopt;
    auto out = *branch->released;
    out.merge(served());
    for (const auto& key : branch->deleted)
      out.erase(key);
    return out;
  }
};

values values_of(const ap::Release& release) {
  values out;
  for (const auto& one : release.values())
    REQUIRE(out.emplace(one.key(), one.value()).second);
  return out;
}

class trial {
public:
  explicit trial(unsigned seed) : dice_(seed) {
    ap::structure::Change what;
    what.add_envs("DEV");
    auto& app = *what.mutable_create_app()->mutable_app();
    app.set_app(place_.app());
    for (auto* text : {app.mutable_name(), app.mutable_org_id(),
                       app.mutable_org_name(), app.mutable_owner_name()})
      *text = "ann";
    what.mutable_create_app()->set_is_owner_known(true);
    what.mutable_create_app()->add_masters("ann");
    what.mutable_create_app()->add_secrets("secret");
    REQUIRE(tries<model::apollo_structure_domain>(what));
  }

  void step() {
    constexpr std::array steps{&trial::edit,       &trial::edit,
                               &trial::edit,       &trial::publish,
                               &trial::publish,    &trial::roll_back,
                               &trial::branch_off, &trial::publish_gray,
                               &trial::merge,      &trial::abandon};
    // The clock goes back as often as on.
    now_ms_ = 1'000'000 + below(5'000);
    const auto before = std::pair{wanted_.served(), wanted_.served_gray()};
    const auto last_notice = notice();
    (this->*steps.at(below(steps.size())))();
    compare();
    const bool is_news =
        before != std::pair{wanted_.served(), wanted_.served_gray()};
    REQUIRE(notice() >= last_notice + (is_news ? 1 : 0));
  }

  void delete_app() {
    const auto last_notice = notice();
    ap::structure::Change what;
    what.mutable_delete_app()->set_app(place_.app());
    REQUIRE(tries<model::apollo_structure_domain>(what));
    CHECK(notice() > last_notice);
    const std::set kept{apollo::notices::id, apollo::notices_by_id::id,
                        apollo::sequence_table};
    for (const auto& [key, _] : state_.rows) {
      INFO("table " << static_cast<int>(key.first));
      CHECK(kept.contains(key.first));
    }
  }

  /// How often each step was taken, and refused.
  static inline std::map<std::pair<std::string, bool>, int> outcomes;

private:
  std::size_t below(std::size_t end) { return dice_() % end; }
  std::string any_key() { return "k" + std::to_string(below(4)); }

  template <class Domain>
  bool tries(typename Domain::change what) {
    what.mutable_by()->set_user("ann");
    what.mutable_by()->set_nonce(dice_());
    pb::Command command;
    command.set_time_ms(now_ms_);
    model::pack(Domain::number, what, command);
    if (!model::check_command(command))
      return false;
    const auto before = state_.rows;
    index_ = index_.next();
    const auto done = model::apply(command, apollo::home, index_, state_);
    if (done.result.code == errc::ok)
      return true;
    REQUIRE(state_.rows == before);
    REQUIRE(done.events.empty());
    return false;
  }

  bool expect(const char* name, bool is_taken, rp::Change what) {
    *what.mutable_place() = place_;
    INFO(what.DebugString());
    REQUIRE(tries<releasing>(what) == is_taken);
    ++outcomes[{name, is_taken}];
    return is_taken;
  }

  ap::Namespace row_at(const ap::Place& place) const {
    return apollo::namespace_at(state_, place).value_or(ap::Namespace{});
  }

  /// Of the last branch, even if that is gone.
  ap::Place gray_place() const {
    auto place = place_;
    place.set_cluster(branch_name_);
    return place;
  }

  rp::Change about_branch() const {
    rp::Change what;
    what.set_branch(branch_name_);
    return what;
  }

  std::uint64_t notice() const {
    return apollo::notices::get(state_, apollo::key_of(place_))
        .value_or(ap::Notice{})
        .id();
  }

  void edit() {
    const bool is_gray = wanted_.branch && below(2) == 0;
    auto& items = is_gray ? wanted_.branch->items : wanted_.items;
    ap::items::Change what;
    *what.mutable_place() = is_gray ? gray_place() : place_;
    const auto key = any_key();
    bool is_taken = true;
    if (below(3) == 0) {
      what.set_erase(key);
      is_taken = items.erase(key) == 1;
    } else {
      auto& put = *what.mutable_put();
      put.mutable_item()->set_key(key);
      put.mutable_item()->set_value(items[key] = std::to_string(below(3)));
      put.set_may_create(true);
      put.set_may_update(true);
    }
    REQUIRE(tries<model::apollo_items_domain>(what) == is_taken);
  }

  void note_release() {
    wanted_.active.emplace_back(row_at(place_).release(), wanted_.items);
  }

  void publish() {
    rp::Change what;
    const bool has_title = below(8) != 0;
    what.mutable_publish()->mutable_note()->set_title(has_title ? "t" : "");
    if (expect("publish", has_title, what))
      note_release();
  }

  void roll_back() {
    auto& active = wanted_.active;
    if (active.empty())
      return;
    const auto newest = active.back().first;
    rp::Change what;
    auto& how = *what.mutable_rollback();
    how.set_release(below(4) == 0 ? 1 + below(newest + 1) : newest);
    auto staying = active.size() - 1;
    if (below(2) == 0) {
      how.set_to(1 + below(newest + 1));
      staying = 0;
      for (std::size_t at = 0; at + 1 < active.size(); ++at)
        if (active[at].first == how.to())
          staying = at + 1;
    }
    if (expect("roll back", how.release() == newest && staying > 0, what))
      active.resize(staying);
  }

  void branch_off() {
    rp::Change what;
    what.mutable_make_branch();
    if (!expect("branch off", !wanted_.branch, what))
      return;
    wanted_.branch = oracle::gray{};
    branch_name_ = row_at(place_).branch();
  }

  void publish_gray() {
    auto what = about_branch();
    what.mutable_publish()->mutable_note()->set_title("t");
    std::set<std::string> deleted;
    if (below(2) == 0)
      what.mutable_publish()->add_deleted_keys(
          *deleted.insert(any_key()).first);
    auto& branch = wanted_.branch;
    if (expect("publish gray", branch.has_value(), what) && branch) {
      branch->released = branch->items;
      branch->deleted = deleted;
    }
  }

  void merge() {
    auto what = about_branch();
    what.mutable_merge()->mutable_note()->set_title("t");
    what.mutable_merge()->set_keeps_branch(below(2) == 0);
    auto& branch = wanted_.branch;
    if (!expect("merge", branch && wanted_.items == wanted_.served(), what)
        || !branch)
      return;
    for (const auto& [key, value] : branch->items)
      wanted_.items[key] = value;
    note_release();
    if (!what.merge().keeps_branch())
      branch.reset();
  }

  void abandon() {
    auto what = about_branch();
    const bool is_wary = below(3) != 0;
    what.mutable_drop_branch()->set_only_unreleased(is_wary);
    const auto& branch = wanted_.branch;
    if (expect("abandon", branch && !(is_wary && branch->released), what))
      wanted_.branch.reset();
  }

  values items_at(const ap::Place& place) const {
    values out;
    for (const auto& item : apollo::items_of(state_, row_at(place).id()))
      out[item.key()] = item.value();
    return out;
  }

  void compare() const {
    rp::Read what;
    *what.mutable_place() = place_;
    what.mutable_active()->set_size(1'000);
    rp::Found found;
    releasing::query(state_, what, found);
    decltype(wanted_.active) active;
    for (const auto& release : found.releases())
      active.emplace(active.begin(), release.id(), values_of(release));
    REQUIRE(active == wanted_.active);
    REQUIRE(items_at(place_) == wanted_.items);
    REQUIRE(row_at(place_).branch().empty() == !wanted_.branch);
    REQUIRE(items_at(gray_place())
            == wanted_.branch.value_or(oracle::gray{}).items);
    const auto gray = apollo::current_release(state_, row_at(gray_place()));
    REQUIRE((gray ? std::optional{values_of(*gray)} : std::nullopt)
            == wanted_.served_gray());
  }

  const ap::Place place_ =
      apollo::place_of("DEV", "shop", "default", "application");
  std::mt19937 dice_;
  test::map_state state_;
  log_index index_;
  std::uint64_t now_ms_ = 1'000'000;
  std::string branch_name_ = "none";
  oracle wanted_;
};

} // namespace

TEST_CASE("items, releases and branches follow a naive oracle") {
  for (unsigned seed = 1; seed <= 30; ++seed) {
    CAPTURE(seed);
    trial one(seed);
    for (int step = 0; step < 100; ++step)
      one.step();
    one.delete_app();
  }
  // Each of the six kinds was both taken and refused.
  CHECK(trial::outcomes.size() == 12);
}
