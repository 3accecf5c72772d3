#pragma once

#include <string>
#include <string_view>

#include "actors/core/base/ascii.hpp"
#include "actors/core/config/environments.hpp"
#include "muster/apollo.pb.h"

/// Validates and normalizes application, cluster and other names in Apollo.
namespace muster::model::apollo {

namespace ap = pb::apollo;

inline constexpr const char* default_cluster = "default";
inline constexpr const char* default_namespace = "application";
/// The key of the only item in a namespace that represents a file.
inline constexpr const char* content_key = "content";

/// These convert ASCII letters only.
using ascii::lower;
using ascii::upper;

/// Validates an application, cluster or namespace name: at most 128 bytes of
/// digits, letters and `- _ .`, not starting with a dot.
bool is_name(std::string_view text) noexcept;

/// Derives the format from the name's suffix. The default is `properties`.
std::string_view format_of(std::string_view name);

using muster::config::env_named;

ap::Place place_of(std::string_view env, std::string_view app,
                   std::string_view cluster = {}, std::string_view name = {});

/// Returns `appId:a clusterName:b namespaceName:c`, the ending of Apollo's
/// messages.
std::string in_words(const ap::Place& place);

} // namespace muster::model::apollo
