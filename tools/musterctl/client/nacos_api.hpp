#pragma once

#include <string>

#include <boost/json/fwd.hpp>

#include "tools/musterctl/client/node_client.hpp"
#include "tools/musterctl/io/shown_text.hpp"

/// Helpers for what Nacos' v3 APIs share: envelopes and paginated lists.
namespace muster::ctl {

result<boost::json::object> object_in(const std::string& body);

/// The enabled APIs with their addresses. For administrators only.
constexpr const char* exposure_path = "/muster/v1/cluster/exposure";

/// For routes that return a JSON object without an envelope.
result<boost::json::object> ask_json(const node_client& at, const char* path);

/// Returns an envelope's data. Some rejections come with status 200.
result<boost::json::value> data_in(const std::string& body);
result<boost::json::value> ask_data(const node_client& at,
                                    const node_request& request);

struct list_kind {
  const char* path;                      ///< without `/list`
  std::vector<std::string> names;        ///< a row's fields, in display order
  std::set<std::string> json_names = {}; ///< as in `text_table`
};

/// Converts an array of objects to a table.
result<text_table> rows_in(const boost::json::value& items,
                           const list_kind& of);

/// Returns the rows of all pages that match `filter` exactly. An empty value
/// matches anything.
result<text_table> list(const node_client& at, const list_kind& of,
                        const parameters& filter = {});

/// One page of such a list.
struct list_page {
  std::vector<std::vector<std::string>> rows;
  bool is_last = true;
};
/// Fails with `data_loss` if the response is not a page of a list.
result<list_page> parse_page(const std::string& body, const list_kind& of);

/// POST creates an entry, PUT updates it and DELETE deletes it.
result<void> change(const node_client& at, const std::string& method,
                    const std::string& path, const parameters& what);

} // namespace muster::ctl
