# The target ordeal_libarchive. The shared libarchive loads libxml2 and over 30 MB of ICU for a format that Ordeal does not read.
# They would go into the portable archive and every image. So the static library is used wherever it links.
find_package(LibArchive REQUIRED)
include(CheckCXXSourceCompiles)

function(ordeal_add_libarchive)
  set(CMAKE_REQUIRED_INCLUDES ${LibArchive_INCLUDE_DIRS})
  # The tar writer shares a file with the table of all writers, and one of those needs libxml2. The linker drops the unused table.
  set(CMAKE_REQUIRED_LIBRARIES -Wl,--gc-sections -l:libarchive.a z bz2 lzma zstd nettle)
  check_cxx_source_compiles([[
    #include <archive.h>
    int main() {
      return archive_read_support_format_zip_seekable(archive_read_new()) + archive_write_set_format_gnutar(archive_write_new());
    }
  ]] ORDEAL_STATIC_LIBARCHIVE)
  add_library(ordeal_libarchive INTERFACE IMPORTED GLOBAL)
  target_include_directories(ordeal_libarchive INTERFACE ${LibArchive_INCLUDE_DIRS})
  if(ORDEAL_STATIC_LIBARCHIVE)
    target_link_libraries(ordeal_libarchive INTERFACE ${CMAKE_REQUIRED_LIBRARIES})
  else()
    target_link_libraries(ordeal_libarchive INTERFACE ${LibArchive_LIBRARIES})
  endif()
endfunction()
ordeal_add_libarchive()

if(ORDEAL_STATIC_LIBARCHIVE)
  install(FILES /usr/share/doc/libarchive-dev/copyright DESTINATION share/doc/ordeal/libraries RENAME libarchive.copyright
          COMPONENT ordeal OPTIONAL)
endif()
