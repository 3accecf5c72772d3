#include "protocols/apis/memquorum/services.hpp"

#include <string>
#include <type_traits>
#include <utility>

#include "actors/core/base/utf8.hpp"
#include "actors/core/model/memquorum/domain.hpp"
#include "protocols/apis/memquorum/engines.hpp"
#include "protocols/apis/memquorum/subscriptions.hpp"
#include "protocols/apis/memquorum/values.hpp"

namespace muster::memquorum {

namespace {
namespace grpc_api {

using common::call_scope;

// -- MemQuorumService ---------------------------------------------------------

awaitable<result<wire::SetResponse>> set(call_scope by,
                                         wire::SetRequest& asked) {
  const std::string_view value = asked.value();
  const auto done =
      co_await write_value(by, asked.userid(), asked.key(), value);
  // The `success` field cannot express an unknown outcome.
  if (!done && done.error().code == errc::unknown)
    co_return std::unexpected(done.error());
  wire::SetResponse out;
  out.set_success(done.has_value());
  out.set_message(done ? std::string(value_was_set)
                       : "Error: " + done.error().message);
  co_return out;
}

awaitable<result<wire::GetResponse>> get(call_scope by, wire::GetRequest& asked,
                                         const api_context& shared) {
  auto found =
      co_await read_value(by, asked.userid(), asked.key(), shared.tables);
  MUSTER_CO_TRY(found);
  wire::GetResponse out;
  if (auto& value = *found) {
    if (!is_utf8(*value))
      co_return fail(errc::failed_precondition, std::string(value_is_binary));
    out.set_found(true);
    out.set_value(std::move(*value));
  }
  co_return out;
}

awaitable<result<wire::DeleteResponse>> erase(call_scope by,
                                              wire::DeleteRequest& asked) {
  const auto existed =
      co_await write_value(by, asked.userid(), asked.key(), std::nullopt);
  MUSTER_CO_TRY(existed);
  wire::DeleteResponse out;
  out.set_success(*existed);
  co_return out;
}

awaitable<result<wire::ListResponse>> list(call_scope by,
                                           wire::ListRequest& asked) {
  auto keys = co_await list_keys(by, asked.userid(), asked.pattern());
  MUSTER_CO_TRY(keys);
  wire::ListResponse out;
  for (auto& key : *keys)
    out.add_keys(std::move(key));
  co_return out;
}

// -- PartitionService ---------------------------------------------------------

stored::Change appending(const std::string& topic, wire::Entry& entry) {
  stored::Change change;
  change.mutable_append()->set_topic(topic);
  auto& into = *change.mutable_append()->mutable_entry();
  into.set_key(entry.key());
  into.set_value(std::move(*entry.mutable_value()));
  into.set_time_ms(entry.timestamp());
  return change;
}

awaitable<result<wire::ProduceResponse>> produce(call_scope by,
                                                 wire::ProduceRequest& asked) {
  if (!asked.has_entry())
    co_return fail(errc::invalid_argument, "entry is required");
  auto& entry = *asked.mutable_entry();
  const auto shard = shard_named(by.node, asked.partition(),
                                 rules::split_key(entry.key()).user);
  MUSTER_CO_TRY(shard);
  if (entry.timestamp() == 0)
    entry.set_timestamp(
        static_cast<std::int64_t>(to_unix_ms(by.node.time().wall())));
  const auto change = appending(asked.topic(), entry);
  const auto done = co_await change_shard(by, *shard, change);
  if (!done)
    co_return std::unexpected(to_write_error(done.error()));
  wire::ProduceResponse out;
  out.set_offset(static_cast<std::int64_t>(done->id));
  co_return out;
}

awaitable<result<wire::ReadResponse>> read(call_scope by,
                                           wire::ReadRequest& asked) {
  if (asked.offset() < 0 || asked.count() < 0)
    co_return fail(errc::invalid_argument,
                   "offset and count must not be negative");
  const auto shard = shard_named(by.node, asked.partition(), asked.topic());
  MUSTER_CO_TRY(shard);
  const auto from = static_cast<std::uint64_t>(asked.offset());
  stored::Read what;
  what.mutable_entries()->set_topic(asked.topic());
  what.mutable_entries()->set_from(from);
  what.mutable_entries()->set_count(
      asked.count() == 0 ? model::memory_domain::page_entries_max
                         : static_cast<std::uint32_t>(asked.count()));
  auto found = co_await read_shard(by, *shard, std::move(what),
                                   consistency::linearizable);
  MUSTER_CO_TRY(found);
  if (const auto first = found->stream().first(); from < first)
    co_return fail(errc::out_of_range,
                   "offset out of range; the oldest retained offset is "
                       + std::to_string(first));
  wire::ReadResponse out;
  for (auto& each : *found->mutable_entries())
    *out.add_entries() = to_wire(std::move(each));
  co_return out;
}

/// The request has no topic field, so it applies to the unnamed topic.
awaitable<result<wire::SyncResponse>> sync(call_scope by,
                                           wire::SyncRequest& asked) {
  if (!asked.has_entry() || asked.offset() < 0)
    co_return fail(errc::invalid_argument,
                   "an entry and a non-negative offset are required");
  const auto shard =
      shard_of(by.node, rules::split_key(asked.entry().key()).user);
  auto change = appending({}, *asked.mutable_entry());
  change.mutable_append()->set_at(static_cast<std::uint64_t>(asked.offset()));
  const auto done = co_await change_shard(by, shard, change);
  if (!done && done.error().code != errc::aborted)
    co_return std::unexpected(to_write_error(done.error()));
  wire::SyncResponse out;
  out.set_success(done.has_value());
  co_return out;
}

// -- RaftService and ClusterService -------------------------------------------

/// Raft runs on the cluster port, so a caller here is not a member. It gets no
/// vote, nothing is appended, and its term is ignored.
template <class Answer, class Request>
awaitable<result<Answer>> turn_down(call_scope by, Request& /*asked*/) {
  Answer out;
  out.set_term(static_cast<std::int64_t>(by.node.group(partition_id{0}).term));
  co_return out;
}

awaitable<result<wire::HealthCheckResponse>>
check_health(call_scope by, wire::HealthCheckRequest& /*asked*/) {
  const auto trouble = unavailability_reason(by.node);
  wire::HealthCheckResponse out;
  out.set_healthy(!trouble);
  out.set_status(trouble.value_or("healthy"));
  out.set_timestamp(
      static_cast<std::int64_t>(to_unix_ms(by.node.time().wall())));
  co_return out;
}

awaitable<result<wire::ClusterStatusResponse>>
cluster_status(call_scope by, wire::ClusterStatusRequest& /*asked*/) {
  wire::ClusterStatusResponse out;
  out.set_totalshards(static_cast<std::int32_t>(shard_count(by.node)));
  for (const auto& each : engines_of(by.node)) {
    auto& one = *out.add_nodes();
    one.set_nodeid(to_utf8(each.name));
    one.set_address(to_utf8(each.address));
    one.set_role(std::string(each.role));
    one.set_healthy(each.is_healthy);
    for (const auto shard : each.shards)
      one.add_shards(static_cast<std::int32_t>(shard));
    if (each.role == "LEADER")
      out.set_leaderid(one.nodeid());
  }
  co_return out;
}

// -- calls --------------------------------------------------------------------

template <class Request>
std::string resource_of(const Request& asked) {
  if constexpr (requires { asked.userid(); })
    return user_resource(asked.userid());
  else if constexpr (requires { asked.topic(); })
    return topic_resource(asked.topic());
  else if constexpr (std::is_same_v<Request, wire::SyncRequest>)
    return topic_resource({});
  else
    return {};
}

template <class Answer>
errc outcome_of(const Answer& answer) {
  if constexpr (std::is_same_v<Answer, wire::SetResponse>
                || std::is_same_v<Answer, wire::SyncResponse>)
    return answer.success() ? errc::ok : errc::aborted;
  else
    return errc::ok;
}

template <class Answer, class Request, class... Context>
Request request_of(awaitable<result<Answer>> (*)(call_scope, Request&,
                                                 Context...));

/// Passes `shared` to the handlers that accept it.
template <auto Handler>
auto handle(call_scope by, auto& asked, const api_context& shared) {
  if constexpr (requires { Handler(by, asked); })
    return Handler(by, asked);
  else
    return Handler(by, asked, shared);
}

template <class Request>
result<pipeline::decoded_request> decode(std::string_view bytes) {
  auto asked = std::make_shared<Request>();
  if (!asked->ParseFromArray(bytes.data(), static_cast<int>(bytes.size())))
    return fail(errc::invalid_argument, "cannot parse the request");
  pipeline::decoded_request out{asked, resource_of(*asked)};
  // The key of a topic's message is content.
  if constexpr (requires {
                  asked->userid();
                  asked->key();
                })
    out.key = asked->key();
  return out;
}

template <auto Handler>
awaitable<result<std::string>> respond(pipeline::grpc_call& call,
                                       const rpc::unary_call& /*from*/) {
  auto& asked = call.decoded<decltype(request_of(Handler))>();
  const call_scope by{call.node(), call.meta()};
  const auto& shared = call.dependencies<api_context>();
  auto answer = co_await handle<Handler>(by, asked, shared);
  MUSTER_CO_TRY(answer);
  call.reported = outcome_of(*answer);
  co_return answer->SerializeAsString();
}

template <auto Handler>
constexpr pipeline::grpc_method
unary(std::string_view service, std::string_view name,
      const common::permission& needs,
      pb::AuditRecord::Operation changes = pb::AuditRecord::CREATE) {
  return {.service = service,
          .name = name,
          .needs = needs,
          .unary = &respond<Handler>,
          .decode = &decode<decltype(request_of(Handler))>,
          .changes = changes};
}

constexpr auto* request_vote =
    &turn_down<wire::RequestVoteResponse, wire::RequestVoteRequest>;
constexpr auto* append_entries =
    &turn_down<wire::AppendEntriesResponse, wire::AppendEntriesRequest>;

constexpr pipeline::grpc_method rows[] = {
    unary<&set>("MemQuorumService", "Set", permissions::write),
    unary<&get>("MemQuorumService", "Get", permissions::read),
    unary<&erase>("MemQuorumService", "Delete", permissions::write,
                  pb::AuditRecord::DELETE),
    unary<&list>("MemQuorumService", "List", permissions::read),
    unary<&produce>("PartitionService", "Produce", permissions::write),
    unary<&read>("PartitionService", "Read", permissions::read),
    unary<&sync>("PartitionService", "Sync", permissions::write),
    {.service = "PartitionService",
     .name = "Subscribe",
     .needs = permissions::read,
     .stream = &open_subscription,
     .decode = &decode<wire::SubscribeRequest>,
     .counts_as_connection = true},
    unary<request_vote>("RaftService", "RequestVote", permissions::see_cluster),
    unary<append_entries>("RaftService", "AppendEntries",
                          permissions::see_cluster),
    unary<&check_health>("ClusterService", "HealthCheck", permissions::anybody),
    unary<&cluster_status>("ClusterService", "GetClusterStatus",
                           permissions::see_cluster),
};

} // namespace grpc_api
} // namespace

pipeline::grpc_api grpc_services(std::shared_ptr<const api_context> shared) {
  return {.product = "memquorum",
          .package = "com.github.sydowma.memquorum",
          .methods = grpc_api::rows,
          .parts = std::move(shared)};
}

} // namespace muster::memquorum
