#include "actors/node/recovery/sources.hpp"

#include <algorithm>
#include <filesystem>
#include <set>
#include <sstream>
#include <system_error>
#include <utility>

#include "actors/core/cluster/members.hpp"
#include "actors/core/cluster/record.hpp"
#include "actors/node/own_data.hpp"

namespace muster::recovery {

namespace {

result<pb::MembershipRecord> record_of_source(const std::string& path,
                                              const std::string& cluster_id) {
  const auto owner = storage::data_dir::owner_of(path);
  MUSTER_TRY(owner);
  if (!*owner)
    return fail(errc::invalid_argument,
                "this is not a data directory: it has no file IDENTITY");
  const auto begun = storage::data_dir::note_in(path, recovery_note);
  MUSTER_TRY(begun);
  if (*begun)
    return fail(errc::invalid_argument,
                "a recovery of this directory was interrupted; use a copy from "
                "before that recovery");
  const auto note = storage::data_dir::note_in(path, record_note);
  MUSTER_TRY(note);
  if (!*note)
    return fail(errc::invalid_argument,
                "the directory belongs to a standalone node, or to a node that "
                "never joined a cluster");
  pb::MembershipRecord out;
  if (!out.ParseFromString(**note))
    return fail(errc::data_loss, std::string(record_note) + " is corrupt");
  if (out.id() != cluster_id)
    return fail(errc::invalid_argument, "the directory belongs to cluster "
                                            + out.id() + ", not to cluster "
                                            + cluster_id);
  return out;
}

result<source_directory> open_source(const std::string& path,
                                     storage::engine_options options,
                                     const std::string& cluster_id) {
  const auto record = record_of_source(path, cluster_id);
  MUSTER_TRY(record);
  options.data.directory = path;
  options.data.read_only = true;
  auto stores = storage::engine::open(options);
  if (!stores && stores.error().code == errc::unavailable)
    stores.error().message += ". Stop that node first";
  MUSTER_TRY(stores);
  auto& opened = **stores;
  const auto& owner = opened.owner();
  auto replicas = survey_replicas(opened.logs(), opened.tables(),
                                  owner.partitions, *record, owner.node);
  MUSTER_TRY(replicas);
  const auto* member = cluster::find(*record, owner.node);
  return source_directory{
      path,
      member != nullptr ? cluster::address_text(member->address().host(),
                                                member->address().http_port())
                        : "a removed member",
      std::move(*stores), std::move(*replicas)};
}

/// Returns one line for each source: the ID of its directory, and its member.
std::string source_lines(const std::vector<source_directory>& sources) {
  std::string out;
  for (const auto& each : sources)
    out += each.stores->owner().cluster + " " + each.member + "\n";
  return out;
}

std::multiset<std::string> lines_in_any_order(const std::string& text) {
  std::multiset<std::string> out;
  std::istringstream lines(text);
  for (std::string line; std::getline(lines, line);)
    out.insert(line);
  return out;
}

} // namespace

result<std::vector<source_directory>>
open_sources(const std::vector<std::string>& paths,
             const storage::engine_options& target,
             const std::string& cluster_id) {
  std::vector<source_directory> out;
  std::vector<std::filesystem::path> seen{target.data.directory};
  for (const auto& path : paths) {
    const auto subject = "--recover-from " + path + ": ";
    if (std::ranges::any_of(seen, [&path](const auto& each) {
          std::error_code absent;
          return std::filesystem::equivalent(each, path, absent);
        }))
      return fail(errc::invalid_argument,
                  subject + "the command names this directory twice");
    seen.emplace_back(path);
    auto opened = open_source(path, target, cluster_id);
    if (!opened)
      return fail(opened.error().code, subject + opened.error().message);
    out.push_back(std::move(*opened));
  }
  return out;
}

result<void> remember_sources(const storage::data_dir& target,
                              const std::vector<source_directory>& sources) {
  return target.store_note(sources_note, source_lines(sources));
}

result<void> check_same_sources(const storage::data_dir& target,
                                const std::vector<source_directory>& sources) {
  const auto note = target.load_note(sources_note);
  MUSTER_TRY(note);
  const auto before = lines_in_any_order(note->value_or(""));
  if (before == lines_in_any_order(source_lines(sources)))
    return {};
  std::string members;
  for (const auto& line : before)
    members += (members.empty() ? "" : ", ") + line.substr(line.find(' ') + 1);
  return fail(errc::invalid_argument,
              "the interrupted recovery must finish with the directories that "
              "it began with. "
                  + (members.empty()
                         ? "Run the command without --recover-from"
                         : "Pass --recover-from for those of " + members));
}

} // namespace muster::recovery
