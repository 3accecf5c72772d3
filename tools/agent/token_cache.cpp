#include "tools/agent/token_cache.hpp"

#include <algorithm>
#include <utility>
#include <vector>

#include "actors/core/base/utf8.hpp"
#include "protocols/apis/consul/v1/acl/resolution.hpp"
#include "protocols/apis/consul/v1/base/values.hpp"

namespace muster::agent {

namespace {

namespace acl = consul::acl;

/// As Consul's `token_ttl`.
constexpr milliseconds token_lifetime{30'000};
constexpr milliseconds first_lookup_timeout{7'000};
constexpr milliseconds refresh_timeout{1'000};
constexpr std::size_t tokens_max = 4'096;

token_ptr unless_expired(token_ptr token) {
  return token && token->expires_ms != 0
                 && token->expires_ms <= to_unix_ms(system_clock().wall())
             ? nullptr
             : std::move(token);
}

} // namespace

bool token_cache::are_acls_enabled() const {
  return link_.cluster() ? link_.cluster()->acl_enabled()
                         : !host_.token(token_names::agent).empty()
                               || !host_.token(token_names::recovery).empty();
}

awaitable<result<token_ptr>> token_cache::resolve(std::string secret) {
  const auto digest = v1::sha256(secret);
  if (!secret.empty()
      && digest == v1::sha256(host_.token(token_names::recovery)))
    co_return v1::recovery_token_for(host_.config().node_name);
  token_ptr known;
  if (const auto found = tokens_.find(digest); found != tokens_.end()) {
    known = found->second.token;
    if (steady_now() - found->second.checked_at < token_lifetime
        || !link_.serving())
      co_return unless_expired(known);
  }
  auto current = co_await ask_cluster(secret, known ? refresh_timeout
                                                    : first_lookup_timeout);
  if (!current && !known)
    co_return current;
  auto token = current.value_or(known);
  tokens_.erase(digest);
  if (token && tokens_.size() >= tokens_max)
    tokens_.erase(std::ranges::min_element(
        tokens_, {}, [](const auto& old) { return old.second.checked_at; }));
  if (token)
    tokens_[digest] = {token, steady_now()};
  co_return unless_expired(std::move(token));
}

awaitable<result<token_ptr>> token_cache::ask_cluster(const std::string& secret,
                                                      milliseconds timeout) {
  wire::TokenRequest request;
  *request.mutable_identity() = link_.identity();
  request.set_secret(to_utf8(secret));
  const auto answer =
      co_await link_.read("ResolveToken", request.SerializeAsString(), timeout);
  // Neither this token nor the agent's is valid.
  if (!answer && is_token_refusal(answer.error()) && !secret.empty())
    co_return nullptr;
  MUSTER_CO_TRY(answer);
  wire::TokenResponse response;
  if (!response.ParseFromString(*answer))
    co_return fail(errc::data_loss, "cannot parse the member's response");
  if (!response.exists())
    co_return nullptr;
  const auto rules = acl::read_rules(response.rules());
  MUSTER_CO_TRY(rules);
  const bool denies = !link_.cluster() || link_.cluster()->denies_by_default();
  co_return v1::make_token(
      response.accessor(),
      {*rules, denies ? acl::default_policy::deny : acl::default_policy::allow},
      response.expires_ms());
}

} // namespace muster::agent
