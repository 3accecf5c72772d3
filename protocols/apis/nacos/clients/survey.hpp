#pragma once

#include <memory>

#include "actors/api/clients.hpp"
#include "muster/watchers.pb.h"
#include "protocols/apis/nacos/http/calls.hpp"
#include "protocols/base/async/io_pool.hpp"

/// Finds the clients that watch configs or services on any member, by stream,
/// long poll or UDP. With no index, it costs one message per candidate stream.
namespace muster::nacos::clients {

/// Returns the watchers sorted by id, from this node only if the request has
/// `aggregation=false`. Fails rather than return an incomplete list.
awaitable<or_error<pb::Watchers>> survey(context& c, pb::WatchersAsked request);

/// The same on all members, unsorted, for a route of another product.
awaitable<result<pb::Watchers>> survey_all(context& c, const http_parts& parts,
                                           pb::WatchersAsked request);

/// Returns the handler for other members' surveys. `node` and `pool` must
/// outlive it.
api::question_handler
survey_query_handler(api::node& node, common::io_pool& pool,
                     std::shared_ptr<const http_parts> deps);

inline key_view key_of(const pb::WatchedName& name) {
  return {name.space(), name.group(), name.name()};
}

inline pb::WatchedName name_of(const key_view& key) {
  pb::WatchedName out;
  out.set_space(std::string(key.space));
  out.set_group(std::string(key.group));
  out.set_name(std::string(key.name));
  return out;
}

} // namespace muster::nacos::clients
