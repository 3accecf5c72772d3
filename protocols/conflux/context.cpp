#include "protocols/conflux/context.hpp"

#include "actors/core/model/releases/domain.hpp"

namespace muster::conflux {

using model::releases_domain;
using model::releases::home;

awaitable<result<pb::Found>> read(api::node& node,
                                  const api::request_meta& meta, pb::Read what,
                                  consistency how) {
  return frontend::store(node, meta, home).read<releases_domain>(what, how);
}

awaitable<result<pb::Changed>>
change(api::node& node, const api::request_meta& meta, pb::Change what) {
  const frontend::store client(node, meta, home);
  const auto done = co_await client.write<releases_domain>(what);
  co_return frontend::decode_outcome<pb::Changed>(done);
}

} // namespace muster::conflux
