#pragma once

#include <functional>
#include <string>
#include <string_view>

#include "protocols/apis/consul/v1/base/json.hpp"

/// Builds the writes of Consul records, such as ACL policies, that the state
/// machine validates with the rules in actors/core/model/consul/rules.hpp.
namespace muster::consul::v1 {

pb::ConsulWrite put_of(const call& c, std::string_view sort,
                       std::string_view name, json::object body,
                       bool is_update);
pb::ConsulWrite erase_of(std::string_view sort, std::string_view name);

/// Runs the rules on the call's snapshot, and rejects a write that violates one
/// with Consul's error.
record_write checked(const call& c, pb::ConsulWrite command);

/// Like the `after` overloads in call.hpp, which take a catalog change.
reply after(record_write write, std::function<reply(call&)> then);
reply after(record_write write, reply fixed);

/// The name that errors have for a kind of ACL document.
std::string acl_word(std::string_view sort);

} // namespace muster::consul::v1
