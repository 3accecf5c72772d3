#pragma once

#include <cstddef>
#include <string>

#include "actors/core/model/apollo/work.hpp"

/// Releases, for the domains that make them.
namespace muster::model::apollo {

using value_list = google::protobuf::RepeatedPtrField<ap::Value>;

/// Of the keys and values of one release.
inline constexpr std::size_t release_bytes_max = std::size_t{16} << 20U;

/// Makes `values` the next release of a main namespace: writes its history,
/// unlocks it, rebases its gray branch and announces it. `main` is changed and
/// stored. Asks neither for a second pair of eyes nor whether it is linked.
result<ap::Release> publish(work& on, ap::Namespace& main, value_list values,
                            const std::string& title,
                            const std::string& comment = {});

} // namespace muster::model::apollo
