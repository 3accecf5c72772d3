#pragma once

#include <memory>
#include <optional>
#include <string>

#include "actors/support/sealing/key_service.hpp"
#include "protocols/apis/conflux/context.hpp"
#include "protocols/outbound/aws/settings.hpp"

/// Envelope encryption of config versions. A `kek` names a key encryption key.
namespace muster::conflux {

struct key_sources {
  std::string key_file; ///< optional
  std::string kms_url;  ///< Vault's transit engine; optional
  std::string kms_token;
  std::string kms_ca;
  std::string default_kek;
  /// Other hosts that may receive the token through a redirect.
  std::string kms_redirect_networks = {};
  std::optional<aws::kms_settings> aws_kms = {};
  sealing::key_services services = {}; ///< those of other modules
};

/// Never returns null. Without key sources, every call to `seal` fails.
result<std::shared_ptr<sealer>> make_sealer(const key_sources& from);
/// Fails as `make_sealer` would, but contacts no key service.
result<void> check_key_sources(const key_sources& from);

/// Encrypts a version with its own data key. An empty `kek` means the default.
awaitable<result<pb::Version>> seal(sealer& with, pb::Name of,
                                    pb::Version clear, std::string kek);
/// Restores the content and hash. An unencrypted version is returned as is.
awaitable<result<pb::Version>> unseal(sealer& with, pb::Name of,
                                      pb::Version stored);

/// Wraps the same data key with `kek`. If that is empty, it uses the newest
/// successor of the current key: the file's first key, the latest version of
/// Vault's key, or the key that an AWS alias names now. Returns nullopt if that
/// key is already in use.
awaitable<result<std::optional<pb::Envelope>>>
rewrap(sealer& with, pb::Envelope stored, std::string kek);

/// Fails pending key requests and ends its thread. Call before the pool stops.
void stop_sealer(sealer& which);

} // namespace muster::conflux
