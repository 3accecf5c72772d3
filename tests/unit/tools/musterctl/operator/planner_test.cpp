// Plans for observations that are hard to bring about on an API server, and
// the rules of the election.
#include <doctest/doctest.h>

#include <chrono>
#include <string>

#include <boost/json/parse.hpp>
#include <boost/json/serialize.hpp>

#include "tools/musterctl/operator/plan/election.hpp"
#include "tools/musterctl/operator/plan/manifests.hpp"
#include "tools/musterctl/operator/plan/planner.hpp"

using namespace muster;
using namespace muster::k8s_operator;
using std::chrono::seconds;

namespace {

struct fixture {
  operator_settings settings{"team", "registry.test:5000/muster:1", {"other"}};
  json::value resource = json::parse(R"({
    "metadata": {"name": "db", "uid": "u1", "generation": 1},
    "spec": {"size": 3, "partitions": 4, "storage": {"size": "1Gi"}}})");
  observation seen{.entropy = std::string(entropy_bytes, 'x')};

  json::object& spec() { return resource.at("spec").as_object(); }
  cluster_resource cluster() const { return {resource, settings}; }
  plan run() const { return make_plan(cluster(), seen); }

  void add_credentials() {
    seen.objects[api_path("team", "secrets", "db-credentials")] =
        json::parse(R"({
      "kind": "Secret",
      "metadata": {"annotations": {"muster.io/allowed-clusters": "a, db"}},
      "data": {"admin-password": "YQ==", "join-token": "YQ==",
               "consul-token": "YQ=="}})");
  }

  void add_claim(int ordinal, bool is_deleted = false) {
    auto& claim = seen.claims.emplace_back(json::parse(
        R"({"metadata": {"annotations": {"muster.io/has-data": "true"}}})"));
    auto& about = claim.at("metadata").as_object();
    about["name"] = cluster().data_claim(ordinal);
    if (is_deleted)
      about["deletionTimestamp"] = "2026-01-01T00:00:00Z";
  }

  /// The body of the request for this path; null if there is none.
  json::value written(const char* plural, const char* name) const {
    const auto next = run();
    for (const auto& one : next.writes)
      if (one.request.path == api_path("team", plural, name))
        return json::parse(one.request.body);
    return nullptr;
  }

  std::string reason(std::string_view type) const {
    const auto body = json::parse(run().status.value().body);
    for (const auto& one : items_at(body, {"status", "conditions"}))
      if (text_at(one, {"type"}) == type)
        return std::string(text_at(one, {"reason"}));
    return {};
  }
};

} // namespace

TEST_CASE_FIXTURE(fixture, "only images of allowed repositories are accepted") {
  for (const auto* image :
       {"registry.test:5000/muster", "registry.test:5000/muster:2@sha256:00",
        "other:1"}) {
    spec()["image"] = image;
    CHECK(cluster().refusal().empty());
  }
  for (const auto* image :
       {"registry.test:5000/muster2:1", "registry.test:5000/muster/a",
        "other:80/a", "registry.test:5000"}) {
    spec()["image"] = image;
    CHECK(reason("Degraded") == "InvalidSpec");
    CHECK(run().writes.empty());
  }
}

TEST_CASE_FIXTURE(fixture, "a managed setting is refused in any spelling") {
  spec()["settings"] = json::object{{"Nacos.server.main_port", "1"}};
  CHECK(reason("Degraded") == "InvalidSpec");
}

TEST_CASE_FIXTURE(fixture, "a grant names the whole cluster") {
  add_credentials();
  const auto& secret = seen.objects.begin()->second;
  CHECK(cluster().is_granted(secret));
  resource.at("metadata").as_object()["name"] = "d";
  CHECK(!cluster().is_granted(secret));
}

TEST_CASE_FIXTURE(fixture,
                  "retained claims start their members, to join only") {
  add_claim(4);
  CHECK(reason("Degraded") == "ReferenceMissing");
  CHECK(run().writes.empty());
  add_credentials();
  CHECK(number_at(written("statefulsets", "db"), {"spec", "replicas"}) == 5);
  const auto join = written("configmaps", "db-join");
  CHECK(std::string(text_at(join, {"data", "bootstrap-expect"})) == "0");
}

TEST_CASE_FIXTURE(fixture, "a restore never touches claims that have data") {
  add_credentials();
  spec()["restore"] = json::object{{"archive", "a"}};
  add_claim(0);
  CHECK(reason("Restored") == "DataExists");
  CHECK(written("jobs", "").is_null());
  // Claims that are on their way out are not the cluster's data.
  seen.claims.clear();
  add_claim(0, true);
  CHECK(reason("Restored") == "NotRestored");
  CHECK(run().writes.empty());
}

TEST_CASE_FIXTURE(fixture, "only the spec declares that the original is gone") {
  for (const bool is_gone : {false, true}) {
    spec()["restore"] = json::object{{"archive", "a"}};
    if (is_gone)
      spec()["restore"].as_object()["originalIsGone"] = true;
    CHECK(json::serialize(restore_job(cluster())).contains("--original-is-gone")
          == is_gone);
  }
}

TEST_CASE_FIXTURE(fixture, "the spec at the time of the deletion counts") {
  auto& about = resource.at("metadata").as_object();
  about["deletionTimestamp"] = "2026-01-01T00:00:00Z";
  about["finalizers"] = json::array{"other", "muster.io/delete-volumes"};
  add_claim(0);
  CHECK(written("persistentvolumeclaims", "muster-data-db-0").is_null());
  const auto patch = written("musterclusters", "db");
  CHECK(items_at(patch, {"metadata", "finalizers"}).size() == 1);
  spec()["storage"].as_object()["whenDeleted"] = "Delete";
  CHECK(!written("persistentvolumeclaims", "muster-data-db-0").is_null());
  CHECK(written("musterclusters", "db").is_null());
}

TEST_CASE_FIXTURE(fixture, "a step that takes too long is reported") {
  add_credentials();
  resource.as_object()["status"] = json::parse(R"({"step":
    {"action": "Add", "member": 3, "startTime": "1970-01-01T00:01:00Z"}})");
  seen.now = wall_time(seconds(659));
  CHECK(reason("Degraded") == "Healthy");
  seen.now = wall_time(seconds(661));
  CHECK(reason("Degraded") == "StepStalled");
}

TEST_CASE_FIXTURE(fixture, "a pod template needs permission and free keys") {
  add_credentials();
  spec()["podTemplate"] =
      json::parse(R"({"metadata": {"labels": {"a": "b"}}})");
  CHECK(reason("Degraded") == "InvalidSpec");
  settings.allows_pod_templates = true;
  CHECK(reason("Degraded") == "Healthy");
  for (const auto* field : {"labels", "annotations"})
    for (const auto* key :
         {"muster.io/member-of", "app.kubernetes.io/instance",
          "container.apparmor.security.beta.kubernetes.io/muster"}) {
      spec()["podTemplate"].as_object()["metadata"] =
          json::object{{field, json::object{{key, "a"}}}};
      CHECK(cluster().refusal().contains(key));
      CHECK(run().writes.empty());
    }
}

TEST_CASE_FIXTURE(fixture, "every part of a pod template restarts the pods") {
  const auto plain = pod_revision(cluster());
  for (const auto* text :
       {R"({"metadata": {"labels": {"a": "b"}}})",
        R"({"metadata": {"annotations": {"a": "b"}}})",
        R"({"spec": {"securityContext": {"fsGroup": 5}}})",
        R"({"spec": {"tolerations": [{"operator": "Exists"}]}})",
        R"({"spec": {"priorityClassName": "high"}})",
        R"({"spec": {"affinity": {"podAntiAffinity": {}}}})",
        R"({"spec": {"topologySpreadConstraints": []}})"}) {
    spec()["podTemplate"] = json::parse(text);
    CHECK_MESSAGE(pod_revision(cluster()) != plain, text);
  }
}

TEST_CASE_FIXTURE(fixture, "Jobs get the members' IDs and nodes") {
  settings.omitted_ids = {"runAsUser", "fsGroup"};
  spec()["restore"] = json::object{{"archive", "a"}};
  spec()["podTemplate"] = json::parse(R"({"spec": {
    "securityContext": {"runAsGroup": 7},
    "affinity": {"nodeAffinity": {}, "podAntiAffinity": {}}}})");
  for (const auto& job : {restore_job(cluster()), binding_job(cluster())}) {
    const auto text = json::serialize(job);
    CHECK(!text.contains("10001"));
    CHECK(text.contains(R"("runAsGroup":7)"));
    CHECK(text.contains(R"("affinity":{"nodeAffinity":{}})"));
  }
}

TEST_CASE_FIXTURE(fixture, "five replicas are recognized in any spelling") {
  spec()["settings"] = json::object{{"cluster.replicas", "3"}};
  CHECK(!state_of(cluster(), seen).has_five_replicas);
  spec()["settings"] = json::object{{"Muster.cluster_replicas", "5"}};
  auto pod = stateful_set(cluster(), 3, "1Gi").at("spec").at("template");
  pod.at("metadata").as_object()["name"] = "db-0";
  seen.pods.push_back(pod);
  const auto state = state_of(cluster(), seen);
  CHECK(state.has_five_replicas);
  CHECK(state.at(0).pod.value_or(pod_state{}).has_five_replicas);
}

TEST_CASE_FIXTURE(fixture,
                  "claims grow in an unhealthy cluster, but never shrink") {
  add_credentials();
  add_claim(0);
  auto& claim = seen.claims.front().as_object();
  claim["spec"] =
      json::parse(R"({"resources": {"requests": {"storage": "1Gi"}}})");
  claim["status"] = json::object{{"phase", "Bound"}};
  const auto resize = [this](const char* size) {
    spec()["storage"] = json::object{{"size", size}};
    const auto patch = written("persistentvolumeclaims", "muster-data-db-0");
    return std::string(
        text_at(patch, {"spec", "resources", "requests", "storage"}));
  };
  // A new resource leaves retained claims as they are.
  CHECK(resize("2Gi").empty());
  seen.objects[api_path("team", "statefulsets", "db")] =
      stateful_set(cluster(), 3, "1Gi");
  CHECK(resize("1024Mi").empty());
  CHECK(resize("1T") == "1T");
  for (const auto& one : run().writes)
    CHECK(one.request.method != "DELETE");
  CHECK(resize("1G").empty());
  CHECK(reason("Degraded") == "InvalidSpec");
}

TEST_CASE("a Lease is taken only when it has not changed for its duration") {
  const auto at = [](int second) { return steady_time(seconds(second)); };
  election first("a", 15);
  election second("b", 15);
  auto lease = first.bid(nullptr, at(0), {}).value();
  const auto store = [&](const char* version) {
    lease.at("metadata").as_object()["resourceVersion"] = version;
  };
  store("1");
  CHECK(first.term().count() < 15'000);
  CHECK(!second.bid(lease, at(100), {}).has_value());
  CHECK(first.bid(lease, at(1), {}).has_value());
  store("2");
  CHECK(!second.bid(lease, at(114), {}).has_value());
  CHECK(!second.bid(lease, at(128), {}).has_value());
  // The holder may not know yet that the Lease was deleted.
  CHECK(!second.bid(nullptr, at(128), {}).has_value());
  CHECK(!second.release(lease).has_value());
  lease = second.bid(lease, at(129), {}).value();
  CHECK(number_at(lease, {"spec", "leaseTransitions"}) == 1);
  store("3");
  CHECK(!first.bid(lease, at(30), {}).has_value());
  lease = second.release(lease).value();
  store("4");
  CHECK(first.bid(lease, at(31), {}).has_value());
}
