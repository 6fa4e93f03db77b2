#pragma once
// What the host and the guest's first process tell each other at a gate (controller/env/vm/layout.h).

#include "common/ids.h"
#include "common/result.h"
#include "common/time.h"

#include <cstdint>
#include <deque>
#include <filesystem>
#include <string>
#include <string_view>
#include <vector>

namespace ordeal::campaign {

/// Of the mail and of ChildChannel. An image has the Ordeal that packed it, and outlives an upgrade.
inline constexpr std::int64_t kGuestProtocol = 1;
/// A running guest passes a gate at least this often.
inline constexpr Duration kGuestTick = milliseconds(50);
inline constexpr const char* kGuestSystem = "/system";
/// If it exists, the shell runs it and ends.
inline constexpr const char* kGuestCommands = "/commands";

struct Mail {
  enum class Kind : std::uint8_t {
    kFile,  ///< the `bytes` of the file `name` from the offset `number` on. It ends with them
    // From the host.
    kFolder,
    kLink,   ///< to `bytes`
    kMode,   ///< `number`, of a file that has come
    kTest,   ///< sleep often, and end with a hash of the times
    kSetUp,  ///< the plan in `bytes`, whose checkers have `number` milliseconds
    kSeed,
    kInterrupt,
    kShell,  ///< in the node `name`. `bytes` are the rows and the columns
    kInput,
    // From the guest.
    kChannel,  ///< of ChildChannel
    kTick,     ///< `number` is the history's time, or negative before its first line
    kEvents,   ///< the history's next lines have the time `number`
    kOutput,   ///< of the shell. `number` is 1 if it waits for a key
    kFull,     ///< the memory
    kEnded,    ///< `number` is the guest's clock, or the shell's exit code. `bytes` are the controller's last
               ///< words
  };

  Kind kind = Kind::kFile;
  std::int64_t number = 0;
  std::string name = {};
  std::string bytes = {};
};

/// Adds a file's content, in pieces that fit the mailbox.
void post_file(const std::string& name, std::int64_t offset, std::string_view content,
               std::deque<Mail>& queue);
/// Takes as much as fits the mailbox.
[[nodiscard]] Bytes take_mail(std::deque<Mail>& queue);
[[nodiscard]] std::vector<Mail> parse_mail(std::string_view bytes);
/// Of a kFile. Makes the folders above it.
[[nodiscard]] Status write_piece(const std::filesystem::path& file, const Mail& piece);

}  // namespace ordeal::campaign
