#pragma once

#include <memory>
#include <string>
#include <string_view>

#include "protocols/outbound/failure.hpp"

struct z_stream_s;

namespace muster::outbound {

/// Decodes a gzip body that arrives in pieces. A body that does not begin like
/// gzip is passed through, because some servers mislabel plain text. Pure; not
/// thread-safe.
class gzip_decoder {
public:
  /// Appends all that `bytes` decode to. That can be a thousand times as much,
  /// so the caller passes short pieces and limits the total.
  outcome<void> decode(std::string_view bytes, std::string& into);
  /// Reports the end of the body. Fails if the gzip data is incomplete.
  outcome<void> finish() const;

private:
  struct deleter {
    void operator()(z_stream_s* stream) const;
  };

  std::unique_ptr<z_stream_s, deleter> stream_; ///< null until it is needed
  bool is_plain_ = false;
  bool is_inside_member_ = false;
};

} // namespace muster::outbound
