// Where each account belongs if one ledger is spread over several: see
// docs/develop/linked-ledgers.md. The home is the ledger that the account chose. Otherwise it
// follows from the hash ring in the operators' decision, but an account that has sent from here
// stays until it is moved.
//
// From rules 6 on, a payment that was refused because its account was elsewhere is never valid
// later. An account comes here in two ways. If it is moved, it skips nonces. If only a decision
// changes its home, its record cannot be updated, because there are too many accounts. So decisions
// are counted: an account that follows the ring skips nonces for each decision since its last
// transaction here.
//
// In the links contract's storage, by area:
//   1  globals  field 5 {decisions after the first one, counted from rules 6 on; number of the
//               decision; count of parts}
//   10 ring     index i: field 0 the parts that own 32 of the turns, a byte each: the position in
//               the list of parts; field 1 the i-th part
//   11 part     by ledger: {position in the list + 1, weight}
//   12 home     by account: nothing; {decisions counted by then, 1}: it follows the ring, though it
//               has sent from here; or the ledger that it chose
#pragma once

#include <span>

#include "chain/account.h"
#include "ledger/contracts/contract.h"

namespace holdfast::ledger {

struct Part {
    Hash32 ledger;
    uint64_t weight = 0;  ///< its share of the accounts, relative to the others; 0: none
    bool operator==(const Part&) const = default;
};
inline constexpr size_t parts_max = 64;

/// A decision by the operators of all parts, with the same text on each. A part stays in the list
/// permanently. With weight 0, its accounts go to the others.
struct PartitionMap {
    uint64_t number = 0;  ///< of the decision; the highest is in force
    std::vector<Part> parts;
    bool operator==(const PartitionMap&) const = default;
};
/// The text that a wallet shows before an operator signs.
std::string spread_text(const PartitionMap& spread);

bool is_spread(const ReadSlot& read);
/// The number of the decision; 0: accounts are not spread.
uint64_t decision_on_parts(const ReadSlot& read);
/// Number 0: accounts are not spread.
PartitionMap read_spread(const ReadSlot& read);
bool is_part(const ReadSlot& read, const Hash32& ledger);

struct Home {
    Hash32 ledger;           ///< zero: accounts are not spread
    bool is_chosen = false;  ///< the account chose this ledger, so no decision moves it
};
/// `state`: the account's state here. Before rules 6, an account without money that had sent from
/// here counted as elsewhere, and as back once it was paid.
Home home_of(const ReadSlot& read, const Hash32& here, chain::RuleSet rules, const Address& account,
             const chain::Account& state);
/// Where it would be if it had never sent anything: accounts elsewhere are moved there. Zero:
/// accounts are not spread.
Hash32 belongs_to(const ReadSlot& read, const Address& account);

/// More than any account signs in advance. A part has room for a million times as many.
inline constexpr uint64_t skipped_nonces = uint64_t{1} << 20;
uint64_t end_of_nonces(const chain::Parameters& parameters);
/// The nonce after skipping to the start of a later range of `skipped_nonces`. It stays below the
/// next part's nonces.
uint64_t after_skipping(uint64_t nonce, uint64_t ranges, const chain::Parameters& parameters);
/// The nonce of the account's next transaction here, wherever its home is.
uint64_t next_nonce(const ReadSlot& read, const Address& account, const chain::Account& state,
                    const chain::Parameters& parameters);
/// Call it before the account uses `nonce`. If this is its home and it has money, it stays here
/// from now on. Otherwise it still follows the ring.
void record_nonce_use(Host& host, const Rules& rules, const Address& account, uint64_t nonce);

/// False: there is no code, or the account has a key and only delegates to other code. [EIP-7702]
bool is_own_code(ByteView code);

/// The name under which money on other parts is counted: they have one count together.
Hash32 parts_account();

/// Changes homes, and charges gas for that.
class HomesStore {
  public:
    explicit HomesStore(Storage& storage) : storage_(storage) {}

    /// Replaces the previous decision. `spread` has at most `parts_max` parts, as each decoded one
    /// has. `numbers` has the chain::Parameters::part of each of them.
    Reason put_spread(const PartitionMap& spread, std::span<const uint64_t> numbers,
                      chain::RuleSet rules);

    /// These return whether something has changed.
    bool choose(const Address& account, const Hash32& ledger);
    /// Lets an account that has sent from here follow the ring again. An account that never sent
    /// from here follows the ring anyway, and one that chose its home keeps it.
    bool move_away(const Address& account);
    /// Lets an account that follows the ring stay here, because its money has arrived.
    bool come_back(const Address& account);
    /// The result is valid as long as the storage.
    [[nodiscard]] ReadSlot reader() const {
        return [&storage = storage_](const Hash32& key) { return storage.read(key); };
    }

  private:
    [[nodiscard]] ReadSlot free_reader() const;

    Storage& storage_;
};

}  // namespace holdfast::ledger
