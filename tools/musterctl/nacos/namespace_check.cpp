#include "tools/musterctl/nacos/namespace_check.hpp"

#include <vector>

#include <boost/json/value.hpp>

#include "tools/musterctl/client/nacos_api.hpp"
#include "tools/musterctl/io/diagnostics.hpp"

namespace muster::ctl {

bool warn_of_unknown_namespace(const node_client& node, const std::string& id) {
  if (id.empty() || id == "public")
    return false;
  // Unlike the admin API's list, this one needs no permission.
  const auto items = ask_data(node, {.path = "/v3/console/core/namespace/list",
                                     .at_most = milliseconds{10'000}});
  if (!items)
    return false;
  const auto known = rows_in(*items, {"", {"namespace", "namespaceShowName"}});
  if (!known)
    return false;
  std::vector<std::string> ids;
  std::string hint;
  for (const auto& row : known->rows) {
    if (row[0] == id)
      return false;
    ids.push_back(row[0]);
    if (row[1] == id)
      hint = "; the namespace with that name has the ID '" + row[0] + "'";
  }
  warn("namespace '" + id + "' does not exist"
       + (hint.empty() ? suggestion(id, ids) : hint));
  return true;
}

} // namespace muster::ctl
