// The paths of the source and build folders. The compiler includes this header in every test file.
// The paths are variables in one small source file, because literal macros would keep two clones
// from sharing a compiler cache.
#pragma once

namespace faultrig::folders {
extern const char* const source_folder;
extern const char* const binary_folder;
}  // namespace faultrig::folders

#define FAULTRIG_SOURCE_DIR ::faultrig::folders::source_folder
#define FAULTRIG_BINARY_DIR ::faultrig::folders::binary_folder

// Some helpers of tests live in faultrig::testing, which must not hide GoogleTest's names in the
// other files of a batch.
namespace testing {}
namespace faultrig::testing {
using namespace ::testing;
}  // namespace faultrig::testing
