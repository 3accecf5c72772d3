#include "protocols/apis/consul/agents/service.hpp"

#include <algorithm>
#include <functional>
#include <optional>
#include <stop_token>
#include <string>
#include <utility>

#include "actors/api/node.hpp"
#include "actors/api/readiness.hpp"
#include "actors/core/base/ascii.hpp"
#include "actors/core/model/consul/builtin.hpp"
#include "protocols/apis/consul/agents/host_sync.hpp"
#include "protocols/apis/consul/dns/zone.hpp"
#include "protocols/apis/consul/http/effects.hpp"
#include "protocols/apis/consul/v1/acl/resolution.hpp"
#include "protocols/apis/consul/v1/services/dns_catalog.hpp"
#include "protocols/base/async/own_instances.hpp"
#include "protocols/transport/dns/questions.hpp"
#include "protocols/transport/dns/responder.hpp"

namespace muster::agents {

namespace {

using boost::asio::awaitable;
using pipeline::grpc_call;

/// A member without news from the leader for this long cannot serve writes.
constexpr milliseconds leader_contact_max{1'500};

bool should_agents_move(const api::node& node) {
  if (!api::not_ready_reason(node).empty())
    return true;
  const auto group = node.group(partition_id{0});
  return !node.facts().standalone
         && (group.leader.value == 0
             || group.last_contact > leader_contact_max);
}

error error_of(unsigned status, std::string text) {
  return {status == 401   ? errc::unauthenticated
          : status == 403 ? errc::permission_denied
          : status == 409 ? errc::failed_precondition
          : status == 400 ? errc::invalid_argument
                          : errc::unavailable,
          std::move(text)};
}

template <class Request>
result<pipeline::decoded_request> decode(std::string_view bytes) {
  auto request = std::make_shared<Request>();
  if (!request->ParseFromArray(bytes.data(), static_cast<int>(bytes.size())))
    return fail(errc::invalid_argument, "cannot parse the request");
  const std::string_view node = request->identity().node();
  return pipeline::decoded_request{
      .message = std::move(request), .resource = {}, .key = node};
}

/// One request of an agent, with the node's current state.
class agent_call {
public:
  agent_call(grpc_call& from, rpc::name_list certified_names)
      : from_(from), dependencies(from.dependencies<service_dependencies>()),
        effects{from.node(), *dependencies.api, from.meta().trace},
        call{*dependencies.api->api_context, no_query_} {
    from.is_checked = true; // Every method starts with `admit`.
    if (dependencies.trusts_certificates && certified_names)
      certified_names_ = *certified_names;
  }

  result<void> admit(const wire::Identity& agent) {
    consul::refresh(call, effects.node);
    if (!call.stored)
      return fail(errc::unavailable, "this node has not loaded its catalog");
    result<void> admitted;
    try {
      admit_agent(call, agent, certified_names_,
                  dependencies.api->requires_token);
    } catch (v1::refused& why) {
      admitted = std::unexpected(error_of(why.status, std::move(why.text)));
    }
    agent_token_ = call.who;
    if (call.who)
      from_.identify(call.who->caller.who);
    return admitted;
  }

  /// A valid token of the request's own is enough to read, as on the HTTP port.
  /// A host therefore keeps its DNS after the agent's token has expired.
  result<void> admit_reader(const wire::Identity& agent,
                            const std::string& secret) {
    auto admitted = admit(agent);
    if (admitted || secret.empty() || secret == model::consul::anonymous_secret
        || (admitted.error().code != errc::unauthenticated
            && admitted.error().code != errc::permission_denied)
        || !use(secret) || !call.who)
      return admitted;
    from_.identify(call.who->caller.who);
    return {};
  }

  /// Raises a warning, but not for a caller that knows neither a valid token
  /// nor the ID of a registered node.
  void report_refusal(const wire::Identity& agent, const error& why) const {
    if (why.code == errc::unavailable || why.code == errc::invalid_argument
        || !call.stored)
      return;
    const auto node = call.stored->find_host(agent.node());
    if (why.code == errc::failed_precondition
        || (node && !agent.node_id().empty()
            && node->record->id() == agent.node_id()))
      dependencies.refusals.record(ascii::lower(agent.node()),
                                   "the agent of the node "
                                       + v1::quote(agent.node())
                                       + " is refused: " + why.message,
                                   effects.node.time().steady());
  }

  /// Admits the agent with the permissions that the leader knows.
  awaitable<result<void>> admit_to_write(const wire::Identity& agent) {
    const auto caught_up = co_await effects.catch_up();
    MUSTER_CO_TRY(caught_up);
    co_return admit(agent);
  }

  bool use(const std::string& secret) {
    return use_token(call, secret, dependencies.api->requires_token);
  }

  /// Runs a step with a token, or as the agent if `secret` is null, and carries
  /// out its effects. An error is the cluster's, whereas a reply with another
  /// status than 200 is a refusal.
  awaitable<result<v1::reply>> run(const std::string* secret,
                                   const std::function<v1::reply()>& step) {
    auto reply = v1::run([&] {
      // An unknown token is refused only by a step that changes something.
      call.who = agent_token_;
      if (secret != nullptr)
        use(*secret);
      return step();
    });
    while (reply.effect.index() != 0) {
      const auto done = co_await carry_out(reply);
      MUSTER_CO_TRY(done);
      consul::refresh(call, effects.node);
      reply = v1::run([&] { return reply.then(call, *done); });
    }
    co_return reply;
  }

  /// For the steps that the synchronization cannot do without.
  awaitable<result<void>> require(const std::function<v1::reply()>& step) {
    auto reply = co_await run(nullptr, step);
    MUSTER_CO_TRY(reply);
    if (reply->status != 200)
      co_return std::unexpected(error_of(reply->status, reply->body));
    co_return result<void>();
  }

private:
  awaitable<result<v1::outcome>> carry_out(v1::reply& reply) const {
    if (auto* work = std::get_if<v1::slow_work>(&reply.effect))
      co_return co_await effects.work(std::move(*work));
    result<model::outcome> done;
    if (const auto* write = std::get_if<v1::record_write>(&reply.effect))
      done = co_await effects.write(write->command);
    else
      done = co_await effects.change(std::get<pb::CatalogChange>(reply.effect));
    MUSTER_CO_TRY(done);
    if (done->code == errc::aborted)
      co_return fail(errc::aborted, done->message);
    co_return v1::outcome{done->code, done->message, done->existed, done->data};
  }

  grpc_call& from_;
  const common::params no_query_;
  std::vector<std::string> certified_names_;
  std::shared_ptr<const v1::token> agent_token_;

public:
  const service_dependencies& dependencies;
  const consul::effects effects;
  v1::call call;
};

class heartbeat_stream final : public rpc::stream_events {
public:
  explicit heartbeat_stream(std::shared_ptr<grpc_call> call)
      : call_(std::move(call)),
        agent_(call_->decoded<wire::Heartbeat>().identity()),
        node_name_(ascii::lower(agent_.node())) {
    call_->is_checked = true; // Each heartbeat is, including the first.
    ++dependencies().stream_count;
    on_closing_.emplace(
        dependencies().closing.get_token(), [stream = call_->stream()] {
          stream->close({errc::unavailable, "this node is shutting down"});
        });
  }

  void on_message(std::string_view message) override {
    wire::Heartbeat heartbeat;
    if (!heartbeat.ParseFromArray(message.data(),
                                  static_cast<int>(message.size()))) {
      call_->close({errc::invalid_argument, "cannot parse the heartbeat"});
      return;
    }
    agent_call request(*call_, call_->stream()->certified_names());
    if (auto admitted = request.admit(agent_); !admitted) {
      // The refusal may be outdated, and the agent must not send its other
      // requests here.
      if (should_agents_move(call_->node()))
        admitted =
            fail(errc::unavailable, "it is not ready, or has lost the leader");
      request.report_refusal(agent_, admitted.error());
      call_->close(std::move(admitted.error()));
      return;
    }
    const auto& node = call_->node();
    const auto now = node.time().steady();
    auto& contacts = dependencies().contacts;
    contacts.record(node_name_, heartbeat.is_leaving(), now);
    if (heartbeat.cannot_save())
      dependencies().failed_saves.record(
          node_name_,
          "the agent of the node " + v1::quote(agent_.node())
              + " cannot write to its data directory",
          now);
    wire::Ack ack;
    if (const auto& stored = request.call.stored; seen_.lock() != stored) {
      seen_ = stored;
      fingerprint_ = fingerprint_of(*stored, node_name_);
    }
    ack.set_fingerprint(fingerprint_);
    ack.set_should_move(!contacts.is_reporting(now)
                        || should_agents_move(node));
    if (const auto members = node.members();
        std::exchange(members_, members) != members)
      describe_cluster(*ack.mutable_cluster());
    call_->stream()->write({.text = ack.SerializeAsString()});
  }

  void on_end() override {
    on_closing_.reset();
    --dependencies().stream_count;
  }

private:
  const service_dependencies& dependencies() const {
    return call_->dependencies<service_dependencies>();
  }

  void describe_cluster(wire::ClusterInfo& to) const {
    const auto& api = *dependencies().api->api_context;
    to.set_datacenter(api.datacenter);
    to.set_acl_enabled(api.acl_enabled);
    to.set_denies_by_default(api.otherwise
                             == consul::acl::default_policy::deny);
    to.set_http_port(dependencies().http_port);
    to.set_members_up(static_cast<std::uint32_t>(std::ranges::count(
        members_->all, cluster::member_state::up, &cluster::member::state)));
    // A standalone node may not know the address that agents reach it at.
    if (!call_->node().facts().standalone)
      for (const auto& member : members_->all)
        to.add_member_hosts(member.host);
  }

  const std::shared_ptr<grpc_call> call_;
  const wire::Identity agent_;
  const std::string node_name_;
  cluster::member_list_ptr members_; ///< as the agent knows them
  std::weak_ptr<const catalog::table_snapshot> seen_;
  std::uint64_t fingerprint_ = 0; ///< in that snapshot
  std::optional<std::stop_callback<std::function<void()>>> on_closing_;
};

std::shared_ptr<rpc::stream_events>
watch(const std::shared_ptr<grpc_call>& call) {
  return std::make_shared<heartbeat_stream>(call);
}

/// Names a service or check by the ID at the start of its JSON.
std::string describe_refusal(std::string_view subject, std::string_view field,
                             const std::string& record, const v1::reply& why) {
  return std::string(subject) + ' '
         + v1::quote(string_at(v1::parse_object(record), field)) + ": "
         + why.body;
}

awaitable<result<std::string>> sync(grpc_call& from,
                                    const rpc::unary_call& transport) {
  const auto& request = from.decoded<wire::SyncRequest>();
  const auto& agent = request.identity();
  agent_call exchange(from, transport.certified_names());
  auto done = co_await exchange.admit_to_write(agent);
  MUSTER_CO_TRY(done);
  // The leader must learn of the agent no later than of its node.
  exchange.dependencies.contacts.record(ascii::lower(agent.node()), false,
                                        from.node().time().steady());
  auto& c = exchange.call;
  std::function<v1::reply()> step = [&] { return sync_node(c, request); };
  done = co_await exchange.require(step);
  if (!done && done.error().code == errc::failed_precondition)
    exchange.report_refusal(agent, done.error());
  MUSTER_CO_TRY(done);

  wire::SyncResponse response;
  wanted_ids wanted;
  for (const auto& check : request.checks()) {
    step = [&] { return sync_check(c, request, check, wanted); };
    const auto reply = co_await exchange.run(
        check.token().empty() ? nullptr : &check.token(), step);
    MUSTER_CO_TRY(reply);
    if (reply->status != 200)
      response.add_refusals(
          describe_refusal("check", "CheckID", check.json(), *reply));
  }
  for (const auto& service : request.services()) {
    step = [&] { return sync_service(c, request, service, wanted); };
    const auto reply = co_await exchange.run(&service.token(), step);
    MUSTER_CO_TRY(reply);
    if (reply->status != 200)
      response.add_refusals(
          describe_refusal("service", "ID", service.json(), *reply));
  }
  step = [&] {
    return finish_sync(c, request, wanted,
                       static_cast<std::size_t>(response.refusals_size()));
  };
  done = co_await exchange.require(step);
  MUSTER_CO_TRY(done);
  describe_result(*c.stored, agent.node(), response);
  co_return response.SerializeAsString();
}

awaitable<result<std::string>> leave(grpc_call& from,
                                     const rpc::unary_call& transport) {
  const auto& agent = from.decoded<wire::LeaveRequest>().identity();
  agent_call exchange(from, transport.certified_names());
  const auto admitted = co_await exchange.admit_to_write(agent);
  MUSTER_CO_TRY(admitted);
  const auto change = remove_node(agent.node());
  const auto done = co_await exchange.effects.change(change);
  MUSTER_CO_TRY(done);
  if (done->code != errc::ok)
    co_return fail(done->code, done->message);
  co_return std::string();
}

awaitable<result<std::string>> resolve_token(grpc_call& from,
                                             const rpc::unary_call& transport) {
  const auto& request = from.decoded<wire::TokenRequest>();
  agent_call exchange(from, transport.certified_names());
  const auto caught_up = co_await exchange.effects.catch_up();
  MUSTER_CO_TRY(caught_up);
  wire::TokenResponse response;
  try {
    MUSTER_CO_TRY(exchange.admit_reader(request.identity(), request.secret()));
    if (const auto& c = exchange.call;
        exchange.use(request.secret()) && c.who) {
      const auto& accessor = c.who->caller.who->name;
      response.set_exists(true);
      response.set_accessor(accessor);
      response.set_rules(consul::acl::to_text(v1::rules_of_token(c, accessor)));
      response.set_expires_ms(c.who->expires_ms);
    }
  } catch (v1::refused& why) {
    co_return fail(errc::internal, std::move(why.text));
  }
  co_return response.SerializeAsString();
}

/// The `consul` zone with the agent's settings and token.
result<std::shared_ptr<const dns::zone>>
zone_for(const agent_call& exchange, const wire::DnsRequest& request) {
  const auto& context = exchange.dependencies.api->api_context;
  const auto& node = exchange.effects.node;
  const auto whole = v1::make_dns_catalog(context, [&](v1::call& c) {
    consul::refresh(c, node);
    c.secret = request.token();
    c.from = request.identity().address();
  });
  const consul::dns_settings settings{
      .domain = request.domain(),
      .other_domain = request.alt_domain(),
      .datacenter = context->datacenter,
      .services = consul::service_ttl_rules::parse(request.service_ttl())
                      .value_or(consul::service_ttl_rules{}),
      .node_ttl = request.node_ttl(),
      .negative_ttl = request.soa_min_ttl(),
      .only_passing = request.only_passing(),
      .small_responses_max = std::max(request.udp_answer_limit(), 1U),
      .addresses_max = request.a_record_limit(),
      .sets_tc_flag = request.enable_truncate(),
      .near_zone = exchange.dependencies.zone};
  return consul::make_dns_zone(
      {whole}, [whole] { return whole->all(); }, settings);
}

/// Only the agent can reach its recursors. It gets the question for an alias
/// that leaves the zone, and asks again with their answer.
std::vector<dns::record> follow_alias(const dns::upstream_query& query,
                                      const wire::DnsRequest& request,
                                      wire::DnsResponse& response) {
  constexpr std::size_t records_max = 5;
  const auto& reply = *query.begun;
  if (!reply.follow)
    return {};
  response.set_alias_question(
      dns::question_of(*reply.follow, query.from->type()));
  if (response.alias_question() != request.alias_question())
    return {};
  return dns::records_in(request.alias_answer(), records_max, reply.follow_ttl);
}

awaitable<result<std::string>> resolve_name(grpc_call& from,
                                            const rpc::unary_call& transport) {
  const auto& request = from.decoded<wire::DnsRequest>();
  auto& node = from.node();
  if (common::lacks_own_instances(node))
    co_await common::await_own_instances(node);
  agent_call exchange(from, transport.certified_names());
  MUSTER_CO_TRY(exchange.admit_reader(request.identity(), request.token()));
  if (api::is_closed_to_stale_reads(node))
    co_return fail(errc::unavailable, "this node's data may be outdated");
  // An empty answer would look as if the service did not exist.
  if (!request.token().empty() && !exchange.use(request.token())) {
    const error refusal{errc::permission_denied,
                        "the agent's DNS token is unknown or expired; set "
                        "acl.tokens.dns or acl.tokens.default"};
    exchange.report_refusal(request.identity(), refusal);
    co_return std::unexpected(refusal);
  }
  auto zone = zone_for(exchange, request);
  MUSTER_CO_TRY(zone);
  dns::responder responder({std::move(*zone)}, request.has_recursors(),
                           request.seed());
  auto answer = responder.respond(
      request.message(),
      request.is_over_tcp() ? dns::transport::stream : dns::transport::datagram,
      static_cast<std::uint32_t>(to_unix_ms(node.time().wall()) / 1'000), false,
      ip_address::parse(request.identity().address()));
  wire::DnsResponse response;
  if (answer.open && answer.open->begun) {
    auto records = follow_alias(*answer.open, request, response);
    answer.bytes =
        responder.finish(std::move(*answer.open), std::move(records));
  }
  response.set_message(std::string(answer.bytes));
  co_return response.SerializeAsString();
}

constexpr common::permission needs(common::action action) {
  return {.where = common::scope::product,
          .what = action,
          .fixed_name = "consul/agents",
          .subject = common::audit_subject::naming,
          .checked_in_handler = true,
          .served = common::availability::while_lagging};
}

constexpr std::string_view service_name = "Agents";
constexpr pipeline::grpc_method methods[] = {
    {.service = service_name,
     .name = "Watch",
     .needs = needs(common::action::read),
     .stream = &watch,
     .decode = &decode<wire::Heartbeat>,
     .counts_as_connection = true},
    {.service = service_name,
     .name = "Sync",
     .needs = needs(common::action::write),
     .unary = &sync,
     .decode = &decode<wire::SyncRequest>},
    {.service = service_name,
     .name = "Leave",
     .needs = needs(common::action::write),
     .unary = &leave,
     .decode = &decode<wire::LeaveRequest>,
     .changes = pb::AuditRecord::DELETE},
    {.service = service_name,
     .name = "ResolveToken",
     .needs = needs(common::action::read),
     .unary = &resolve_token,
     .decode = &decode<wire::TokenRequest>},
    {.service = service_name,
     .name = "ResolveName",
     .needs = needs(common::action::read),
     .unary = &resolve_name,
     .decode = &decode<wire::DnsRequest>},
};

} // namespace

pipeline::grpc_api
agent_service(std::shared_ptr<const service_dependencies> dependencies) {
  return {.product = "agents",
          .package = "muster.agents.wire",
          .methods = methods,
          .parts = std::move(dependencies)};
}

} // namespace muster::agents
