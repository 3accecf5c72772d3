#pragma once

#include <string>
#include <vector>

#include <boost/json/value.hpp>

#include "tools/musterctl/client/node_client.hpp"

/// Asks a node to validate or explain xDS routing rules. The calls block.
namespace muster::ctl {

/// Sends a request to a route that exists only if xDS is enabled.
result<boost::json::value> call_xds(const node_client& node,
                                    const node_request& request);

/// What would happen if a rule were published.
struct rule_findings {
  std::string error; ///< why it would not be in force; empty if it would
  std::vector<std::string> warnings, notes;
  std::string services; ///< separated by commas
};
result<rule_findings> check_rule(const node_client& node,
                                 const std::string& space,
                                 const std::string& data_id,
                                 const std::string& content);
/// Finds nothing if the config is not a rule, or the node cannot check it.
rule_findings check_if_rule(const node_client& node, const std::string& space,
                            const std::string& group,
                            const std::string& data_id,
                            const std::string& content);
/// Writes the warnings and the notes to standard error.
void show_remarks(const rule_findings& found);

struct explained_request {
  std::string url, method;
  std::vector<std::string> headers;
};
result<boost::json::value> explain(const node_client& node,
                                   const explained_request& request,
                                   const std::string& space,
                                   const std::vector<std::string>& labels);
std::string explanation_as_text(const boost::json::value& explanation);

} // namespace muster::ctl
