#pragma once

#include <cstdint>
#include <functional>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "actors/core/base/error_reason.hpp"
#include "protocols/base/formats/syntax.hpp"
#include "protocols/frontend/jobs/job.hpp"
#include "protocols/frontend/store/node_calls.hpp"
#include "protocols/frontend/store/store.hpp"

namespace muster::pb::policies {
class Document;
class Policy;
class Read;
class Scope;
} // namespace muster::pb::policies

/// Validates config contents for all APIs, on a worker unless that is quick.
/// References and views must stay valid until a call ends.
namespace muster::frontend {

// -- config policies (actors/core/model/policy/README.md) ---------------------

using write_outcome = result<model::outcome>;

inline bool awaits_validation(const write_outcome& done) {
  return done && done->reason == error_reason::validation_required;
}

/// Proposes the commands concurrently, and returns the outcomes in order.
using proposal_sender =
    std::function<boost::asio::awaitable<std::vector<write_outcome>>(
        std::vector<proposal>)>;

/// A sender for a request. It validates nothing.
proposal_sender sender_for(common::call_scope by);

/// Replaces each outcome that `awaits_validation` with the command's final one.
/// The store client and jobs do this for every write, so handlers need not.
boost::asio::awaitable<void>
validate_and_repeat(const proposal_sender& send, std::span<const proposal> all,
                    std::span<write_outcome> outcomes);
boost::asio::awaitable<void> validate_and_repeat(common::call_scope by,
                                                 const proposal& one,
                                                 write_outcome& outcome);

/// Proposes the commands of one request concurrently.
boost::asio::awaitable<std::vector<write_outcome>>
propose_all(common::call_scope by, std::vector<proposal> all);

/// At most one text is set.
struct findings {
  std::string problem; ///< why the policy refuses the document
  std::string warning; ///< why a strict policy would
};
boost::asio::awaitable<result<findings>>
inspect_document(const pb::policies::Document& document);

/// Fails with the reason `policy_violation` for the first invalid document, and
/// otherwise returns the warnings.
boost::asio::awaitable<result<std::vector<std::string>>> require_valid(
    const google::protobuf::RepeatedPtrField<pb::policies::Document>& all);

/// `first` is a client of partition 0.
boost::asio::awaitable<result<bool>> has_policy(store first,
                                                std::string_view space);

/// Returns this node's copy of the scope's policy, which is empty without one.
boost::asio::awaitable<result<pb::policies::Policy>>
local_policy(common::call_scope by, const pb::policies::Scope& scope);
bool exists(const pb::policies::Policy& policy);

/// A publish of a Nacos config.
struct config_write {
  key_view key;
  std::string_view content;
  std::string_view type;
  bool keeps_type = false; ///< `type` applies only to a new config
  bool has_data_key = false;
};

/// Fails with the reason `policy_violation` if the write would. This lets an
/// import fail before its first write.
boost::asio::awaitable<result<void>> preview_write(common::call_scope by,
                                                   const config_write& write);
/// The same with a `preview` query for the partition that stores the config.
boost::asio::awaitable<result<void>>
preview_write(store partition, const pb::policies::Read& query);

/// The validations that this process has run for writes. Any thread.
struct validation_counts {
  std::uint64_t valid = 0;
  std::uint64_t invalid = 0;
};
validation_counts count_validations();

// -- the format check ---------------------------------------------------------

/// Whether errors must not quote the contents of the scope's configs.
boost::asio::awaitable<result<bool>>
has_masks(common::call_scope by, const pb::policies::Scope& scope);

/// The syntax check of all APIs. With masks, it names only the line, because a
/// parser's message can quote the text. It is pure, and can be slow.
std::optional<common::syntax_fault>
syntax_fault_in(common::syntax of, std::string_view content, bool has_masks);

/// The same for a format, followed by the schema unless that is empty. A fault
/// is the error `invalid_argument`.
result<void> check_document(std::string_view format, std::string_view content,
                            std::string_view schema, bool has_masks);

/// `syntax_fault_in` for a config of a Nacos namespace.
boost::asio::awaitable<result<std::optional<common::syntax_fault>>>
find_syntax_fault(common::call_scope by, std::string_view space,
                  common::syntax of, std::string_view content);

/// The same, but a fault is the error `invalid_argument`.
boost::asio::awaitable<result<void>> require_syntax(common::call_scope by,
                                                    std::string_view space,
                                                    common::syntax of,
                                                    std::string_view content);

/// Returns the syntax of the config's type, or of `new_type` if there is no
/// such config.
boost::asio::awaitable<result<std::optional<common::syntax>>>
stored_syntax(common::call_scope by, key_view key,
              std::string_view new_type = {});

} // namespace muster::frontend
