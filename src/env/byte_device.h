// Port: the append-only files under a journal. Real files in production, a faulty disk in the
// simulator. All calls block; the journal's owner runs them on a thread of its own.
//
// Only what a call below makes durable survives a power failure. Each other file and each name has
// its own fate: a file may return in any version since its last sync, whole or torn, while later
// writes to another file survived.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "base/bytes.h"

namespace holdfast::env {

/// A folder of files named by number. A write or sync error is fatal() inside the device. An fsync
/// is never retried: after a failed one, the page cache is wrong. [Rebello ATC'20]
class ByteDevice {
  public:
    virtual ~ByteDevice() = default;
    /// Ascending.
    [[nodiscard]] virtual std::vector<uint64_t> list() const = 0;
    /// The whole file. A read error ends the process.
    [[nodiscard]] virtual Bytes read(uint64_t file) const = 0;
    /// Creates a missing file, and makes its name durable before it writes the first byte. The
    /// bytes are durable after `sync`.
    virtual void append(uint64_t file, ByteView bytes) = 0;
    /// Makes the bytes of this file durable, but no other file and not the superblock.
    virtual void sync(uint64_t file) = 0;
    /// Durable after `sync`.
    virtual void truncate(uint64_t file, uint64_t size_bytes) = 0;
    /// Durable when it returns. Before that, a power failure may restore the file.
    virtual void remove(uint64_t file) = 0;
    /// Moves all files out of the way, durably, and keeps them for inspection. The removal of the
    /// superblock is durable before the first of the other files is moved.
    virtual void quarantine() = 0;
    /// A small file, written in place and only where it changed: unchanged bytes cannot tear.
    [[nodiscard]] virtual Bytes read_superblock() const = 0;
    virtual void write_superblock(ByteView bytes) = 0;
    /// Makes the superblock durable, with its name.
    virtual void sync_superblock() = 0;
};

}  // namespace holdfast::env
