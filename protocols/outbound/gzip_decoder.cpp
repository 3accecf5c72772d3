#include "protocols/outbound/gzip_decoder.hpp"

#include <array>

#include <zlib.h>

namespace muster::outbound {

namespace {

constexpr char gzip_first_byte = 0x1F;
/// Selects the largest window and the gzip format.
constexpr int gzip_window = 16 + MAX_WBITS;

std::unexpected<failure> no_memory_for_gzip() {
  return std::unexpected(failure{failure::kind::no_resources,
                                 "not enough memory to decode the gzip body"});
}

} // namespace

void gzip_decoder::deleter::operator()(z_stream_s* stream) const {
  inflateEnd(stream);
  std::default_delete<z_stream_s>()(stream);
}

outcome<void> gzip_decoder::decode(std::string_view bytes, std::string& into) {
  if (bytes.empty())
    return {};
  is_plain_ = is_plain_ || (!stream_ && bytes.front() != gzip_first_byte);
  if (is_plain_) {
    into += bytes;
    return {};
  }
  if (!stream_) {
    stream_.reset(std::make_unique<z_stream>().release());
    if (inflateInit2(stream_.get(), gzip_window) != Z_OK)
      return no_memory_for_gzip();
  }
  // zlib does not write to its input.
  stream_->next_in = reinterpret_cast<Bytef*>(const_cast<char*>(bytes.data()));
  stream_->avail_in = static_cast<uInt>(bytes.size());
  std::array<char, 4'096> part{};
  do {
    stream_->next_out = reinterpret_cast<Bytef*>(part.data());
    stream_->avail_out = part.size();
    const auto state = inflate(stream_.get(), Z_NO_FLUSH);
    into.append(part.data(), part.size() - stream_->avail_out);
    is_inside_member_ = state != Z_STREAM_END;
    if (state == Z_STREAM_END)
      inflateReset(stream_.get()); // Another member may follow (RFC 1952, 2.2).
    else if (state == Z_MEM_ERROR)
      return no_memory_for_gzip();
    else if (state != Z_OK && state != Z_BUF_ERROR)
      return std::unexpected(
          failure{failure::kind::malformed, "the gzip body is corrupt"});
  } while (stream_->avail_in > 0
           || (is_inside_member_ && stream_->avail_out == 0));
  return {};
}

outcome<void> gzip_decoder::finish() const {
  if (is_inside_member_)
    return std::unexpected(
        failure{failure::kind::closed, "the gzip body is incomplete"});
  return {};
}

} // namespace muster::outbound
