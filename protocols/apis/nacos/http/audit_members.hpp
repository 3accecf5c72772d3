#pragma once

#include <cstdint>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "actors/api/clients.hpp"
#include "actors/core/audit/search.hpp"
#include "protocols/apis/nacos/http/audit.hpp"

/// Searches the audit logs of all members. Each reports the IDs of its matches,
/// which are times. Only the records of the requested page are then
/// transferred, so that a late page costs little more than the first.
namespace muster::nacos {

inline constexpr std::string_view audit_topic = "audit";

struct member_record {
  std::string member;
  pb::AuditRecord record;
};

struct missing_member {
  std::string address;
  std::string reason; ///< down, no-response, disabled or failed
  std::string message;
};

struct merged_audit_page {
  std::vector<member_record> records; ///< newest first
  std::uint64_t total = 0;
  bool complete = true; ///< false if a member reached its scan limit
  std::vector<missing_member> missing;
};

boost::asio::awaitable<merged_audit_page>
search_all_members(const common::context& c, const audit_dependencies& deps,
                   const audit::question& filter);

/// Serves the searches of other members. `log` may be null.
api::question_handler
audit_question_handler(std::shared_ptr<audit::recorder> log);

} // namespace muster::nacos
