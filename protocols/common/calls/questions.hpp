#pragma once

#include <functional>
#include <map>
#include <string>
#include <string_view>
#include <utility>

#include "actors/api/clients.hpp"

/// Several front-ends share the one way by which members ask each other's
/// (`api::ask_front_ends`).
namespace muster::common {

/// No protobuf message begins with a zero, so a member that knows no topics
/// says that it does not understand.
inline std::string question_about(std::string_view topic,
                                  std::string_view body = {}) {
  return (std::string(1, '\0').append(topic) + '\0').append(body);
}

using topic_handlers =
    std::map<std::string, api::question_handler, std::less<>>;

/// Gives each handler the bodies of its topic, and `otherwise` all that has
/// none of them.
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
