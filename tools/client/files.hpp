#pragma once

#include <filesystem>
#include <optional>
#include <string>
#include <string_view>

/// Blocking file I/O of the C++ SDK. Throws `std::system_error` with the path.
namespace muster::sdk {

/// Returns nullopt if there is no such file.
std::optional<std::string> read_whole_file(const std::filesystem::path& path);

/// Readers see the old or the new content, also after a crash. Follows symbolic
/// links and keeps the file's owner and mode. A new file has mode 0600.
void replace_file(const std::filesystem::path& path, std::string_view bytes);

} // namespace muster::sdk
