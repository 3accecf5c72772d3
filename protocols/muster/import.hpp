#pragma once

#include <boost/asio/awaitable.hpp>

#include "protocols/common/requests/route.hpp"

namespace muster::pb {
class ImportAnswer;
class ImportBatch;
} // namespace muster::pb

/// Records of other systems come in (proto/muster/import.proto).
namespace muster::admin {

/// `POST /muster/v1/import`, for administrators only: it makes others.
common::product import_product();

/// Proposes all records at once and in order, or in a dry run asks what would
/// become of them. After an error some may be in; the batch can be repeated.
/// The references outlive the coroutine.
boost::asio::awaitable<result<pb::ImportAnswer>>
import_batch(api::node& node, api::request_meta meta,
             const pb::ImportBatch& batch);

} // namespace muster::admin
