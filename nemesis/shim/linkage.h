#pragma once
// Which programs a preloaded library cannot reach. The agent traces those, and the controller leaves out the
// faults that tracing cannot inject.

#include <elf.h>

#include <cstring>
#include <fstream>
#include <string>
#include <string_view>
#include <vector>

namespace ordeal::shim {

/// Whether a segment of notes has one by the Go linker.
inline bool has_go_note(std::string_view notes) {
  while (notes.size() >= sizeof(Elf64_Nhdr)) {
    Elf64_Nhdr note;
    std::memcpy(&note, notes.data(), sizeof note);
    const std::size_t name = (std::size_t{note.n_namesz} + 3) / 4 * 4;
    const std::size_t whole = sizeof note + name + (std::size_t{note.n_descsz} + 3) / 4 * 4;
    if (notes.size() < whole) return false;
    if (notes.substr(sizeof note, note.n_namesz) == std::string_view("Go\0", 3) ||
        notes.substr(sizeof note, note.n_namesz) == std::string_view("Go\0\0", 4))
      return true;
    notes.remove_prefix(whole);
  }
  return false;
}

enum class Linkage { kOrdinary, kStatic, kGo };

/// Of the program in this file. One that cannot be read counts as ordinary.
inline Linkage linkage_of(const std::string& path) {
  std::ifstream file(path, std::ios::binary);
  Elf64_Ehdr header{};
  if (!file.read(reinterpret_cast<char*>(&header), sizeof header) ||
      std::memcmp(header.e_ident, ELFMAG, SELFMAG) != 0 || header.e_ident[EI_CLASS] != ELFCLASS64)
    return Linkage::kOrdinary;
  std::vector<Elf64_Phdr> segments(header.e_phnum);
  file.seekg(static_cast<std::streamoff>(header.e_phoff));
  if (!file.read(reinterpret_cast<char*>(segments.data()),
                 static_cast<std::streamsize>(segments.size() * sizeof(Elf64_Phdr))))
    return Linkage::kOrdinary;
  bool dynamic = false;
  for (const Elf64_Phdr& segment : segments) {
    if (segment.p_type == PT_INTERP) dynamic = true;
    if (segment.p_type != PT_NOTE || segment.p_filesz > 64 * 1024) continue;
    std::string notes(segment.p_filesz, '\0');
    file.seekg(static_cast<std::streamoff>(segment.p_offset));
    if (file.read(notes.data(), static_cast<std::streamsize>(notes.size())) && has_go_note(notes))
      return Linkage::kGo;
  }
  return dynamic ? Linkage::kOrdinary : Linkage::kStatic;
}

/// Whether the program in this file asks the kernel by itself: it is static, or written in Go.
inline bool bypasses_c_library(const std::string& path) {
  return linkage_of(path) != Linkage::kOrdinary;
}

}  // namespace ordeal::shim
