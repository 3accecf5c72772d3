#include "protocols/base/text/gzip.hpp"

#include <algorithm>
#include <array>
#include <cstdint>

#include <zlib.h>

#include "actors/core/base/invariant.hpp"

namespace muster::common {

namespace {

/// Selects the largest window and the gzip format.
constexpr int gzip_window = 16 + MAX_WBITS;

void feed(z_stream& into, std::string_view bytes) {
  into.next_in = reinterpret_cast<Bytef*>(const_cast<char*>(bytes.data()));
  into.avail_in = static_cast<uInt>(bytes.size());
}

struct compressor {
  z_stream stream{};
  compressor(int level, int memory_level) {
    const auto state = deflateInit2(&stream, level, Z_DEFLATED, gzip_window,
                                    memory_level, Z_DEFAULT_STRATEGY);
    MUSTER_INVARIANT(state == Z_OK, "zlib can allocate its memory");
  }
  compressor(const compressor&) = delete;
  ~compressor() { deflateEnd(&stream); }
};

/// Returns nullopt if the result is longer than `bytes_max`.
std::optional<std::string> compress_with(z_stream& stream,
                                         std::string_view bytes,
                                         std::size_t bytes_max = SIZE_MAX) {
  deflateReset(&stream);
  std::string out(
      std::min<std::size_t>(deflateBound(&stream, bytes.size()), bytes_max),
      '\0');
  feed(stream, bytes);
  stream.next_out = reinterpret_cast<Bytef*>(out.data());
  stream.avail_out = static_cast<uInt>(out.size());
  if (deflate(&stream, Z_FINISH) != Z_STREAM_END) {
    MUSTER_INVARIANT(out.size() == bytes_max, "it fits into zlib's bound");
    return std::nullopt;
  }
  out.resize(stream.total_out);
  return out;
}

} // namespace

std::string gzip(std::string_view bytes) {
  // Reused, because setup takes longer than compressing a small response.
  thread_local compressor fastest(Z_BEST_SPEED, /*memory_level=*/6);
  return *compress_with(fastest.stream, bytes);
}

std::string gzip_smallest(std::string_view bytes) {
  compressor smallest(Z_BEST_COMPRESSION, MAX_MEM_LEVEL);
  return *compress_with(smallest.stream, bytes);
}

std::optional<std::string> gzip_within(std::string_view bytes,
                                       std::size_t bytes_max) {
  compressor standard(Z_DEFAULT_COMPRESSION, /*memory_level=*/8);
  auto out = compress_with(standard.stream, bytes, bytes_max);
  if (out)
    out->shrink_to_fit();
  return out;
}

result<std::string> gunzip(std::string_view bytes, std::size_t bytes_max) {
  if (!bytes.starts_with("\x1f\x8b"))
    return fail(errc::data_loss,
                bytes.empty() ? "EOF" : "gzip: invalid header");
  z_stream stream{};
  feed(stream, bytes);
  std::string out;
  std::array<char, 16'384> part{};
  auto state = inflateInit2(&stream, gzip_window);
  while (state == Z_OK && out.size() <= bytes_max) {
    stream.next_out = reinterpret_cast<Bytef*>(part.data());
    stream.avail_out = part.size();
    state = inflate(&stream, Z_NO_FLUSH);
    out.append(part.data(), part.size() - stream.avail_out);
  }
  inflateEnd(&stream);
  if (out.size() > bytes_max)
    return fail(errc::data_loss, "the decompressed data exceeds "
                                     + std::to_string(bytes_max) + " bytes");
  if (state != Z_STREAM_END)
    return fail(errc::data_loss,
                state == Z_BUF_ERROR ? "unexpected EOF" : "gzip: invalid data");
  return out;
}

} // namespace muster::common
