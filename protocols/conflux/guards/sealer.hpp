#pragma once

#include <memory>
#include <optional>
#include <string>

#include "protocols/conflux/door.hpp"

/// Envelope encryption of versions.
namespace muster::conflux {

struct key_sources {
  std::string key_file; ///< empty: none
  std::string kms_url;  ///< of Vault's transit engine; empty: none
  std::string kms_token;
  std::string kms_ca;
  std::string default_kek;
};

/// Never null; without sources it refuses to seal.
result<std::shared_ptr<sealer>> make_sealer(const key_sources& from);

/// Under a data key of its own. `kek` empty: the default one.
awaitable<result<pb::Version>> seal(sealer& with, pb::Name of,
                                    pb::Version clear, std::string kek);
/// Gives content and hash; a version without an envelope as it is.
awaitable<result<pb::Version>> unseal(sealer& with, pb::Name of,
                                      pb::Version stored);

/// The same data key under `kek`, or, if that is empty, under the newest
/// successor of its own: the first key of the file, or the latest version of
/// the KMS' key. Nothing if it is there already.
awaitable<result<std::optional<pb::Envelope>>>
rewrap(sealer& with, pb::Envelope stored, std::string kek);

/// Fails what waits for a key, and ends its thread. Before the io threads end.
void stop_sealer(sealer& which);

} // namespace muster::conflux
