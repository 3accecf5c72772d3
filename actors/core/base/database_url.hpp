#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "actors/core/base/host_port.hpp"
#include "actors/core/base/result.hpp"
#include "actors/core/base/secret.hpp"

namespace muster {

/// The address and credentials of an SQL database. Omitted fields are empty.
struct database_url {
  enum class product : std::uint8_t { postgres, mysql };

  product kind = product::postgres;
  std::vector<host_port> hosts; ///< at least one
  std::string name;
  std::string schema;
  std::string user;
  secret password;
  std::string time_zone;
  std::string tls_mode; ///< as libpq's `sslmode` spells it
  std::string tls_ca, tls_certificate, tls_key;
};

/// Parses
/// `[jdbc:]postgres[ql]|mysql|mariadb://[user[:password]@]hosts/name[?…]` and
/// ignores unknown parameters. Errors never quote the text. It does no I/O.
result<database_url> parse_database_url(std::string_view text);

/// Returns the URL if a node copies its data to that database. MySQL is opt-in,
/// because many settings files still name the database of a running Nacos.
std::optional<database_url> mirror_url(std::string_view text,
                                       bool allows_mysql);

/// The name that Nacos and OpenTelemetry use.
const char* product_name(const database_url& url);

/// Converts a zone to the POSIX form that PostgreSQL and the C library use. For
/// them "GMT+8" is west of Greenwich, but for Java and for users it is east.
/// Zone names are unchanged.
std::string posix_time_zone(std::string_view zone);

} // namespace muster
