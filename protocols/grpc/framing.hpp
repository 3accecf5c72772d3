#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "actors/core/base/clock.hpp"
#include "actors/core/base/result.hpp"
#include "protocols/common/limits/limits.hpp"
#include "protocols/common/limits/receive_shares.hpp"
#include "protocols/grpc/call.hpp"
#include "protocols/http2/byte_queue.hpp"

/// How gRPC puts messages, times and texts into HTTP/2. Source:
/// https://github.com/grpc/grpc/blob/master/doc/PROTOCOL-HTTP2.md
namespace muster::rpc {

/// How messages are coded that say so.
enum class coding : std::uint8_t { none, gzip, unknown };

/// Of `grpc-encoding`; absent is `none`.
coding coding_of(std::string_view name) noexcept;

/// Finds the messages in a body that comes in pieces. What it holds of one
/// counts in `memory`, which must outlive it. One thread at a time.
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

  /// Takes bytes from the front of `in` until a message is whole or none are
  /// left. The message is valid until the next call, or as long as `in`'s
  /// bytes. After an error nothing more can be read.
  result<std::optional<std::string_view>> next(std::string_view& in);
  /// Makes a message that `next` just gave valid until `next` is called again.
  result<std::string_view> keep(std::string_view message);
  /// From now on `next` gives messages as they were sent.
  void leave_compressed() noexcept { leaves_compressed_ = true; }
  /// Of the message that `next` gave last.
  bool is_compressed() const noexcept { return head_[0] != 0; }
  /// Inflates that message if the result has at most `limit` bytes. After a
  /// failure it can be tried again.
  result<std::string_view> decompress(std::string_view whole,
                                      std::size_t limit);
  /// Frees the message that `next` gave last, so an idle stream holds nothing.
  void drop_message() {
    if (given_)
      forget();
  }
  /// Whether the body may end here.
  bool at_border() const noexcept { return head_size_ == 0; }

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
  std::size_t size_ = 0; ///< of the message, once its head is whole
  std::string kept_;     ///< its first pieces
  std::string decoded_;
  std::size_t permits_ = 0; ///< held for `kept_` and `decoded_`
  bool leaves_compressed_ = false;
  bool given_ = false; ///< a message in here was given out
};

/// Appends a message with its head.
void write_message(http2::byte_queue& to, message one);

/// Of `grpc-timeout`; nothing if it is none.
std::optional<milliseconds> parse_timeout(std::string_view text) noexcept;

/// `grpc-message` of a text: percent-encoded, and cut so that strict clients
/// take the trailers.
std::string encode_status_text(std::string_view text);

/// The bytes of a "-bin" header; nothing if it is no base64.
std::optional<std::string> decode_binary(std::string_view text);

} // namespace muster::rpc
