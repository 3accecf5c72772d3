#pragma once

#include <cstdint>
#include <vector>

#include "muster/config_admin.pb.h"
#include "protocols/apis/nacos/configs/store.hpp"

/// Reads and changes config history, gray (canary) versions and the parts of
/// aggregated configs. The rules in store.hpp apply.
namespace muster::nacos::configs {

using question = pb::ConfigQuestion;
using findings = pb::ConfigFindings;

void set_key(pb::ConfigKey& out, const key_view& key);

/// Builds a query that also requests contents.
question question_about(question::Kind kind, const key_view& key);

/// Queries the partition of the key, or partition 0 if there is no key, and
/// repeats until the result is complete.
awaitable<result<findings>> run_config_query(common::call_scope by,
                                             const question& query);

/// Proposes the change to the partition that `run_config_query` would choose.
awaitable<result<model::outcome>> change(common::call_scope by,
                                         const pb::ConfigChange& update);

/// Returns the total, and rows without contents, newest first.
awaitable<result<findings>> history_page(common::call_scope by, key_view key,
                                         std::uint64_t offset,
                                         std::size_t limit);

/// Returns the partition that issued an id or nid, or nullopt if none can have.
std::optional<partition_id> origin_of(const api::node& node, std::uint64_t id);

/// This is not atomic: after an error, some configs may have been removed.
awaitable<result<void>> remove_all(common::call_scope by,
                                   const std::vector<stored_config>& those,
                                   std::string_view user,
                                   std::string_view source_ip);

/// Selects the clients that receive a gray version.
struct gray_rule {
  std::string name, type, version, expression;
  std::int32_t priority = 0;
};

awaitable<result<model::outcome>> publish_gray(common::call_scope by,
                                               config_form form,
                                               const gray_rule& rule,
                                               const request_rules& rules);

/// Returns `deadline_exceeded` after the request's deadline. Use it in loops.
result<void> check_time(const common::call_scope& by);

} // namespace muster::nacos::configs
