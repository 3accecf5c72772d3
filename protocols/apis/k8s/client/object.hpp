#pragma once

#include <map>
#include <string>
#include <string_view>

#include <boost/json/value.hpp>

#include "protocols/base/fields/lenient_fields.hpp"

/// Reads Kubernetes objects. A field that is absent or has another type counts
/// as empty. Pure, any thread.
namespace muster::k8s {

namespace json = boost::json;
using label_map = std::map<std::string, std::string, std::less<>>;

label_map texts_at(const json::value& in, const field_path& path);
/// Empty if the key is absent.
std::string_view label_of(const label_map& labels, std::string_view key);

/// `NAMESPACE/NAME`, or only the name for an object without a namespace.
std::string id_of(const json::value& object);
/// The part of such an ID before the first slash, and the part after it.
std::string_view namespace_in(std::string_view id);
std::string_view name_in(std::string_view id);

/// Whether applying `patch` as a JSON merge patch would leave `object` as it
/// is. The items of a list may have further fields, which the server adds.
bool satisfies(const json::value& object, const json::value& patch);

} // namespace muster::k8s
