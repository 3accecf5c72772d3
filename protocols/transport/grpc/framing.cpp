#include "protocols/transport/grpc/framing.hpp"

#include <algorithm>
#include <charconv>
#include <chrono>
#include <utility>

#include <zlib.h>

namespace muster::rpc {

namespace {

/// grpc-java rejects responses with more than 8 KiB of headers, or closes the
/// connection.
constexpr std::size_t status_text_max = 4 << 10;
constexpr std::size_t reserved_bytes_max = 256 << 10;
constexpr std::size_t inflate_step = 64 << 10;
/// The messages of a stream are inflated on the I/O thread.
constexpr std::size_t inflated_in_stream_max = std::size_t{4} << 20U;
/// The ratio is limited so that a short message cannot inflate to a huge one.
constexpr std::size_t inflated_bytes_any_ratio = std::size_t{12} << 20U;
constexpr std::size_t inflate_ratio_max = 16;

error too_large(std::size_t size, std::size_t max) {
  return {errc::resource_exhausted, "gRPC message exceeds maximum size "
                                        + std::to_string(max) + ": "
                                        + std::to_string(size)};
}

/// Extracts the address from `ipv4:1.2.3.4:5678` or `ipv6:%5B::1%5D:5678`.
std::string_view address_in(std::string_view peer) {
  constexpr std::string_view bracket = "%5B";
  peer.remove_prefix(peer.find(':') + 1);
  if (!peer.starts_with(bracket))
    return peer.substr(0, peer.find(':'));
  peer.remove_prefix(bracket.size());
  return peer.substr(0, peer.find('%'));
}

/// Inflates complete gzip data to at most `max` bytes.
result<void> inflate_all(std::string_view in, std::size_t max,
                         std::string& out) {
  z_stream z{};
  constexpr int gzip_only = 16;
  if (inflateInit2(&z, MAX_WBITS + gzip_only) != Z_OK)
    return fail(errc::resource_exhausted,
                "not enough memory to decompress the message");
  z.next_in = reinterpret_cast<Bytef*>(const_cast<char*>(in.data()));
  z.avail_in = static_cast<uInt>(in.size());
  out.clear();
  int state = Z_OK;
  while (state == Z_OK && out.size() <= max) {
    const auto before = out.size();
    out.resize(before + inflate_step);
    z.next_out = reinterpret_cast<Bytef*>(out.data() + before);
    z.avail_out = inflate_step;
    state = inflate(&z, Z_NO_FLUSH);
    out.resize(before + inflate_step - z.avail_out);
  }
  inflateEnd(&z);
  if (out.size() > max)
    return std::unexpected(too_large(out.size(), max));
  if (state != Z_STREAM_END)
    return fail(errc::internal, "cannot decompress the message");
  return {};
}

} // namespace

coding coding_of(std::string_view name) noexcept {
  if (name.empty() || name == "identity")
    return coding::none;
  return name == "gzip" ? coding::gzip : coding::unknown;
}

// -- messages -----------------------------------------------------------------

message_reader::message_reader(coding of, std::size_t bytes_max,
                               common::permits& memory,
                               common::receive_shares& shares,
                               std::string_view peer)
    : memory_(memory), share_(std::in_place, shares),
      address_(address_in(peer)), bytes_max_(bytes_max), coding_(of) {}

void message_reader::forget() {
  memory_.give(std::exchange(permits_, 0));
  if (share_)
    share_->release();
  // Assignment would keep the memory.
  std::string().swap(kept_);
  std::string().swap(decoded_);
  was_returned_ = false;
}

/// Returns true if the message header is complete.
bool message_reader::read_head(std::string_view& in) {
  const auto size = std::min(head_bytes - head_size_, in.size());
  std::copy_n(in.data(), size, head_.data() + head_size_);
  head_size_ += size;
  in.remove_prefix(size);
  if (head_size_ < head_bytes)
    return false;
  size_ = 0;
  for (std::size_t i = 1; i < head_bytes; ++i)
    size_ = size_ << 8U | static_cast<std::uint8_t>(head_[i]);
  return true;
}

result<void> message_reader::hold(std::size_t bytes) {
  if ((share_ && !share_->grow(address_, bytes, permits_ + bytes))
      || !memory_.take(bytes))
    return fail(errc::resource_exhausted,
                "too much request data in flight; retry later");
  permits_ += bytes;
  return {};
}

result<void> message_reader::store(std::string_view piece) {
  MUSTER_TRY(hold(piece.size()));
  // Doubling would copy a message of a few frames twice. A client must still
  // send an eighth of the memory that it makes the server reserve.
  if (kept_.size() + piece.size() > kept_.capacity()
      && size_ <= reserved_bytes_max)
    kept_.reserve(std::min(size_, 8 * (kept_.size() + piece.size())));
  kept_ += piece;
  return {};
}

result<std::optional<std::string_view>>
message_reader::next(std::string_view& in) {
  if (was_returned_)
    forget();
  if (head_size_ < head_bytes && !read_head(in))
    return std::nullopt;
  if (size_ > bytes_max_)
    return std::unexpected(too_large(size_, bytes_max_));
  const auto piece = in.substr(0, size_ - kept_.size());
  in.remove_prefix(piece.size());
  auto whole = piece;
  if (piece.size() < size_) {
    MUSTER_TRY(store(piece));
    if (kept_.size() < size_)
      return std::nullopt;
    whole = kept_;
    was_returned_ = true;
  }
  head_size_ = 0;
  auto read = decode(whole);
  MUSTER_TRY(read);
  return *read;
}

result<std::string_view> message_reader::keep(std::string_view message) {
  if (was_returned_)
    return message;
  was_returned_ = true;
  MUSTER_TRY(store(message));
  return kept_;
}

result<std::string_view> message_reader::decode(std::string_view whole) {
  if (head_[0] == 0)
    return whole;
  if (head_[0] != 1 || coding_ != coding::gzip)
    return fail(
        errc::internal,
        "the message is compressed, but grpc-encoding is not set to gzip");
  if (leaves_compressed_)
    return whole;
  auto inflated = decompress(whole, inflated_in_stream_max);
  if (!inflated)
    forget();
  return inflated;
}

result<std::string_view> message_reader::decompress(std::string_view whole,
                                                    std::size_t limit) {
  const auto inflated_max =
      std::max(inflated_bytes_any_ratio, inflate_ratio_max * whole.size());
  auto done =
      inflate_all(whole, std::min({limit, bytes_max_, inflated_max}), decoded_);
  if (done)
    done = hold(decoded_.size());
  if (!done) {
    std::string().swap(decoded_);
    return std::unexpected(std::move(done.error()));
  }
  was_returned_ = true;
  return decoded_;
}

void write_message(http2::byte_queue& to, message message) {
  const auto size = message.size();
  const std::array<char, 5> head{
      0, static_cast<char>(size >> 24U), static_cast<char>(size >> 16U),
      static_cast<char>(size >> 8U), static_cast<char>(size)};
  to.add(std::string_view(head.data(), head.size()));
  if (message.text.size() < http2::byte_queue::long_size)
    to.add(std::string_view(message.text));
  else
    to.add(std::make_shared<const std::string>(std::move(message.text)));
  if (message.shared)
    to.add(std::move(message.shared));
  to.add(message.after);
}

// -- headers ------------------------------------------------------------------

std::optional<milliseconds> parse_timeout(std::string_view text) noexcept {
  constexpr std::size_t digits_max = 8;
  if (text.size() < 2 || text.size() > digits_max + 1)
    return std::nullopt;
  std::int64_t count = 0;
  const auto* end = text.data() + text.size() - 1;
  if (text.front() == '-'
      || std::from_chars(text.data(), end, count).ptr != end)
    return std::nullopt;
  using namespace std::chrono;
  switch (text.back()) {
  case 'H':
    return hours(count);
  case 'M':
    return minutes(count);
  case 'S':
    return seconds(count);
  case 'm':
    return milliseconds(count);
  case 'u':
    return ceil<milliseconds>(microseconds(count));
  case 'n':
    return ceil<milliseconds>(nanoseconds(count));
  default:
    return std::nullopt;
  }
}

std::string encode_status_text(std::string_view text) {
  static constexpr std::string_view digits = "0123456789ABCDEF";
  std::string out;
  std::size_t whole = 0; // the size at the last character boundary
  for (const auto letter : text) {
    const auto byte = static_cast<std::uint8_t>(letter);
    if ((byte & 0xC0U) != 0x80U) {
      if (out.size() > status_text_max)
        break;
      whole = out.size();
    }
    if (byte >= 0x20 && byte <= 0x7E && letter != '%') {
      out += letter;
    } else {
      out += '%';
      out += digits[byte >> 4U];
      out += digits[byte & 0xFU];
    }
  }
  if (out.size() > status_text_max)
    out.resize(whole);
  return out;
}

} // namespace muster::rpc
