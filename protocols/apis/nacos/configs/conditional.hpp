#pragma once

#include <cstdint>

#include "protocols/apis/nacos/configs/store.hpp"

/// Writes that fail with `aborted` unless the config still has the revision
/// that the caller has read. The rules in store.hpp apply.
namespace muster::nacos::configs {

/// Revision 0 means that the config must not exist.
///
/// No command compares a revision and also sets metadata or checks a capacity.
/// Such a publish compares the revision first, and only the MD5 atomically.
awaitable<result<model::outcome>>
publish_if_revision(common::call_scope by, config_form form,
                    const request_rules& rules, std::uint64_t revision);

/// Uses the form's key and author. Succeeds if the config is already gone.
awaitable<result<model::outcome>> remove_if_revision(common::call_scope by,
                                                     const config_form& form,
                                                     std::uint64_t revision);

} // namespace muster::nacos::configs
