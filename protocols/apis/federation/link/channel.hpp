#pragma once

#include <string>

#include "protocols/apis/federation/site.hpp"
#include "protocols/outbound/connection.hpp"

namespace muster::federation {

/// A stream has a heartbeat each second, and is given up after this silence.
inline constexpr milliseconds silence_max{5'000};

/// A connection between datacenters: length-prefixed protobuf over TLS 1.3.
/// Each cluster has one self-signed certificate, which the peer compares with
/// the one in its link. The rules of `outbound::connection` apply.
class channel {
public:
  channel(const boost::asio::any_io_executor& executor,
          const std::stop_token& stop);

  /// Fails unless the server has that certificate.
  async<void> connect(const std::string& address, const wire::Site& own,
                      const std::string& certificate);
  /// Accepts any certificate. Until `trust`, messages must be small and must
  /// arrive before one deadline.
  async<void> accept(int socket, const wire::Site& own);
  void trust() noexcept { is_trusted_ = true; }
  /// In PEM.
  const std::string& peer_certificate() const noexcept { return peer_; }
  /// How long the TCP handshake of `connect` took.
  milliseconds round_trip() const noexcept { return round_trip_; }

  async<void> send(const google::protobuf::MessageLite& message);
  /// Fails if nothing at all arrives for `silence`.
  async<void> receive(google::protobuf::MessageLite& into,
                      milliseconds silence = silence_max);
  void cancel() { link_.cancel(); }

private:
  result<void> note_peer();
  void allow(milliseconds time);

  outbound::connection link_;
  std::string peer_;
  std::string input_;
  milliseconds round_trip_{};
  bool is_trusted_ = false;
};

/// Creates the certificate and key of a new site.
result<wire::Site> make_site(const std::string& name, wall_time now);

} // namespace muster::federation
