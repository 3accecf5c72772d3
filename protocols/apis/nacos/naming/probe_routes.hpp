#pragma once

#include <memory>
#include <string>
#include <string_view>

#include "actors/api/clients.hpp"
#include "actors/core/naming/view.hpp"
#include "protocols/apis/nacos/http/parts.hpp"

/// Serves the last probe result of a persistent instance, which only the member
/// that ran the probe knows.
namespace muster::nacos {

class instance_checks;

inline constexpr std::string_view probes_topic = "probes";

/// Returns the JSON of the instance's checker and its last result.
boost::asio::awaitable<result<std::string>>
describe_probe(common::context& c, instance_checks& known,
               const naming::service_view& view,
               const naming::hosted_instance& host);

/// Handles other members' queries on `probes_topic`.
api::question_handler
probe_query_handler(std::shared_ptr<instance_checks> known);

common::product probes_product(std::shared_ptr<const http_parts> deps,
                               std::shared_ptr<instance_checks> known,
                               std::string context_path);

} // namespace muster::nacos
