#pragma once

#include <functional>
#include <utility>

#include "actors/core/model/apollo/items.hpp"
#include "protocols/apis/apollo/open_api/operation.hpp"
#include "protocols/base/async/offload.hpp"

/// Helpers for the request handlers of Apollo config items (key-value pairs).
namespace muster::apollo::itemwork {

using domain = model::apollo_items_domain;
using ap::items::Change;
using ap::items::Found;
using ap::items::Read;

inline Read read_of(const call& in) {
  Read query;
  *query.mutable_place() = in.place;
  return query;
}

template <class Value>
awaitable<step> await_worker(call& in, std::function<result<Value>()> job,
                             std::function<step(call&, Value&)> then) {
  auto made = co_await common::run_on_worker(std::move(job));
  MUSTER_CO_TRY(made);
  co_return then(in, *made);
}

/// Runs `job` on the worker pool. It may read the request, which outlives it.
template <class Value>
step worker_step(std::function<result<Value>()> job,
                 std::function<step(call&, Value&)> then) {
  return step::later(
      [first = std::move(job), go_on = std::move(then)](call& in) mutable {
        return await_worker<Value>(in, std::move(first), std::move(go_on));
      });
}

} // namespace muster::apollo::itemwork
