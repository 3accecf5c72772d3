#pragma once

#include <string_view>

#include "actors/node/settings/keys.hpp"

/// Classifies security settings, in which a mistake can prevent startup.
namespace muster::keys {

/// Whether the row is a supported setting of authentication, TLS or encryption.
bool is_security(const row& key);

/// Whether a node that misses this setting can be more open than intended.
/// Without an LDAP URL, for example, nobody can log in; without
/// `core.auth.enabled` nobody has to.
bool is_protection(const row& key);

/// Whether `value` asks nothing of a security setting: it is "off", the
/// default, or a sample secret of Nacos. Files that nobody edited have such
/// values.
bool is_stock_value(const row& key, std::string_view value);

} // namespace muster::keys
