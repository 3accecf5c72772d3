#pragma once

#include <fmt/core.h>

// Every unit that logs would otherwise instantiate all of fmt's formatting.
// The precompiled headers include this declaration; fmt.cpp has the code.
extern template void fmt::detail::vformat_to<char>(fmt::detail::buffer<char>&,
                                                   fmt::string_view,
                                                   fmt::format_args,
                                                   fmt::detail::locale_ref);
