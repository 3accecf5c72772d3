#include "protocols/base/async/own_instances.hpp"

#include "protocols/base/async/ask.hpp"
#include "protocols/base/async/shared_call.hpp"

namespace muster::common {

namespace {

constexpr milliseconds instance_merge_timeout{500};

boost::asio::awaitable<result<api::done>>
merge_own_instances(const api::node& node) {
  const api::catch_up_catalog request{
      {{}, node.time().steady() + instance_merge_timeout},
      api::catalog_input::instances};
  return ask(node.catalog_manager(), request);
}

} // namespace

boost::asio::awaitable<void> await_own_instances(const api::node& node) {
  [[maybe_unused]] const auto merged =
      co_await share_call(node, &merge_own_instances);
}

} // namespace muster::common
