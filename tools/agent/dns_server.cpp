#include "tools/agent/dns_server.hpp"

#include <algorithm>
#include <list>
#include <string>
#include <utility>

#include <boost/asio/ip/tcp.hpp>
#include <boost/asio/ip/udp.hpp>
#include <boost/asio/read.hpp>
#include <boost/asio/write.hpp>
#include <spdlog/spdlog.h>

#include "actors/support/accounts/random.hpp"
#include "protocols/base/limits/limits.hpp"
#include "protocols/transport/dns/server/framing.hpp"
#include "protocols/transport/dns/server/upstream.hpp"

namespace muster::agent {

namespace {

using asio::ip::tcp;
using asio::ip::udp;

/// Covers a move to another member, within a resolver's usual timeout.
constexpr milliseconds cluster_timeout{4'500};
constexpr milliseconds connection_timeout{10'000};
constexpr milliseconds failure_pause{100};
/// Further datagrams are dropped, and further connections closed.
constexpr std::size_t open_queries_max = 1'024;
constexpr std::size_t query_bytes_max = 4'096;

dns::upstream::settings recursors_of(const agent_config& config) {
  dns::upstream::settings out{.draw = &accounts::random_number<std::uint16_t>};
  for (const auto& text : config.recursors)
    if (const auto server = parse_host_port(text))
      out.servers.push_back(
          {asio::ip::make_address(server->host), server->port});
  return out;
}

bool is_in(const dns::name& asked, std::string_view domain) {
  const auto parsed = domain.empty() ? std::nullopt : dns::name::parse(domain);
  return parsed && asked.is_in(*parsed);
}

} // namespace

class dns_server::implementation {
public:
  implementation(asio::any_io_executor executor, const host_state& host,
                 cluster_link& link)
      : executor_(std::move(executor)), host_(host), link_(link),
        recursors_(recursors_of(host.config())),
        writer_(recursors_.has_servers()) {}

  void listen(const asio::ip::address& address, std::uint16_t port) {
    tcp::acceptor listener(executor_, {address, port});
    auto& socket =
        sockets_.emplace_back(executor_, udp::endpoint(address, port));
    spawn_vital(executor_, receive_datagrams(socket));
    spawn_vital(executor_, accept_connections(std::move(listener)));
  }

private:
  awaitable<void> receive_datagrams(udp::socket& socket) {
    for (std::string buffer(query_bytes_max, '\0');;) {
      udp::endpoint sender;
      const auto [problem, size] = co_await socket.async_receive_from(
          asio::buffer(buffer), sender, with_errors);
      if (!problem)
        spawn(executor_,
              answer_datagram(socket, sender, buffer.substr(0, size)));
    }
  }

  awaitable<void> answer_datagram(udp::socket& socket, udp::endpoint sender,
                                  std::string query) {
    const common::held_permit permit(permits_);
    if (!permit)
      co_return;
    const auto response =
        co_await answer(std::move(query), dns::transport::datagram);
    if (!response.empty())
      co_await socket.async_send_to(asio::buffer(response), sender,
                                    with_errors);
  }

  awaitable<void> accept_connections(tcp::acceptor listener) {
    for (;;) {
      auto [problem, socket] = co_await listener.async_accept(with_errors);
      if (problem)
        co_await pause_for(failure_pause);
      else
        spawn(executor_, serve_connection(
                             std::make_shared<tcp::socket>(std::move(socket))));
    }
  }

  awaitable<void> serve_connection(std::shared_ptr<tcp::socket> socket) {
    const common::held_permit permit(permits_);
    asio::steady_timer timer(executor_);
    for (bool is_open = static_cast<bool>(permit); is_open;) {
      timer.expires_after(connection_timeout);
      timer.async_wait([socket](boost::system::error_code cancelled) {
        if (!cancelled)
          std::ignore = socket->close(cancelled);
      });
      dns::length_bytes length{};
      if (std::get<0>(co_await asio::async_read(*socket, asio::buffer(length),
                                                with_errors)))
        break;
      std::string query(dns::read_length(length), '\0');
      if (std::get<0>(co_await asio::async_read(*socket, asio::buffer(query),
                                                with_errors)))
        break;
      const auto response =
          co_await answer(std::move(query), dns::transport::stream);
      if (response.empty())
        break;
      const auto framed = dns::with_length(response);
      is_open = !std::get<0>(co_await asio::async_write(
          *socket, asio::buffer(framed), with_errors));
    }
  }

  /// Returns "" if the message gets no response.
  awaitable<std::string> answer(std::string query, dns::transport transport) {
    const auto request = dns::request::read(query);
    if (!request)
      co_return std::string();
    const auto refuse = [&](dns::outcome code) {
      return std::string(writer_.write(*request, code));
    };
    if (request->fault() != dns::outcome::done)
      co_return refuse(request->fault());
    const auto& asked = request->asked();
    const bool is_own = is_in(asked, host_.config().domain)
                        || is_in(asked, host_.config().alt_domain);
    const bool can_recurse =
        recursors_.has_servers() && request->wants_recursion();
    // The host's other reverse lookups must not wait for a cluster that is
    // down.
    if (is_own || (is_in(asked, "arpa") && (link_.serving() || !can_recurse))) {
      auto response = co_await ask_cluster(query, transport);
      if (!response.empty())
        co_return response;
      // An unknown result must not look like a name that does not exist.
      if (is_own || !can_recurse)
        co_return refuse(dns::outcome::failed);
    }
    if (!can_recurse)
      co_return refuse(dns::outcome::refused);
    auto response = co_await recursors_.forward(std::move(query), transport);
    co_return response.empty() ? refuse(dns::outcome::failed) : response;
  }

  awaitable<std::string> ask_cluster(const std::string& query,
                                     dns::transport transport) {
    const auto& config = host_.config();
    wire::DnsRequest request;
    *request.mutable_identity() = link_.identity();
    request.set_message(query);
    request.set_is_over_tcp(transport == dns::transport::stream);
    request.set_token(host_.token(token_names::dns));
    request.set_has_recursors(recursors_.has_servers());
    request.set_domain(config.domain);
    request.set_alt_domain(config.alt_domain);
    request.set_service_ttl(config.dns_config.service_ttl);
    request.set_node_ttl(config.dns_config.node_ttl);
    request.set_soa_min_ttl(config.dns_config.soa_min_ttl);
    request.set_only_passing(config.dns_config.only_passing);
    request.set_udp_answer_limit(config.dns_config.udp_answer_limit);
    request.set_a_record_limit(config.dns_config.a_record_limit);
    request.set_enable_truncate(config.dns_config.enable_truncate);
    request.set_seed(accounts::random_number<std::uint64_t>());
    auto response = co_await send(request);
    if (response.alias_question().empty())
      co_return response.message();
    request.set_alias_question(response.alias_question());
    request.set_alias_answer(co_await recursors_.forward(
        response.alias_question(), dns::transport::datagram));
    response = co_await send(request);
    co_return response.message();
  }

  /// The response is empty if the cluster has none.
  awaitable<wire::DnsResponse> send(const wire::DnsRequest& request) {
    const auto answer = co_await link_.read(
        "ResolveName", request.SerializeAsString(), cluster_timeout);
    const auto failure = answer ? std::string() : answer.error().message;
    if (std::exchange(failure_, failure) != failure && !answer)
      spdlog::warn("cannot answer DNS queries: {}", failure);
    wire::DnsResponse response;
    if (answer && !response.ParseFromString(*answer))
      response.Clear();
    co_return response;
  }

  asio::any_io_executor executor_;
  const host_state& host_;
  cluster_link& link_;
  dns::upstream recursors_;
  dns::reply_writer writer_;
  common::permits permits_{open_queries_max};
  std::list<udp::socket> sockets_;
  std::string failure_; ///< of the last query, so that it is logged once
};

dns_server::dns_server(asio::any_io_executor executor, const host_state& host,
                       cluster_link& link)
    : implementation_(
        std::make_unique<implementation>(std::move(executor), host, link)) {}

dns_server::~dns_server() = default;

result<void> dns_server::listen(const listen_address& address) {
  try {
    implementation_->listen(asio::ip::make_address(address.host), address.port);
    return {};
  } catch (const boost::system::system_error& problem) {
    return fail(errc::failed_precondition,
                "cannot listen for DNS on "
                    + cluster::address_text(address.host, address.port) + ": "
                    + problem.code().message());
  }
}

} // namespace muster::agent
