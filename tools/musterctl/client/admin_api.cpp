#include "tools/musterctl/client/admin_api.hpp"

#include <utility>

#include "tools/musterctl/backup/backup_client.hpp"
#include "tools/musterctl/client/nacos_api.hpp"

namespace muster::ctl {

result<boost::json::value> call_admin_api(const node_client& node,
                                          node_request request,
                                          const std::string& if_missing,
                                          errc if_invalid) {
  auto tokens = product_tokens();
  MUSTER_TRY(tokens);
  request.headers = std::move(*tokens);
  if (!request.bytes.empty())
    request.headers.emplace_back("Content-Type", "application/json");
  const auto response = node.send(request);
  MUSTER_TRY(response);
  if (response->status == 404 && !response->body.starts_with("{\"message\""))
    return fail(errc::failed_precondition, if_missing);
  if (response->status == 404)
    return fail(errc::not_found, node.failure(*response).message);
  if (response->status == 400)
    return fail(if_invalid, node.failure(*response).message);
  if (response->status != 200 && response->status != 202)
    return std::unexpected(node.failure(*response));
  return object_in(response->body);
}

} // namespace muster::ctl
