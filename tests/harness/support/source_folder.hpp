#pragma once

namespace muster::test {

/// The absolute path of the repository. The build defines it.
extern const char* const source_folder;

} // namespace muster::test
