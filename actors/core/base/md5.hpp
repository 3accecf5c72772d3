#pragma once

#include <string>
#include <string_view>

namespace muster {

/// MD5 as 32 hex digits, for the core, which has no libraries: only for stored
/// texts that are repaired when they are read, and for ids made of names.
/// What comes in is digested by
/// OpenSSL (protocols/common/text/digest.hpp). Not for secrets.
/// Source: RFC 1321.
std::string plain_md5_hex(std::string_view bytes);

} // namespace muster
