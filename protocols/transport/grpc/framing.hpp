#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "actors/core/base/clock.hpp"
#include "actors/core/base/result.hpp"
#include "protocols/base/limits/limits.hpp"
#include "protocols/base/limits/receive_shares.hpp"
#include "protocols/transport/grpc/call.hpp"
#include "protocols/transport/http2/byte_queue.hpp"

/// gRPC's encoding of messages, timeouts and texts in HTTP/2. See
/// https://github.com/grpc/grpc/blob/master/doc/PROTOCOL-HTTP2.md
namespace muster::rpc {

/// The encoding of messages that are flagged as compressed.
enum class coding : std::uint8_t { none, gzip, unknown };

/// Parses `grpc-encoding`. An absent header means `none`.
coding coding_of(std::string_view name) noexcept;

/// Extracts messages from a body that arrives in pieces. Buffered bytes count
/// against `memory`, which must outlive the reader. A call owns it and uses it
/// on one thread at a time.
class message_reader {
public:
  message_reader(coding of, std::size_t bytes_max, common::permits& memory)
      : memory_(memory), bytes_max_(bytes_max), coding_(of) {}
  /// Also keeps within the share of `peer`, which is in gRPC's text form. Both
  /// must outlive the reader.
  message_reader(coding of, std::size_t bytes_max, common::permits& memory,
                 common::receive_shares& shares, std::string_view peer);
  ~message_reader() { forget(); }
  message_reader(const message_reader&) = delete;

  /// Consumes `in` until a message is complete or `in` is empty. The message is
  /// valid until the next call, or as long as the bytes of `in`. After an
  /// error, nothing more can be read.
  result<std::optional<std::string_view>> next(std::string_view& in);
  /// Keeps the message that `next` just returned valid until its next call.
  result<std::string_view> keep(std::string_view message);
  /// Makes `next` return messages as they were sent, without decompression.
  void leave_compressed() noexcept { leaves_compressed_ = true; }
  /// Whether the message that `next` returned last is compressed.
  bool is_compressed() const noexcept { return head_[0] != 0; }
  /// Inflates that message if the result has at most `limit` bytes. After a
  /// failure it can be tried again.
  result<std::string_view> decompress(std::string_view whole,
                                      std::size_t limit);
  /// Frees the last message, so that an idle stream holds no memory.
  void drop_message() {
    if (was_returned_)
      forget();
  }
  /// Whether the body can end here, between messages.
  bool at_message_boundary() const noexcept { return head_size_ == 0; }

private:
  static constexpr std::size_t head_bytes = 5;

  bool read_head(std::string_view& in);
  result<void> hold(std::size_t bytes);
  result<void> store(std::string_view piece);
  result<std::string_view> decode(std::string_view whole);
  void forget();

  common::permits& memory_;
  std::optional<common::receive_shares::claim> share_;
  std::string_view address_;
  const std::size_t bytes_max_;
  const coding coding_;
  std::array<char, head_bytes> head_{};
  std::size_t head_size_ = 0;
  std::size_t size_ = 0; ///< the message's size, once its header is complete
  std::string kept_;     ///< the pieces received so far
  std::string decoded_;
  std::size_t permits_ = 0; ///< held for `kept_` and `decoded_`
  bool leaves_compressed_ = false;
  bool was_returned_ = false; ///< whether a buffered message was returned
};

/// Appends a message with its length prefix.
void write_message(http2::byte_queue& to, message message);

/// Parses `grpc-timeout`. Returns nullopt if it is invalid.
std::optional<milliseconds> parse_timeout(std::string_view text) noexcept;

/// Percent-encodes a text for `grpc-message`, and truncates it so that strict
/// clients accept the trailers.
std::string encode_status_text(std::string_view text);

} // namespace muster::rpc
