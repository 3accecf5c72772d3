#pragma once

#include <cstddef>
#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>

#include "protocols/dns/name.hpp"
#include "protocols/dns/zone.hpp"

struct ldns_struct_pkt;

/// Messages as they are sent. ldns reads and writes them.
namespace muster::dns {

inline constexpr std::size_t message_bytes_max = 65'535;
/// What every client takes in a datagram.
inline constexpr std::size_t small_bytes = 512;

/// A message that somebody sent.
class request {
public:
  /// Null if it is no message at all, or an answer: whoever sent it is left
  /// without one, so that two servers never answer each other for ever.
  static std::unique_ptr<request> read(std::string_view bytes);
  ~request();
  request(const request&) = delete;
  request& operator=(const request&) = delete;

  /// `done` if it has one question that can be answered; else what to say.
  outcome fault() const noexcept { return fault_; }
  const name& asked() const noexcept { return asked_; }
  record_type type() const noexcept { return type_; }
  bool wants_recursion() const noexcept;
  bool has_edns() const noexcept;
  /// Longest datagram that the client takes.
  std::size_t datagram_bytes() const noexcept;
  /// The address of the network for which a resolver asks, if it names one.
  std::optional<ip_address> subnet() const;

private:
  friend class answer_writer;
  request() = default;

  struct freed {
    void operator()(ldns_struct_pkt* what) const;
  };
  /// Null: it could not be read; only the head is known.
  std::unique_ptr<ldns_struct_pkt, freed> packet_;
  std::uint16_t id_ = 0;
  std::uint8_t opcode_ = 0;
  bool recursion_desired_ = false;
  bool bad_version_ = false; ///< of EDNS
  outcome fault_ = outcome::done;
  name asked_;
  record_type type_{};
};

/// Writes answers into a buffer that is used again. One thread.
class answer_writer {
public:
  /// `recursion`: other names are asked for, too.
  explicit answer_writer(bool recursion);
  ~answer_writer();
  answer_writer(const answer_writer&) = delete;
  answer_writer& operator=(const answer_writer&) = delete;

  /// As many answers as there is room for in `bytes_max`, with what belongs to
  /// them. `authoritative`: a zone says so. Valid until the next call; empty if
  /// there is no memory.
  std::string_view write(const request& to, reply what, bool authoritative,
                         std::size_t bytes_max);
  /// An answer without records.
  std::string_view write(const request& to, outcome code);

private:
  struct buffer;
  const std::unique_ptr<buffer> buffer_;
  const bool recursion_;
};

} // namespace muster::dns
