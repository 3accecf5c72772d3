#include "protocols/outbound/aws/credentials.hpp"

#include <algorithm>
#include <map>

#include "actors/core/base/ascii.hpp"
#include "actors/core/base/lines.hpp"
#include "protocols/base/formats/syntax.hpp"

namespace muster::aws {

namespace {

using profile_properties = std::map<std::string, std::string>;

/// No credential contains `#` or `;`, so either always starts a comment.
std::string_view plain_value(std::string_view text) {
  return ascii::trim(text.substr(0, text.find_first_of("#;")), " \t\"'");
}

/// People also copy the `[profile name]` of AWS's config file.
std::string_view section_name(std::string_view line) {
  constexpr std::string_view prefix = "profile ";
  auto name = ascii::trim(line.substr(1, line.find(']') - 1));
  if (name.starts_with(prefix))
    name.remove_prefix(prefix.size());
  return ascii::trim(name, " \t\"");
}

/// A line that is not understood is skipped, as it may be meant for other
/// tools.
std::map<std::string, profile_properties> profiles_in(std::string_view text) {
  std::map<std::string, profile_properties> profiles;
  profile_properties* current = nullptr;
  while (!text.empty()) {
    const auto line = ascii::trim(take_text_line(text));
    const auto separator = line.find_first_of("=:");
    if (line.starts_with('['))
      current = &profiles[std::string(section_name(line))];
    else if (current != nullptr && separator != std::string_view::npos)
      (*current)[ascii::lower(ascii::trim(line.substr(0, separator)))] =
          plain_value(line.substr(separator + 1));
  }
  return profiles;
}

} // namespace

result<void> validate(const credentials& checked) {
  const auto is_printable = [](std::string_view value) {
    return std::ranges::all_of(value,
                               [](char c) { return c > ' ' && c <= '~'; });
  };
  if (checked.access_key_id.empty())
    return fail(errc::invalid_argument, "the access key ID is missing");
  if (checked.secret_access_key.text.empty())
    return fail(errc::invalid_argument, "the secret access key is missing");
  if (!is_printable(checked.access_key_id)
      || !is_printable(checked.secret_access_key.text)
      || !is_printable(checked.session_token.text))
    return fail(errc::invalid_argument,
                "credentials must be printable ASCII without spaces");
  return {};
}

result<credentials> parse_credentials(std::string_view text,
                                      std::string_view profile) {
  if (text.contains('\0'))
    return fail(errc::invalid_argument, "is not UTF-8 text; save it as UTF-8");
  const auto title = "profile [" + std::string(profile) + "]";
  auto profiles = profiles_in(common::without_byte_order_mark(text));
  const auto found = profiles.find(std::string(profile));
  if (found == profiles.end())
    return fail(errc::invalid_argument, "has no " + title);
  auto& properties = found->second;
  // Keys beside these properties would be those of another identity.
  for (const auto* source :
       {"role_arn", "credential_process", "sso_session", "sso_start_url"})
    if (properties.contains(source))
      return fail(errc::invalid_argument,
                  title + ": " + source
                      + " is not supported; use a profile with "
                        "aws_access_key_id and aws_secret_access_key");
  credentials out{properties["aws_access_key_id"],
                  {properties["aws_secret_access_key"]},
                  {properties["aws_session_token"]}};
  if (out.session_token.text.empty())
    out.session_token.text = properties["aws_security_token"];
  if (const auto valid = validate(out); !valid)
    return fail(errc::invalid_argument, title + ": " + valid.error().message);
  return out;
}

} // namespace muster::aws
