#include "protocols/apis/consul/http/effects.hpp"

#include <algorithm>
#include <functional>
#include <string>

#include <boost/asio/post.hpp>
#include <spdlog/spdlog.h>

#include "actors/api/node.hpp"
#include "actors/core/catalog/rule_check.hpp"
#include "actors/core/model/consul/domain.hpp"
#include "protocols/apis/consul/checks/heartbeat_channel.hpp"
#include "protocols/apis/consul/checks/runner.hpp"
#include "protocols/apis/consul/v1/acl/tokens.hpp"
#include "protocols/apis/consul/v1/base/json.hpp"
#include "protocols/apis/consul/v1/base/values.hpp"
#include "protocols/apis/consul/v1/cluster/servers.hpp"
#include "protocols/apis/consul/v1/keys/kv.hpp"
#include "protocols/apis/consul/v1/services/agent_state.hpp"
#include "protocols/base/async/ask.hpp"
#include "protocols/base/async/shared_call.hpp"
#include "protocols/base/async/wait_for.hpp"
#include "protocols/frontend/store/leadership.hpp"
#include "protocols/frontend/store/questions.hpp"
#include "protocols/frontend/store/store.hpp"
#include "protocols/outbound/client.hpp"

namespace muster::consul {

namespace {

constexpr partition_id catalog_partition{0};
constexpr milliseconds leader_wait{7'000};
constexpr milliseconds tend_every{1'000};
constexpr milliseconds index_batch_pause{50};
constexpr milliseconds token_expiry_interval{60'000};

v1::outcome too_many_slow_requests() {
  return {errc::resource_exhausted,
          "too many slow requests (such as snapshots and logins) are in "
          "progress; retry later"};
}
constexpr milliseconds majority_wait{1'000};

/// Logs once each time plain keys start to hide the configs. Returns whether
/// they do now.
bool warn_of_hidden_configs(const v1::call& c, bool were_hidden) {
  const bool are_hidden = c.stored && v1::serves_configs(c.at)
                          && v1::has_keys_below_config_prefix(c);
  if (are_hidden && !were_hidden)
    spdlog::warn("Nacos configs are not available as Consul keys, because "
                 "plain keys exist below {}. Delete those keys, or set "
                 "consul.config-prefix to another prefix",
                 c.at.config_prefix);
  return are_hidden;
}

bool is_expired_timer(const pb::CatalogChange& change) {
  return change.has_deregistration() || change.check_update().has_renewals();
}

/// Logs once each time a conflict starts. Returns whether there is one now.
bool warn_of_node_id_conflict(const v1::call& c, bool had_conflict) {
  const auto other = c.stored ? v1::node_id_conflict(c) : std::string{};
  if (!other.empty() && !had_conflict)
    spdlog::warn("consul.node-id {} is not used, because the catalog node {} "
                 "has that ID. Choose another ID, or deregister that node",
                 c.at.node_id, v1::quote(other));
  return !other.empty();
}

void log_if_failed(const result<model::outcome>& done) {
  if (!done || done->code != errc::ok)
    spdlog::debug(
        "cannot update this node's entries in the Consul catalog yet: {}",
        done ? done->message : done.error().message);
}

/// The rounds of two jobs, which use separate members.
class catalog_maintenance {
public:
  catalog_maintenance(api::node& node,
                      std::shared_ptr<const http_dependencies> parts)
      : node_(node), parts_(std::move(parts)),
        expire_at_(node.time().steady() + token_expiry_interval),
        sync_at_(node.time().steady() + sync_interval()) {}

  /// Runs on every node, because the leader may have the Consul API disabled.
  awaitable<bool> maintain(frontend::job_round& round) {
    const effects by{node_, *parts_};
    co_await by.announce();
    if (!parts_->is_announced)
      round.wake_after(tend_every / 10);
    const common::params none;
    v1::call c{*parts_->api_context, none};
    refresh(c, node_);
    are_configs_hidden_ = warn_of_hidden_configs(c, are_configs_hidden_);
    has_id_conflict_ = warn_of_node_id_conflict(c, has_id_conflict_);
    if (!is_indexed_ && c.stored && catalog::is_worth_indexing(*c.stored)) {
      pb::ConsulWrite build;
      build.mutable_build_indexes();
      const auto done = co_await by.write(build);
      is_indexed_ = done && done->code == errc::ok;
      if (done && done->code == errc::aborted)
        round.wake_after(index_batch_pause);
    }
    if (node_.time().steady() < expire_at_)
      co_return true;
    if (const auto expired = v1::reap_tokens(c)) {
      const auto done = co_await by.write(expired->command);
      if (!done)
        co_return false;
    }
    expire_at_ = node_.time().steady() + token_expiry_interval;
    co_return true;
  }

  awaitable<bool> sync_agents(frontend::job_round& round) {
    if (const auto now = node_.time().steady(); now >= sync_at_) {
      std::string cursor;
      do {
        std::vector<frontend::proposal> page;
        if (const auto change = v1::sync_agent_state(*node_.catalog(), cursor))
          page.push_back({catalog_partition, command_of(node_, *change)});
        const auto done = co_await round.propose_each(std::move(page));
        if (!done.empty() && !done.front())
          co_return false;
      } while (!cursor.empty());
      sync_at_ = now + sync_interval();
    }
    round.wake_after(sync_at_ - node_.time().steady());
    co_return true;
  }

private:
  /// The state of deleted checks must be removed even if no output is deferred.
  milliseconds sync_interval() const {
    const milliseconds wanted = parts_->api_context->check_update_interval;
    return wanted > milliseconds{0} ? std::max(wanted, tend_every)
                                    : token_expiry_interval;
  }

  api::node& node_;
  const std::shared_ptr<const http_dependencies> parts_;
  bool are_configs_hidden_ = false;
  bool has_id_conflict_ = false;
  bool is_indexed_ = false;
  steady_time expire_at_;
  steady_time sync_at_;
};

struct catalog_jobs {
  explicit catalog_jobs(frontend::job_context context)
      : own_entries(context, {.name = "consul-catalog",
                              .timing = {.interval = tend_every}}),
        agent_sync(context, {.name = "consul-agent-sync",
                             .scope = jobs::scope::leader}) {}

  frontend::job own_entries, agent_sync;
};

} // namespace

void refresh(v1::call& c, const api::node& node) {
  c.now = node.time().wall();
  c.stored = node.catalog();
  c.merged = node.merged_catalog();
  c.selected.clear();
  c.cluster = [&node] {
    const auto group = node.group(catalog_partition);
    v1::cluster_view out{node.members(), group.leader,  {},
                         group.term,     group.applied, group.last_contact};
    if (node.facts().standalone) {
      out.leader = out.members->self;
      out.voters = {out.leader};
      out.last_contact = {};
    } else if (group.voters) {
      out.voters = *group.voters;
    }
    for (const auto& each : out.members->all)
      if (each.id != out.members->self)
        out.applied_by[each.id] = node.applied_by(each.id).value;
    return out;
  };
}

api::request_meta make_request_meta(const api::node& node,
                                    const trace_context& trace) {
  return {trace, node.time().steady() + leader_wait};
}

std::shared_ptr<const pb::Command> command_of(const api::node& node,
                                              const pb::CatalogChange& change) {
  auto out = std::make_shared<pb::Command>();
  out->set_time_ms(to_unix_ms(node.time().wall()));
  out->set_catalog(change.SerializeAsString());
  return out;
}

namespace {

/// Waits until the snapshots have all writes that any node has acknowledged.
awaitable<result<api::done>> catch_up_with_leader(api::node& node,
                                                  api::request_meta meta) {
  const frontend::store tables(node, meta, catalog_partition);
  const auto passed = co_await tables.barrier();
  MUSTER_CO_TRY(passed);
  if (!node.catalog_lacks(api::catalog_input::rows))
    co_return api::done{};
  const api::catch_up_catalog request{meta, api::catalog_input::rows};
  co_return co_await common::ask(node.catalog_manager(), request);
}

awaitable<result<api::done>> catch_up_untraced(api::node& node) {
  return catch_up_with_leader(node, {});
}

} // namespace

/// A span belongs to one trace, so a sampled request cannot share its barrier.
awaitable<result<api::done>> effects::catch_up() const {
  return trace.is_sampled() ? catch_up_with_leader(node, {trace})
                            : common::share_call(node, &catch_up_untraced);
}

awaitable<result<model::outcome>>
effects::change(const pb::CatalogChange& update) const {
  return common::ask(node.catalog_manager(),
                     api::change_catalog{make_request_meta(node, trace),
                                         command_of(node, update)});
}

awaitable<bool> effects::confirm(const pb::CheckUpdate& heartbeat) const {
  using checks::heartbeat_channel;
  if (!parts.heartbeats)
    co_return false;
  const auto start = [this, &heartbeat](auto done) {
    heartbeat_channel::request one{.heartbeats = {}, .done = std::move(done)};
    *one.heartbeats.add_changes()->mutable_check_update() = heartbeat;
    parts.heartbeats->submit(std::move(one));
  };
  const auto verdict = co_await common::wait_for<std::string>(start);
  if (!verdict || !verdict->starts_with(heartbeat_channel::confirmed))
    co_return false;
  ++parts.heartbeats->confirmed_count;
  co_return true;
}

awaitable<result<model::outcome>>
effects::write(const pb::ConsulWrite& record) const {
  auto command = std::make_shared<pb::Command>();
  command->set_time_ms(to_unix_ms(node.time().wall()));
  model::pack(model::consul_domain::number, record, *command);
  return common::ask(
      node.catalog_manager(),
      api::change_catalog{make_request_meta(node, trace), std::move(command)});
}

awaitable<v1::outcome>
effects::order(const v1::membership_command& command) const {
  using kind = api::change_member::what;
  if (node.facts().standalone)
    co_return v1::outcome{
        errc::failed_precondition,
        "this node is standalone, so it has no Raft peers to change"};
  const auto meta = make_request_meta(node, trace);
  if (command.leads) {
    const common::call_scope by{node, meta};
    common::leadership_transfer wanted{
        {command.who},
        meta.deadline,
        {errc::deadline_exceeded, "leadership transfer timeout"}};
    const auto led =
        co_await common::transfer_leadership(by, std::move(wanted));
    if (!led)
      co_return v1::outcome{led.error().code, led.error().message};
    co_return v1::outcome{};
  }
  api::change_member message{meta, kind::remove, command.who};
  const auto done = co_await common::ask(node.placement(), std::move(message));
  if (!done)
    co_return v1::outcome{done.error().code, done.error().message};
  co_return v1::outcome{done->code, done->message};
}

awaitable<v1::outcome> effects::work(v1::slow_work task) const {
  const common::held_permit one(parts.work_permits);
  if (!one)
    co_return too_many_slow_requests();
  const auto start = [this, &task](auto done) {
    boost::asio::post(parts.workers,
                      [job = std::move(task), done] { done(job()); });
  };
  auto made = co_await common::wait_for<std::string>(start);
  if (!made)
    co_return v1::outcome{made.error().code, made.error().message};
  co_return v1::outcome{.data = std::move(*made)};
}

awaitable<v1::outcome> effects::download(const v1::download& what) const {
  const common::held_permit one(parts.work_permits);
  if (!one)
    co_return too_many_slow_requests();
  const auto url = parse_http_url(what.url);
  if (!url)
    co_return v1::outcome{errc::invalid_argument,
                          "the JWKS address is not an http or https URL"};
  const outbound::request sent{.url = *url, .marker = "jwks"};
  const outbound::call_options options{
      .redirects = outbound::redirect_policy::safe,
      .redirect_allows =
          [allowed = &parts.redirect_networks](const std::string& ip) {
            return probing::may_be_checked(*allowed, ip);
          },
      .body = outbound::body_use::self_delimiting,
      .stop = parts.downloads.get_token()};
  auto got = co_await outbound::fetch(sent, options);
  if (!got)
    co_return v1::outcome{got.error().code, got.error().message};
  if (got->status != 200)
    co_return v1::outcome{errc::unavailable,
                          url->host + " responded with HTTP status "
                              + std::to_string(got->status)};
  // Otherwise the login would blame the token's signature.
  if (v1::parse_object(got->body).empty())
    co_return v1::outcome{errc::unavailable,
                          url->host + " did not respond with a JSON document"};
  co_return v1::outcome{.data = std::move(got->body)};
}

awaitable<void> effects::announce() const {
  const common::params none;
  v1::call c{*parts.api_context, none};
  refresh(c, node);
  if (c.cluster().leader.value == 0)
    co_return;
  if (const auto missing = v1::announce_server(c)) {
    const auto done = co_await change(*missing);
    log_if_failed(done);
  }
  refresh(c, node);
  if (c.cluster().leader.value == 0)
    co_return;
  if (const auto missing = v1::seed_tokens(c)) {
    const auto done = co_await write(missing->command);
    log_if_failed(done);
  }
  parts.is_announced = true;
}

std::shared_ptr<const void>
start_catalog_jobs(frontend::job_context context,
                   const std::shared_ptr<const http_dependencies>& deps) {
  const auto state = std::make_shared<catalog_maintenance>(context.node, deps);
  auto out = std::make_shared<catalog_jobs>(context);
  out->own_entries.start(
      [state](frontend::job_round& round) { return state->maintain(round); });
  out->agent_sync.start([state](frontend::job_round& round) {
    return state->sync_agents(round);
  });
  return out;
}

awaitable<void> propose_check_results(frontend::job_context jobs,
                                      std::vector<pb::CatalogChange> changes,
                                      checks::leadership decided_under) {
  auto& node = jobs.node;
  const auto propose = [&node](const pb::CatalogChange& change) {
    frontend::propose_and_forget(node, catalog_partition,
                                 command_of(node, change));
  };
  for (const auto& each : changes)
    if (!is_expired_timer(each))
      propose(each);
  std::erase_if(changes, std::not_fn(is_expired_timer));
  if (changes.empty())
    co_return;
  const auto meta = frontend::with_timeout(node, majority_wait);
  const frontend::store catalog(node, meta, catalog_partition);
  const auto confirmed = co_await catalog.barrier();
  if (!confirmed || node.time().steady() > meta.deadline
      || checks::leadership_of(node) != decided_under)
    co_return; // the schedule repeats what is still due
  if (node.facts().standalone || decided_under.leader != node.members()->self) {
    std::ranges::for_each(changes, propose);
    co_return;
  }
  // The next leader confirms heartbeats that this one knows nothing about.
  const frontend::job_round in_term(jobs, catalog_partition,
                                    {.term = decided_under.term}, {});
  std::vector<frontend::proposal> all;
  all.reserve(changes.size());
  for (const auto& each : changes)
    all.push_back({catalog_partition, command_of(node, each)});
  co_await in_term.propose_each(std::move(all));
}

awaitable<bool> catch_up_for_heartbeats(api::node& node) {
  const auto meta = frontend::with_timeout(node, majority_wait);
  const auto done = co_await catch_up_with_leader(node, meta);
  co_return done.has_value();
}

awaitable<std::string> send_heartbeats(api::node& node, node_id to,
                                       std::string heartbeats) {
  auto got = co_await common::ask_members(
      node, frontend::with_timeout(node, majority_wait),
      common::question_about(heartbeat_topic, heartbeats), to);
  if (!got || got->answers.empty())
    co_return std::string();
  co_return std::move(got->answers.front());
}

v1::reply cluster_error_reply(const error& why) {
  switch (why.code) {
  case errc::unavailable:
    return v1::text_reply("No cluster leader: " + why.message, 500);
  case errc::unknown:
  case errc::deadline_exceeded:
    return v1::text_reply(
        "The request may or may not have been done: " + why.message, 500);
  case errc::resource_exhausted: {
    auto out = v1::text_reply("rate limit exceeded: " + why.message, 429);
    out.headers.emplace_back("Retry-After", "1");
    return out;
  }
  default:
    return v1::text_reply(why.message, 500);
  }
}

} // namespace muster::consul
