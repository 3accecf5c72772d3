#include "protocols/outbound/aws/kms_response.hpp"

#include <algorithm>
#include <array>
#include <string_view>
#include <utility>

#include "actors/core/base/ascii.hpp"
#include "actors/core/base/base64.hpp"
#include "actors/core/base/lines.hpp"
#include "actors/core/base/utf8.hpp"
#include "protocols/base/text/json.hpp"

namespace muster::aws {

namespace {

constexpr std::size_t explanation_bytes_max = 220;
/// The limits of the KMS API.
constexpr std::size_t arn_bytes_max = 2'048;
constexpr std::size_t ciphertext_bytes_max = 6'144;

/// KMS responds with 400 to these, but also to bad credentials and throttling.
constexpr auto key_error_types = std::to_array<std::string_view>(
    {"AccessDeniedException", "DisabledException", "InvalidArnException",
     "InvalidKeyUsageException", "KMSInvalidStateException",
     "NotFoundException", "ValidationException"});

/// After a wrong signature, AWS quotes the request with its session token.
std::string explanation_of(std::string_view type, std::string_view message,
                           const credentials& signer) {
  std::string text;
  for (const auto part : {type, take_text_line(message)})
    if (!part.empty())
      text.append(": ").append(part);
  for (const auto* hidden : {&signer.session_token, &signer.secret_access_key})
    if (!hidden->text.empty())
      text.resize(std::min(text.find(hidden->text), text.size()));
  return to_utf8(text.substr(0, explanation_bytes_max));
}

std::unexpected<error> refusal_of(unsigned status,
                                  const common::json_value& body,
                                  const credentials& signer) {
  auto type = body["__type"].text();
  type.remove_prefix(type.rfind('#') + 1); // a namespace may precede it
  const auto* message = body.find("message");
  auto code = errc::unavailable;
  if (status == 400 && std::ranges::contains(key_error_types, type))
    code = errc::invalid_argument;
  else if (type == "InvalidCiphertextException")
    code = errc::data_loss;
  return fail(code, "it returned HTTP " + std::to_string(status)
                        + explanation_of(
                            type, (message ? *message : body["Message"]).text(),
                            signer));
}

} // namespace

result<kms_output> read_kms_response(const outbound::response& response,
                                     const std::string& field,
                                     const credentials& signer) {
  const auto document = common::parse_json(response.body);
  const auto body = document ? **document : common::json_value();
  if (response.status != 200)
    return refusal_of(response.status, body, signer);
  const auto encoded = body[field].text();
  auto bytes = decode(base64::plain, encoded.substr(0, encoded.find('=')));
  if (!bytes || bytes->empty() || bytes->size() > ciphertext_bytes_max)
    return fail(errc::unavailable, "its response has no valid " + field);
  const auto key_arn = body["KeyId"].text();
  if (key_arn.empty() || key_arn.size() > arn_bytes_max
      || !ascii::is_made_of(key_arn, ":/_-"))
    return fail(errc::unavailable, "its response has no valid KeyId");
  return kms_output{std::string(key_arn), std::move(*bytes)};
}

} // namespace muster::aws
