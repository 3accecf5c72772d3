#pragma once

#include <string>

#include <boost/json/fwd.hpp>

#include "tools/musterctl/client/node_client.hpp"
#include "tools/musterctl/io/shown_text.hpp"

/// What Nacos' APIs of v3 have in common: envelopes and lists in pages.
namespace muster::ctl {

/// -1 if there is none.
std::int64_t number_in(const boost::json::object& from, const char* name);

result<boost::json::object> object_in(const std::string& body);

/// The enabled APIs with their addresses. For administrators only.
constexpr const char* exposure_path = "/muster/v1/cluster/exposure";

/// For routes that return a JSON object without an envelope.
result<boost::json::object> ask_json(const node_client& at, const char* path);

/// What an envelope holds. Some refusals come with status 200.
result<boost::json::value> data_in(const std::string& body);
result<boost::json::value> ask_data(const node_client& at,
                                    const node_request& what);

struct list_kind {
  const char* path;               ///< without `/list`
  std::vector<std::string> names; ///< of a row, in the order they are shown
  std::set<std::string> json_names = {}; ///< as in `text_table`
};

/// Of an array of objects.
result<text_table> rows_in(const boost::json::value& items,
                           const list_kind& of);

/// All rows, of all pages, that have exactly the values of `filter`; an empty
/// one stands for any.
result<text_table> list(const node_client& at, const list_kind& of,
                        const parameters& filter = {});

/// One page of such a list.
struct list_page {
  std::vector<std::vector<std::string>> rows;
  bool is_last = true;
};
/// `data_loss` if the answer is none.
result<list_page> parse_page(const std::string& body, const list_kind& of);

/// POST creates one, PUT changes and DELETE deletes it.
result<void> change(const node_client& at, const std::string& method,
                    const std::string& path, const parameters& what);

} // namespace muster::ctl
