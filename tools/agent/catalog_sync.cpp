#include "tools/agent/catalog_sync.hpp"

#include <algorithm>
#include <utility>

#include <spdlog/spdlog.h>

#include "actors/node/version/version.hpp"
#include "protocols/apis/consul/agents/timing.hpp"
#include "protocols/apis/consul/v1/services/views.hpp"

namespace muster::agent {

namespace {

constexpr milliseconds sync_timeout{60'000};
constexpr milliseconds flush_timeout{3'000};
constexpr milliseconds retry_delay_min{250};
constexpr milliseconds retry_delay_max{5'000};
/// A token may get its permission later.
constexpr milliseconds refusal_retry_delay{15'000};

void describe_check(const pb::CheckRecord& check, wire::Check& to) {
  to.set_json(v1::written(
      [&check](v1::json_out& out) { v1::write_check(out, check, false); }));
  if (is_remote_alias(check)) {
    to.set_alias_node(check.probe().alias_host());
    to.set_alias_service(check.probe().alias_service());
  }
}

} // namespace

awaitable<void> catalog_sync::run() {
  auto retry_delay = retry_delay_min;
  while (!is_stopped_) {
    if (const auto due = due_at(); steady_now() < due) {
      co_await host_.changed.wait_until(due);
      continue;
    }
    is_running_ = true;
    const auto done = co_await synchronize(link_.current());
    is_running_ = false;
    const auto failure = done ? std::string() : done.error().message;
    // A reload cancels the call, because it replaces the connection.
    if (std::exchange(failure_, failure) != failure && !done
        && done.error().code != errc::cancelled)
      spdlog::warn("cannot update the cluster's catalog yet: {}", failure);
    finished_.notify_all();
    if (!done)
      co_await link_.wait_for_member(steady_now() + retry_delay,
                                     link_.current());
    if (!done)
      co_await pause_for(retry_delay_min);
    retry_delay =
        done ? retry_delay_min : std::min(2 * retry_delay, retry_delay_max);
  }
}

awaitable<void> catalog_sync::stop() {
  co_await flush();
  is_stopped_ = true;
  co_await finished_.wait_until(steady_now() + agents::ack_timeout,
                                [this] { return !is_running_; });
}

awaitable<void> catalog_sync::flush() {
  co_await finished_.wait_until(
      steady_now() + flush_timeout, [this, wanted = host_.revision()] {
        const auto& member = link_.current();
        return revision_ >= wanted || is_stopped_ || !member
               || member->last_ack->should_move() || !failure_.empty();
      });
}

steady_time catalog_sync::due_at() const {
  const auto& member = link_.current();
  const auto now = steady_now();
  if (!member)
    return now + idle_wait;
  const bool is_ack_newer =
      !member->unacknowledged_since
      && member->heartbeat_at - agents::heartbeat_interval > synced_at_;
  if (revision_ != host_.revision() || !failure_.empty()
      || (is_ack_newer && fingerprint_ != member->last_ack->fingerprint()))
    return now - milliseconds{1};
  auto out = now + idle_wait;
  if (!refusals_.empty())
    out = synced_at_ + refusal_retry_delay;
  if (output_revision_ != host_.output_revision())
    out = std::min(out, synced_at_ + host_.config().check_update_interval);
  return out;
}

wire::SyncRequest catalog_sync::make_request() const {
  wire::SyncRequest out;
  *out.mutable_identity() = link_.identity();
  out.set_version(std::string(version()));
  const auto meta = host_.node_meta();
  out.mutable_meta()->insert(meta.begin(), meta.end());
  const auto& wan = host_.config().advertise_address_wan;
  for (const auto& [side, address] :
       {std::pair<std::string, std::string>{"lan", host_.address()},
        {"wan", wan.empty() ? host_.address() : wan}})
    out.mutable_tagged_addresses()->insert(
        {{side, address},
         {side + (address.contains(':') ? "_ipv6" : "_ipv4"), address}});

  const auto& local = host_.catalog();
  for (const auto& [id, check] : local.node().checks_by_service.get({}))
    if (check->by_agent()) {
      auto& entry = *out.add_checks();
      describe_check(*check, entry);
      entry.set_token(local.origin_of_check(id).token());
    }
  for (const auto& [id, service] : local.node().services) {
    auto& entry = *out.add_services();
    entry.set_json(v1::written(
        [&service](v1::json_out& text) { v1::write_service(text, *service); }));
    const auto& owner = local.origin_of_service(id);
    entry.set_token(!owner.token().empty() ? owner.token()
                    : owner.is_from_file()
                        ? host_.token(token_names::registration)
                        : host_.token(token_names::by_default));
    for (const auto& [check_id, check] : local.node().checks_by_service.get(id))
      describe_check(*check, *entry.add_checks());
  }
  return out;
}

awaitable<result<void>> catalog_sync::synchronize(member_ptr member) {
  const auto revision = host_.revision();
  const auto output_revision = host_.output_revision();
  const auto answer = co_await member->channel->call(
      "Sync", make_request().SerializeAsString(), sync_timeout,
      member->replaced.get_token());
  MUSTER_CO_TRY(answer);
  wire::SyncResponse response;
  if (!response.ParseFromString(*answer))
    co_return fail(errc::data_loss, "cannot parse the member's response");
  revision_ = revision;
  output_revision_ = output_revision;
  fingerprint_ = response.fingerprint();
  synced_at_ = steady_now();
  const auto known = std::exchange(
      refusals_, {response.refusals().begin(), response.refusals().end()});
  for (const auto& refusal : refusals_)
    if (!known.contains(refusal))
      spdlog::error("the cluster refused the {}", refusal);
  if (revision == host_.revision())
    adopt(response);
  co_return result<void>();
}

void catalog_sync::adopt(const wire::SyncResponse& response) {
  auto& local = host_.catalog();
  for (const auto& entry : response.overridden_tags())
    if (const auto service = local.node().services.get(entry.service_id());
        service && service->enable_tag_override()) {
      pb::CatalogChange change;
      auto& registration = *change.mutable_registration();
      *registration.mutable_host() = *local.node().record;
      *(*registration.add_services() = *service).mutable_tags() = entry.tags();
      local.apply(change);
    }
  for (const auto& entry : response.aliases())
    if (const auto check = local.node().checks.get(entry.check_id());
        check && is_remote_alias(*check)) {
      pb::CatalogChange change;
      auto& update = *change.mutable_check_update();
      update.set_host(check->host());
      update.set_id(check->id());
      update.set_status(static_cast<pb::CheckRecord::Status>(entry.status()));
      update.set_output(entry.output());
      local.apply(change);
    }
  host_.commit();
}

} // namespace muster::agent
