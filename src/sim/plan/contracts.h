// The contracts that clients call in a run.
#pragma once

#include "ledger/ledger.h"

namespace holdfast::sim {

// The contract that clients call in every run. Its effects are simple, so that the checkers' model
// can compute them in a few lines. On the way, each call tries everything that must be reverted.

/// The number of the account that creates it.
inline constexpr uint64_t book_maker_number = 4'000;
Address book_address();
/// The code that creates it, longer than the 32 bytes of a call.
Bytes book_creation();

/// A call of page P, with some money, has three steps:
///   It calls itself. The inner call erases the page, pays a new account, sets a transient note,
///   reads slot 100, logs, and reverts: nothing of it may remain.
///   The number on page P grows by one; by more, if anything remained of that or of another call.
///   It creates a contract with 1 wei, which destroys itself together with the wei.
inline constexpr uint64_t book_pages = 5;
/// The contract that it creates at this nonce, from 1 on.
Address book_child(uint64_t nonce);
Bytes book_call(uint64_t page);
/// Null if it is not such a call.
std::optional<uint64_t> page_of(ByteView data);

// A second contract that clients call, for what happens a second time. It is in genesis.
//
// A call of page P (book_call) sets slot P if it is empty, and clears it otherwise. Then it creates
// a contract at the same address as each call before. That contract fails if it finds a slot of its
// predecessor, writes one, and destroys itself.

Address slate_address();
Bytes slate_code();
Address slate_child();

}  // namespace holdfast::sim
