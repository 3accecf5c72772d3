#include "tools/agent/forwarder.hpp"

#include <algorithm>
#include <initializer_list>
#include <stop_token>
#include <utility>

#include "actors/core/base/ascii.hpp"
#include "actors/core/base/split.hpp"
#include "actors/core/cluster/members.hpp"
#include "protocols/apis/consul/v1/base/json.hpp"

namespace muster::agent {

namespace {

/// As Consul's `rpc_hold_timeout`.
constexpr milliseconds hold_timeout{7'000};
constexpr milliseconds retry_pause{250};
/// Longer than the longest blocking query.
constexpr milliseconds request_timeout{660'000};
constexpr std::size_t response_bytes_max = std::size_t{256} << 20U;
/// One change can end all blocking queries of the host at once. Their next
/// round must not cost a TLS handshake each.
constexpr std::size_t idle_connections_max = 10'000;

bool is_among(std::string_view name,
              std::initializer_list<std::string_view> names) {
  return std::ranges::any_of(names, [name](std::string_view known) {
    return ascii::equal_ignoring_case(name, known);
  });
}

/// These describe one connection, or an encoding that only it needs.
bool is_hop_header(std::string_view name) {
  return is_among(name,
                  {"Host", "Connection", "Keep-Alive", "Content-Length",
                   "Transfer-Encoding", "TE", "Upgrade", "Expect",
                   "Accept-Encoding", "Content-Encoding", "X-Forwarded-For"});
}

/// The node would take the caller's address for its host, which is wrong behind
/// NAT or with several interfaces.
void name_own_node(outbound::request& request, const std::string& node) {
  std::string query;
  for (const auto pair : split(request.url.query, '&'))
    query.append(query.empty() ? "" : "&")
        .append(pair == "near=_agent" ? "near=" + common::url_encode(node)
                                      : std::string(pair));
  request.url.query = std::move(query);
  if (request.url.path != "/v1/session/create")
    return;
  auto body = ascii::trim_space(request.body).empty()
                  ? boost::json::value()
                  : parse_or_null(request.body);
  if (body.is_null() && !ascii::trim_space(request.body).empty()
      && ascii::trim_space(request.body) != "null")
    return; // The node explains what is wrong with it.
  auto* session = body.is_null() ? &body.emplace_object() : body.if_object();
  if (session == nullptr)
    return;
  std::string field = "Node";
  for (const auto& member : *session)
    if (ascii::equal_ignoring_case(member.key(), field))
      field = member.key();
  if (stringify(*session, field).empty())
    (*session)[field] = node;
  request.body = boost::json::serialize(body);
}

outbound::request prepare(http_request& incoming, const common::params& query,
                          const host_state& host) {
  outbound::request out{
      .url = {.host = {}, .path = incoming.path, .query = incoming.query},
      .method = incoming.method};
  out.body = std::move(incoming.body);
  for (const auto& header : incoming.headers)
    if (!is_hop_header(header.first))
      out.headers.push_back(header);
  if (const auto token = host.token(token_names::by_default);
      !token.empty() && secret_of(incoming, query).empty())
    out.set_header("X-Consul-Token", token);
  name_own_node(out, host.config().node_name);
  return out;
}

v1::reply to_reply(outbound::response response) {
  std::erase_if(response.headers,
                [](const auto& header) { return is_hop_header(header.first); });
  return {.status = response.status,
          .body = std::move(response.body),
          .headers = std::move(response.headers)};
}

/// Sends a request on a connection of its own, which ends when `stop` does.
awaitable<outbound::outcome<outbound::response>>
send_alone(outbound::request request, outbound::call_options options) {
  outbound::http_stream stream(co_await asio::this_coro::executor,
                               std::move(request), std::move(options));
  const auto opened = co_await stream.open();
  MUSTER_CO_TRY(opened);
  auto response = stream.head();
  while (response.body.size() <= response_bytes_max) {
    const auto size = co_await stream.read(response.body);
    MUSTER_CO_TRY(size);
    if (*size == 0)
      co_return response;
  }
  const outbound::failure too_large{outbound::failure::kind::too_large,
                                    "the response is larger than 256 MiB"};
  co_return std::unexpected(too_large);
}

awaitable<outbound::outcome<outbound::response>>
send_to(member_link& member, outbound::request request,
        const std::optional<outbound::tls_options>& tls,
        std::stop_token client_gone) {
  request.url.is_secure = tls.has_value();
  request.url.host = member.address.host;
  request.url.port = static_cast<std::uint16_t>(member.cluster.http_port());
  const bool is_read = request.method == "GET";
  outbound::call_options options{
      .timeout = request_timeout,
      .body_bytes_max = response_bytes_max,
      .tls = tls.value_or(outbound::tls_options{}),
      .proxies = nullptr,
      .stop = (is_read ? member.replaced : member.abandoned).get_token()};
  if (is_read) {
    if (!member.pool)
      member.pool = std::make_unique<outbound::connection_pool>(
          options, idle_connections_max);
    auto response = co_await member.pool->fetch(std::move(request),
                                                request_timeout, client_gone);
    if (response)
      co_return std::move(*response);
    const outbound::failure why{outbound::failure::kind::closed,
                                response.error().message};
    co_return std::unexpected(why);
  }
  std::stop_source stop;
  const auto cancel = [&stop] { stop.request_stop(); };
  const std::stop_callback on_member_lost(options.stop, cancel);
  const std::stop_callback on_client_gone(client_gone, cancel);
  options.stop = stop.get_token();
  co_return co_await send_alone(std::move(request), std::move(options));
}

bool was_not_sent(const outbound::failure& why) {
  using enum outbound::failure::kind;
  return why.what == lookup || why.what == connect
         || (why.what == cancelled && !why.was_connected);
}

/// The failures with which a node promises that it has changed nothing.
bool was_not_applied(const outbound::response& response) {
  return response.status == 503
         || response.body.starts_with("No cluster leader")
         || response.body.starts_with("server is STARTING");
}

} // namespace

awaitable<v1::reply> forward(http_request& request, const host_state& host,
                             cluster_link& link,
                             std::optional<outbound::tls_options> tls) {
  common::params query;
  if (const auto parsed = query.parse(request.query); !parsed)
    co_return v1::text_reply(parsed.error().message, 400);
  const bool is_blocking = query.find("index").has_value();
  auto outgoing = prepare(request, query, host);
  auto deadline = steady_now() + hold_timeout;
  for (bool is_retry = false;; is_retry = true) {
    const auto member = co_await link.wait_for_member(deadline);
    // An agent that has never been admitted does not know the port.
    if (!member || member->cluster.http_port() == 0)
      co_return v1::text_reply(link.describe_outage(), 500);
    auto response =
        co_await send_to(*member, outgoing, tls, request.client_gone);
    // The member may have lost the leader, and the caller's retry must not go
    // to it again.
    if (response && response->status >= 500) {
      const bool has_moved = co_await link.move_if_advised(member);
      deadline = steady_now() + hold_timeout;
      if (has_moved && !is_retry
          && (outgoing.method == "GET" || was_not_applied(*response)))
        continue;
    }
    if (response)
      co_return to_reply(std::move(*response));
    if (!is_retry) {
      deadline = steady_now() + hold_timeout;
      // The client's own timeout has been running since the first attempt.
      if (is_blocking)
        outgoing.url.query.insert(0, "wait=1s&");
    }
    const auto& why = response.error();
    const bool can_repeat = outgoing.method == "GET" || was_not_sent(why);
    if (!can_repeat || steady_now() >= deadline
        || request.client_gone.stop_requested())
      co_return v1::text_reply(
          (can_repeat ? "rpc error: "
                      : "The request may or may not have been done: ")
              + member->address.host + ": " + why.detail,
          500);
    link.report_failure(member);
    co_await link.wait_for_member(steady_now() + retry_pause, member);
  }
}

} // namespace muster::agent
