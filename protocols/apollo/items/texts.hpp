#pragma once

#include <string>
#include <string_view>

#include "actors/core/base/result.hpp"
#include "muster/apollo.pb.h"
#include "protocols/common/text/json.hpp"

/// Items as people write them. Pure, any thread.
namespace muster::apollo::itemwork {

using item_list = google::protobuf::RepeatedPtrField<pb::apollo::Item>;

/// The text mode: one item for each line of properties, `content` for a file.
/// The syntax is checked. `stored` are the items that the text replaces.
result<item_list> items_of_text(std::string_view format, std::string_view text,
                                const item_list& stored);

/// An object with key, value, type and comment.
result<pb::apollo::Item> item_of(const common::json_value& object);
/// An array of those, by their `lineNum` if they have one.
result<item_list> items_of_list(const common::json_value& array);

/// Whether it is the content of a file that has a syntax.
bool has_syntax(std::string_view format, const pb::apollo::Item& item);
/// Takes its time.
result<void> check_contents(std::string_view format, const item_list& items);

} // namespace muster::apollo::itemwork
