#pragma once

#include "protocols/apis/consul/http/effects.hpp"

/// Bulk export and import of configs or keys as one JSON list: `/v1/kv/export`
/// and `/v1/kv/import`, the Batata server's extensions to Consul's API.
namespace muster::consul {

/// Exports for GET, and imports otherwise. Computes for long, so it must run on
/// a worker loop. Throws `v1::refused`.
awaitable<v1::reply> transfer_keys(const effects& by, v1::call& c,
                                   http::method verb);

} // namespace muster::consul
