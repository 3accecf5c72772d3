#pragma once

#include <string_view>

#include "actors/core/base/result.hpp"
#include "muster/apollo.pb.h"
#include "protocols/base/text/json.hpp"

/// Parses Apollo config items from text or JSON. Pure and thread-safe.
namespace muster::apollo::itemwork {

using item_list = google::protobuf::RepeatedPtrField<pb::apollo::Item>;

/// Parses text mode: one item per line for properties, or `content` for a file.
/// It also checks the syntax. `stored` are the items that the text replaces.
result<item_list> items_of_text(std::string_view format, std::string_view text,
                                const item_list& stored, bool has_masks);

/// Reads an object with key, value, type and comment.
result<pb::apollo::Item> item_of(const common::json_value& object);
/// Reads an array of such objects, sorted by `lineNum` if they have one.
result<item_list> items_of_list(const common::json_value& array);

/// Whether the item is the content of a file with a syntax to check.
bool has_syntax(std::string_view format, const pb::apollo::Item& item);
/// This can be slow.
result<void> check_contents(std::string_view format, const item_list& items,
                            bool has_masks);

} // namespace muster::apollo::itemwork
