// Datacenters that follow each other's configs, with broken connections, lost
// journals, partial writes, restores and moves of the home. The stream, the
// rules of homes and the stored domain are the real ones.
#include <doctest/doctest.h>

#include <algorithm>
#include <deque>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "actors/core/federation/homes.hpp"
#include "actors/core/federation/stream.hpp"
#include "actors/core/model/apply.hpp"
#include "actors/core/model/federation/domain.hpp"
#include "actors/core/model/packed.hpp"
#include "actors/core/model/table.hpp"
#include "tests/harness/support/environment.hpp"
#include "tests/harness/support/map_state.hpp"
#include "tests/sim/raft/random.hpp"

namespace {
namespace federation_sim {

using namespace muster;
using namespace muster::federation;
using change_kind = wire::HomeChange;

constexpr const char* space = "shop";
constexpr std::size_t journal_keys = 4;
constexpr std::uint64_t config_count = 8;

struct tables {
  test::map_state meta, configs;
  std::uint64_t index = 0;
  std::map<std::string, wire::Cursor> cursors; ///< by peer
};

struct datacenter {
  std::string name;
  tables disk = {};
  std::optional<tables> backup = {};
  std::optional<journal> changes = {};

  static wire::Found read(const test::map_state& from, const wire::Read& what) {
    wire::Found out;
    model::federation_domain::query(from, what, out);
    return out;
  }
  wire::State state() const {
    wire::Read what;
    what.set_state(true);
    return read(disk.meta, what).state();
  }
  /// All of them, or the one with that entry key.
  wire::Found rows(const std::string& key = {}) const {
    wire::Read what;
    what.mutable_configs()->set_with_bodies(true);
    if (!key.empty())
      what.mutable_configs()->add_keys(key.substr(1));
    return read(disk.configs, what);
  }
  std::map<std::string, std::string> contents() const {
    std::map<std::string, std::string> out;
    const auto found = rows();
    for (const auto& row : found.configs())
      if (wire::Config one; one.ParseFromString(row.body()) && one.has_formal())
        out[row.key()] = one.formal().content();
    return out;
  }
  wire::Found conflicts() const {
    wire::Read what;
    what.mutable_conflicts()->set_with_bodies(true);
    return read(disk.configs, what);
  }
};

struct connection {
  wire::Welcome welcome;
  config_source source;
  std::uint64_t home_revision = 0, own_revision = 0;
  std::vector<wire::Home> homes;
  std::optional<sender> out;
  receiver in;
  std::deque<wire::Batch> on_the_way;
};

struct direction {
  datacenter* home;
  datacenter* follower;
  bool is_cut = false;
  std::optional<connection> open = {};
};

struct counts {
  std::size_t resumed = 0, compared = 0, conflicts = 0, moves = 0;
};

class world {
public:
  enum class trouble : std::uint8_t { planned_moves, forced_moves, restores };

  world(std::uint64_t seed, counts& counted)
      : random_(seed), counts_(counted),
        trouble_(static_cast<trouble>(seed % 3)) {
    for (auto n = random_.between(2, 3); n > 0; --n)
      all_.push_back({"dc" + std::to_string(n)});
    for (auto& one : all_) {
      wire::Change change;
      change.mutable_create_site()->set_name(one.name);
      apply(one, change);
      create_identity(one);
      lose_journal(one);
      for (auto& other : all_)
        if (&other != &one) {
          change.mutable_add_link()->mutable_link()->set_name(other.name);
          apply(one, change);
          links_.push_back({&other, &one});
        }
    }
    change_home(all_.front(), home_change(change_kind::EXPORT, space));
    settle();
  }

  /// Returns what is wrong, or "".
  std::string run() {
    for (int step = 0; step < 300; ++step) {
      disturb(all_[random_.next() % all_.size()]);
      for (int turn = 0; turn < 3; ++turn)
        advance(links_[random_.next() % links_.size()], true);
    }
    settle();
    return verdict();
  }

private:
  model::outcome apply(datacenter& at, pb::Command command, bool to_configs) {
    command.set_time_ms(++now_);
    const auto done = model::apply(command, partition_id{to_configs ? 1U : 0U},
                                   log_index{++at.disk.index},
                                   to_configs ? at.disk.configs : at.disk.meta);
    for (const auto& event : done.events)
      if (const auto* one = std::get_if<model::config_changed>(&event.what))
        at.changes.value().note(
            entry_key(entry_kind::config,
                      key_codec::encode(one->key.space, one->key.group,
                                        one->key.data_id)));
    return done.result;
  }

  model::outcome apply(datacenter& at, const wire::Change& change) {
    pb::Command command;
    model::pack(model::federation_domain::number, change, command);
    return apply(at, command, change.has_mark() || change.has_config());
  }

  void create_identity(datacenter& at) {
    wire::Change change;
    change.set_create_identity(++now_);
    apply(at, change);
  }

  /// The peers' operators confirm the new identity at once. What only the
  /// replaced disk had is lost, but nothing else may be.
  void restore(datacenter& at) {
    at.disk = at.backup.value();
    at.disk.meta.erase(model::federated::identity_table_id, "site");
    create_identity(at);
    lose_journal(at);
    mark(at);
    const auto left = stored_contents();
    std::erase_if(unaccounted_,
                  [&left](const auto& one) { return !left.contains(one); });
  }

  /// In any datacenter, as a config or as a conflict.
  std::set<std::string> stored_contents() const {
    std::set<std::string> out;
    for (const auto& one : all_) {
      for (const auto& [key, content] : one.contents())
        out.insert(content);
      const auto kept = one.conflicts();
      for (const auto& each : kept.conflicts())
        out.insert(each.config().formal().content());
    }
    return out;
  }

  void change_home(datacenter& at, const wire::HomeChange& what) {
    wire::Change change;
    *change.mutable_home() = what;
    apply(at, change);
  }

  void mark(datacenter& at) {
    const auto state = at.state();
    for (const auto& home : state.homes()) {
      wire::Change change;
      *change.mutable_mark()->add_homes() = home;
      apply(at, change);
      auto marked = home_change(change_kind::MARKED, space);
      marked.set_revision(home.revision());
      change_home(at, marked);
    }
  }

  /// As when its leader is killed.
  void lose_journal(datacenter& at) {
    at.changes.emplace(++now_, journal_keys);
    for (auto& one : links_)
      if (one.home == &at || one.follower == &at)
        one.open.reset();
  }

  void write(datacenter& at) {
    pb::ConfigKey key;
    key.set_namespace_id(space);
    key.set_group("g");
    key.set_data_id(std::to_string(random_.between(1, config_count)));
    const auto row =
        key_codec::encode(key.namespace_id(), key.group(), key.data_id());
    const auto before = at.contents()[row];
    const auto content = random_.chance(200'000) ? "" : std::to_string(now_);
    pb::Command command;
    if (content.empty()) {
      *command.mutable_config_remove()->mutable_key() = key;
    } else {
      *command.mutable_config_publish()->mutable_key() = key;
      command.mutable_config_publish()->set_content(content);
      command.mutable_config_publish()->set_md5("md5 of " + content);
    }
    if (apply(at, command, true).code != errc::ok)
      return;
    unaccounted_.erase(before);
    latest_.erase(row);
    if (!content.empty())
      unaccounted_.insert(latest_[row] = content);
  }

  void move_home(datacenter& to) {
    const auto state = to.state();
    const auto& home = state.homes(0).datacenter();
    if (trouble_ != trouble::planned_moves && random_.chance(500'000))
      return change_home(to, home_change(change_kind::PROMOTE, space));
    for (auto& one : all_)
      if (one.name == home)
        change_home(one, home_change(change_kind::HAND_OVER, space, to.name));
  }

  void disturb(datacenter& at) {
    const auto drawn = random_.between(0, 99);
    auto& some = links_[random_.next() % links_.size()];
    if (drawn < 60) {
      write(at);
    } else if (drawn < 80) {
      mark(at);
    } else if (drawn < 86) {
      some.is_cut = !some.is_cut && random_.chance(500'000);
      some.open.reset();
    } else if (drawn < 89) {
      lose_journal(at);
    } else if (drawn < 92) {
      move_home(at);
    } else if (drawn < 94) {
      at.backup = at.disk;
    } else if (drawn < 95 && at.backup && trouble_ == trouble::restores) {
      restore(at);
    }
  }

  void connect(direction& over) {
    auto& at = *over.follower;
    const auto& peer = over.home->name;
    auto& with = over.open.emplace();
    const auto theirs = over.home->state();
    with.home_revision = theirs.site().revision();
    with.source.emplace().set_identity(theirs.identity());
    for (const auto& claim : claims_of(theirs))
      *with.welcome.add_claims() = claim;
    for (const auto& change : adoptions(at.state(), peer, with.welcome))
      change_home(at, change);
    mark(at);
    with.own_revision = at.state().site().revision();
    with.homes = followed(at.state(), peer, with.welcome);
    if (const auto known = at.disk.cursors.find(peer);
        known != at.disk.cursors.end()
        && known->second.scope() == scope_of(with.homes)
        && after_comparison(with.homes, at.name, with.welcome).empty()) {
      ++counts_.resumed;
      with.out.emplace(known->second);
      return;
    }
    ++counts_.compared;
    listing stored;
    listing wanted;
    for (const auto& home : with.homes) {
      const auto own = at.rows();
      for (const auto& row : own.configs())
        stored[entry_key(entry_kind::config, row.key())] =
            digest_of_copy(row, home.epoch(), with.source);
      const auto original = over.home->rows();
      for (const auto& row : original.configs())
        wanted[entry_key(entry_kind::config, row.key())] = row.digest();
    }
    wire::Follow request;
    with.in.compare(stored, request);
    with.out.emplace(over.home->changes.value().head(), wanted, request);
  }

  void send(direction& over, connection& with) {
    auto step = with.out.value().next(over.home->changes.value(), 3);
    if (!step) {
      with.on_the_way.emplace_back().set_must_compare(true);
      return;
    }
    auto& batch = with.on_the_way.emplace_back(step->first);
    for (const auto& key : step->keys)
      if (!with.homes.empty())
        *batch.add_entries() = config_entry(over.home->rows(key).configs(0));
    batch.MergeFrom(step->last);
  }

  /// Returns false if the connection ends.
  bool store(direction& over, connection& with, bool may_fail) {
    auto& at = *over.follower;
    const auto work = with.in.take();
    for (const auto& [key, entry] : work.entries) {
      wire::Change change;
      *change.mutable_config() =
          config_copy_in(entry, with.homes.at(0), with.source).value();
      if ((may_fail && random_.chance(30'000))
          || apply(at, change).code != errc::ok)
        return false;
    }
    if (work.cursor)
      (at.disk.cursors[over.home->name] = *work.cursor)
          .set_scope(scope_of(with.homes));
    if (work.ends_comparison)
      for (const auto& change :
           after_comparison(with.homes, at.name, with.welcome)) {
        counts_.moves += change.kind() == change_kind::PROMOTE ? 1U : 0U;
        change_home(at, change);
      }
    return true;
  }

  void advance(direction& over, bool may_fail) {
    if (!over.open)
      return over.is_cut ? void() : connect(over);
    auto& with = *over.open;
    if (over.home->state().site().revision() != with.home_revision
        || over.follower->state().site().revision() != with.own_revision)
      return over.open.reset();
    send(over, with);
    for (; !with.on_the_way.empty() && (!may_fail || random_.chance(600'000));
         with.on_the_way.pop_front()) {
      if (with.on_the_way.front().must_compare()) {
        over.follower->disk.cursors.erase(over.home->name);
        return over.open.reset();
      }
      with.in.add(with.on_the_way.front());
    }
    if (!store(over, with, may_fail))
      over.open.reset();
  }

  void settle() {
    for (int round = 0; round < 40; ++round)
      for (auto& one : links_) {
        one.is_cut = false;
        mark(*one.home);
        advance(one, false);
      }
  }

  /// A restored home may have forgotten its promotion. Its followers report
  /// that, and the operator names their home.
  void help_orphans() {
    for (auto& link : links_) {
      const auto claims = claims_of(link.home->state());
      const auto stored = link.follower->state().homes(0).datacenter();
      const bool is_orphan = std::ranges::any_of(all_, [&](const auto& one) {
        return one.name == stored && claims_of(one.state()).empty();
      });
      if (claims.empty() || !is_orphan)
        continue;
      auto change = home_change(change_kind::FOLLOW, space, link.home->name);
      change.set_origin(claims.front().origin());
      change.set_epoch(claims.front().epoch());
      change_home(*link.follower, change);
    }
    settle();
  }

  std::string verdict() {
    if (trouble_ == trouble::restores)
      help_orphans();
    std::size_t homes = 0;
    std::size_t conflicts = 0;
    for (const auto& one : all_) {
      homes += claims_of(one.state()).size();
      const auto kept = one.conflicts();
      conflicts += static_cast<std::size_t>(kept.conflicts_size());
      for (const auto& each : kept.conflicts())
        unaccounted_.erase(each.config().formal().content());
    }
    counts_.conflicts += conflicts;
    // A restored cluster may have forgotten that it was the home.
    if (homes == 0 && trouble_ == trouble::restores) {
      change_home(all_.front(), home_change(change_kind::PROMOTE, space));
      settle();
      return verdict();
    }
    if (homes != 1)
      return "the namespace has " + std::to_string(homes) + " homes";
    const auto contents = all_.front().contents();
    for (const auto& one : all_)
      if (one.contents() != contents)
        return "the copy in " + one.name + " differs";
    for (const auto& [key, content] : contents)
      unaccounted_.erase(content);
    if (trouble_ == trouble::planned_moves && contents != latest_)
      return "a planned move has lost a write";
    // A former home that misses a second move cannot tell that the home in
    // between has replaced its writes, and keeps them to be safe.
    if (trouble_ == trouble::planned_moves && all_.size() == 2
        && conflicts != 0)
      return "a planned move has left a conflict";
    if (!unaccounted_.empty())
      return "the write " + *unaccounted_.begin()
             + " is lost without a conflict";
    return {};
  }

  sim::random random_;
  counts& counts_;
  const trouble trouble_;
  std::uint64_t now_ = 1'000;
  std::deque<datacenter> all_;
  std::vector<direction> links_;
  std::map<std::string, std::string> latest_; ///< the last acknowledged writes
  /// Acknowledged contents that no client has replaced.
  std::set<std::string> unaccounted_;
};

} // namespace federation_sim
} // namespace

TEST_CASE("federation: copies equal their home, and no write is lost unseen") {
  const auto first = muster::test::number_from("MUSTER_FEDERATION_SEED", 1);
  const auto count = muster::test::number_from("MUSTER_FEDERATION_SEEDS", 60);
  federation_sim::counts counts;
  for (auto seed = first; seed < first + count; ++seed) {
    const auto fault = federation_sim::world(seed, counts).run();
    REQUIRE_MESSAGE(fault.empty(), fault,
                    "; again: MUSTER_FEDERATION_SEED=", seed,
                    " MUSTER_FEDERATION_SEEDS=1 sim_test -tc='federation*'");
  }
  if (count >= 60)
    for (const auto seen :
         {counts.resumed, counts.compared, counts.conflicts, counts.moves})
      CHECK(seen > 0);
}
