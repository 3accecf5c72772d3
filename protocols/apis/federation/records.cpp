#include "protocols/apis/federation/records.hpp"

#include <algorithm>
#include <bit>
#include <utility>

#include "actors/api/node.hpp"
#include "actors/core/federation/homes.hpp"
#include "actors/core/model/federation/domain.hpp"
#include "actors/core/model/table.hpp"
#include "actors/support/accounts/random.hpp"
#include "protocols/base/async/run_all.hpp"

namespace muster::federation {

result<void> require_identity(const wire::State& state,
                              std::string_view subject) {
  if (state.identity() != 0)
    return {};
  return fail(errc::failed_precondition,
              std::string(subject) + " needs all members of "
                  + state.site().name()
                  + " to run version 0.4.0 or later; finish the upgrade first");
}

std::uint64_t random_id() {
  return std::max(accounts::random_number<std::uint64_t>(), std::uint64_t{1});
}

frontend::store records::at(std::uint64_t partition) const {
  if (round_ != nullptr)
    return {*round_, partition_id{partition}};
  return {*node_, {}, partition_id{partition}};
}

std::uint64_t records::partition_of(std::string_view space,
                                    std::string_view group) const {
  return model::config_partition(space, group, node_->facts().partitions).value;
}

async<wire::Found> records::read(const wire::Read& query,
                                 std::uint64_t partition,
                                 consistency level) const {
  return at(partition).read<model::federation_domain>(query, level);
}

async<model::outcome> records::write(const wire::Change& update,
                                     std::uint64_t partition) const {
  return at(partition).write<model::federation_domain>(update);
}

async<wire::State> records::state(consistency level) const {
  wire::Read what;
  what.set_state(true);
  auto found = co_await read(what, 0, level);
  MUSTER_CO_TRY(found);
  co_return std::move(*found->mutable_state());
}

async<wire::State> records::identified_state() const {
  auto found = co_await state();
  if (!found || !found->has_site() || found->identity() != 0
      || !frontend::is_upgrade_complete(
          *node_, model::federation_domain::identity_command_set))
    co_return found;
  wire::Change change;
  change.set_create_identity(random_id());
  MUSTER_CO_TRY(co_await write(change));
  co_return co_await state();
}

async<void> records::change_peer(const wire::State& state,
                                 wire::PeerChange::Kind kind,
                                 const std::string& datacenter,
                                 const wire::Peer& peer) const {
  if (state.identity() == 0)
    co_return result<void>{};
  wire::Change change;
  change.mutable_peer()->set_kind(kind);
  change.mutable_peer()->set_datacenter(datacenter);
  *change.mutable_peer()->mutable_peer() = peer;
  MUSTER_CO_TRY(co_await write(change));
  co_return result<void>{};
}

async<void> records::change_home(const wire::HomeChange& update) const {
  wire::Change change;
  *change.mutable_home() = update;
  const auto done = co_await write(change);
  if (!done && !is_obsolete(update, done.error()))
    co_return std::unexpected(done.error());
  co_return result<void>{};
}

async<void> records::mark(const std::vector<wire::Home>& homes) const {
  if (homes.empty())
    co_return result<void>{};
  wire::Change change;
  change.mutable_mark()->mutable_homes()->Add(homes.begin(), homes.end());
  const common::numbered_step tell = [&](std::size_t i) -> async<void> {
    MUSTER_CO_TRY(co_await write(change, i + 1));
    co_return result<void>{};
  };
  const auto told = co_await common::run_all(node_->facts().partitions, tell);
  for (const auto& one : told)
    MUSTER_CO_TRY(one);
  for (const auto& home : homes) {
    if (home.is_marked())
      continue;
    auto marked = home_change(wire::HomeChange::MARKED, home.space());
    marked.set_revision(home.revision());
    MUSTER_CO_TRY(co_await change_home(marked));
  }
  co_return result<void>{};
}

async<void> records::write_config(wire::ConfigCopy copy) const {
  const auto partition =
      partition_of(copy.key().namespace_id(), copy.key().group());
  wire::Change change;
  *change.mutable_config() = std::move(copy);
  auto done = co_await write(change, partition);
  if (!done && done.error().code == errc::out_of_range) {
    change.mutable_config()->set_removes_grays(true);
    done = co_await write(change, partition);
  }
  MUSTER_CO_TRY(done);
  co_return result<void>{};
}

async<void> records::apply_conflict(const wire::State& state,
                                    const wire::Conflict& kept,
                                    const std::string& datacenter) const {
  MUSTER_CO_TRY(require_identity(state, "applying a conflict"));
  wire::ConfigCopy copy;
  copy.set_applies_conflict(true);
  copy.set_home(datacenter);
  *copy.mutable_key() = kept.key();
  *copy.mutable_config() = kept.config();
  co_return co_await write_config(std::move(copy));
}

async<bool> records::has_configs(const std::string& space) const {
  for (scan_position position; !position.is_done;) {
    const auto page = co_await configs(space, position);
    MUSTER_CO_TRY(page);
    for (const auto& row : page->configs())
      if (row.digest() != 0)
        co_return true;
  }
  co_return false;
}

void records::advance(scan_position& position, const wire::Found& page) const {
  position.from = page.next();
  if (position.from.empty())
    position.is_done = ++position.partition > node_->facts().partitions;
}

async<wire::Found> records::configs(const std::string& space,
                                    scan_position& position) const {
  wire::Read what;
  what.mutable_configs()->set_prefix(key_codec::encode(space));
  what.mutable_configs()->set_from(position.from);
  auto found = co_await read(what, position.partition);
  if (found)
    advance(position, *found);
  co_return found;
}

async<listing> records::catalog(const std::string& datacenter,
                                consistency level) const {
  listing out;
  wire::Read what;
  what.mutable_catalog()->set_prefix(key_codec::encode(datacenter));
  do {
    const auto found = co_await read(what, 0, level);
    MUSTER_CO_TRY(found);
    for (const auto& one : found->services())
      out.emplace(one.name(), one.digest());
    what.mutable_catalog()->set_from(found->next());
  } while (!what.catalog().from().empty());
  co_return out;
}

async<std::vector<wire::Conflict>> records::conflicts(const std::string& space,
                                                      std::size_t most) const {
  std::vector<wire::Conflict> out;
  wire::Read what;
  if (!space.empty())
    what.mutable_conflicts()->set_prefix(key_codec::encode(space));
  for (scan_position position; !position.is_done && out.size() < most;) {
    what.mutable_conflicts()->set_from(position.from);
    const auto found =
        co_await read(what, position.partition, consistency::local);
    MUSTER_CO_TRY(found);
    out.insert(out.end(), found->conflicts().begin(), found->conflicts().end());
    advance(position, *found);
  }
  out.resize(std::min(out.size(), most));
  co_return out;
}

} // namespace muster::federation
