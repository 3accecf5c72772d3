#pragma once

#include <boost/asio/awaitable.hpp>

#include "protocols/frontend/routing/route.hpp"

namespace muster::pb {
class ImportAnswer;
class ImportBatch;
} // namespace muster::pb

/// Imports records from other systems (proto/muster/import.proto).
namespace muster::admin {

/// `POST /muster/v1/import`. It is for administrators only, because it can
/// create other administrators.
common::product import_product();

/// Proposes all records at once and in order, or in a dry run queries their
/// outcome. After an error some may have been applied; the batch can safely be
/// repeated. The referenced arguments must outlive the coroutine.
boost::asio::awaitable<result<pb::ImportAnswer>>
import_batch(api::node& node, api::request_meta meta,
             const pb::ImportBatch& batch);

} // namespace muster::admin
