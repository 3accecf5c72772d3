#pragma once

#include <string>
#include <string_view>

#include "muster/apollo.pb.h"

/// How Apollo names things.
namespace muster::model::apollo {

namespace ap = pb::apollo;

inline constexpr const char* default_cluster = "default";
inline constexpr const char* default_namespace = "application";
/// The key of the one item of a namespace that is a file.
inline constexpr const char* content_key = "content";

/// Of ASCII.
std::string lower(std::string_view text);
std::string upper(std::string_view text);

/// Of an application, a cluster or a namespace: digits, letters and `- _ .`,
/// no dot in front, at most 128 bytes.
bool is_name(std::string_view text) noexcept;

/// By the suffix of a namespace's name; `properties` if it has none.
std::string_view format_of(std::string_view name);

/// `pro` and `PROD` are `PRO`, `FWS` is `FAT`.
std::string env_named(std::string_view text);

ap::Place place_of(std::string_view env, std::string_view app,
                   std::string_view cluster = {}, std::string_view name = {});

/// `appId:a clusterName:b namespaceName:c`, as Apollo's messages end.
std::string in_words(const ap::Place& place);

} // namespace muster::model::apollo
