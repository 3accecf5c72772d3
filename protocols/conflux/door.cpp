#include "protocols/conflux/door.hpp"

#include <utility>

#include "actors/core/model/packed.hpp"
#include "actors/core/model/releases/numbers.hpp"
#include "protocols/common/calls/node_calls.hpp"

namespace muster::conflux {

using model::releases::domain_number;
using model::releases::home;

awaitable<result<pb::Found>> read(api::node& node,
                                  const api::request_meta& meta, pb::Read what,
                                  freshness how) {
  if (how == freshness::latest) {
    api::read_barrier barrier{meta};
    const auto caught_up =
        co_await common::ask(node.replica(home), std::move(barrier));
    if (!caught_up)
      co_return std::unexpected(caught_up.error());
  }
  api::query query{meta, home, {}};
  model::pack(domain_number, what, query.what);
  const auto answer = co_await common::ask(node.tables(home), std::move(query));
  if (!answer)
    co_return std::unexpected(answer.error());
  auto found = model::unpack<pb::Found>(domain_number, *answer->what);
  if (!found)
    co_return fail(errc::internal, "cannot decode the result of the read");
  co_return std::move(*found);
}

awaitable<result<pb::Changed>>
change(api::node& node, const api::request_meta& meta, pb::Change what) {
  auto command = std::make_shared<muster::pb::Command>();
  command->set_time_ms(to_unix_ms(node.time().wall()));
  model::pack(domain_number, what, *command);
  const common::asker by{node, meta};
  const auto done = co_await common::propose(by, home, std::move(command));
  if (!done)
    co_return std::unexpected(done.error());
  pb::Changed out;
  if (!out.ParseFromString(done->data))
    co_return fail(errc::internal, "cannot decode the result of the write");
  co_return out;
}

} // namespace muster::conflux
