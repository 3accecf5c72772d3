#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

/// Decodes the values of a KV import. These functions are pure.
namespace muster::consul {

enum class value_encoding : std::uint8_t {
  /// As in Batata, a value that is not padded Base64 is taken as text.
  automatic,
  base64, ///< white space is ignored, and padding is optional
  text,
};

std::optional<value_encoding> value_encoding_named(std::string_view name);

/// Returns nullopt if the value must be Base64 and is not.
std::optional<std::string> decode_value(std::string_view value,
                                        value_encoding encoding);

} // namespace muster::consul
