#pragma once

#include <memory>

#include "actors/api/clients.hpp"
#include "muster/watchers.pb.h"
#include "protocols/common/calls/io_pool.hpp"
#include "protocols/nacos/http/calls.hpp"

/// Finds those who watch: by stream, long poll or UDP, on any member. Nothing
/// is kept for this, so it costs a message for each stream that may be meant.
namespace muster::nacos::clients {

/// In the order of their ids; of this node alone if the request says
/// `aggregation=false`. An error rather than a list that lacks some.
awaitable<or_error<pb::Watchers>> survey(context& c, pb::WatchersAsked asked);

/// Answers the surveys of other members. Node and pool outlive it.
api::question_handler surveyed(api::node& node, common::io_pool& pool,
                               std::shared_ptr<const http_parts> parts);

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
