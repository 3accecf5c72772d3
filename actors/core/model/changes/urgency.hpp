#pragma once

#include <algorithm>
#include <cstdint>
#include <set>
#include <string>
#include <vector>

#include "actors/core/model/changes/targets.hpp"

namespace muster::model::changes {

inline bool is_urgent(const wire::Notice& notice) {
  const auto& type = notice.type();
  return type == "change.emergency" || type == "change.rolled_back"
         || type == "change.paused" || type == "change.failed"
         || type == "service.unavailable";
}

/// Moves the urgent notices that are due to the front of a queue. The others
/// about the same change or service move along, so that they keep their order.
/// `delivery_of` returns an item's `Delivery`.
template <class Item, class Projection>
void put_urgent_first(std::vector<Item>& queue, std::uint64_t now_ms,
                      const Projection& delivery_of) {
  const auto topic_of = [](const wire::Notice& notice) {
    return notice.type().starts_with("service.")
               ? notice.scope().name() + '/' + notice.subject()
               : notice.change();
  };
  std::set<std::string> topics;
  for (const auto& item : queue)
    if (const wire::Delivery& row = delivery_of(item);
        row.due_ms() <= now_ms && is_urgent(row.notice()))
      topics.insert(topic_of(row.notice()));
  if (!topics.empty())
    std::ranges::stable_partition(queue, [&](const Item& item) {
      const wire::Delivery& row = delivery_of(item);
      return row.due_ms() <= now_ms && topics.contains(topic_of(row.notice()));
    });
}

} // namespace muster::model::changes
