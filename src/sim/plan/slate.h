// A second contract that clients call, for what happens a second time. It is in genesis.
//
// A call of page P (book_call) sets slot P if it is empty, and clears it otherwise. Then it creates
// a contract at the same address as each call before. That contract fails if it finds a slot of its
// predecessor, writes one, and destroys itself.
#pragma once

#include "ledger/ledger.h"

namespace holdfast::sim {

Address slate_address();
Bytes slate_code();
Address slate_child();

}  // namespace holdfast::sim
