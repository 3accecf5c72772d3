#include "protocols/outbound/aws/configuration.hpp"

#include <initializer_list>
#include <utility>

#include "actors/core/base/ascii.hpp"

namespace muster::aws {

namespace {

struct chosen_value {
  std::string source; ///< the setting or variable
  std::string text;
};

chosen_value choose(chosen_value setting,
                    std::initializer_list<const char*> variable_names,
                    const variable_reader& variable) {
  if (setting.text.empty())
    for (const auto* name : variable_names)
      if (auto text = variable(name); !text.empty())
        return {name, std::move(text)};
  return setting;
}

result<std::string> region_of(const chosen_value& region) {
  if (region.text.empty())
    return fail(errc::invalid_argument,
                "AWS KMS needs a region; set kms.aws.region or AWS_REGION");
  // The region becomes part of a host name.
  if (!ascii::is_made_of(region.text, "-") || !region.text.contains('-')
      || !ascii::is_digit(region.text.back())
      || region.text != ascii::lower(region.text))
    return fail(errc::invalid_argument,
                region.source + ": expected a region such as eu-west-1");
  return region.text;
}

result<http_url> endpoint_of(const chosen_value& url,
                             const std::string& region) {
  if (url.text.empty())
    return http_url{.host = "kms." + region + ".amazonaws.com"
                            + (region.starts_with("cn-") ? ".cn" : "")};
  auto endpoint = parse_http_url(url.text);
  if (!endpoint || endpoint->target() != "/")
    return fail(errc::invalid_argument,
                url.source
                    + ": expected a URL without a path, such as "
                      "https://kms.eu-west-1.amazonaws.com");
  if (!endpoint->is_secure && !endpoint->is_loopback())
    return fail(errc::invalid_argument,
                url.source + ": a KMS on another host must use https://");
  return std::move(*endpoint);
}

result<void> choose_credentials(const kms_settings& settings,
                                const variable_reader& variable,
                                kms_configuration& into) {
  credentials exported{variable("AWS_ACCESS_KEY_ID"),
                       {variable("AWS_SECRET_ACCESS_KEY")},
                       {variable("AWS_SESSION_TOKEN")}};
  const bool is_exported = !exported.access_key_id.empty()
                           || !exported.secret_access_key.text.empty();
  if (is_exported && settings.credentials_file.empty()
      && settings.profile.empty()) {
    if (const auto valid = validate(exported); !valid)
      return fail(errc::invalid_argument,
                  "AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY: "
                      + valid.error().message);
    into.from_environment = std::move(exported);
    return {};
  }
  into.profile = choose({{}, settings.profile}, {"AWS_PROFILE"}, variable).text;
  if (into.profile.empty())
    into.profile = "default";
  auto path = choose({{}, settings.credentials_file},
                     {"AWS_SHARED_CREDENTIALS_FILE"}, variable)
                  .text;
  if (path.empty())
    path = "~/.aws/credentials";
  if (const auto home = variable("HOME");
      path.starts_with("~/") && !home.empty())
    path = home + path.substr(1);
  into.credentials_file = std::move(path);
  return {};
}

} // namespace

result<kms_configuration> configure_kms(const kms_settings& settings,
                                        const variable_reader& variable) {
  const auto region =
      region_of(choose({"kms.aws.region", settings.region},
                       {"AWS_REGION", "AWS_DEFAULT_REGION"}, variable));
  MUSTER_TRY(region);
  const auto endpoint = endpoint_of(
      choose({"kms.aws.url", settings.url},
             {"AWS_ENDPOINT_URL_KMS", "AWS_ENDPOINT_URL"}, variable),
      *region);
  MUSTER_TRY(endpoint);
  kms_configuration out;
  out.region = *region;
  out.endpoint = *endpoint;
  out.ca = choose({{}, settings.ca}, {"AWS_CA_BUNDLE"}, variable).text;
  MUSTER_TRY(choose_credentials(settings, variable, out));
  return out;
}

} // namespace muster::aws
