#include "protocols/frontend/store/census.hpp"

#include <utility>

namespace muster::common {

awaitable<result<std::vector<naming::service_view_ptr>>>
service_views(call_scope by, std::string_view only) {
  std::vector<naming::service_view_ptr> out;
  auto spaces = by.node.services().spaces();
  for (auto& space : spaces) {
    if (!only.empty() && space != only)
      continue;
    api::list_services all{by.meta, std::move(space), {}};
    const auto found = co_await ask(by.node.namespaces(), std::move(all));
    MUSTER_CO_TRY(found);
    for (const auto& slot : found->services)
      if (auto view = slot->view(); view->kind_fixed)
        out.push_back(std::move(view));
  }
  co_return out;
}

awaitable<result<std::map<std::string, std::uint64_t>>>
count_configs(call_scope by) {
  pb::Query query;
  query.set_config_counts(true);
  const auto counted = co_await ask_partitions(by, std::move(query));
  MUSTER_CO_TRY(counted);
  std::map<std::string, std::uint64_t> sums;
  for (const auto& part : *counted)
    for (const auto& row : part.what->config_counts().rows())
      sums[row.space()] += row.count();
  co_return sums;
}

} // namespace muster::common
