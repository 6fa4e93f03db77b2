#pragma once
// Where the sources and the built programs are, for tests that read or start them. Only paths.cc.in has the
// values, so that a test compiles the same in each checkout, and ccache finds it.

namespace ordeal::test {

extern const char* const kSourceDir;
extern const char* const kBinaryDir;

}  // namespace ordeal::test

#define ORDEAL_SOURCE_DIR ::ordeal::test::kSourceDir
#define ORDEAL_BINARY_DIR ::ordeal::test::kBinaryDir
