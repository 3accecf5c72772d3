#include "protocols/apollo/door.hpp"

#include "actors/core/base/hash.hpp"
#include "actors/core/model/apollo/numbers.hpp"
#include "protocols/common/calls/node_calls.hpp"
#include "protocols/common/requests/request_id.hpp"

namespace muster::apollo {

using model::apollo::home;

awaitable<result<void>> catch_up(api::node& node,
                                 const api::request_meta& meta) {
  api::read_barrier barrier{meta};
  const auto caught_up =
      co_await common::ask(node.replica(home), std::move(barrier));
  if (!caught_up)
    co_return std::unexpected(caught_up.error());
  co_return result<void>{};
}

awaitable<result<std::string>> read(api::node& node,
                                    const api::request_meta& meta,
                                    std::uint32_t domain, std::string what) {
  api::query query{meta, home, {}};
  query.what.mutable_packed()->set_domain(domain);
  query.what.mutable_packed()->set_body(std::move(what));
  const auto answer = co_await common::ask(node.tables(home), std::move(query));
  if (!answer)
    co_return std::unexpected(answer.error());
  co_return answer->what->packed().body();
}

awaitable<result<std::string>> change(api::node& node,
                                      const api::request_meta& meta,
                                      std::uint32_t domain, std::string what) {
  auto command = std::make_shared<pb::Command>();
  command->set_time_ms(to_unix_ms(node.time().wall()));
  command->mutable_packed()->set_domain(domain);
  command->mutable_packed()->set_body(std::move(what));
  const common::asker by{node, meta};
  auto done = co_await common::propose(by, home, std::move(command));
  if (!done)
    co_return std::unexpected(done.error());
  co_return std::move(done->data);
}

ap::Author author_named(std::string user) {
  ap::Author out;
  out.set_user(std::move(user));
  out.set_nonce(stable_hash(common::draw_request_id()));
  return out;
}

} // namespace muster::apollo
