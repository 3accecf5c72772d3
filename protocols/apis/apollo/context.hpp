#pragma once

#include <memory>
#include <string>
#include <vector>

#include <boost/asio/awaitable.hpp>

#include "actors/api/node.hpp"
#include "actors/core/audit/ports.hpp"
#include "actors/core/model/apollo/names.hpp"
#include "protocols/base/limits/rate_limiter.hpp"
#include "protocols/frontend/auth/authorizer.hpp"
#include "protocols/frontend/routing/route.hpp"
#include "protocols/frontend/store/store.hpp"

namespace muster::frontend {
class watch_group;
} // namespace muster::frontend

/// The dependencies of all Apollo requests.
namespace muster::apollo {

namespace ap = muster::pb::apollo;
using boost::asio::awaitable;

class client_fetch_log; // clients/visits.hpp
class nacos_sync;       // nacos/nacos_sync.hpp

/// Shared by all threads.
struct api_context : common::product_dependencies {
  /// At least one name, in upper case. The first is the default for clients.
  std::vector<std::string> envs;
  std::string admin_token; ///< empty: there is none
  /// The meta service returns these instead of the members. Each ends with `/`.
  std::vector<std::string> service_urls;
  std::string own_address; ///< `host:port` as other hosts reach this API
  common::auth_switches auth;
  std::shared_ptr<common::authenticator> authn;
  std::shared_ptr<audit::recorder> audit; ///< null: nothing is recorded
  std::shared_ptr<frontend::watch_group> waiting;
  std::shared_ptr<client_fetch_log> visits;
  std::shared_ptr<common::rate_limiter> rates; ///< of tokens
  std::shared_ptr<nacos_sync> background_jobs;
  /// Set in the console's copy, whose requests carry no token. Their `caller`
  /// is the logged-in user, or the user `apollo` if there are no accounts.
  bool is_console_context = false;
};

inline const api_context& api_context_of(const common::context& request) {
  return request.dependencies<api_context>();
}

using frontend::consistency;

inline constexpr const char* parse_error = "the tables' answer does not parse";

/// A client of the partition that holds Apollo's data.
frontend::store store_of(api::node& node, const api::request_meta& meta);

/// Checks no permissions.
template <class Domain>
awaitable<result<typename Domain::found>>
read(api::node& node, const api::request_meta& meta,
     const typename Domain::read& query, consistency level) {
  return store_of(node, meta).read<Domain>(query, level, parse_error);
}

/// Decodes a domain's serialized response.
template <class Message>
result<Message> parsed(const result<std::string>& bytes) {
  MUSTER_TRY(bytes);
  Message out;
  if (!out.ParseFromString(*bytes))
    return fail(errc::internal, parse_error);
  return out;
}

/// The data that a domain returned with the outcome of a write.
result<std::string> data_of(result<model::outcome> done);

/// Returns an author with a new nonce.
ap::Author author_named(std::string user);

} // namespace muster::apollo
