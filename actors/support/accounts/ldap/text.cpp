#include "actors/support/accounts/ldap/text.hpp"

#include <clocale>
#include <cwctype>

#include <ldap.h>

#include "actors/core/base/hex.hpp"
#include "actors/core/base/utf8.hpp"

namespace muster::ldap {

std::string escape_filter(std::string_view value) {
  constexpr std::string_view special("*()\\\0", 5);
  std::string out;
  for (const char each : value)
    if (special.contains(each))
      out += '\\' + to_hex({&each, 1});
    else
      out += each;
  return out;
}

std::string lower_case(std::string_view text) {
  // The process's locale may support only ASCII.
  static const auto letters = newlocale(LC_CTYPE_MASK, "C.UTF-8", nullptr);
  if (letters == nullptr || !is_utf8(text))
    return std::string(text);
  std::string out;
  while (!text.empty()) {
    const auto [letter, length] = first_code_point(text);
    append_utf8(out, towlower_l(static_cast<wint_t>(letter), letters));
    text.remove_prefix(length);
  }
  return out;
}

std::optional<std::string> normal_dn(const std::string& text) {
  LDAPDN parts = nullptr;
  if (text.empty() || text.find('\0') != text.npos
      || ldap_str2dn(text.c_str(), &parts, LDAP_DN_FORMAT_LDAPV3)
             != LDAP_SUCCESS)
    return std::nullopt;
  char* written = nullptr;
  const int done = ldap_dn2str(parts, &written, LDAP_DN_FORMAT_LDAPV3);
  ldap_dnfree(parts);
  if (done != LDAP_SUCCESS)
    return std::nullopt;
  auto out = lower_case(written);
  ldap_memfree(written);
  return out;
}

} // namespace muster::ldap
