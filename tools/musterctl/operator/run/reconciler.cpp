#include "tools/musterctl/operator/run/reconciler.hpp"

#include <algorithm>
#include <exception>
#include <utility>

#include <boost/json/serialize.hpp>

#include "actors/core/base/ascii.hpp"
#include "actors/core/base/percent.hpp"
#include "actors/core/cluster/members.hpp"
#include "actors/support/accounts/random.hpp"
#include "protocols/outbound/trust_store.hpp"
#include "tools/musterctl/accounts/account_client.hpp"
#include "tools/musterctl/operator/plan/manifests.hpp"

namespace muster::k8s_operator {

namespace {

constexpr milliseconds busy_interval{250}, idle_interval{10'000};
constexpr milliseconds node_timeout{6'000}, login_interval{10'000};
constexpr std::size_t member_list_bytes_max = std::size_t{1} << 20U;
constexpr std::size_t nodes_tried_max = 3;
constexpr std::uint16_t node_port = 8848;

/// musterd ignores the whitespace around a secret in a file.
std::string without_padding(const std::string& text) {
  return std::string(ascii::trim(text, " \t\r\n"));
}

} // namespace

milliseconds reconciler::run() {
  result<bool> is_busy;
  try {
    is_busy = reconcile();
  } catch (const std::exception& cause) {
    is_busy = fail(errc::internal, cause.what());
  }
  if (is_busy) {
    failures_ = 0;
    logged_failure_.clear();
    // Leaders and votes move without an event in Kubernetes, so it polls.
    return *is_busy
               ? std::min(busy_interval * (1 + idle_runs_++ / 8), idle_interval)
               : idle_interval;
  }
  const auto& why = is_busy.error();
  if (why.code != errc::aborted
      && std::exchange(logged_failure_, why.message) != why.message)
    log_line(name_ + ": " + why.message);
  return std::min(busy_interval * (1U << std::min(failures_++, 8U)),
                  idle_interval);
}

result<bool> reconciler::reconcile() {
  const auto resource =
      kube_.find(api_path(settings_.space, "musterclusters", name_));
  MUSTER_TRY(resource);
  if (resource->is_null())
    return false;
  const cluster_resource cluster(*resource, settings_);
  const auto seen = observe(cluster);
  MUSTER_TRY(seen);
  const auto next = make_plan(cluster, *seen);
  if (next.status || !next.writes.empty())
    idle_runs_ = 0;
  if (next.status)
    MUSTER_TRY(send({*next.status}));
  for (const auto& one : next.events)
    record(cluster, one);
  for (const auto& one : next.writes) {
    if (const auto sent = send(one); !sent) {
      // A conflict only means that the observation is outdated.
      if (sent.error().code == errc::unavailable)
        write_failure_ = sent.error().message;
      return std::unexpected(sent.error());
    }
    record(cluster, one.success);
  }
  const bool has_recovered = !std::exchange(write_failure_, {}).empty();
  return next.is_busy || has_recovered;
}

result<observation> reconciler::observe(const cluster_resource& cluster) {
  observation seen{.last_failure = write_failure_,
                   .now = system_clock().wall(),
                   .entropy = accounts::random_bytes(entropy_bytes)};
  for (const auto& path : paths_to_observe(cluster)) {
    auto object = kube_.find(path);
    MUSTER_TRY(object);
    if (!object->is_null())
      seen.objects[path] = std::move(*object);
  }
  const auto selector =
      std::string(member_selector) + ',' + cluster_label + '=' + name_;
  for (const auto& [plural, into] :
       {std::pair{"pods", &seen.pods},
        std::pair{"persistentvolumeclaims", &seen.claims}}) {
    const auto list =
        kube_.call({.path = cluster.path(plural, {}),
                    .query = "labelSelector=" + percent_encode(selector)});
    MUSTER_TRY(list);
    for (const auto& item : items_at(*list, {"items"}))
      into->push_back(item);
  }
  observe_members(cluster, seen);
  return seen;
}

void reconciler::observe_members(const cluster_resource& cluster,
                                 observation& seen) {
  node_.reset();
  const auto& secret =
      seen.find(cluster.path("secrets", cluster.credentials_secret()));
  const auto password =
      cluster.is_granted(secret)
          ? without_padding(secret_value(secret, "admin-password"))
          : std::string();
  if (std::exchange(password_, password) != password)
    next_login_ = {};
  std::size_t tried = 0;
  for (const auto& pod : seen.pods) {
    if (!cluster.pod_ordinal(pod) || !is_pod_ready(pod)
        || is_being_deleted(pod))
      continue;
    const auto node = connect(cluster, seen, pod);
    const auto body =
        node ? ask(*node, {.path = "/muster/v1/cluster/members",
                           .at_most = node_timeout,
                           .response_bytes_max = member_list_bytes_max})
             : std::unexpected(node.error());
    if (auto list = parse_or_null(body.value_or("")); list.is_object()) {
      seen.members = std::move(list);
      node_ = *node;
    } else {
      seen.members_failure =
          body ? "the response is not a member list" : body.error().message;
    }
    if (shows_quorum(seen.members) || ++tried == nodes_tried_max)
      return;
  }
}

/// The address comes from the pod, and never from the spec or from a node. The
/// pod also says whether it has TLS, which differs during a rollout.
result<ctl::node_client> reconciler::connect(const cluster_resource& cluster,
                                             const observation& seen,
                                             const json::value& pod) {
  const auto tls = text_at(pod, {"metadata", "annotations", tls_annotation});
  if (tls.empty())
    return ctl::node_client::direct(
        muster::cluster::address_text(
            std::string(text_at(pod, {"status", "podIP"})), node_port),
        nullptr);
  const auto path = cluster.path("secrets", percent_encode(tls));
  result<json::value> secret = seen.find(path);
  if (secret->is_null())
    secret = kube_.call({.path = path});
  MUSTER_TRY(secret);
  auto trusted =
      outbound::trust_store::from_pem(secret_value(*secret, "ca.crt"), {}, {});
  MUSTER_TRY(trusted);
  return ctl::node_client::direct(
      cluster.member_address(cluster.pod_ordinal(pod).value_or(0)),
      std::move(*trusted));
}

/// Logs in only if the node asks for it, so authentication can also be off.
result<std::string> reconciler::ask(const ctl::node_client& node,
                                    const ctl::node_request& request) {
  const auto is_refused = [](const result<std::string>& response) {
    return !response
           && (response.error().code == errc::unauthenticated
               || response.error().code == errc::permission_denied);
  };
  auto response = node.at_port(node_port, token_).ask(request);
  if (!is_refused(response) || password_.empty())
    return response;
  const auto now = system_clock().steady();
  if (now < next_login_)
    return fail(errc::unauthenticated, login_failure_);
  const auto token = ctl::log_in(node, "nacos", password_);
  if (is_refused(token)) {
    // A new cluster creates the account just after it has become ready.
    next_login_ =
        now + (login_failure_.empty() ? busy_interval : login_interval);
    login_failure_ = "cannot log in as nacos; check admin-password in the "
                     "cluster's Secret";
    return fail(errc::unauthenticated, login_failure_);
  }
  MUSTER_TRY(token);
  login_failure_.clear();
  // The token goes into a header.
  if (!std::ranges::all_of(*token, [](char c) { return c > ' ' && c < 127; }))
    return fail(errc::data_loss, node.name() + " returned an invalid token");
  token_ = *token;
  return node.at_port(node_port, token_).ask(request);
}

result<void> reconciler::send(const planned_write& change) {
  if (!is_leader_())
    return fail(errc::cancelled, "stopped, because the Lease has expired");
  if (change.member.empty()) {
    const auto response = kube_.call(change.request);
    return response ? result<void>{} : std::unexpected(response.error());
  }
  if (!node_)
    return fail(errc::unavailable, "no member can be reached");
  const auto response = ask(*node_, {.method = change.request.method,
                                     .path = change.request.path,
                                     .query = {{"address", change.member}},
                                     .at_most = node_timeout});
  if (!response)
    return fail(errc::unavailable, response.error().message);
  return {};
}

void reconciler::record(const cluster_resource& cluster, const event& event) {
  if (event.reason.empty())
    return;
  log_line(name_ + ": " + event.reason + ": " + event.message);
  const auto object = event_object(cluster, event, system_clock().wall());
  if (const auto sent = kube_.call({.method = "POST",
                                    .path = cluster.path("events", {}),
                                    .body = json::serialize(object)});
      !sent)
    log_line(name_ + ": cannot record the event: " + sent.error().message);
}

} // namespace muster::k8s_operator
