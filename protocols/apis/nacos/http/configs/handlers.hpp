#pragma once

#include "protocols/apis/nacos/http/configs/forms.hpp"

/// HTTP handlers for Nacos' config administration, grouped by source file.
namespace muster::nacos::configs {

// search.cpp
handled get_detail(context& c);
handled get_catalog(context& c);
handled search_configs(context& c);
handled list_namespace(context& c);

/// Applies the parameter `ignoreCase` to a search whose names are set.
void read_ignore_case(const context& c, search_request& request);

// search_everywhere.cpp
handled search_everywhere(context& c);

// groups.cpp
handled list_groups(context& c);
handled list_deleted(context& c);

// changes.cpp
handled remove_by_ids(context& c);
handled put_metadata(context& c);
handled get_parts(context& c);
handled change_part(context& c);

// history.cpp
handled list_history(context& c);
handled get_history(context& c);
handled get_previous(context& c);
handled compare_history(context& c);
handled roll_back(context& c);

// grays.cpp
handled put_gray(context& c);
handled get_gray(context& c);
handled list_grays(context& c);
handled stop_gray(context& c);

// operations.cpp
handled get_capacity(context& c);
handled put_capacity(context& c);
handled get_health(context& c);
handled catch_up(context& c);
handled put_log_level(context& c);
handled refuse_derby(context& c);

/// Reads the required parameter `ids`.
or_error<std::vector<std::uint64_t>> read_ids(const context& c);

} // namespace muster::nacos::configs
