#pragma once

#include <boost/json/array.hpp>
#include <boost/json/object.hpp>

#include "protocols/apis/apollo/responses.hpp"

/// Converts records to the JSON of Apollo's Open API, which omits null fields.
namespace muster::apollo {

/// Adds `dataChangeCreatedBy` and the three related fields.
void add_stamps(json::object& to, const ap::Stamps& stamps);

json::object view_of(const ap::Item& row);
json::object view_of(const ap::Release& row);
json::object view_of(const ap::GrayRule& rule);
/// Omits `items`. `kind` is the application's own definition or the public one.
json::object view_of(const ap::Namespace& row, const ap::Definition& kind);

template <class Rows, class View>
json::array views_of(const Rows& rows, const View& view) {
  json::array out;
  for (const auto& entry : rows)
    out.push_back(view(entry));
  return out;
}

template <class Rows>
json::array views_of(const Rows& rows) {
  return views_of(rows, [](const auto& entry) { return view_of(entry); });
}

} // namespace muster::apollo
