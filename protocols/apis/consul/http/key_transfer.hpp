#pragma once

#include "protocols/apis/consul/http/effects.hpp"

/// Batata's `/v1/kv/export` and `/v1/kv/import`: many configs or keys as one
/// JSON list.
namespace muster::consul {

/// Exports for GET, and imports otherwise. Computes for long, so it must run on
/// a worker loop. Throws `v1::refused`.
awaitable<v1::reply> transfer_keys(const effects& by, v1::call& c,
                                   http::method verb);

} // namespace muster::consul
