# The compiler and the libraries that build Ordeal, from conda-forge. They need no root, and what they build needs only glibc 2.28.
# ./run and ./package install them into build/conda. See docs/install.md.
name: ordeal
channels:
  - conda-forge
  - nodefaults
dependencies:
  - binutils
  - gcc=16
  - gxx=16
  - sysroot_linux-64=2.28
  - cmake=4.4
  - ninja
  - libboost-devel=1.91
  - rocksdb=11.8.1=*_default # the other build replaces malloc
  - libcurl
  - yaml-cpp=0.8
  - fmt=12.1 # the latest that spdlog takes
  - spdlog=1.17
  - prometheus-cpp=1.3
  - cli11=2.7
  - zlib
  - libsodium
  - libarchive=*=lgpl_* # the other build links to LZO, which is under the GPL
  - gtest=1.18
  # For ./package
  - help2man
  - patchelf
  - python=3.15
