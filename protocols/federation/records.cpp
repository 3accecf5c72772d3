#include "protocols/federation/records.hpp"

#include <utility>

#include "actors/api/node.hpp"
#include "actors/core/model/federation/domain.hpp"
#include "actors/core/model/table.hpp"
#include "protocols/common/calls/run_all.hpp"

namespace muster::federation {

frontend::store records::at(std::uint64_t partition) const {
  if (round_ != nullptr)
    return {*round_, partition_id{partition}};
  return {*node_, {}, partition_id{partition}};
}

std::uint64_t records::partition_of(std::string_view space,
                                    std::string_view group) const {
  return model::config_partition(space, group, node_->facts().partitions).value;
}

async<wire::Found> records::read(const wire::Read& what,
                                 std::uint64_t partition,
                                 consistency level) const {
  return at(partition).read<model::federation_domain>(what, level);
}

async<model::outcome> records::write(const wire::Change& what,
                                     std::uint64_t partition) const {
  return at(partition).write<model::federation_domain>(what);
}

async<wire::State> records::state(consistency level) const {
  wire::Read what;
  what.set_state(true);
  auto found = co_await read(what, 0, level);
  if (!found)
    co_return std::unexpected(found.error());
  co_return std::move(*found->mutable_state());
}

async<void> records::change_home(const wire::HomeChange& what) const {
  wire::Change change;
  *change.mutable_home() = what;
  const auto done = co_await write(change);
  if (!done)
    co_return std::unexpected(done.error());
  co_return result<void>{};
}

async<void> records::mark(const std::vector<wire::Home>& homes) const {
  if (homes.empty())
    co_return result<void>{};
  wire::Change change;
  change.mutable_mark()->mutable_homes()->Add(homes.begin(), homes.end());
  const common::numbered_step tell = [&](std::size_t i) -> async<void> {
    const auto done = co_await write(change, i + 1);
    if (!done)
      co_return std::unexpected(done.error());
    co_return result<void>{};
  };
  const auto told = co_await common::run_all(node_->facts().partitions, tell);
  for (const auto& one : told)
    if (!one)
      co_return one;
  for (const auto& home : homes) {
    if (home.is_marked())
      continue;
    auto marked = home_change(wire::HomeChange::MARKED, home.space());
    marked.set_revision(home.revision());
    if (auto done = co_await change_home(marked); !done)
      co_return done;
  }
  co_return result<void>{};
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
    if (!found)
      co_return std::unexpected(found.error());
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
    if (!found)
      co_return std::unexpected(found.error());
    out.insert(out.end(), found->conflicts().begin(), found->conflicts().end());
    advance(position, *found);
  }
  out.resize(std::min(out.size(), most));
  co_return out;
}

} // namespace muster::federation
