// The file is mapped into memory as it is: the kernel caches the parts that are read often.
#include "log_index/section.h"

#include <algorithm>
#include <bit>

#include <sys/mman.h>
#include <sys/stat.h>

#include "base/codec.h"
#include "crypto/hash.h"
#include "storage/files.h"
#include "storage/posix.h"

namespace holdfast::log_index {
namespace {

static_assert(std::endian::native == std::endian::little, "entries are read as they lie there");

constexpr std::string_view magic = "HFLOGS02", magic_without_accounts = "HFLOGS01";
constexpr size_t head_bytes = 8 + 8 + 8 + Hash32::size_bytes;  ///< before the checksum
constexpr size_t first_entry = head_bytes + Hash32::size_bytes;
static_assert(first_entry % sizeof(uint64_t) == 0);

Hash32 sum_of(ByteView head, ByteView entries) {
    Bytes both = to_bytes(head);
    append(both, crypto::sha256(entries).view());
    return crypto::sha256(both);
}

}  // namespace

uint64_t fingerprint_of(size_t place, ByteView value) {
    Bytes named{static_cast<uint8_t>(place)};
    append(named, value);
    return ByteReader(crypto::sha256(named).view()).u64() >> place_bits;
}

uint64_t fingerprint_of(const Address& account) {
    constexpr size_t account_place = 0xff;
    uint64_t start = 0;
    for (const uint8_t byte : account.view().first(half_fingerprint_bits / 8))
        start = start << 8 | byte;
    return start << half_fingerprint_bits |
           fingerprint_of(account_place, account.view()) >> half_fingerprint_bits;
}

Status Section::write(const std::filesystem::path& file, const IndexedRange& stretch) {
    ByteWriter out;
    out.raw(view_of(magic));
    out.ordinal(stretch.from);
    out.ordinal(stretch.upto);
    out.fixed(stretch.last);
    Bytes bytes = out.take();
    const auto* first = reinterpret_cast<const uint8_t*>(stretch.entries.data());
    const ByteView entries(first, stretch.entries.size() * sizeof(uint64_t));
    append(bytes, sum_of(bytes, entries).view());
    append(bytes, entries);
    return storage::write_file(file, bytes, 0600);
}

Result<std::shared_ptr<const Section>> Section::open(const std::filesystem::path& file) {
    const storage::FileHandle handle(
        storage::retry([&] { return ::open(file.c_str(), O_RDONLY | O_CLOEXEC); }));
    struct stat facts{};
    if (!handle || ::fstat(handle.fd(), &facts) != 0)
        return storage::fail_at(storage::errc::cannot_read, file);
    const auto size = static_cast<size_t>(facts.st_size);
    if (size < first_entry || (size - first_entry) % sizeof(uint64_t) != 0)
        return fail(storage::errc::damaged, file.string());
    void* mapped = ::mmap(nullptr, size, PROT_READ, MAP_SHARED, handle.fd(), 0);
    if (mapped == MAP_FAILED) return storage::fail_at(storage::errc::cannot_read, file);
    std::shared_ptr<Section> section(new Section);
    section->mapped_ = {static_cast<const uint8_t*>(mapped), size};
    const ByteView entries = section->mapped_.subspan(first_entry);
    ByteReader in(section->mapped_.first(first_entry));
    const std::string_view version = text_of(in.raw(magic.size()));
    section->has_accounts_ = version == magic;
    const bool is_one = version == magic || version == magic_without_accounts;
    section->from_ = in.ordinal<Height>();
    section->upto_ = in.ordinal<Height>();
    section->last_ = in.fixed<Hash32>();
    if (!is_one || in.fixed<Hash32>() != sum_of(section->mapped_.first(head_bytes), entries))
        return fail(storage::errc::damaged, file.string());
    // The checksum has read every page. Without this, all files would count as the node's memory.
    ::madvise(mapped, size, MADV_DONTNEED);
    section->entries_ = {reinterpret_cast<const uint64_t*>(entries.data()),
                         entries.size() / sizeof(uint64_t)};
    return section;
}

Section::~Section() {
    if (!mapped_.empty()) ::munmap(const_cast<uint8_t*>(mapped_.data()), mapped_.size());  // NOLINT
}

std::vector<Height> Section::find(std::span<const std::vector<uint64_t>> groups) const {
    std::vector<uint64_t> places;
    for (size_t i = 0; i < groups.size() && (i == 0 || !places.empty()); ++i) {
        std::vector<uint64_t> group_places;
        for (const uint64_t fingerprint : groups[i]) {
            auto entry = std::ranges::lower_bound(entries_, fingerprint << place_bits);
            for (; entry != entries_.end() && *entry >> place_bits == fingerprint; ++entry)
                group_places.push_back(*entry % blocks_max);
        }
        if (groups[i].size() > 1) {
            std::ranges::sort(group_places);
            group_places.erase(std::ranges::unique(group_places).begin(), group_places.end());
        }
        if (i == 0) {
            places = std::move(group_places);
            continue;
        }
        std::vector<uint64_t> both;
        std::ranges::set_intersection(places, group_places, std::back_inserter(both));
        places = std::move(both);
    }
    std::vector<Height> blocks;
    for (const uint64_t place : places) blocks.emplace_back(from_.value + place);
    return blocks;
}

}  // namespace holdfast::log_index
