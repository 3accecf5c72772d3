#include "protocols/base/text/gzip.hpp"

#include <array>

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

/// Reused, because setup takes longer than compressing a small response.
struct packer {
  z_stream stream{};
  packer() {
    constexpr int memory_level = 6;
    const auto made =
        deflateInit2(&stream, Z_BEST_SPEED, Z_DEFLATED, gzip_window,
                     memory_level, Z_DEFAULT_STRATEGY);
    MUSTER_INVARIANT(made == Z_OK, "zlib gets its memory");
  }
  packer(const packer&) = delete;
  ~packer() { deflateEnd(&stream); }
};

} // namespace

std::string gzip(std::string_view bytes) {
  thread_local packer mine;
  auto& stream = mine.stream;
  deflateReset(&stream);
  std::string out(deflateBound(&stream, bytes.size()), '\0');
  feed(stream, bytes);
  stream.next_out = reinterpret_cast<Bytef*>(out.data());
  stream.avail_out = static_cast<uInt>(out.size());
  const auto state = deflate(&stream, Z_FINISH);
  MUSTER_INVARIANT(state == Z_STREAM_END, "it fits into zlib's bound");
  out.resize(stream.total_out);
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
