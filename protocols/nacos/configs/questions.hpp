#pragma once

#include <cstdint>
#include <vector>

#include "muster/config_admin.pb.h"
#include "protocols/nacos/configs/store.hpp"

/// The rest of what the tables know of configs: history, grays, parts. As in
/// store.hpp.
namespace muster::nacos::configs {

using question = pb::ConfigQuestion;
using findings = pb::ConfigFindings;

void set_key(pb::ConfigKey& out, const key_view& key);

/// Asks for contents, too.
question question_about(question::Kind kind, const key_view& key);

/// Asks the partition of its key, or without one partition 0, until it is
/// answered.
awaitable<result<findings>> inquire(common::asker by, const question& what);

/// Proposes it there.
awaitable<result<model::outcome>> change(common::asker by,
                                         const pb::ConfigChange& what);

/// The total, and rows without contents, newest first.
awaitable<result<findings>> history_page(common::asker by, key_view key,
                                         std::uint64_t offset,
                                         std::size_t limit);

/// The partition that gave out an id or a nid; none: no partition can have.
std::optional<partition_id> origin_of(const api::node& node, std::uint64_t id);

/// Not in one step: after an error some may be gone.
awaitable<result<void>> remove_all(common::asker by,
                                   const std::vector<stored_config>& those,
                                   std::string_view user,
                                   std::string_view source_ip);

/// Who gets a gray version.
struct gray_rule {
  std::string name, type, version, expression;
  std::int32_t priority = 0;
};

awaitable<result<model::outcome>> publish_gray(common::asker by,
                                               config_form form,
                                               const gray_rule& rule,
                                               const request_rules& rules);

/// For loops of asks: `deadline_exceeded` once the request's time is over.
result<void> check_time(const common::asker& by);

} // namespace muster::nacos::configs
