#include "actors/runtime/cluster/join_calls.hpp"

#include <set>
#include <string>
#include <utility>

#include <caf/exit_reason.hpp>
#include <caf/sec.hpp>

#include "actors/api/errors.hpp"
#include "actors/runtime/peer/peer.hpp"
#include "actors/runtime/peer/peer_sockets.hpp"

namespace muster::runtime {

namespace {

constexpr milliseconds join_connect_timeout{5'000};
constexpr milliseconds join_status_timeout{2'000};

} // namespace

void send_join_request(caf::event_based_actor* self, const caf::actor& receiver,
                       const pb::JoinRequest& request, milliseconds timeout,
                       const join_callback& done) {
  self->request(receiver, timeout, peer_join{request.SerializeAsString()})
      .then(
          [receiver, done](const std::string& bytes) {
            join_reply out{.response = {}, .receiver = receiver};
            if (out.response.ParseFromString(bytes))
              done(std::move(out));
            else
              done(fail(errc::data_loss, "cannot parse its response"));
          },
          [done](const caf::error& e) {
            if (e == caf::sec::request_timeout)
              done(fail(errc::unavailable,
                        "it did not respond to the join request; versions "
                        "before 0.3.0 never do"));
            else
              done(std::unexpected(api::from_caf(e)));
          });
}

void probe_node(caf::event_based_actor* self, const host_port& cluster_port,
                tls_credentials_ptr credentials, const pb::JoinRequest& request,
                const join_callback& done) {
  const auto sockets =
      spawn_peer_sockets(self->system(), caf::actor_cast<caf::actor>(self),
                         std::move(credentials));
  self->request(sockets, join_connect_timeout, caf::connect_atom::value,
                cluster_port.host, cluster_port.port)
      .then(
          [self, sockets, request, done](const caf::node_id&,
                                         caf::strong_actor_ptr& receiver,
                                         const std::set<std::string>&) {
            self->send_exit(sockets, caf::exit_reason::user_shutdown);
            if (receiver)
              send_join_request(self, caf::actor_cast<caf::actor>(receiver),
                                request, join_status_timeout, done);
            else
              done(fail(errc::unavailable,
                        "the port is not a Muster cluster port"));
          },
          [self, sockets, port = cluster_port.port, done](const caf::error& e) {
            const bool timed_out = e == caf::sec::request_timeout;
            self->send_exit(sockets, timed_out
                                         ? caf::exit_reason::kill
                                         : caf::exit_reason::user_shutdown);
            done(fail(errc::unavailable, "port " + std::to_string(port) + ": "
                                             + api::from_caf(e).message));
          });
}

} // namespace muster::runtime
