// A page names many contracts, and a record can have megabytes. So parsed records are cached.
#include "solidity/folder/source_folder.h"

#include <fmt/format.h>

#include "storage/files.h"

namespace holdfast::solidity {

std::filesystem::path SourceFolder::file_of(const Hash32& code_hash) const {
    return folder_ / (to_hex(code_hash.view()) + ".json");
}

std::shared_ptr<const Verified> SourceFolder::find(const Hash32& code_hash) const {
    const auto is_it = [&](const Cached& one) { return one.record->code_hash == code_hash; };
    UniqueLock lock(mutex_);
    if (const auto known = std::ranges::find_if(cached_, is_it); known != cached_.end()) {
        cached_.splice(cached_.begin(), cached_, known);
        return known->record;
    }
    const uint64_t kept_before = kept_;
    lock.unlock();
    const auto bytes = storage::read_file(file_of(code_hash), record_bytes_max);
    if (!bytes) return nullptr;
    auto parsed = parse_verified(text_of(*bytes));
    if (!parsed || parsed->code_hash != code_hash) return nullptr;
    auto record = std::make_shared<const Verified>(std::move(*parsed));
    lock.lock();
    if (kept_ != kept_before) return record;  // the file may be a newer one now
    cached_.remove_if(is_it);
    cached_.push_front({record, bytes->size()});
    size_t count = 0, total = 0;
    cached_.remove_if([&](const Cached& one) {
        total += one.bytes;
        return ++count > cached_max || total > cached_bytes_max;
    });
    return record;
}

Status SourceFolder::keep(const Verified& verified) {
    const std::string text = to_json(verified);
    if (text.size() > record_bytes_max)
        return fail(errc::bad_record, fmt::format("more than {} bytes", record_bytes_max));
    const MutexLock one_writer(writing_);
    std::error_code error;
    std::filesystem::create_directories(folder_, error);
    if (error) return storage::fail_at(storage::errc::cannot_write, folder_, error);
    Status written = storage::write_file(file_of(verified.code_hash), view_of(text), 0600);
    const MutexLock lock(mutex_);
    ++kept_;
    cached_.remove_if(
        [&](const Cached& one) { return one.record->code_hash == verified.code_hash; });
    return written;
}

}  // namespace holdfast::solidity
