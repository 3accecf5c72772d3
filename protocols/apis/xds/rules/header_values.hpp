#pragma once

#include <string>
#include <string_view>

/// Variables such as `%PROTOCOL%` in the header values of rules. Only listed
/// ones work: Envoy rejects all routes because of one that it does not know,
/// and others would reveal the proxy's environment. Pure, any thread.
namespace muster::xds {

/// The value in Envoy's format, in which any other `%` is escaped.
std::string envoy_header_value(std::string_view text);
/// The first text that looks like a variable but is not listed, or "".
std::string_view unsupported_variable(std::string_view text);

} // namespace muster::xds
