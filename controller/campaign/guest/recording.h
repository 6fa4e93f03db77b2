#pragma once
// vm.json: everything that a guest's run is a function of. docs/formats/store.md describes it.

#include "controller/campaign/guest/mail.h"
#include "controller/env/guest_needs.h"
#include "controller/systems/secrets.h"

#include <filesystem>
#include <map>

namespace ordeal::campaign {

inline constexpr const char* kRecordingFile = "vm.json";

struct Recording {
  std::int64_t protocol = kGuestProtocol;
  std::string qemu;
  std::string image;  ///< its hash
  std::string image_key;
  std::map<std::string, std::string> image_parts;
  env::GuestNeeds needs;
  std::map<std::string, std::string> system_files;  ///< as list_system_files gave them
  std::string plan;                                 ///< that the cluster was set up for
  Duration check_limit;
  std::uint64_t seed = 0;
  std::uint64_t interrupted_at = 0;  ///< the number of the gate, from the seed on; 0: it was not
  Duration ended_at;                 ///< on the guest's clock; zero: it did not end
};

[[nodiscard]] Status write_recording(const std::filesystem::path& run, const Recording& recording,
                                     const env::Secrets& secrets);
/// kNotFound: it is not the run of a guest.
[[nodiscard]] Result<Recording> read_recording(const std::filesystem::path& run);

/// Each path within the folder, with a text that differs if the guest could tell a difference.
[[nodiscard]] std::map<std::string, std::string> list_system_files(const std::filesystem::path& folder);
/// Of two such texts. Who may read a file often changes when a run is copied, so the recording decides that.
[[nodiscard]] bool is_same_file(std::string_view mark, std::string_view other);
/// What makes the guest set up its cluster.
[[nodiscard]] Result<std::deque<Mail>> set_up_mail(const Recording& recording,
                                                   const std::filesystem::path& system);

}  // namespace ordeal::campaign
