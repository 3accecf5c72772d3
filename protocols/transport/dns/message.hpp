#pragma once

#include <cstddef>
#include <cstdint>
#include <memory>
#include <optional>
#include <string_view>

#include "protocols/transport/dns/name.hpp"
#include "protocols/transport/dns/zone.hpp"

struct ldns_struct_pkt;

/// DNS messages in wire format. ldns parses and serializes them.
namespace muster::dns {

inline constexpr std::size_t message_bytes_max = 65'535;
/// The datagram size that every client accepts.
inline constexpr std::size_t small_bytes = 512;

/// A received DNS query.
class request {
public:
  /// Returns null for a response or for bytes that are not a DNS message. Those
  /// get no reply, so that two servers never answer each other forever.
  static std::unique_ptr<request> read(std::string_view bytes);
  ~request();
  request(const request&) = delete;
  request& operator=(const request&) = delete;

  /// `done` if it has one answerable question; otherwise the response code.
  outcome fault() const noexcept { return fault_; }
  const name& asked() const noexcept { return asked_; }
  record_type type() const noexcept { return type_; }
  bool wants_recursion() const noexcept;
  bool has_edns() const noexcept;
  /// The largest datagram that the client accepts.
  std::size_t datagram_bytes() const noexcept;
  /// The client subnet that a resolver sent, if any.
  std::optional<ip_address> subnet() const;

private:
  friend class reply_writer;
  request() = default;

  struct deleter {
    void operator()(ldns_struct_pkt* what) const;
  };
  /// Null if parsing failed. Only the header is known then.
  std::unique_ptr<ldns_struct_pkt, deleter> packet_;
  std::uint16_t id_ = 0;
  std::uint8_t opcode_ = 0;
  bool recursion_desired_ = false;
  bool bad_version_ = false; ///< of EDNS
  outcome fault_ = outcome::done;
  name asked_;
  record_type type_{};
};

/// Serializes responses into a reused buffer. Not thread-safe.
class reply_writer {
public:
  /// `recursion` says whether other names are forwarded upstream.
  explicit reply_writer(bool recursion);
  ~reply_writer();
  reply_writer(const reply_writer&) = delete;
  reply_writer& operator=(const reply_writer&) = delete;

  /// Writes as many answers as fit into `bytes_max`, with their additional
  /// records. `authoritative` is for answers from a zone. The result is valid
  /// until the next call, and empty if memory runs out.
  std::string_view write(const request& to, reply response, bool authoritative,
                         std::size_t bytes_max);
  /// Writes a response without records.
  std::string_view write(const request& to, outcome code);

private:
  struct buffer;
  const std::unique_ptr<buffer> buffer_;
  const bool recursion_;
};

} // namespace muster::dns
