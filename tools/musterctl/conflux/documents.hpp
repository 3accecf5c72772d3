#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include <boost/json/value.hpp>

#include "actors/node/config_folder/documents.hpp"

/// Parses and formats JSON and YAML documents. These functions do no I/O.
namespace muster::ctl::conflux {

namespace json = boost::json;

using config_folder::check_encoding;
using config_folder::from_yaml;
using config_folder::must;
using config_folder::plain_text;
using config_folder::refuse;
using config_folder::stop;

/// Reads an integer, also from a string. Returns 0 for anything else.
std::int64_t integer_at(const json::value& of, std::string_view name);

/// `name=value,name=value`
std::string pairs_text(const json::value& mapping);
/// Parses such pairs from the values of `flag`.
json::object pairs_in(const std::vector<std::string>& words,
                      const std::string& flag);

std::string to_yaml(const json::value& value);

/// `json` and `yaml` print the whole value. Other formats print a table with
/// these columns, for the object or for each element of the list.
std::string shown_as(const std::string& output, const json::value& value,
                     const std::vector<std::string>& columns);

} // namespace muster::ctl::conflux
