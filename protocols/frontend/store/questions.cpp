#include "protocols/frontend/store/questions.hpp"

#include "protocols/base/async/ask.hpp"
#include "protocols/base/async/wait_for.hpp"

namespace muster::common {

boost::asio::awaitable<result<api::front_end_answers>>
ask_members(const api::node& node, const api::request_meta& meta,
            std::string question, node_id only) {
  return ask(node.balancer(),
             api::ask_front_ends{meta, std::move(question), only});
}

boost::asio::awaitable<result<std::string>>
ask_job_owner(const api::node& node, api::request_meta meta,
              std::string_view topic, std::string body,
              api::question_handler own, node_id only) {
  const auto start = [&](auto done) { own(body, std::move(done)); };
  auto local = co_await wait_for<std::string>(start);
  if (!local || !local->empty() || node.facts().standalone)
    co_return local;
  auto others =
      co_await ask_members(node, meta, question_about(topic, body), only);
  MUSTER_CO_TRY(others);
  for (auto& response : others->answers)
    if (!response.empty())
      co_return std::move(response);
  co_return std::string();
}

} // namespace muster::common
