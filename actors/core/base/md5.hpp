#pragma once

#include <string>
#include <string_view>

namespace muster {

/// Returns the MD5 (RFC 1321) as 32 hex digits, for the core, which links no
/// libraries. Use it only for texts that the core builds or repairs, and for
/// IDs derived from names; never for secrets. Incoming data is hashed with
/// OpenSSL (protocols/base/text/digest.hpp).
std::string plain_md5_hex(std::string_view bytes);

} // namespace muster
