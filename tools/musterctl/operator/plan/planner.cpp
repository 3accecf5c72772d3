#include "tools/musterctl/operator/plan/planner.hpp"

#include <algorithm>
#include <utility>

#include <boost/json/serialize.hpp>

#include "tools/musterctl/operator/plan/manifests.hpp"

namespace muster::k8s_operator {

namespace {

constexpr std::string_view volumes_finalizer = "muster.io/delete-volumes";
constexpr const char* claims_plural = "persistentvolumeclaims";

std::string object_name(const json::value& object) {
  return std::string(text_at(object, {"metadata", "name"}));
}

std::string_view revision_of(const json::value& object) {
  return text_at(object, {"metadata", "annotations", revision_annotation});
}

bool has_condition(const json::value& status, std::string_view type) {
  return std::ranges::any_of(items_at(status, {"conditions"}),
                             [type](const json::value& one) {
                               return text_at(one, {"type"}) == type
                                      && text_at(one, {"status"}) == "True";
                             });
}

std::string_view requested_size(const json::value& claim) {
  return text_at(claim, {"spec", "resources", "requests", "storage"});
}

class planner {
public:
  planner(const cluster_resource& cluster, const observation& seen)
      : cluster_(cluster), seen_(seen), state_(state_of(cluster, seen)),
        set_(find("statefulsets", cluster.name)) {}

  plan run() && {
    if (plan_deletion())
      return std::move(out_);
    outcome_.next = {action::wait, 0, state_.current};
    outcome_.is_restored = has_condition(cluster_.status, "Restored");
    if (check_ownership() && check_claims_are_settled()) {
      state_.is_formed = state_.is_formed || has_been_formed();
      if (check_spec() && plan_restore())
        plan_members();
    }
    auto report = report_status(cluster_, seen_, state_, outcome_);
    if (report.status != cluster_.status) {
      auto object = cluster_.object.as_object();
      object["status"] = std::move(report.status);
      out_.status = k8s::api_request{
          .method = "PUT",
          .path = cluster_.path("musterclusters", cluster_.name) + "/status",
          .body = json::serialize(object)};
    }
    out_.events = std::move(report.events);
    out_.is_busy =
        outcome_.next.what != action::done && outcome_.blocker.reason.empty();
    return std::move(out_);
  }

private:
  const json::value& find(const char* plural, const std::string& name) const {
    return seen_.find(cluster_.path(plural, name));
  }

  /// These two return false, which ends the planning.
  bool block(const char* reason, std::string message) {
    outcome_.blocker = {reason, std::move(message), true};
    return false;
  }
  bool wait(std::string message) {
    outcome_.next.message = std::move(message);
    return false;
  }

  void create(const char* plural, const json::value& object) {
    out_.writes.push_back(
        {{.method = "POST",
          .path = cluster_.path(plural, {}),
          .body = json::serialize(object)},
         {"Created", "created " + std::string(text_at(object, {"kind"})) + ' '
                         + object_name(object)}});
  }

  /// Without `force`, the request cannot take over an object that someone else
  /// has created since the observation.
  void apply(const char* plural, json::value object, event success = {}) {
    const auto path = cluster_.path(plural, object_name(object));
    const auto& existing = seen_.find(path);
    if (k8s::satisfies(existing, object))
      return;
    if (!existing.is_null())
      object.at("metadata").as_object()["resourceVersion"] =
          text_at(existing, {"metadata", "resourceVersion"});
    out_.writes.push_back(
        {{.method = "PATCH",
          .path = path,
          .query = std::string("fieldManager=") + operator_name
                   + (existing.is_null() ? "" : "&force=true"),
          .body = json::serialize(object),
          .content_type = "application/apply-patch+yaml"},
         std::move(success)});
  }

  /// This and `patch_metadata` fail if the object has changed since it was
  /// observed.
  void erase(const char* plural, const json::value& object, event success,
             const char* propagation = "Background") {
    const json::object preconditions{
        {"uid", text_at(object, {"metadata", "uid"})},
        {"resourceVersion", text_at(object, {"metadata", "resourceVersion"})}};
    const json::object options{{"propagationPolicy", propagation},
                               {"preconditions", preconditions}};
    out_.writes.push_back({{.method = "DELETE",
                            .path = cluster_.path(plural, object_name(object)),
                            .body = json::serialize(options)},
                           std::move(success)});
  }

  void patch_metadata(const char* plural, const json::value& object,
                      json::object metadata) {
    metadata["resourceVersion"] =
        text_at(object, {"metadata", "resourceVersion"});
    const json::object patch{{"metadata", std::move(metadata)}};
    out_.writes.push_back({{.method = "PATCH",
                            .path = cluster_.path(plural, object_name(object)),
                            .body = json::serialize(patch)}});
  }

  /// Kubernetes deletes the owned objects. The claims have no owner, so only
  /// the spec at the time of the deletion decides about them. Returns true if
  /// nothing else is to be done.
  bool plan_deletion() {
    const bool is_deleted = is_being_deleted(cluster_.object);
    const bool deletes_volumes =
        text_at(cluster_.spec, {"storage", "whenDeleted"}) == "Delete";
    json::array finalizers;
    bool has_finalizer = false;
    for (const auto& one :
         items_at(cluster_.object, {"metadata", "finalizers"}))
      if (text_at(one) == volumes_finalizer)
        has_finalizer = true;
      else
        finalizers.push_back(one);
    if (is_deleted && deletes_volumes && has_finalizer)
      for (const auto& claim : seen_.claims)
        if (cluster_.claim_ordinal(claim) && !is_being_deleted(claim))
          erase(claims_plural, claim,
                {"DeletingVolume", "deleting the claim " + object_name(claim)});
    const bool needs_finalizer = deletes_volumes && !is_deleted;
    if (out_.writes.empty() && has_finalizer != needs_finalizer) {
      if (needs_finalizer)
        finalizers.emplace_back(volumes_finalizer);
      patch_metadata("musterclusters", cluster_.object,
                     {{"finalizers", std::move(finalizers)}});
    }
    out_.is_busy = !out_.writes.empty();
    return is_deleted || out_.is_busy;
  }

  /// The author of a resource chooses its name, and must not gain control of
  /// other objects that way.
  bool check_ownership() {
    for (const auto& [path, object] : seen_.objects) {
      const std::string kind(text_at(object, {"kind"}));
      if (kind == "Secret" || kind == "PersistentVolumeClaim")
        continue;
      const auto subject = kind + ' ' + object_name(object);
      if (text_at(object, {"metadata", "labels", cluster_label})
          != cluster_.name)
        return block("NameConflict",
                     subject
                         + " exists and does not belong to this cluster; give "
                           "the MusterCluster another name");
      for (const auto& owner :
           items_at(object, {"metadata", "ownerReferences"}))
        if (text_at(owner, {"kind"}) == "MusterCluster"
            && text_at(owner, {"uid"})
                   != text_at(cluster_.object, {"metadata", "uid"}))
          return wait("waiting for the deletion of the former " + subject);
    }
    return true;
  }

  /// A new resource must not mistake what a former one is leaving behind for
  /// its own data.
  bool check_claims_are_settled() {
    if (state_.is_formed || !set_.is_null())
      return true;
    for (const auto& claim : seen_.claims)
      if (is_being_deleted(claim))
        return wait("waiting for the deletion of the claim "
                    + object_name(claim));
    return true;
  }

  bool has_been_formed() const {
    return std::ranges::any_of(state_.slots, &slot::has_data)
           || (!set_.is_null() && state_.ready_pods() != 0);
  }

  /// Otherwise, a spec could mount any Secret or claim of the namespace.
  bool check_grant(const char* plural, const std::string& name,
                   std::initializer_list<const char*> keys = {}) {
    const auto& object = find(plural, name);
    const auto subject = (keys.size() != 0 ? "Secret " : "claim ") + name;
    if (object.is_null())
      return block("ReferenceMissing", "the " + subject + " does not exist");
    if (!cluster_.is_granted(object))
      return block("ReferenceNotAllowed",
                   "the " + subject + " needs the annotation "
                       + grant_annotation + '=' + cluster_.name);
    for (const auto* key : keys)
      if (secret_value(object, key).empty())
        return block("ReferenceMissing",
                     "the " + subject + " has no key " + key);
    return true;
  }

  bool check_archive_key(const std::string& secret) {
    return secret.empty() || check_grant("secrets", secret, {archive_key_name});
  }

  bool check_spec() {
    if (auto refusal = cluster_.refusal(); !refusal.empty())
      return block("InvalidSpec", std::move(refusal));
    if (bytes_of(wanted_size()) < bytes_of(template_size()))
      return block("InvalidSpec",
                   "volumes cannot shrink; set spec.storage.size to at least "
                       + std::string(template_size()));
    if (const auto tls = cluster_.tls_secret();
        !tls.empty()
        && !check_grant("secrets", tls, {"tls.crt", "tls.key", "ca.crt"}))
      return false;
    if (!text_at(cluster_.spec, {"backup", "claimName"}).empty()
        || (!cluster_.backup_claim().empty()
            && !find(claims_plural, cluster_.backup_claim()).is_null()))
      if (!check_grant(claims_plural, cluster_.backup_claim()))
        return false;
    if (!check_archive_key(cluster_.backup_key_secret()))
      return false;
    // Existing and restored data need the credentials that they were made with.
    const auto secret = cluster_.credentials_secret();
    if (find("secrets", secret).is_null() && !state_.is_formed && set_.is_null()
        && cluster_.restore_claim().empty()
        && text_at(cluster_.spec, {"credentialsSecret"}).empty()) {
      create("secrets", generated_secret(cluster_, seen_.entropy));
      return wait("creating the Secret " + secret);
    }
    return check_grant("secrets", secret,
                       {"admin-password", "join-token", "consul-token"});
  }

  /// Returns true if the members can start.
  bool plan_restore() {
    if (cluster_.restore_claim().empty())
      return true;
    const auto name = cluster_.name + "-restore";
    const auto& job = find("jobs", name);
    if (outcome_.is_restored || state_.is_formed) {
      // Its pod would keep the first claim from ever being deleted.
      if (!job.is_null() && !is_being_deleted(job))
        erase("jobs", job, {});
      return true;
    }
    if (has_condition(value_at(job, {"status"}), "Failed"))
      return block("RestoreFailed", "the Job " + name
                                        + " has failed; read its log, and "
                                          "delete it to try again");
    outcome_.is_restored = has_condition(value_at(job, {"status"}), "Complete");
    if (job.is_null()) {
      // Checked only here, so that the key can be deleted after the restore.
      if (!check_grant(claims_plural, cluster_.restore_claim())
          || !check_archive_key(cluster_.restore_key_secret()))
        return false;
      if (state_.at(0).volume == volume_state::absent)
        create(claims_plural, first_data_claim(cluster_));
      create("jobs", restore_job(cluster_));
    }
    return wait("waiting for the Job " + name + " to restore the archive");
  }

  /// Existing data needs all its former members, and restored data starts
  /// alone.
  int first_replicas() const {
    if (!state_.is_formed)
      return outcome_.is_restored ? 1 : state_.size;
    for (int i = size_max; i-- > 0;)
      if (state_.at(i).volume != volume_state::absent)
        return i + 1;
    return state_.size;
  }

  std::string_view wanted_size() const {
    return text_at(cluster_.spec, {"storage", "size"});
  }

  /// The size of new claims, which cannot change while the StatefulSet exists.
  std::string_view template_size() const {
    const auto& claims = items_at(set_, {"spec", "volumeClaimTemplates"});
    return claims.empty() ? wanted_size() : requested_size(claims.front());
  }

  /// The claims grow at once, because a full disk may be why the cluster is
  /// unhealthy. Until they all have, the spec can return to the former size.
  void plan_expansion() {
    const auto wanted = bytes_of(wanted_size());
    if (wanted <= bytes_of(template_size()))
      return;
    bool is_complete = true;
    for (const auto& claim : seen_.claims) {
      if (!cluster_.claim_ordinal(claim) || is_being_deleted(claim)
          || text_at(claim, {"status", "phase"}) != "Bound"
          || bytes_of(requested_size(claim)) >= wanted)
        continue;
      is_complete = false;
      const json::object requests{{"storage", wanted_size()}};
      const json::object resources{{"requests", requests}};
      const json::object patch{
          {"spec", json::object{{"resources", resources}}}};
      out_.writes.push_back(
          {{.method = "PATCH",
            .path = cluster_.path(claims_plural, object_name(claim)),
            .body = json::serialize(patch)},
           {"ExpandingVolume", "expanding the claim " + object_name(claim)
                                   + " to " + std::string(wanted_size())}});
    }
    if (outcome_.next.what != action::done)
      return;
    outcome_.next = {action::wait, 0, {}, "expanding the volumes"};
    // The pods keep running, and the next StatefulSet adopts them.
    if (is_complete)
      erase("statefulsets", set_, {}, "Orphan");
  }

  void plan_members() {
    if (is_being_deleted(set_)) {
      wait("waiting for the deletion of the former StatefulSet");
      return;
    }
    auto replicas = state_.replicas != 0 ? state_.replicas : first_replicas();
    const auto join = join_config(cluster_, state_.is_formed ? 0 : replicas);
    apply("configmaps", join);
    apply("services", headless_service(cluster_));
    apply("services", ready_service(cluster_));
    // A pod that is deleted must come back with the current spec.
    const bool is_current =
        state_.replicas != 0
        && revision_of(join)
               == revision_of(find("configmaps", object_name(join)))
        && revision_of(set_)
               == revision_of(stateful_set(cluster_, replicas, template_size()))
        && number_at(set_, {"status", "observedGeneration"})
               == number_at(set_, {"metadata", "generation"});
    event scaled;
    if (is_current)
      outcome_.next = decide(state_);
    else
      wait("updating the StatefulSet");
    if (outcome_.next.what == action::scale) {
      scaled = {outcome_.next.number > replicas ? "ScalingUp" : "ScalingDown",
                outcome_.next.message};
      replicas = outcome_.next.number;
    }
    apply("statefulsets", stateful_set(cluster_, replicas, template_size()),
          std::move(scaled));
    plan_action(outcome_.next);
    // These come last, so that their failure does not hold up the members.
    apply("poddisruptionbudgets", disruption_budget(cluster_));
    apply("services", client_service(cluster_));
    plan_backups();
    plan_expansion();
    if (outcome_.next.what == action::done && has_new_revision())
      outcome_.next = {action::wait, 0, {}, "updating the cluster's objects"};
  }

  /// The server rewrites some values, such as quantities, so a write alone does
  /// not show that an object is outdated.
  bool has_new_revision() const {
    const auto differs = [this](const char* plural, const json::value& wanted) {
      return revision_of(wanted)
             != revision_of(find(plural, object_name(wanted)));
    };
    if (differs("services", client_service(cluster_)))
      return true;
    return cluster_.backup_claim().empty()
               ? !find("cronjobs", cluster_.name + "-backup").is_null()
               : differs("cronjobs", backup_schedule(cluster_));
  }

  void plan_backups() {
    const auto claim = cluster_.backup_claim();
    const auto& schedule = find("cronjobs", cluster_.name + "-backup");
    if (claim.empty() && !schedule.is_null())
      erase("cronjobs", schedule, {});
    const bool is_unbound =
        !claim.empty()
        && text_at(cluster_.spec, {"backup", "claimName"}).empty()
        && text_at(find(claims_plural, claim), {"status", "phase"})
               == "Pending";
    const auto& binder = find("jobs", cluster_.binding_job());
    if (is_unbound && binder.is_null())
      create("jobs", binding_job(cluster_));
    if (!is_unbound && !binder.is_null() && !is_being_deleted(binder))
      erase("jobs", binder, {});
    if (claim.empty() || !state_.is_formed)
      return;
    if (find(claims_plural, claim).is_null())
      create(claims_plural, generated_backup_claim(cluster_));
    apply("cronjobs", backup_schedule(cluster_));
  }

  void change_member(const char* method, const char* route, const char* reason,
                     const decision& next) {
    out_.writes.push_back(
        {{.method = method,
          .path = std::string("/muster/v1/cluster/members") + route},
         {reason, next.message},
         cluster_.member_address(next.number)});
  }

  /// Precondition: the list has an object with that name.
  static const json::value& named(const json::array& list,
                                  const std::string& name) {
    return *std::ranges::find(list, name, &object_name);
  }

  void plan_action(const decision& next) {
    const auto claim = [&]() -> const json::value& {
      return named(seen_.claims, cluster_.data_claim(next.number));
    };
    const auto mark = [&](const json::value& value) {
      patch_metadata(
          claims_plural, claim(),
          {{"annotations", json::object{{has_data_annotation, value}}}});
    };
    switch (next.what) {
    case action::mark_volume:
      return mark("true");
    case action::unmark_volume:
      return mark(nullptr);
    case action::drain:
      return change_member("POST", "/drain", "DrainingMember", next);
    case action::activate:
      return change_member("POST", "", "ActivatingMember", next);
    case action::remove:
      return change_member("DELETE", "", "RemovingMember", next);
    case action::delete_pod:
      return erase("pods", named(seen_.pods, state_.pod_name(next.number)),
                   {"RestartingMember", next.message});
    case action::delete_volume:
      return erase(claims_plural, claim(), {"DeletingVolume", next.message});
    default:
      return;
    }
  }

  const cluster_resource& cluster_;
  const observation& seen_;
  cluster_state state_;
  const json::value& set_;
  verdict outcome_;
  plan out_;
};

} // namespace

plan make_plan(const cluster_resource& cluster, const observation& seen) {
  return planner(cluster, seen).run();
}

} // namespace muster::k8s_operator
