#include "protocols/apis/conflux/context.hpp"

#include "actors/core/model/conflux/domain.hpp"
#include "protocols/frontend/pipeline/unchecked.hpp"

namespace muster::conflux {

using model::releases_domain;
using model::releases::home;

result<void> call::require_checked(std::string_view action) const {
  if (is_checked != nullptr && *is_checked)
    return {};
  return std::unexpected(
      pipeline::report_unchecked("Conflux " + std::string(action)));
}

awaitable<result<pb::Found>> read(api::node& node,
                                  const api::request_meta& meta, pb::Read query,
                                  consistency how) {
  return frontend::store(node, meta, home).read<releases_domain>(query, how);
}

awaitable<result<pb::Changed>>
change(api::node& node, const api::request_meta& meta, pb::Change update) {
  const frontend::store client(node, meta, home);
  const auto done = co_await client.write<releases_domain>(update);
  co_return frontend::decode_outcome<pb::Changed>(done);
}

} // namespace muster::conflux
