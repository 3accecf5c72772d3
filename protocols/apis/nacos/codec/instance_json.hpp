#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "actors/core/base/result.hpp"
#include "actors/core/naming/view.hpp"
#include "protocols/base/text/json.hpp"
#include "protocols/base/text/json_out.hpp"
#include "protocols/apis/nacos/codec/json_fields.hpp"

/// Instance and ServiceInfo as JSON, the same members over HTTP and gRPC.
/// Pure functions, any thread.
namespace muster::nacos {

/// How a list of hosts is spelled.
struct list_form {
  /// The list's `name`: `group@@service` (HTTP) or the bare service (gRPC).
  bool grouped_name = true;
  /// Adds `valid` (= healthy) to each host, which clients of 1.x read.
  bool with_valid = false;
};

/// As v1 lists are answered, and pushed over UDP.
inline constexpr list_form list_form_v1{true, true};

/// One instance. `grouped` is the service's wire name. `show_healthy`: the
/// protection threshold fired, all are shown as healthy.
void write_instance(common::json_out& out, const naming::instance& instance,
                    std::string_view grouped, bool show_healthy,
                    bool with_valid = false);

/// ServiceInfo: the hosts that `wanted` selects, `clusters` echoed as sent.
/// `stamp` is its `lastRefTime` (list_stamps.hpp), which is left out if absent.
void write_service_info(common::json_out& out, const naming::service_view& view,
                        const naming::selection& wanted,
                        std::optional<std::uint64_t> stamp,
                        const list_form& form);

/// ServiceInfo of a service that nobody knows: no hosts.
void write_empty_service_info(common::json_out& out, const key_view& key,
                              std::string_view clusters, std::uint64_t stamp,
                              const list_form& form);

/// The digits of the stamp in a text that ends with a ServiceInfo that has one.
std::string_view stamp_in(std::string_view text);

/// The texts of a map as a JSON object.
void write_metadata(common::json_out& out,
                    const naming::metadata_map& metadata);

/// Metadata as clients send it in a parameter: a JSON object of texts (numbers
/// and booleans as they are spelled) or `a=b,c=d`, maybe with commas at the end;
/// blank, `None` (early Python) and `null` (Go and Java without any) = none.
/// `invalid_argument`: `metadata format incorrect:<text>`.
result<naming::metadata_map>
parse_metadata(std::string_view text,
               null_members nulls = null_members::left_out);

/// An instance from its JSON object (gRPC's `instance`, HTTP's `beat`): unknown
/// members are ignored, absent ones keep their defaults, the others are
/// converted as json_fields.hpp says; the cluster may be called `clusterName` or
/// `cluster`. A missing or blank cluster becomes `DEFAULT`. Not checked further
/// (see names.hpp); `custom_id` stays empty if no ID was sent. There is no
/// snowflake generator: `preserved.instance.id.generator` is only passed on.
/// `invalid_argument` if a member cannot be converted.
result<naming::instance> parse_instance(const common::json_value& object);

} // namespace muster::nacos
