#include "actors/node/join/join_setup.hpp"

#include <chrono>
#include <optional>
#include <utility>

#include "actors/core/base/atomic_ptr.hpp"
#include "actors/core/base/text.hpp"
#include "actors/core/cluster/members.hpp"
#include "actors/node/own_data.hpp"
#include "actors/node/settings/joining.hpp"
#include "actors/node/settings/member_list.hpp"
#include "actors/support/tls/join_token.hpp"

namespace muster {

namespace {

constexpr std::chrono::days token_lifetime_max{30};

result<std::optional<tls::join_key>> join_token_of(const settings& s) {
  if (s.cluster.join_token.text.empty())
    return std::nullopt;
  auto key = tls::parse_join_token(s.cluster.join_token.text);
  if (!key)
    return fail(errc::invalid_argument,
                "cluster.join-token: " + key.error().message);
  return std::move(*key);
}

/// The cluster's CA on this node, and the credentials that follow from it.
struct stored_authority {
  const storage::data_dir& directory;
  std::string host;
  std::optional<tls::join_key> token;
  std::shared_ptr<runtime::tls_credentials> credentials{};
  atomic_ptr<std::shared_ptr<const std::string>> text{};

  result<void> store(const std::string& authority) {
    if (*text.load() == authority)
      return {};
    const auto fresh =
        runtime::tls_credentials::from_authority(authority, host, token);
    MUSTER_TRY(fresh);
    MUSTER_TRY(directory.store_note(authority_note, authority));
    credentials->renew(**fresh);
    text = std::make_shared<const std::string>(authority);
    return {};
  }
};

/// The CA with which a node starts. It is empty if the node has to fetch one.
result<std::string> first_authority(const storage::data_dir& directory,
                                    const runtime::cluster_options& options,
                                    bool has_token) {
  // A CA from an unfinished attempt may not be that of the eventual cluster.
  if (options.join.is_undecided && has_token)
    return std::string{};
  auto stored = directory.load_note(authority_note);
  MUSTER_TRY(stored);
  if (*stored)
    return std::move(**stored);
  const bool is_only_member = options.remembered
                                  ? options.remembered->members_size() == 1
                                  : options.peers.empty();
  if (!is_only_member)
    return fail(errc::invalid_argument,
                "cluster.join-token: this node's cluster was not founded with "
                "a join token, so it has no CA. Use the cluster.tls.* settings "
                "of the other members. For a new cluster, use --join and "
                "--bootstrap-expect");
  auto created = runtime::create_cluster_authority();
  if (created)
    MUSTER_TRY(directory.store_note(authority_note, *created));
  return created;
}

result<void> set_up_authority(const settings& s,
                              const storage::data_dir& directory,
                              runtime::cluster_options& options) {
  const auto token = join_token_of(s);
  MUSTER_TRY(token);
  const auto first = first_authority(directory, options, token->has_value());
  MUSTER_TRY(first);
  auto credentials = runtime::tls_credentials::from_authority(
      *first, options.self.host, *token);
  MUSTER_TRY(credentials);
  options.tls = *credentials;
  const std::shared_ptr<stored_authority> own(new stored_authority{
      directory, options.self.host, *token, std::move(*credentials),
      std::make_shared<const std::string>(*first)});
  options.join.authority = [own] { return *own->text.load(); };
  if (!first->empty() || !own->token)
    return {};
  options.join.store_authority = [own](const std::string& authority) {
    return own->store(authority);
  };
  auto client = runtime::tls_credentials::from_token(*own->token);
  MUSTER_TRY(client);
  options.join.token = std::move(*client);
  return {};
}

std::optional<std::chrono::seconds> parse_lifetime(std::string_view text) {
  using namespace std::chrono_literals;
  if (text.empty())
    return std::nullopt;
  const auto count =
      parse_number<std::uint32_t>(text.substr(0, text.size() - 1));
  for (const auto& [letter, unit] :
       {std::pair<char, std::chrono::seconds>{'s', 1s},
        {'m', 1min},
        {'h', 1h},
        {'d', 24h}})
    if (text.back() == letter && count && *count > 0
        && *count * unit <= token_lifetime_max)
      return *count * unit;
  return std::nullopt;
}

} // namespace

result<void> check_join_token(const settings& s, bool is_new) {
  const auto token = join_token_of(s);
  MUSTER_TRY(token);
  const auto expires = *token ? (*token)->expires : std::nullopt;
  if (!is_new || !expires)
    return {};
  if (*expires <= system_clock().wall())
    return fail(errc::invalid_argument,
                "cluster.join-token: the token has expired. Create another on "
                "a member with 'musterd --data DIR --create-join-token 1h'");
  if (expected_founders(s) != 0)
    return fail(errc::invalid_argument,
                "cluster.join-token: a temporary token can only join an "
                "existing cluster; use --join without --bootstrap-expect or a "
                "member list");
  return {};
}

result<void> set_up_joining(const settings& s,
                            const storage::data_dir& directory,
                            runtime::cluster_options& options) {
  auto& join = options.join;
  join.is_enabled = joins_by_itself(s);
  if (join.is_enabled) {
    const auto founders = directory.load_note(founders_note);
    MUSTER_TRY(founders);
    join.addresses = join_addresses(s);
    join.own_hosts = own_hosts(s);
    // The data of a standalone node has a random ID, and becomes a cluster at
    // once.
    join.is_undecided =
        !options.remembered && !*founders
        && options.self.id
               == cluster::id_of(options.self.host, options.self.http_port);
    if (join.is_undecided && options.may_found)
      join.expect = expected_founders(s);
  }
  if (s.cluster.has_tls() || !s.cluster.uses_own_ca())
    return {};
  return set_up_authority(s, directory, options);
}

result<std::string> create_temporary_token(const settings& s,
                                           const std::string& lifetime) {
  const auto lasts = parse_lifetime(lifetime);
  if (!lasts)
    return fail(errc::invalid_argument,
                "--create-join-token: '" + lifetime
                    + "' is invalid: expected a time of at most 30 days, such "
                      "as 90s, 15m, 1h or 7d");
  const auto authority =
      storage::data_dir::note_in(s.storage.data_dir, authority_note);
  MUSTER_TRY(authority);
  if (!*authority)
    return fail(errc::failed_precondition,
                s.storage.data_dir
                    + " is not the data directory of a member of a cluster "
                      "that uses join tokens. Check --data. In a cluster with "
                      "certificate files, use 'musterctl tls init --dir FOLDER "
                      "--node HOST' instead");
  return tls::create_join_token(**authority, system_clock().wall() + *lasts)
         + '\n';
}

} // namespace muster
