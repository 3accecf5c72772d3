#pragma once

#include <cstddef>
#include <functional>
#include <memory>
#include <span>
#include <vector>

#include <boost/asio/awaitable.hpp>

#include "actors/api/node.hpp"
#include "muster/command.pb.h"
#include "protocols/base/async/ask.hpp"

/// What every product's handlers ask of the node. On a thread with an actor
/// bridge; never throws.
///
/// A message that is asked is always a named local that is moved in: see
/// ask.hpp.
namespace muster::common {

using boost::asio::awaitable;

/// On whose behalf: both live until the coroutine that was given them ends.
struct asker {
  api::node& node;
  const api::request_meta& meta; ///< deadline and trace of the request
};
using call_scope = asker;

/// The config as this node has it applied; null if there is none.
awaitable<result<config_snapshot_ptr>> load_config(asker by, key_view key);

/// Returns, in order, the indexes of the keys whose configs `matches` accepts.
/// It gets null for a missing config. Configs that are not cached are loaded
/// concurrently. The arguments must outlive the coroutine.
awaitable<result<std::vector<std::size_t>>> filter_configs(
    asker by, std::span<const key_view> keys,
    const std::function<bool(std::size_t, const config_snapshot*)>& matches);

/// Proposes to a partition. An outcome that is not `ok` comes back as error.
awaitable<result<model::outcome>>
propose(asker by, partition_id to, std::shared_ptr<const pb::Command> command);

/// Proposes to the partition of (namespace, group).
awaitable<result<model::outcome>>
change_config(asker by, key_view key,
              std::shared_ptr<const pb::Command> command);

/// Asks all partitions that hold configs, side by side; their answers in order,
/// or the first error.
awaitable<result<std::vector<api::answer>>> ask_partitions(asker by,
                                                           pb::Query what);

/// Asks the service's actor; `make` builds the message anew for each try. An
/// actor that has just gone did nothing, so the second try goes to the one that
/// `open_service` starts. All messages sent this way may be done twice.
template <class Make>
auto ask_service(asker by, const service_key& key, Make make)
    -> decltype(ask(api::service_actor{}, make())) {
  if (const auto slot = by.node.services().find(key.view())) {
    auto answer = co_await ask(slot->actor(), make());
    if (answer || answer.error().code != errc::unavailable)
      co_return answer;
  }
  api::open_service open{by.meta, key};
  const auto opened = co_await ask(by.node.namespaces(), std::move(open));
  if (!opened)
    co_return std::unexpected(opened.error());
  co_return co_await ask(opened->slot->actor(), make());
}

/// Sends a change of the service's durable part through the service's actor,
/// which is started if it is not there.
awaitable<result<model::outcome>>
change_service(asker by, const service_key& key,
               std::shared_ptr<const pb::Command> command);

} // namespace muster::common
