#pragma once

#include <string>
#include <vector>

#include <boost/json/value.hpp>

#include "actors/core/base/result.hpp"

namespace muster::ctl {

/// Returns the `stored` policy without the rules in `removals`, which have the
/// form `RULE[=PATTERN]`, and with those of the partial policy `named`. It
/// edits the JSON, so rules that only a newer server knows are kept. Does no
/// I/O.
result<boost::json::value>
edit_policy(const boost::json::object& stored, const boost::json::value& named,
            const std::vector<std::string>& removals);

} // namespace muster::ctl
