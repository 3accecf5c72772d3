#pragma once

#include <cstddef>
#include <string>

#include "actors/core/model/apollo/work.hpp"

/// Publishes a release of an Apollo namespace. Several domains share this.
namespace muster::model::apollo {

using value_list = google::protobuf::RepeatedPtrField<ap::Value>;

/// The limit for the keys and values of one release.
inline constexpr std::size_t release_bytes_max = std::size_t{16} << 20U;

/// Makes `values` the next release of a main namespace: writes its history,
/// unlocks it, rebases its gray branch and notifies clients. Updates and stores
/// `main`. It does not check the four-eyes rule or whether the namespace is
/// linked.
result<ap::Release> publish(work& on, ap::Namespace& main, value_list values,
                            const std::string& title,
                            const std::string& comment = {});

} // namespace muster::model::apollo
