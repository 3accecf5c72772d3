#include "protocols/outbound/aws/signature.hpp"

#include <map>
#include <string>

#include "actors/core/base/ascii.hpp"
#include "actors/core/base/hex.hpp"
#include "actors/core/base/utc_text.hpp"
#include "actors/support/accounts/sha256.hpp"
#include "actors/support/crypto/primitives.hpp"
#include "protocols/outbound/urls.hpp"

namespace muster::aws {

void sign(outbound::request& request, const credentials& signer,
          std::string_view region, std::string_view service, wall_time now) {
  auto timestamp = rfc3339_seconds(to_unix_ms(now));
  std::erase_if(timestamp, [](char c) { return c == '-' || c == ':'; });
  request.set_header("X-Amz-Date", timestamp);
  if (!signer.session_token.text.empty())
    request.set_header("X-Amz-Security-Token", signer.session_token.text);

  std::map<std::string, std::string> sorted_headers;
  sorted_headers["host"] = outbound::host_header(request.url);
  for (const auto& [name, value] : request.headers)
    sorted_headers[ascii::lower(name)] = value;
  std::string header_lines;
  std::string header_names;
  for (const auto& [name, value] : sorted_headers) {
    header_lines.append(name).append(":").append(value).append("\n");
    header_names.append(header_names.empty() ? "" : ";").append(name);
  }
  const auto canonical_request = request.method + "\n/\n\n" + header_lines
                                 + '\n' + header_names + '\n'
                                 + accounts::sha256_hex(request.body);

  const auto date = timestamp.substr(0, timestamp.find('T'));
  auto signing_key = "AWS4" + signer.secret_access_key.text;
  std::string scope;
  for (const auto part : {std::string_view(date), region, service,
                          std::string_view("aws4_request")}) {
    signing_key = crypto::hmac(EVP_sha256(), signing_key, part);
    scope.append(scope.empty() ? "" : "/").append(part);
  }
  const std::string algorithm = "AWS4-HMAC-SHA256";
  const auto signature =
      crypto::hmac(EVP_sha256(), signing_key,
                   algorithm + '\n' + timestamp + '\n' + scope + '\n'
                       + accounts::sha256_hex(canonical_request));
  request.set_header("Authorization",
                     algorithm + " Credential=" + signer.access_key_id + '/'
                         + scope + ", SignedHeaders=" + header_names
                         + ", Signature=" + to_hex(signature));
}

} // namespace muster::aws
