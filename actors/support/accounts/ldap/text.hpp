#pragma once

#include <optional>
#include <string>
#include <string_view>

/// Escapes and normalizes LDAP names. Pure and thread-safe.
namespace muster::ldap {

/// Escapes user input for use as a filter value (RFC 4515), which prevents
/// filter injection.
std::string escape_filter(std::string_view value);

/// Handles all alphabets. Text that is not UTF-8 is returned unchanged.
std::string lower_case(std::string_view text);

/// Normalizes a distinguished name (RFC 4514), whose spaces, escapes and letter
/// case vary between directories and people. Returns nullopt if the text is not
/// a DN.
std::optional<std::string> normal_dn(const std::string& text);

} // namespace muster::ldap
