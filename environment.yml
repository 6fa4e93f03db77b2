# The compiler and the libraries that build Ordeal, from conda-forge. They need no root, and what they build needs only glibc 2.28.
# ./run and ./package install them into build/conda. See docs/install.md.
name: ordeal
channels:
  - conda-forge
  - nodefaults
dependencies:
  - binutils
  - gcc=14
  - gxx=14
  - sysroot_linux-64=2.28
  - cmake>=3.25,<4
  - ninja
  - libboost-devel=1.84
  - rocksdb=9.10.0=*_default # the other build replaces malloc
  - libcurl
  - yaml-cpp=0.8
  - fmt=10.2
  - spdlog=1.13
  - prometheus-cpp=1.2
  - cli11=2.4
  - zlib
  - libsodium
  - libarchive=*=lgpl_* # the other build links to LZO, which is under the GPL
  - gtest=1.14
  - gmock=1.14
  # For ./package
  - help2man
  - patchelf
  - python=3.12
