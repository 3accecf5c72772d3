#pragma once

#include <expected>
#include <optional>
#include <string>
#include <string_view>

#include "actors/core/model/apollo/clients.hpp"
#include "protocols/apis/apollo/responses.hpp"

/// Helpers shared by all requests from Apollo clients.
namespace muster::apollo {

namespace cl = pb::apollo::clients;
using clients_domain = model::apollo_clients_domain;

/// A value, or the response that rejects the request.
template <class Value>
using value_or_rejection = std::expected<Value, http::response>;

inline constexpr std::string_view json_type = "application/json;charset=UTF-8";
/// The Java client times out after five seconds.
inline constexpr milliseconds client_read_timeout{4'000};

/// Returns the environment in the path, or else the first configured one.
value_or_rejection<std::string> env_of(const common::context& c);

/// The environment and the client of a request.
struct client_request {
  std::string env;
  cl::Client client;
};
value_or_rejection<client_request>
parse_client_request(const common::context& c, const common::params& query,
                     std::string_view app, std::string_view cluster);

/// Removes one `.properties` suffix, ignoring case.
std::string_view without_suffix(std::string_view name);

/// Reads from this node's tables.
awaitable<result<cl::Found>> look_up(api::node& node, const cl::Read& query,
                                     trace_context trace = {});

/// Returns 401 if the application has access keys and none signed the request.
std::optional<http::response> check_access_key(const common::context& c,
                                               const cl::Guard& guard);

/// Returns 503, which makes a client try the next server; a 404 would stop it.
http::response not_ready(const error& why);
http::response not_modified();

/// The handler checks the access key with `check_access_key`, in the same read
/// that finds the configs.
inline constexpr common::permission by_access_key{
    .where = common::scope::product,
    .what = common::action::none,
    .strict = common::strict_rule::product_credential,
    .checked_in_handler = true};

} // namespace muster::apollo

/// Declares a client route both at the root and below each environment.
#define APOLLO_CLIENT_ROWS(VERB, PATTERN, NEEDS, ...)                          \
  {.verb = VERB, .pattern = PATTERN, .needs = NEEDS, __VA_ARGS__}, {           \
    .verb = VERB, .pattern = "/envs/{env}" PATTERN, .needs = NEEDS,            \
    __VA_ARGS__                                                                \
  }
