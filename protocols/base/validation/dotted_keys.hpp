#pragma once

#include <span>

#include <boost/json/value.hpp>

#include "actors/core/base/result.hpp"

/// Spring reads `server.port: 80` like the nested form. Pure; any thread.
namespace muster::validation {

/// Nests the dotted keys of the documents where the schema describes nested
/// values, so that the keys of a map such as `logging.level` stay whole. With
/// `converts_strings`, values also get the type that the schema expects, as in
/// Spring's binding of properties. Returns whether it has nested a key. Fails
/// if the nested form repeats a key or skips an index.
result<bool> nest_dotted_keys(const boost::json::value& schema,
                              std::span<boost::json::value> documents,
                              bool converts_strings);

} // namespace muster::validation
