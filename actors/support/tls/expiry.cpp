#include "actors/support/tls/expiry.hpp"

#include <algorithm>
#include <chrono>
#include <ctime>
#include <optional>

#include <openssl/ssl.h>

namespace muster::tls {

namespace {

/// Counts in seconds, because the year 9999 overflows a finer clock.
std::optional<wall_time> wall_time_of(const ASN1_TIME* time) {
  std::tm fields{};
  if (ASN1_TIME_to_tm(time, &fields) != 1)
    return std::nullopt;
  return wall_time{std::chrono::seconds{timegm(&fields)}};
}

void add_validity(std::vector<validity>& to, const X509* certificate) {
  if (certificate == nullptr)
    return;
  const auto from = wall_time_of(X509_get0_notBefore(certificate));
  const auto until = wall_time_of(X509_get0_notAfter(certificate));
  if (from && until)
    to.push_back({*from, *until});
}

void add_validities(std::vector<validity>& to, const STACK_OF(X509) * all) {
  for (int at = 0; at < sk_X509_num(all); ++at)
    add_validity(to, sk_X509_value(all, at));
}

} // namespace

std::vector<validity> own_validities(SSL_CTX& context) {
  std::vector<validity> out;
  add_validity(out, SSL_CTX_get0_certificate(&context));
  STACK_OF(X509)* chain = nullptr;
  SSL_CTX_get0_chain_certs(&context, &chain);
  add_validities(out, chain);
  return out;
}

std::vector<validity> trusted_validities(SSL_CTX& context) {
  std::vector<validity> out;
  auto* all = X509_STORE_get1_all_certs(SSL_CTX_get_cert_store(&context));
  add_validities(out, all);
  sk_X509_pop_free(all, X509_free);
  return out;
}

expiry_state expiry_state_of(const validity& period, wall_time now) {
  if (now >= period.until)
    return expiry_state::expired;
  const auto notice =
      std::clamp<milliseconds>((period.until - period.from) / 4,
                               std::chrono::days{1}, std::chrono::days{30});
  return period.until - now <= notice ? expiry_state::expiring
                                      : expiry_state::valid;
}

} // namespace muster::tls
