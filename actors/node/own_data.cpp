#include "actors/node/own_data.hpp"

#include <cstdint>
#include <memory>
#include <random>
#include <string>
#include <utility>

#include "actors/core/cluster/directory_age.hpp"
#include "actors/core/cluster/members.hpp"
#include "actors/node/address_server.hpp"
#include "actors/node/join/join_setup.hpp"
#include "actors/node/settings/joining.hpp"
#include "actors/node/settings/member_list.hpp"
#include "muster/peer.pb.h"

namespace muster {

namespace {

constexpr const char* age_note = "AGE";
constexpr const char* known_note = "KNOWN";

/// Parses a note, if there is one, as a protobuf message.
template <class Message>
result<std::optional<Message>>
parsed(const result<std::optional<std::string>>& text, const char* name) {
  MUSTER_TRY(text);
  std::optional<Message> out;
  if (*text && !out.emplace().ParseFromString(**text))
    return fail(errc::data_loss,
                std::string(name) + " in the data directory is corrupt");
  return out;
}

result<cluster::directory_knowledge>
knowledge_in(const std::filesystem::path& directory) {
  const auto owner = storage::data_dir::owner_of(directory);
  MUSTER_TRY(owner);
  cluster::directory_knowledge out;
  if (!*owner)
    return out;
  out.node = (*owner)->node;
  const auto begun = storage::data_dir::note_in(directory, recovery_note);
  MUSTER_TRY(begun);
  if (*begun)
    return fail(errc::failed_precondition,
                "the recovery of " + directory.string()
                    + " is unfinished. To finish it, run musterd with "
                      "--force-new-cluster "
                    + (*begun)->substr(0, (*begun)->find('\n')));
  for (const auto* name : {record_note, founders_note}) {
    auto members = parsed<pb::MembershipRecord>(
        storage::data_dir::note_in(directory, name), name);
    MUSTER_TRY(members);
    if (*members) {
      out.members = std::move(*members);
      break;
    }
  }
  return out;
}

/// A member needs no list, and must not depend on a server that may be down.
bool needs_server(const settings& s,
                  const cluster::directory_knowledge& known) {
  return asks_address_server(s) && !known.members;
}

cluster::start_preferences::mode mode_of(const settings& s) {
  using mode = cluster::start_preferences::mode;
  if (s.server.standalone.value_or(false) || s.cluster.lookup == "standalone")
    return mode::alone;
  return s.server.standalone ? mode::cluster : mode::unsaid;
}

cluster::own_place place_of(const settings& s) {
  const auto& host = s.server.ip.empty() ? s.server.address : s.server.ip;
  return {.name = cluster::address_text(host, s.server.port),
          .hosts = own_hosts(s),
          .find = [&s](const auto& list) { return own_member(list, s); }};
}

/// A new node knows only itself until it has found its cluster.
result<cluster::start_plan>
plan_joining(const settings& s, const cluster::directory_knowledge& known,
             cluster::start_preferences wish) {
  auto here = place_of(s);
  if (!known.members) {
    const auto own = advertised_address(s);
    MUSTER_TRY(own);
    wish.list = {*own};
    here.find = [self = *own](const auto&) { return result<host_port>{self}; };
  }
  auto plan = cluster::plan_start(known, wish, here);
  if (!plan || !plan->self)
    return plan;
  plan->remark.clear();
  const auto& [id, at] = *plan->self;
  if (known.members || id == cluster::id_of(at.host, at.port))
    return plan;
  if (expected_founders(s) != 1)
    return fail(errc::failed_precondition,
                "the data directory " + s.storage.data_dir
                    + " belongs to a standalone node, or was restored. To keep "
                      "its data, start only this node with --bootstrap-expect "
                      "1, because each such node founds a separate cluster. "
                      "Nodes that join a cluster need an empty directory");
  plan->remark = "this standalone node is now a cluster of one; start other "
                 "nodes with --join "
                 + cluster::address_text(at.host, at.port);
  return plan;
}

/// Durably records that this process owns, or still owns, the directory.
result<pb::DirectoryAge> advance_age(const storage::data_dir& directory,
                                     std::uint64_t process) {
  auto last = parsed<pb::DirectoryAge>(directory.load_note(age_note), age_note);
  MUSTER_TRY(last);
  auto age = std::move(*last).value_or(pb::DirectoryAge{});
  cluster::advance_age(age, process);
  MUSTER_TRY(directory.store_note(age_note, age.SerializeAsString()));
  return age;
}

} // namespace

result<bool> needs_address_server(const settings& s) {
  const auto known = knowledge_in(s.storage.data_dir);
  MUSTER_TRY(known);
  return needs_server(s, *known);
}

result<cluster::start_plan> plan_own_start(const settings& s) {
  const auto known = knowledge_in(s.storage.data_dir);
  MUSTER_TRY(known);
  cluster::start_preferences wish{.how = mode_of(s)};
  const auto moved = parse_moves(s.cluster.moved);
  MUSTER_TRY(moved);
  for (const auto& each : *moved)
    wish.moved.push_back({each.from, each.to});
  auto list = needs_server(s, *known) ? address_server_members(s)
                                      : configured_members(s);
  MUSTER_TRY(list);
  if (*list)
    wish.list = std::move(**list);
  MUSTER_TRY(check_join_token(s, !known->members));
  auto plan = joins_by_itself(s)
                  ? plan_joining(s, *known, wish)
                  : cluster::plan_start(*known, wish, place_of(s));
  if (plan && !plan->self && !known->node
      && s.cluster.initial_state == "existing")
    return fail(errc::failed_precondition,
                "cluster.initial-state is existing, but the data directory "
                    + s.storage.data_dir
                    + " is empty and the node would start standalone. Check "
                      "--data, or set --join to join a cluster");
  // The settings were validated before it was known that this is a member.
  if (plan && plan->self && exposes_cluster_port(s))
    return fail(errc::failed_precondition,
                "the data directory belongs to a cluster member, and other "
                "hosts could reach port "
                    + std::to_string(s.cluster_port())
                    + " without TLS: set cluster.tls.*, or "
                      "cluster.plaintext=true on a trusted network");
  return plan;
}

storage::data_dir_options data_of(const settings& s,
                                  const cluster::start_plan& plan) {
  std::random_device device;
  std::uniform_int_distribution<std::uint64_t> any(1);
  storage::data_dir_options out;
  out.directory = s.storage.data_dir;
  out.expected_partitions = s.storage.partitions;
  // Random IDs keep a node from mistaking another's directory for its own.
  out.fresh = {plan.self ? plan.self->id : node_id{any(device)},
               "muster-" + std::to_string(any(device)), s.storage.partitions};
  // Otherwise one member's votes could be cast in another's name.
  if (plan.self)
    out.expected_node = plan.self->id;
  return out;
}

result<void> remember_in(const storage::data_dir& directory,
                         runtime::cluster_options& options) {
  const auto keep = [&directory](const char* name) {
    return [&directory, name](const auto& message) {
      return directory.store_note(name, message.SerializeAsString());
    };
  };
  options.incarnation = directory.owner().cluster;
  options.remember = keep(record_note);
  options.remember_founders = keep(founders_note);
  options.remember_directories = keep(known_note);
  std::random_device device;
  const auto process = std::uniform_int_distribution<std::uint64_t>(1)(device);
  options.advance_age = [&directory, process] {
    return advance_age(directory, process);
  };
  auto record = parsed<pb::MembershipRecord>(directory.load_note(record_note),
                                             record_note);
  MUSTER_TRY(record);
  options.remembered = std::move(*record);
  // The stored record is authoritative for the other members' addresses.
  if (options.remembered)
    options.peers.clear();
  auto others =
      parsed<pb::KnownDirectories>(directory.load_note(known_note), known_note);
  MUSTER_TRY(others);
  if (*others)
    options.directories =
        std::make_shared<const pb::KnownDirectories>(std::move(**others));
  auto age = options.advance_age();
  MUSTER_TRY(age);
  options.directory_age =
      std::make_shared<const pb::DirectoryAge>(std::move(*age));
  return {};
}

} // namespace muster
