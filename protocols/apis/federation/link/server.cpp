#include "protocols/apis/federation/link/server.hpp"

#include <algorithm>
#include <utility>

#include <boost/asio/this_coro.hpp>
#include <spdlog/spdlog.h>

#include "actors/api/node.hpp"
#include "actors/core/base/ip_address.hpp"
#include "actors/core/federation/peers.hpp"
#include "actors/core/federation/stream.hpp"
#include "actors/support/accounts/sha256.hpp"
#include "protocols/apis/federation/export/stream_out.hpp"
#include "protocols/apis/federation/link/client.hpp"
#include "protocols/apis/federation/link/incoming_call.hpp"
#include "protocols/apis/federation/records.hpp"
#include "protocols/frontend/module/api_module.hpp"
#include "protocols/outbound/probing/networks.hpp"
#include "protocols/transport/net/listener.hpp"

namespace muster::federation {

namespace {
namespace serving {

constexpr std::size_t connections_max = 4'096;
constexpr std::size_t connections_per_address_max = 2'048;
/// Forwarded requests leave room for the streams.
constexpr std::size_t requests_max = 1'024;
/// A cluster at unknown addresses must greet again after this time, so that it
/// stays on record until the link follows it there.
constexpr milliseconds elsewhere_stream_time{10'000};

struct port_state {
  explicit port_state(const frontend::module_context& context)
      : auth(context.auth, context.jobs.node), traffic(context.traffic),
        audit_log(context.audit) {}

  pipeline::chain chain() const { return {here->node(), auth, traffic.get()}; }

  const common::authorizer auth;
  const std::shared_ptr<common::traffic_control> traffic;
  const std::shared_ptr<audit::recorder> audit_log;
  site_ptr here;
  std::shared_ptr<directory> parts;
  common::permits requests{requests_max};
};

/// One accepted connection.
class link_session {
public:
  link_session(port_state& port, channel& with, std::string_view peer_ip)
      : port_(port), here_(*port.here), with_(with), peer_ip_(peer_ip),
        stored_(here_.node()) {}

  boost::asio::awaitable<void> run(int socket) {
    const auto known = here_.state.load();
    if (!co_await with_.accept(socket, known->site()))
      co_return;
    const bool is_linked =
        std::ranges::count(known->links(), with_.peer_certificate(),
                           &wire::Link::certificate)
        != 0;
    if (is_linked)
      with_.trust();
    if (!co_await with_.receive(hello_))
      co_return;
    forwarded_ = from_wire(hello_.request());
    trace_ = forwarded_.trace;
    incoming_call incoming(hello_, peer_ip_, trace_);
    auto done = incoming.admit(port_.chain(), is_linked);
    if (done)
      done = co_await prepare();
    incoming.finish(done ? errc::ok : done.error().code, port_.audit_log.get());
    if (!done) {
      welcome_.clear_claims();
      welcome_.clear_copies();
      welcome_.set_refusal(done.error().message);
      welcome_.set_may_retry(done.error().retriable());
    }
    welcome_.set_version(std::min(hello_.version(), protocol_version));
    const auto sent = co_await with_.send(welcome_);
    if (done && sent && hello_.has_follow())
      co_await stream();
    // The client closes first, because a proxy may drop what precedes a close.
    std::ignore = co_await with_.receive(hello_);
  }

private:
  boost::asio::awaitable<void> stream() {
    const auto source = port_.parts->exports();
    if (!source)
      co_return;
    // A clone must not replace the stream of its original.
    const bool is_known = match_ == peer_match::known;
    const auto peer = hello_.name() + (is_known ? "" : " (elsewhere)");
    const auto until =
        is_known ? steady_time::max() : here_.now() + elsewhere_stream_time;
    co_await stream_to(with_, peer, here_, *source, state_, until);
  }

  async<void> prepare() {
    if (hello_.version() < oldest_protocol_version)
      co_return fail(errc::failed_precondition, "your version is too old");
    if (here_.node().state() != api::node_state::serving)
      co_return fail(errc::unavailable, "the node is not ready");
    if (here_.is_suspended())
      co_return fail(errc::unavailable,
                     "its links are suspended after a restore or a recovery; "
                     "see `musterctl resume` there");
    auto current = co_await stored_.identified_state();
    if (!current)
      co_return fail(errc::unavailable, current.error().message);
    state_ = std::move(*current);
    welcome_.set_identity(state_.identity());
    MUSTER_CO_TRY(here_.check_name(state_));
    const auto* link = find_link(state_, hello_.name());
    const bool is_linked =
        link != nullptr && link->certificate() == with_.peer_certificate();
    if (!is_linked && hello_.has_invitation())
      co_return co_await add_link(false);
    if (!is_linked)
      co_return fail(errc::permission_denied, "it has no link to this cluster");
    with_.trust();
    for (const auto& one : here_.addresses())
      welcome_.add_addresses(one);
    if (hello_.has_probe()) {
      describe_homes();
      co_return result<void>{};
    }
    MUSTER_CO_TRY(co_await check_identities(*link));
    co_return co_await serve_link(*link);
  }

  async<void> check_identities(const wire::Link& link) {
    wire::Peer caller;
    caller.set_identity(hello_.identity());
    *caller.mutable_addresses() = hello_.addresses();
    match_ = match_caller(state_, link, caller);
    result<void> noted;
    if (match_ == peer_match::known && link.identity() != caller.identity())
      noted = co_await stored_.change_peer(state_, wire::PeerChange::LEARN,
                                           link.name(), caller);
    else if (match_ != peer_match::known && hello_.has_follow()
             && must_note_newcomer(link, caller, here_.now_ms()))
      noted = co_await stored_.change_peer(
          state_, wire::PeerChange::NOTE_NEWCOMER, link.name(), caller);
    if (match_ == peer_match::newcomer)
      co_return fail(errc::permission_denied,
                     "it knows " + link.name()
                         + " under another identity. If this cluster replaces "
                           "that one, run `musterctl federation confirm "
                         + link.name() + "` in " + here_.name);
    if (hello_.expected_identity() != 0
        && hello_.expected_identity() != state_.identity())
      co_return fail(errc::permission_denied, "its identity has changed");
    co_return noted;
  }

  async<void> serve_link(const wire::Link& link) {
    if (hello_.has_invitation())
      co_return co_await add_link(true);
    if (hello_.has_follow())
      co_return co_await offer_stream(link);
    if (hello_.has_request())
      co_return co_await serve_request();
    if (hello_.has_apply())
      co_return co_await apply_conflict();
    if (!hello_.has_hand_over())
      co_return fail(errc::unimplemented, "it does not know this request");
    const auto change = home_change(wire::HomeChange::HAND_OVER,
                                    hello_.hand_over(), hello_.name());
    co_return co_await stored_.change_home(change);
  }

  /// The invitation is read first, so that a stranger cannot fill the log.
  async<void> add_link(bool is_linked) {
    wire::Read what;
    what.set_invitation(accounts::sha256(hello_.invitation()));
    const auto found = co_await stored_.read(what);
    MUSTER_CO_TRY(found);
    if (!is_linked && found->invitation_expires_ms() <= here_.now_ms())
      co_return fail(errc::permission_denied,
                     "the token has expired or has been used");
    wire::Change change;
    change.mutable_add_link()->set_invitation(what.invitation());
    auto& link = *change.mutable_add_link()->mutable_link();
    link.set_name(hello_.name());
    link.set_certificate(with_.peer_certificate());
    *link.mutable_addresses() = hello_.addresses();
    if (state_.identity() != 0)
      link.set_identity(hello_.identity());
    MUSTER_CO_TRY(co_await stored_.write(change));
    spdlog::info("the datacenter {} has linked itself with a token",
                 link.name());
    co_return result<void>{};
  }

  void describe_homes() {
    for (auto& claim : claims_of(state_))
      *welcome_.add_claims() = std::move(claim);
    for (auto& copy : copies_of(state_))
      *welcome_.add_copies() = std::move(copy);
  }

  async<void> apply_conflict() {
    const auto& space = hello_.apply().key().namespace_id();
    const auto* home = find_home(state_, space);
    if (home == nullptr || home->is_released())
      co_return fail(errc::failed_precondition,
                     "it does not export the configs of " + space);
    co_return co_await stored_.apply_conflict(state_, hello_.apply(),
                                              hello_.name());
  }

  async<void> offer_stream(const wire::Link& link) {
    describe_homes();
    welcome_.set_forwards_requests(state_.site().forwards_requests()
                                   && here_.datacenters->serve);
    if (match_ != peer_match::known
        || std::ranges::equal(link.addresses(), hello_.addresses()))
      co_return result<void>{};
    wire::Change change;
    change.mutable_update_link()->set_name(link.name());
    *change.mutable_update_link()->mutable_addresses() = hello_.addresses();
    MUSTER_CO_TRY(co_await stored_.write(change));
    co_return result<void>{};
  }

  async<void> serve_request() {
    const auto& serve = here_.datacenters->serve;
    if (!state_.site().forwards_requests() || !serve)
      co_return fail(errc::permission_denied, "it takes no forwarded requests");
    const common::held_permit permit(port_.requests);
    if (!permit)
      co_return fail(errc::resource_exhausted,
                     "too many forwarded requests are in progress");
    // A client on the sender's loopback or Unix socket is not local here, and
    // older versions name no client. The sending node stands in for these.
    const auto client = ip_address::parse(forwarded_.client_ip);
    forwarded_.client_ip = client && !probing::is_loopback(client->text())
                               ? client->text()
                               : std::string(peer_ip_);
    forwarded_.trace = trace_;
    auto pending =
        serve(hello_.name(), std::move(forwarded_), here_.stopping.get_token());
    auto response = co_await std::move(pending);
    if (!response) // it may have been executed, so it must not be repeated
      co_return fail(errc::unknown, response.error().message);
    *welcome_.mutable_response() = to_wire(std::move(*response));
    co_return result<void>{};
  }

  port_state& port_;
  site& here_;
  channel& with_;
  const std::string_view peer_ip_;
  const records stored_;
  wire::Hello hello_;
  common::forwarded_message forwarded_; ///< empty unless `hello_` has a request
  trace_context trace_;
  wire::Welcome welcome_;
  wire::State state_;
  peer_match match_ = peer_match::known;
};

struct accepted_socket {
  net::tcp_socket socket;
  net::admission::place place;
};

boost::asio::awaitable<void>
run_session(std::shared_ptr<port_state> port,
            std::shared_ptr<accepted_socket> accepted) {
  boost::system::error_code closed;
  const int socket = accepted->socket.release(closed);
  if (closed)
    co_return;
  const auto executor = co_await boost::asio::this_coro::executor;
  channel with(executor, port->here->stopping.get_token());
  link_session session(*port, with, accepted->place.address());
  co_await session.run(socket);
}

} // namespace serving
} // namespace

result<std::shared_ptr<const void>>
open_port(const frontend::module_context& context, site_ptr here,
          std::shared_ptr<directory> parts) {
  using namespace serving;
  const auto& at = here->settings.listener;
  auto opened =
      net::listener::open(here->jobs.pool, at.address, at.port,
                          std::make_shared<net::admission>(
                              connections_max, connections_per_address_max));
  MUSTER_TRY(opened);
  const auto port = std::make_shared<port_state>(context);
  port->here = std::move(here);
  port->parts = std::move(parts);
  const auto accept = [port](std::size_t /*thread*/, net::tcp_socket socket,
                             net::admission::place place) {
    const auto accepted = std::make_shared<accepted_socket>(
        accepted_socket{std::move(socket), std::move(place)});
    port->here->jobs.pool.spawn(port->here->thread, [port, accepted] {
      return run_session(port, accepted);
    });
  };
  (*opened)->start({.welcome = accept, .refuse = [](net::tcp_socket&) {}});
  return std::shared_ptr<const void>(std::move(*opened));
}

} // namespace muster::federation
