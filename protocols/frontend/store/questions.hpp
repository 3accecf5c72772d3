#pragma once

#include <functional>
#include <map>
#include <string>
#include <string_view>
#include <utility>

#include <boost/asio/awaitable.hpp>

#include "actors/api/clients.hpp"
#include "actors/api/node.hpp"

/// Lets API modules query other cluster members, multiplexed by topic over the
/// single channel `api::ask_front_ends`.
namespace muster::common {

/// No protobuf message starts with a zero byte, so a member without topic
/// support rejects the query instead of misreading it.
inline std::string question_about(std::string_view topic,
                                  std::string_view body = {}) {
  return (std::string(1, '\0').append(topic) + '\0').append(body);
}

/// Sends a query to the front ends of the other members, or of member `only`.
boost::asio::awaitable<result<api::front_end_answers>>
ask_members(const api::node& node, const api::request_meta& meta,
            std::string question, node_id only = {});

/// Sends a query about a job that one member runs: first to this node's
/// handler `own`, and then as `ask_members` does. A handler responds with an
/// empty text if its node does not run the job, and so does this if none does.
boost::asio::awaitable<result<std::string>>
ask_job_owner(const api::node& node, api::request_meta meta,
              std::string_view topic, std::string body,
              api::question_handler own, node_id only = {});

using topic_handlers =
    std::map<std::string, api::question_handler, std::less<>>;

/// Dispatches a query's body to the handler of its topic. A query without a
/// known topic goes to `otherwise`.
inline api::question_handler by_topic(topic_handlers topics,
                                      api::question_handler otherwise) {
  return [topics = std::move(topics), otherwise = std::move(otherwise)](
             std::string question,
             std::function<void(result<std::string>)> answer) {
    for (const auto& [topic, its_own] : topics)
      if (const auto front = question_about(topic); question.starts_with(front))
        return its_own(question.substr(front.size()), std::move(answer));
    otherwise(std::move(question), std::move(answer));
  };
}

} // namespace muster::common
