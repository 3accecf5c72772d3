#include "tools/musterctl/operator/plan/observation.hpp"

#include <algorithm>
#include <array>
#include <utility>

#include "tools/musterctl/operator/plan/manifests.hpp"

namespace muster::k8s_operator {

namespace {

int bounded_count(std::int64_t count) {
  return static_cast<int>(std::clamp<std::int64_t>(count, 0, size_max));
}

pod_state read_pod(const json::value& pod, const std::string& revision) {
  const bool is_waiting = std::ranges::any_of(
      items_at(pod, {"status", "containerStatuses"}),
      [](const json::value& container) {
        return value_at(container, {"state", "running"}).is_null();
      });
  return {.is_running =
              text_at(pod, {"status", "phase"}) == "Running" && !is_waiting,
          .is_ready = is_pod_ready(pod),
          .is_stopping = is_being_deleted(pod),
          .is_outdated =
              text_at(pod, {"metadata", "annotations", revision_annotation})
              != revision,
          .has_five_replicas =
              !text_at(pod, {"metadata", "annotations", replicas_annotation})
                   .empty()};
}

void read_claim(const json::value& claim, slot& into) {
  into.volume = is_being_deleted(claim) ? volume_state::deleting
                : text_at(claim, {"status", "phase"}) == "Lost"
                    ? volume_state::lost
                    : volume_state::present;
  into.has_data =
      !text_at(claim, {"metadata", "annotations", has_data_annotation}).empty();
}

void read_member(const cluster_resource& cluster, const json::value& row,
                 cluster_state& into) {
  constexpr std::size_t address_bytes_max = 300;
  const auto wish = text_at(row, {"wish"});
  member_state member{
      .address =
          std::string(text_at(row, {"address"}).substr(0, address_bytes_max)),
      .goal = wish == "active"     ? member_goal::active
              : wish == "draining" ? member_goal::draining
                                   : member_goal::leaving,
      .is_up = text_at(row, {"state"}) == "UP" && flag_at(row, {"entered"}),
      .is_down = text_at(row, {"state"}) == "DOWN",
      .is_drained = flag_at(row, {"drained"}),
      .votes = std::clamp<std::int64_t>(number_at(row, {"votes"}), 0,
                                        into.partitions)};
  for (int i = 0; i < size_max; ++i)
    if (member.address == cluster.member_address(i)) {
      into.at(i).member = std::move(member);
      return;
    }
  into.foreign.push_back(std::move(member));
}

std::optional<step> read_step(const json::value& stored) {
  const auto member = number_at(stored, {"member"});
  for (const auto what : {step::kind::add, step::kind::restart,
                          step::kind::replace, step::kind::remove})
    if (text_at(stored, {"action"}) == name_of(what) && member >= 0
        && member < size_max)
      return step{what, static_cast<int>(member)};
  return std::nullopt;
}

} // namespace

const json::value& observation::find(const std::string& path) const {
  static const json::value absent;
  const auto found = objects.find(path);
  return found != objects.end() ? found->second : absent;
}

std::vector<std::string> paths_to_observe(const cluster_resource& cluster) {
  const auto& name = cluster.name;
  std::vector<std::string> out{
      cluster.path("statefulsets", name),
      cluster.path("services", name),
      cluster.path("services", name + "-headless"),
      cluster.path("services", cluster.ready_service()),
      cluster.path("jobs", cluster.binding_job()),
      cluster.path("configmaps", name + "-join"),
      cluster.path("poddisruptionbudgets", name),
      cluster.path("cronjobs", name + "-backup"),
      cluster.path("secrets", cluster.credentials_secret())};
  for (const auto& secret : {cluster.tls_secret(), cluster.backup_key_secret(),
                             cluster.restore_key_secret()})
    if (!secret.empty())
      out.push_back(cluster.path("secrets", secret));
  if (const auto claim = cluster.backup_claim(); !claim.empty())
    out.push_back(cluster.path("persistentvolumeclaims", claim));
  if (const auto claim = cluster.restore_claim(); !claim.empty()) {
    out.push_back(cluster.path("persistentvolumeclaims", claim));
    out.push_back(cluster.path("jobs", name + "-restore"));
  }
  return out;
}

bool shows_quorum(const json::value& members) {
  const auto groups = number_at(members, {"groups"});
  return flag_at(members, {"confirmed"}) && groups > 0
         && groups == number_at(members, {"groupsKnown"});
}

cluster_state state_of(const cluster_resource& cluster,
                       const observation& seen) {
  const auto& set = seen.find(cluster.path("statefulsets", cluster.name));
  cluster_state out{.name = cluster.name,
                    .size = bounded_count(number_at(cluster.spec, {"size"})),
                    .replicas =
                        bounded_count(number_at(set, {"spec", "replicas"})),
                    .is_formed = flag_at(cluster.status, {"formed"}),
                    .has_quorum = shows_quorum(seen.members),
                    .partitions = std::clamp<std::int64_t>(
                        number_at(seen.members, {"groups"}), 0, 1 << 16),
                    .current = read_step(value_at(cluster.status, {"step"})),
                    .has_five_replicas = cluster.has_five_replicas()};
  const auto revision = pod_revision(cluster);
  for (const auto& pod : seen.pods)
    if (const auto ordinal = cluster.pod_ordinal(pod))
      out.at(*ordinal).pod = read_pod(pod, revision);
  for (const auto& claim : seen.claims)
    if (const auto ordinal = cluster.claim_ordinal(claim))
      read_claim(claim, out.at(*ordinal));
  if (out.has_quorum)
    for (const auto& row : items_at(seen.members, {"members"}))
      read_member(cluster, row, out);
  return out;
}

std::string_view name_of(step::kind kind) {
  static constexpr auto names =
      std::to_array<std::string_view>({"Add", "Restart", "Replace", "Remove"});
  return names.at(static_cast<std::size_t>(kind));
}

} // namespace muster::k8s_operator
