#include "protocols/frontend/store/questions.hpp"

#include "protocols/base/async/ask.hpp"

namespace muster::common {

boost::asio::awaitable<result<api::front_end_answers>>
ask_members(const api::node& node, const api::request_meta& meta,
            std::string question, node_id only) {
  return ask(node.balancer(),
             api::ask_front_ends{meta, std::move(question), only});
}

} // namespace muster::common
