#include "actors/node/recovery/commands.hpp"

#include <algorithm>
#include <cerrno>
#include <cstddef>
#include <cstdint>
#include <filesystem>
#include <memory>
#include <optional>
#include <random>
#include <system_error>
#include <utility>
#include <vector>

#include <sys/stat.h>
#include <unistd.h>

#include "actors/core/cluster/record.hpp"
#include "actors/core/raft/most_complete.hpp"
#include "actors/node/encryption.hpp"
#include "actors/node/own_data.hpp"
#include "actors/node/recovery/partitions.hpp"
#include "actors/node/recovery/sources.hpp"
#include "actors/node/security/password_reset.hpp"
#include "actors/support/accounts/passwords.hpp"
#include "storage/rocksdb/engine.hpp"

namespace muster::recovery {

namespace {

constexpr std::size_t generated_password_length = 16;

/// A stopped member's data directory, opened and locked.
struct survivor {
  std::unique_ptr<storage::engine> stores;
  pb::MembershipRecord record;
  /// `highest` covers the sources too.
  std::vector<replica_survey> replicas;
  std::vector<source_directory> sources;
  /// For each partition, the index of the source with the most complete
  /// replica, or nullopt if that is this directory's.
  std::vector<std::optional<std::size_t>> chosen;
  /// These describe the directory before any attempt to recover it.
  std::string cluster_id, report;
  bool is_interrupted = false;
};

/// Also refuses another user, whose new files the node could not read.
result<void> check_directory(const std::filesystem::path& directory) {
  const auto name = directory.string();
  struct stat identity {};
  if (::stat((directory / "IDENTITY").c_str(), &identity) != 0)
    return fail(errc::invalid_argument,
                "cannot use " + name + " as a data directory: IDENTITY: "
                    + std::generic_category().message(errno)
                    + ". Pass the node's directory with --data, and run the "
                      "command as the node's user");
  if (identity.st_uid != ::geteuid())
    return fail(errc::invalid_argument,
                name + " belongs to user ID " + std::to_string(identity.st_uid)
                    + ". Run the command as that user, for example with sudo "
                      "-u muster");
  return {};
}

const char* describe_state(replica_survey::state found) {
  switch (found) {
  case replica_survey::state::complete:
    return "complete";
  case replica_survey::state::voter:
    return "may be behind";
  case replica_survey::state::outdated:
    return "outdated";
  case replica_survey::state::missing:
    break;
  }
  return "missing";
}

std::string table_row(const std::vector<std::string>& cells) {
  constexpr std::size_t width = 15;
  std::string out;
  for (std::size_t at = 0; at < cells.size(); ++at) {
    out.resize(std::max(at * width, out.empty() ? 0 : out.size() + 1), ' ');
    out += cells[at];
  }
  return out + "\n";
}

std::string describe_losses(const std::vector<replica_survey>& replicas,
                            bool has_sources) {
  using enum replica_survey::state;
  std::string out;
  const auto explain = [&](replica_survey::state found,
                           const std::string& meaning) {
    const auto count =
        std::ranges::count(replicas, found, &replica_survey::found);
    if (count > 0)
      out += std::to_string(count) + " of " + std::to_string(replicas.size())
             + " partitions " + meaning + "\n";
  };
  const std::string owner = has_sources ? "the chosen member" : "this member";
  explain(voter, "may be behind: the other members may have acknowledged "
                 "writes that "
                     + owner + " never received.");
  explain(outdated, "are outdated: " + owner
                        + " was receiving or giving up its replica, which may "
                          "lack many writes.");
  explain(missing, std::string("are missing: ")
                       + (has_sources ? "none of these directories has a"
                                      : "this member has no")
                       + " replica of them, and they are EMPTY in the new "
                         "cluster. If other members survived, pass their data "
                         "directories with --recover-from.");
  if (replicas.front().found == missing)
    out += "Partition 0 is missing: the new cluster has no accounts, "
           "namespaces, or Consul and Apollo data.\n";
  return out;
}

std::string describe_survivor(const survivor& found) {
  const auto self = found.stores->owner().node;
  const bool has_sources = !found.sources.empty();
  std::string out = "Cluster: " + found.record.id() + "\n";
  for (const auto& each : found.record.members())
    out += "Member:  "
           + cluster::address_text(each.address().host(),
                                   each.address().http_port())
           + (each.node() == self.value ? " (this data directory)\n" : "\n");
  for (const auto& each : found.sources)
    out += "Source:  " + each.path + " (" + each.member + ")\n";
  const auto add_row = [&](std::vector<std::string> cells, std::string from) {
    if (has_sources)
      cells.push_back(std::move(from));
    out += table_row(cells);
  };
  out += "\n";
  add_row({"PARTITION", "STATE", "TERM", "INDEX", "UNAPPLIED"}, "FROM");
  auto best = found.replicas;
  for (std::size_t p = 0; p < best.size(); ++p) {
    auto& each = best[p];
    std::string from = "this directory";
    if (const auto source = found.chosen[p]) {
      each = found.sources[*source].replicas[p];
      from = found.sources[*source].path;
    }
    add_row({std::to_string(p), describe_state(each.found),
             std::to_string(each.last.term.value),
             std::to_string(each.last.index.value),
             std::to_string(each.last.index.value - each.applied.value)},
            each.found == replica_survey::state::missing ? "-" : from);
  }
  return out + "\n" + describe_losses(best, has_sources);
}

result<storage::engine_options> options_of_stopped(const settings& s) {
  MUSTER_TRY(check_directory(s.storage.data_dir));
  storage::engine_options options;
  options.data.directory = s.storage.data_dir;
  auto sealing = sealing_of(s);
  MUSTER_TRY(sealing);
  options.sealing = std::move(*sealing);
  return options;
}

/// Also reads the logs that will be replayed, so that a recovery which cannot
/// finish never begins.
result<void> choose_replicas(survivor& found) {
  for (auto& own : found.replicas) {
    const auto p = own.partition.value;
    std::vector<raft::replica_extent> all{{own.last, own.applied}};
    for (const auto& source : found.sources) {
      const auto& other = source.replicas[p];
      all.push_back({other.last, other.applied});
      own.highest = {std::max(own.highest.term, other.highest.term),
                     std::max(own.highest.index, other.highest.index)};
    }
    const auto best = raft::most_complete(all);
    auto& chosen = found.chosen.emplace_back();
    if (best > 0)
      chosen = best - 1;
    if (!chosen) {
      MUSTER_TRY(check_replay(found.stores->logs(), own));
      continue;
    }
    const auto& from = found.sources[*chosen];
    if (const auto fine = check_replay(from.stores->logs(), from.replicas[p]);
        !fine)
      return fail(fine.error().code,
                  "--recover-from " + from.path + ": " + fine.error().message);
  }
  return {};
}

/// Returns early if the directory is not of the cluster `expected_id`.
result<survivor> open_survivor(const settings& s,
                               const std::vector<std::string>& source_paths,
                               std::optional<std::string_view> expected_id) {
  auto options = options_of_stopped(s);
  MUSTER_TRY(options);
  auto stores = storage::engine::open(*options);
  if (!stores && stores.error().code == errc::unavailable)
    stores.error().message += ". Stop the node first";
  MUSTER_TRY(stores);
  survivor out;
  out.stores = std::move(*stores);
  const auto& directory = out.stores->directory();
  const auto& owner = directory.owner();
  const auto record = directory.load_note(record_note);
  MUSTER_TRY(record);
  if (!*record)
    return fail(errc::invalid_argument,
                s.storage.data_dir
                    + " belongs to a standalone node, or to a node that never "
                      "joined a cluster. There is nothing to recover");
  if (!out.record.ParseFromString(**record)
      || cluster::find(out.record, owner.node) == nullptr)
    return fail(errc::data_loss,
                s.storage.data_dir + "/" + record_note
                    + " is corrupt or belongs to another node");
  auto replicas = survey_replicas(out.stores->logs(), out.stores->tables(),
                                  owner.partitions, out.record, owner.node);
  MUSTER_TRY(replicas);
  out.replicas = std::move(*replicas);
  const auto begun = directory.load_note(recovery_note);
  MUSTER_TRY(begun);
  out.is_interrupted = begun->has_value();
  const auto note = begun->value_or(out.record.id() + "\n");
  out.cluster_id = note.substr(0, note.find('\n'));
  if (expected_id && *expected_id != out.cluster_id)
    return out;
  options->data.expected_partitions = owner.partitions;
  auto sources = open_sources(source_paths, *options, out.cluster_id);
  MUSTER_TRY(sources);
  out.sources = std::move(*sources);
  MUSTER_TRY(choose_replicas(out));
  out.report = out.is_interrupted ? note.substr(note.find('\n') + 1)
                                  : describe_survivor(out);
  return out;
}

/// The new ID makes this cluster and the former members reject each other.
pb::MembershipRecord new_cluster_of(const survivor& found) {
  std::random_device device;
  pb::MembershipRecord out;
  out.set_id("muster-"
             + std::to_string(
                 std::uniform_int_distribution<std::uint64_t>(1)(device)));
  out.set_version(first_position(found.replicas).index.value);
  const auto& owner = found.stores->owner();
  auto& own = *out.add_members();
  own.set_node(owner.node.value);
  own.set_incarnation(owner.cluster);
  own.set_founder(true);
  *own.mutable_address() = cluster::find(found.record, owner.node)->address();
  out.add_founders(own.node());
  return out;
}

/// Returns the replicas of this directory as they are afterward.
result<std::vector<replica_survey>> adopt_chosen(const survivor& found) {
  auto out = found.replicas;
  for (std::size_t p = 0; p < out.size(); ++p) {
    const auto chosen = found.chosen[p];
    if (!chosen)
      continue;
    const auto& from = found.sources[*chosen];
    MUSTER_TRY(adopt_replica(
        found.stores->tables(), out[p],
        {from.stores->logs(), from.stores->tables(), from.replicas[p]}));
  }
  return out;
}

/// The recovery note keeps a node from starting halfway. The new ID comes
/// before any change to a replica, so that even a version that does not know
/// that note cannot carry the changes into the former cluster.
result<void> convert_survivor(const survivor& found,
                              const pb::MembershipRecord& record,
                              const std::filesystem::path& path) {
  auto& stores = *found.stores;
  auto done = remember_sources(stores.directory(), found.sources);
  if (done)
    done = stores.directory().store_note(recovery_note, found.cluster_id + "\n"
                                                            + found.report);
  if (done)
    done =
        stores.directory().store_note(record_note, record.SerializeAsString());
  MUSTER_TRY(done);
  const auto replicas = adopt_chosen(found);
  MUSTER_TRY(replicas);
  done = detach_replicas(stores.logs(), stores.tables(), *replicas, record);
  MUSTER_TRY(done);
  // The node's next start syncs the directory before it serves.
  std::error_code problem;
  std::filesystem::remove(path / recovery_note, problem);
  if (problem)
    return fail(errc::internal, "cannot remove "
                                    + (path / recovery_note).string() + ": "
                                    + problem.message());
  // Without the recovery note, a leftover is harmless.
  std::filesystem::remove(path / sources_note, problem);
  return {};
}

} // namespace

result<std::string> report(const settings& s,
                           const std::vector<std::string>& sources) {
  const auto found = open_survivor(s, sources, std::nullopt);
  MUSTER_TRY(found);
  return found->report + "\n"
         + (found->is_interrupted
                ? "A recovery of this directory was interrupted. To finish it,"
                : "No data was changed. If the other members are lost for "
                  "good, copy this directory, and then")
         + "\nrun the same command with this option instead:\n"
           "  --force-new-cluster "
         + found->cluster_id + "\n";
}

result<std::string> force_new_cluster(const settings& s,
                                      const std::string& cluster_id,
                                      const std::vector<std::string>& sources) {
  const auto found = open_survivor(s, sources, cluster_id);
  MUSTER_TRY(found);
  if (cluster_id != found->cluster_id)
    return fail(errc::invalid_argument,
                "--force-new-cluster: " + s.storage.data_dir
                    + " does not belong to cluster \"" + cluster_id
                    + "\", so nothing was changed. If the recovery is already "
                      "done, start the node without this option. Otherwise, "
                      "run --recovery-report to see the cluster ID");
  if (found->is_interrupted)
    MUSTER_TRY(check_same_sources(found->stores->directory(), found->sources));
  const auto record = new_cluster_of(*found);
  if (const auto done = convert_survivor(*found, record, s.storage.data_dir);
      !done)
    return fail(errc::internal,
                "the recovery did not finish: " + done.error().message
                    + ". Fix the cause and run the same command again");
  const auto& at = record.members(0).address();
  return found->report + "\n" + cluster::address_text(at.host(), at.http_port())
         + " is now the only member of the new cluster " + record.id()
         + ".\nStart it without --force-new-cluster. Then start the other "
           "nodes with empty data directories.\nUnless they have cluster.join, "
           "add each with: musterctl member add HOST:PORT\nIts integrations, "
           "such as the SQL mirror and links to other datacenters, are\n"
           "suspended. Once the old cluster is gone for good, run: musterctl "
           "resume\nThe warnings of musterctl status then name the remaining "
           "steps.\n";
}

result<std::string> reset_password(const settings& s, const std::string& user) {
  MUSTER_TRY(check_directory(s.storage.data_dir));
  const auto password = accounts::generate_password(std::clamp<std::size_t>(
      s.auth.password_length_min, generated_password_length,
      accounts::password_bytes_max));
  const auto hash = accounts::hash_password(password);
  MUSTER_TRY(hash);
  if (const auto done =
          request_password_reset(s.storage.data_dir, {user, *hash});
      !done)
    return fail(done.error().code, "--reset-password: " + done.error().message);
  return password + "\n";
}

} // namespace muster::recovery
