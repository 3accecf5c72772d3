// Dispatches the domain's commands, and has the rules of links and exports.
#include "actors/core/model/federation/domain.hpp"

#include <algorithm>
#include <set>
#include <vector>

#include "actors/core/base/ascii.hpp"
#include "actors/core/base/host_port.hpp"
#include "actors/core/model/check.hpp"
#include "actors/core/model/federation/rules.hpp"
#include "actors/core/model/naming/tables.hpp"

namespace muster::model {

namespace federated {

void restart_streams(const apply_step& step) {
  auto site = site_table::get(step.state, only_row).value_or(wire::Site{});
  site.set_revision(step.index.value);
  site_table::put(step.state, only_row, site);
}

std::size_t count_rows(const state_reader& state, table_id table) {
  std::size_t count = 0;
  state.scan(table, {}, [&count](std::string_view, std::string_view) {
    ++count;
    return true;
  });
  return count;
}

namespace {
namespace link_rules {

constexpr std::size_t links_max = 32;
constexpr std::size_t invitations_max = 100;
constexpr std::size_t patterns_max = 1'000;
constexpr std::size_t text_bytes_max = 512;
constexpr int addresses_max = 64;
constexpr std::size_t certificate_bytes_max = 8'192;

result<void> check_name(const std::string& name) {
  constexpr std::size_t label_max = 63;
  if (!name.empty() && name.size() <= label_max && ascii::lower(name) == name
      && ascii::is_made_of(name, "-_"))
    return {};
  return fail(errc::invalid_argument,
              "the name of a datacenter has 1 to 63 lower-case letters, "
              "digits, - and _");
}

result<void> check_link(const wire::Link& link) {
  const auto is_address = [](const std::string& text) {
    return parse_host_port(text).has_value();
  };
  if (link.addresses_size() > addresses_max
      || !std::ranges::all_of(link.addresses(), is_address)
      || link.certificate().size() > certificate_bytes_max)
    return fail(errc::invalid_argument,
                "a link has one certificate, and up to 64 addresses of the "
                "form HOST:PORT");
  return check_name(link.name());
}

result<void> check_peer(const wire::PeerChange& change) {
  wire::Link link;
  link.set_name(change.datacenter());
  *link.mutable_addresses() = change.peer().addresses();
  return check_link(link);
}

result<void> check_exports(const wire::Change::Exports& given) {
  for (const auto& pattern : given.added())
    if (pattern.empty() || pattern.size() > text_bytes_max
        || pattern.starts_with('/') || pattern.ends_with('/'))
      return fail(errc::invalid_argument,
                  "a pattern of services is NAMESPACE or "
                  "NAMESPACE/[GROUP@@]SERVICE, with at most 512 bytes");
  return {};
}

result<void> check_space(const std::string& space) {
  constexpr std::size_t bytes_max = 128;
  if (!space.empty() && space.size() <= bytes_max
      && ascii::is_made_of(space, "-_.:"))
    return {};
  return fail(errc::invalid_argument,
              "a namespace ID has 1 to 128 letters, digits and -_.:");
}

applied create_site(const apply_step& step, const wire::Site& given) {
  auto site = site_table::get(step.state, only_row).value_or(wire::Site{});
  if (site.name() == given.name())
    return step.done(0, true);
  if (count_rows(step.state, link_table_id) != 0)
    return step.refuse(errc::failed_precondition,
                       "this cluster is linked as " + site.name()
                           + "; remove its links before you rename it");
  site.set_name(given.name());
  site.set_certificate(given.certificate());
  site.set_key(given.key());
  site.set_revision(step.index.value);
  site_table::put(step.state, only_row, site);
  return step.done(0, false);
}

applied create_identity(const apply_step& step, std::uint64_t identity) {
  if (step.state.get(identity_table_id, only_row))
    return step.done(0, true);
  step.state.put(identity_table_id, only_row, key_codec::encode(identity));
  restart_streams(step);
  return step.done(0, false);
}

applied invite(const apply_step& step, const wire::Change::Invite& given) {
  std::vector<std::string> expired;
  std::size_t open = 0;
  step.state.scan(invitation_table_id, {},
                  [&](std::string_view hash, std::string_view until) {
                    if (parse_count(until) <= step.time_ms)
                      expired.emplace_back(hash);
                    else
                      ++open;
                    return true;
                  });
  if (open >= invitations_max)
    return step.refuse(errc::out_of_range,
                       "100 tokens are unused; wait until one expires");
  for (const auto& hash : expired)
    step.state.erase(invitation_table_id, hash);
  step.state.put(invitation_table_id, given.hash(),
                 key_codec::encode(given.expires_ms()));
  return step.done(0, false);
}

applied add_link(const apply_step& step, const wire::Change::AddLink& given) {
  const auto& name = given.link().name();
  const auto site = site_table::get(step.state, only_row);
  if (!site || site->name() == name)
    return step.refuse(errc::failed_precondition,
                       "both clusters have the name " + name
                           + "; set `datacenter` to a different one in each");
  const auto was = link_table::get(step.state, name);
  if (was && was->is_removed())
    return step.refuse(errc::failed_precondition,
                       "the former link to " + name
                           + " is still being removed; try again");
  if (was && was->certificate() != given.link().certificate())
    return step.refuse(errc::already_exists,
                       site->name() + " is linked to another cluster named "
                           + name + "; remove that link first");
  if (!was && count_rows(step.state, link_table_id) >= links_max)
    return step.refuse(errc::out_of_range, "a cluster has at most 32 links");
  if (given.has_invitation()) {
    const auto until = step.state.get(invitation_table_id, given.invitation());
    if (!was && (!until || parse_count(*until) <= step.time_ms))
      return step.refuse(errc::permission_denied,
                         "the token has expired or has been used");
    step.state.erase(invitation_table_id, given.invitation());
  }
  auto link = was.value_or(given.link());
  *link.mutable_addresses() = given.link().addresses();
  if (!was) {
    link.clear_is_removed();
    link.clear_progress();
    link.mutable_progress()->set_synced_ms(step.time_ms);
  }
  link_table::put(step.state, name, link);
  return step.done(0, was.has_value());
}

applied remove_link(const apply_step& step, const std::string& name) {
  auto link = link_table::get(step.state, name);
  if (!link)
    return step.refuse(errc::not_found, "there is no link to " + name);
  link->set_is_removed(true);
  link_table::put(step.state, name, *link);
  restart_streams(step);
  return step.done(0, true);
}

applied erase_link(const apply_step& step, const std::string& name) {
  const auto link = link_table::get(step.state, name);
  if (link && link->is_removed())
    link_table::erase(step.state, name);
  return step.done(0, link.has_value());
}

applied update_link(const apply_step& step, const wire::Link& given) {
  auto link = link_table::get(step.state, given.name());
  if (!link)
    return step.refuse(errc::not_found, "there is no link to " + given.name());
  if (!given.addresses().empty())
    *link->mutable_addresses() = given.addresses();
  if (given.has_progress())
    *link->mutable_progress() = given.progress();
  link_table::put(step.state, given.name(), *link);
  return step.done(0, true);
}

applied change_peer(const apply_step& step, const wire::PeerChange& change) {
  const auto& name = change.datacenter();
  const auto& peer = change.peer();
  auto link = link_table::get(step.state, name);
  if (!link || link->is_removed())
    return step.refuse(errc::not_found, "there is no link to " + name);
  if (change.kind() == wire::PeerChange::NOTE_NEWCOMER) {
    *link->mutable_newcomer() = peer;
    link->mutable_newcomer()->set_seen_ms(step.time_ms);
  } else if (change.kind() == wire::PeerChange::CONFIRM) {
    if (link->identity() != peer.identity())
      link->set_was_replaced(true);
    link->set_identity(peer.identity());
    if (!peer.addresses().empty())
      *link->mutable_addresses() = peer.addresses();
    link->clear_newcomer();
    restart_streams(step);
  } else if (link->identity() == 0) {
    link->set_identity(peer.identity());
  }
  link_table::put(step.state, name, *link);
  return step.done(0, true);
}

applied change_exports(const apply_step& step,
                       const wire::Change::Exports& given) {
  auto site = site_table::get(step.state, only_row).value_or(wire::Site{});
  std::set<std::string> all(site.services().begin(), site.services().end());
  for (const auto& pattern : given.removed())
    if (all.erase(pattern) == 0)
      return step.refuse(errc::not_found,
                         "no export has the pattern " + pattern);
  all.insert(given.added().begin(), given.added().end());
  if (all.size() > patterns_max)
    return step.refuse(errc::out_of_range,
                       "a cluster exports at most 1000 patterns of services");
  site.mutable_services()->Assign(all.begin(), all.end());
  if (given.has_forwards_requests())
    site.set_forwards_requests(given.forwards_requests());
  site.set_revision(step.index.value);
  site_table::put(step.state, only_row, site);
  return step.done(0, true);
}

void read_state(const state_reader& state, wire::State& out) {
  if (auto site = site_table::get(state, only_row))
    *out.mutable_site() = std::move(*site);
  if (const auto identity = state.get(identity_table_id, only_row))
    out.set_identity(parse_count(*identity));
  state.scan(link_table_id, {}, [&](std::string_view, std::string_view value) {
    *out.add_links() = link_table::parse(value);
    return true;
  });
  state.scan(home_table_id, {}, [&](std::string_view, std::string_view value) {
    *out.add_homes() = home_table::parse(value);
    return true;
  });
  for (auto& home : *out.mutable_homes())
    if (const auto space =
            namespace_table::get(state, key_codec::encode(home.space()))) {
      home.set_title(space->name());
      home.set_description(space->description());
    }
}

} // namespace link_rules
} // namespace
} // namespace federated

std::uint32_t
federation_domain::command_set_of(const pb::federation::Change& command) {
  const auto& home = command.home();
  const bool needs_identity =
      command.has_create_identity() || command.has_peer()
      || command.config().has_source() || command.config().applies_conflict()
      || home.accepts_removals()
      || home.kind() == pb::federation::HomeChange::RELEASE;
  return needs_identity ? identity_command_set : command_set;
}

result<void> federation_domain::check(const pb::federation::Change& command) {
  using namespace federated::link_rules;
  using change = pb::federation::Change;
  switch (command.what_case()) {
  case change::kCreateSite:
    return check_name(command.create_site().name());
  case change::kAddLink:
    return check_link(command.add_link().link());
  case change::kUpdateLink:
    return check_link(command.update_link());
  case change::kRemoveLink:
    return check_name(command.remove_link());
  case change::kPeer:
    return check_peer(command.peer());
  case change::kExports:
    return check_exports(command.exports());
  case change::kHome:
    return check_space(command.home().space());
  case change::kConfig: {
    const auto& key = command.config().key();
    if (key.group().empty() || key.data_id().empty())
      return missing("key");
    return check_space(key.namespace_id());
  }
  case change::WHAT_NOT_SET:
    return missing("change");
  default:
    return {};
  }
}

applied federation_domain::apply(const apply_step& step,
                                 const pb::federation::Change& command) {
  using namespace federated;
  using namespace federated::link_rules;
  switch (command.what_case()) {
  case wire::Change::kCreateSite:
    return create_site(step, command.create_site());
  case wire::Change::kCreateIdentity:
    return create_identity(step, command.create_identity());
  case wire::Change::kPeer:
    return change_peer(step, command.peer());
  case wire::Change::kInvite:
    return invite(step, command.invite());
  case wire::Change::kAddLink:
    return add_link(step, command.add_link());
  case wire::Change::kRemoveLink:
    return remove_link(step, command.remove_link());
  case wire::Change::kEraseLink:
    return erase_link(step, command.erase_link());
  case wire::Change::kUpdateLink:
    return update_link(step, command.update_link());
  case wire::Change::kExports:
    return change_exports(step, command.exports());
  case wire::Change::kHome:
    return change_home(step, command.home());
  case wire::Change::kCatalog:
    return copy_catalog(step, command.catalog());
  case wire::Change::kMarkStale:
    return mark_stale(step, command.mark_stale());
  case wire::Change::kMark:
    return mark_homes(step, command.mark());
  case wire::Change::kConfig:
    return command.config().applies_conflict()
               ? apply_conflict(step, command.config())
               : copy_config(step, command.config());
  case wire::Change::kDiscard:
    return discard_conflict(step, command.discard());
  case wire::Change::WHAT_NOT_SET:
    break;
  }
  return step.refuse(errc::unimplemented, "unknown change of the federation");
}

void federation_domain::query(const state_reader& state,
                              const pb::federation::Read& request,
                              pb::federation::Found& output) {
  if (request.has_state())
    federated::link_rules::read_state(state, *output.mutable_state());
  else if (request.has_catalog())
    federated::read_catalog(state, request.catalog(), output);
  else if (request.has_configs())
    federated::read_configs(state, request.configs(), output);
  else if (request.has_conflicts())
    federated::read_conflicts(state, request.conflicts(), output);
  else if (const auto until =
               state.get(federated::invitation_table_id, request.invitation()))
    output.set_invitation_expires_ms(parse_count(*until));
}

} // namespace muster::model
