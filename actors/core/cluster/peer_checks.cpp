#include "actors/core/cluster/peer_checks.hpp"

#include <algorithm>
#include <utility>

#include "actors/core/cluster/directory_age.hpp"
#include "actors/core/cluster/record.hpp"

namespace muster::cluster {

namespace {

const pb::KnownDirectory* last_directory(const pb::KnownDirectories* known,
                                         node_id node) {
  if (known == nullptr)
    return nullptr;
  const auto found = std::ranges::find(known->members(), node.value,
                                       &pb::KnownDirectory::node);
  return found != known->members().end() ? &*found : nullptr;
}

/// A member keeps what it has always left open. Otherwise the first member that
/// an operator restarts with stricter settings would refuse all others.
std::string newly_missing(const pb::PeerHello& theirs, const pb::PeerHello& own,
                          const peer_knowledge& known) {
  if (theirs.security().allows_downgrade() || known.record == nullptr)
    return {};
  const node_id from{theirs.from()};
  const auto* last = last_directory(known.directories, from);
  if (last != nullptr && last->incarnation() == theirs.incarnation())
    return last->has_security() ? missing_protections(
               own.security(), theirs.security(), last->security())
                                : std::string();
  const auto* entry = find(*known.record, from);
  if (entry != nullptr && entry->incarnation() == theirs.incarnation())
    return {};
  return missing_protections(own.security(), theirs.security());
}

/// Says where the sender runs, unless it claims the member's own address.
std::string other_place(const pb::PeerHello& theirs,
                        const std::string& member_address) {
  const auto& at = theirs.address();
  const auto address = address_text(at.host(), at.http_port());
  return address == member_address ? std::string() : " at " + address;
}

} // namespace

std::optional<peer_refusal> check_process(const pb::PeerHello& theirs,
                                          const pb::PeerHello& own,
                                          const peer_knowledge& known) {
  const auto refuse = [&](refusal_cause cause, std::string message) {
    return peer_refusal{cause, node_id{theirs.from()}, theirs.boot(),
                        std::move(message)};
  };
  const auto* entry = known.record != nullptr
                          ? find(*known.record, node_id{theirs.from()})
                          : nullptr;
  const auto& at = entry != nullptr ? entry->address() : theirs.address();
  const auto address = address_text(at.host(), at.http_port());
  // This comes first, because the advice for an outdated copy would remove the
  // real member.
  if (known.connected_boot != 0 && known.connected_boot != theirs.boot())
    return refuse(
        refusal_cause::second_process,
        "a second process" + other_place(theirs, address)
            + " claims to be member " + address
            + ", which is still running. If its machine or data directory was "
              "cloned, stop the clone and delete its data directory. To add "
              "it as a new node, start it with its own --advertise and --join "
            + address);
  if (known.directories != nullptr)
    if (auto current = check_age(*known.directories, theirs); !current)
      return refuse(refusal_cause::outdated_copy,
                    std::move(current.error().message));
  // A released version would skip the commands that it does not know.
  if (theirs.command_set() < own.active_command_set())
    return refuse(refusal_cause::version_too_old,
                  "member " + address + " is refused because its version "
                      + theirs.version() + " lacks command set "
                      + std::to_string(own.active_command_set())
                      + ", which the cluster uses. Upgrade it to version "
                      + own.version());
  if (const auto missing = newly_missing(theirs, own, known); !missing.empty())
    return refuse(refusal_cause::weaker_security,
                  weaker_security_text(address, missing));
  return std::nullopt;
}

std::string missing_protections(const pb::SecuritySettings& own,
                                const pb::SecuritySettings& theirs,
                                const pb::SecuritySettings& before) {
  const auto is_open = [](const pb::SecuritySettings& in,
                          const std::string& name) {
    return std::ranges::find(in.open(), name) != in.open().end();
  };
  std::string out;
  for (const auto& name : own.enforced())
    if (is_open(theirs, name) && !is_open(before, name))
      out.append(out.empty() ? "" : ", ").append(name);
  return out;
}

std::string weaker_security_text(std::string_view address,
                                 std::string_view missing) {
  return std::string(address)
         + " is refused because its security settings are weaker than the "
           "cluster's: it lacks "
         + std::string(missing)
         + ". Restart it with the settings of the other members, or with "
           "--security.allow-downgrade=true if the change is deliberate";
}

bool note_security(pb::KnownDirectories& known, const pb::PeerHello& theirs) {
  auto& all = *known.mutable_members();
  const auto last =
      std::ranges::find(all, theirs.from(), &pb::KnownDirectory::node);
  if (last == all.end() || !theirs.has_security()
      || (last->has_security()
          && last->security().SerializeAsString()
                 == theirs.security().SerializeAsString()))
    return false;
  *last->mutable_security() = theirs.security();
  return true;
}

std::vector<member_warning>
security_warnings(const member_list& members, const pb::SecuritySettings& own,
                  const pb::KnownDirectories& known) {
  std::vector<member_warning> out;
  for (const auto& each : members.all) {
    const auto* last = last_directory(&known, each.id);
    if (last == nullptr || each.id == members.self)
      continue;
    if (const auto missing = missing_protections(own, last->security());
        !missing.empty())
      out.push_back(
          {"security_settings_differ",
           "member " + address_text(each.host, each.http_port)
               + " has weaker security settings than other members: it lacks "
               + missing + ". Restart the members with the same settings"});
  }
  if (const auto* self = members.find(members.self);
      self != nullptr && own.allows_downgrade())
    out.push_back({"security_downgrade_allowed",
                   "member " + address_text(self->host, self->http_port)
                       + " has security.allow-downgrade=true. Once all members "
                         "have the new settings, restart it without that one"});
  return out;
}

} // namespace muster::cluster
