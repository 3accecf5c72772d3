#pragma once

#include <span>
#include <string>

#include <boost/json/value.hpp>

#include "actors/core/base/result.hpp"

/// Joins a JSON Schema with the files that it refers to. Pure; any thread.
namespace muster::validation {

struct schema_file {
  std::string name;
  boost::json::value schema;
};

/// Copies the files that `main` refers to, also indirectly, into its keyword
/// `x-files`, and points the references there. A reference names a file by its
/// `$id`, or ends with its name. Other references stay as they are. Returns
/// whether it has changed the schema. Fails if two paths lead to one name.
result<bool> embed_files(schema_file& main, std::span<const schema_file> files);

} // namespace muster::validation
