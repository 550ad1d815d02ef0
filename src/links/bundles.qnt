// Payments on several ledgers, all or none: every step that the links contract may take, from rules
// 8 on (ledger/contracts/links/links.cpp). tests/spec checks this text on small instances, and
// holds runs of real ledgers to it.
//
// It is a two-phase commit in which each party is a whole ledger. A ledger does not crash here:
// its own agreement sees to that. What it once stored about a bundle can be proven to the others at
// any later time, and any number of times. So relayers, honest or not, need no steps of their own.
//
// All accounts of a ledger are one purse here, so their consent is left out. So are ledgers that
// are dishonest as a whole, and families that share one money. A ledger can restart from a backup.
// Then only `noAccountPaidTwice` is promised, for the corrections of rules 9.
module bundles {
  type Ledger = int
  /// Money is named after the ledger that issued it. Tokens have other names.
  type Asset = int
  /// A vault issues it for what it holds. A unique one stands for an NFT.
  type Token = { home: Ledger, isUnique: bool }
  type Move = { source: Ledger, target: Ledger, asset: Asset, amount: int }
  type Bundle = { deadline: int, moves: List[Move] }
  type Name = int

  type Fate =
    | Unknown    // never seen, or forgotten
    | Preparing  // at the coordinator: it holds its part, and waits for the others
    | Held       // at a participant: it holds its part, and waits for the decision
    | Refused    // at a participant: it will never hold its part
    | Committed
    | Aborted

  /// The money that each ledger has issued.
  const ISSUED: Ledger -> int
  const TOKENS: Asset -> Token
  const BUNDLES: Name -> Bundle

  pure def isToken(asset: Asset): bool = asset.in(TOKENS.keys())
  pure def isUnique(asset: Asset): bool = isToken(asset) and TOKENS.get(asset).isUnique
  pure def homeOf(asset: Asset): Ledger = if (isToken(asset)) TOKENS.get(asset).home else asset

  pure def coordinatorOf(name: Name): Ledger = BUNDLES.get(name).moves.head().source
  pure def participantsOf(name: Name): Set[Ledger] =
    BUNDLES.get(name).moves
      .foldl(Set(), (found, move) => found.union(Set(move.source, move.target)))
      .exclude(Set(coordinatorOf(name)))

  // ---------------------------------------------------------------------------------------- state

  type Books = {
    // What the accounts of this ledger can spend.
    purse: Asset -> int,
    // What went to another ledger, less what came from it.
    sent: (Ledger, Asset) -> int,
    // For each token with its home here: what was issued, less what was redeemed.
    vault: Asset -> int,
    // The tokens whose home this ledger knows.
    described: Set[Asset],
  }
  type Slot = {
    fate: Fate,
    // The participants whose own end this ledger has learnt.
    heard: Set[Ledger],
    // Forgotten, except for the fate.
    isKept: bool,
    // All fates that the slot has had. The contract does not store them: relayers do, as proofs.
    provable: Set[Fate],
    // The contract marks the deadline of a bundle that it forgets.
    wasForgotten: bool,
    // The bits that a list or a late arrival has set.
    isCorrected: bool,
    // How often the coordinator's money was credited here. Only the logs show that.
    timesPaid: int,
  }
  type Counters = {
    // Raised by each page and each release.
    lists: int,
    // Raised by each correction that pays, and by each late arrival.
    releases: int,
    releasedAt: int,
    // The rest of the running list. The contract stores its hash.
    pages: List[Name],
  }
  type Backup = { books: Books, slots: Name -> Slot, counters: Counters }
  /// Operators have signed it, so any account can send it at any later time.
  type Approval = { instance: int, isList: bool, number: int, payments: List[Name] }
  type State = {
    time: int,
    books: Books,
    slots: Name -> Slot,
    counters: Counters,
    // No restart loses these three.
    instance: int,
    backups: List[Backup],
    approvals: Set[Approval],
  }
  var ledgers: Ledger -> State

  action init =
    val names = ISSUED.keys()
    val assets = names.union(TOKENS.keys())
    ledgers' = names.mapBy(here => {
      time: 0,
      books: {
        purse: assets.mapBy(asset => if (asset == here) ISSUED.get(here) else 0),
        sent: tuples(names, assets).mapBy(_ => 0),
        vault: TOKENS.keys().filter(token => homeOf(token) == here).mapBy(_ => 0),
        described: Set(),
      },
      slots: BUNDLES.keys().mapBy(_ => {
        fate: Unknown, heard: Set(), isKept: false, provable: Set(),
        wasForgotten: false, isCorrected: false, timesPaid: 0,
      }),
      counters: { lists: 0, releases: 0, releasedAt: 0, pages: [] },
      instance: 0,
      backups: [],
      approvals: Set(),
    })

  def booksOf(here: Ledger): Books = ledgers.get(here).books
  def slotOf(here: Ledger, name: Name): Slot = ledgers.get(here).slots.get(name)
  def fateOf(here: Ledger, name: Name): Fate = slotOf(here, name).fate
  /// Each ledger has its own clock: the time of its newest block.
  def isLate(here: Ledger, name: Name): bool = ledgers.get(here).time >= BUNDLES.get(name).deadline

  def canProve(there: Ledger, name: Name, fate: Fate): bool =
    fate.in(slotOf(there, name).provable)
  /// No ledger takes up a bundle after the deadline, so this stays true.
  def isGone(there: Ledger, name: Name): bool =
    fateOf(there, name) == Unknown and isLate(there, name)
  pure def isEnd(fate: Fate): bool = fate.in(Set(Refused, Committed, Aborted))

  action store(here: Ledger, name: Name, slot: Slot, books: Books): bool =
    ledgers' = ledgers.setBy(here, it => { ...it, books: books, slots: it.slots.set(name, slot) })

  action become(here: Ledger, name: Name, fate: Fate, books: Books): bool =
    val slot = slotOf(here, name)
    val isPaid = fate == Committed and here != coordinatorOf(name)
    store(here, name, {
      ...slot,
      fate: fate,
      provable: slot.provable.union(Set(fate)),
      timesPaid: slot.timesPaid + (if (isPaid) 1 else 0),
    }, books)

  // ---------------------------------------------------------------------------------------- money

  pure def movesOf(name: Name, counts: Move => bool): List[Move] =
    BUNDLES.get(name).moves.select(counts)
  pure def debits(here: Ledger, name: Name): List[Move] = movesOf(name, it => it.source == here)
  /// The moves that another ledger pays to this one.
  pure def credits(here: Ledger, name: Name, payers: Set[Ledger]): List[Move] =
    movesOf(name, it => it.target == here and it.source != here and it.source.in(payers))

  pure def addToPurse(books: Books, moves: List[Move], sign: int): Books =
    { ...books, purse: moves.foldl(books.purse, (purse, move) =>
        purse.setBy(move.asset, it => it + sign * move.amount)) }
  pure def addToSent(books: Books, moves: List[Move], other: Move => Ledger, sign: int): Books =
    { ...books, sent: moves.foldl(books.sent, (sent, move) =>
        sent.setBy((other(move), move.asset), it => it + sign * move.amount)) }

  pure def take(books: Books, moves: List[Move]): Books = books.addToPurse(moves, -1)
  pure def pay(books: Books, moves: List[Move]): Books = books.addToPurse(moves, 1)
  /// Incoming money is counted before it is paid, so that no other bundle can claim it.
  pure def reserve(books: Books, moves: List[Move]): Books =
    books.addToSent(moves, it => it.source, -1)
  pure def release(books: Books, moves: List[Move]): Books =
    books.addToSent(moves, it => it.source, 1)
  /// What was taken here reaches its receivers here, or counts as sent.
  pure def handOver(books: Books, here: Ledger, name: Name): Books =
    val taken = debits(here, name)
    books.pay(taken.select(it => it.target == here))
      .addToSent(taken.select(it => it.target != here), it => it.target, 1)

  /// Only an asset's home can send more of it than it was sent.
  pure def maySupply(books: Books, source: Ledger, asset: Asset): bool = and {
    source == homeOf(asset),
    isToken(asset) implies asset.in(books.described),
    isUnique(asset) implies books.sent.get((source, asset)) == -1,
  }
  /// No purse is overdrawn, and no ledger returns too much.
  pure def isCovered(books: Books): bool = and {
    books.purse.keys().forall(asset => books.purse.get(asset) >= 0),
    books.sent.keys().forall(it => books.sent.get(it) >= 0 or books.maySupply(it._1, it._2)),
  }

  // --------------------------------------------------------------------------------------- tokens

  action storeBooks(here: Ledger, books: Books): bool =
    ledgers' = ledgers.setBy(here, it => { ...it, books: books })
  pure def addToVault(books: Books, token: Asset, amount: int): Books = {
    ...books,
    vault: books.vault.setBy(token, it => it + amount),
    purse: books.purse.setBy(token, it => it + amount),
  }

  /// A token leaves a ledger only from its home, or towards it.
  pure def passesHome(moves: List[Move]): bool =
    moves.select(it => isToken(it.asset) and it.amount > 0 and it.source != it.target)
      .select(it => not(homeOf(it.asset).in(Set(it.source, it.target)))) == []

  /// It needs no proof: a token's name is the hash of its description.
  action describe(here: Ledger, token: Asset): bool =
    val books = booksOf(here)
    storeBooks(here, { ...books, described: books.described.union(Set(token)) })

  /// A deposit. A unique token that is held, or on another ledger, still counts.
  action issue(here: Ledger, token: Asset, amount: int): bool = all {
    here == homeOf(token),
    isUnique(token) implies booksOf(here).vault.get(token) + amount <= 1,
    storeBooks(here, booksOf(here).addToVault(token, amount)),
  }

  /// A withdrawal. It never reaches what is held, or on another ledger.
  action redeem(here: Ledger, token: Asset, amount: int): bool = all {
    here == homeOf(token),
    amount <= booksOf(here).purse.get(token),
    storeBooks(here, booksOf(here).addToVault(token, -amount)),
  }

  // ------------------------------------------------------------------------- first phase: holding

  action begin(here: Ledger, name: Name): bool =
    val holding = booksOf(here).take(debits(here, name))
    all {
      here == coordinatorOf(name),
      fateOf(here, name) == Unknown,
      not(isLate(here, name)),
      passesHome(debits(here, name)),
      isCovered(holding),
      become(here, name, Preparing, holding),
    }

  /// A participant reserves only the coordinator's money, whose hold is proven. Money of other
  /// participants must be covered too, but an unproven claim must not block it.
  action prepare(here: Ledger, name: Name): bool =
    val holding = booksOf(here).take(debits(here, name))
      .reserve(credits(here, name, Set(coordinatorOf(name))))
    all {
      fateOf(here, name) == Unknown,
      not(isLate(here, name)),
      here.in(participantsOf(name)),
      canProve(coordinatorOf(name), name, Preparing),
      passesHome(debits(here, name)),
      isCovered(holding.reserve(credits(here, name, participantsOf(name)))),
      become(here, name, Held, holding),
    }

  /// An account that should pay here says no, or another bundle has used up its key.
  action refuse(here: Ledger, name: Name): bool = all {
    fateOf(here, name) == Unknown,
    not(isLate(here, name)),
    here.in(participantsOf(name)),
    become(here, name, Refused, booksOf(here)),
  }

  // --------------------------------------------------------------------------------- the decision

  /// The deadline does not matter: all parts are held, and stay so until the decision arrives.
  /// Incoming money is only reserved: a proof of `Held` is not final.
  action commit(here: Ledger, name: Name): bool =
    val reserved = booksOf(here).reserve(credits(here, name, participantsOf(name)))
    all {
      fateOf(here, name) == Preparing,
      participantsOf(name).forall(there => canProve(there, name, Held)),
      isCovered(reserved),
      become(here, name, Committed, reserved.handOver(here, name)),
    }

  /// After a refusal, after the deadline, or because a payer cancels. So: at any time.
  action abort(here: Ledger, name: Name): bool = all {
    fateOf(here, name) == Preparing,
    become(here, name, Aborted, booksOf(here).pay(debits(here, name))),
  }

  // ----------------------------------------------------------------------- second phase: finishing

  /// A participant never decides alone, however late it is. If an abort overtakes the bundle, the
  /// participant stores it, so that an old proof of `Preparing` holds nothing.
  action finish(here: Ledger, name: Name, decision: Fate): bool =
    val books = booksOf(here)
    val reserved = credits(here, name, Set(coordinatorOf(name)))
    val isOvertaken =
      fateOf(here, name) == Unknown and decision == Aborted and not(isLate(here, name))
    all {
      fateOf(here, name) == Held or isOvertaken,
      decision.in(Set(Committed, Aborted)),
      canProve(coordinatorOf(name), name, decision),
      here.in(participantsOf(name)),
      become(here, name, decision,
        if (isOvertaken) books
        else if (decision == Committed) books.pay(reserved).handOver(here, name)
        else books.release(reserved).pay(debits(here, name))),
    }

  /// A ledger learns how a participant ended. The money of a participant arrives only now, on
  /// its own proof: so not even a dishonest coordinator can create money.
  action hear(here: Ledger, name: Name, payer: Ledger, end: Fate): bool =
    val slot = slotOf(here, name)
    val incoming = if (end == Committed) credits(here, name, Set(payer)) else []
    val reserved = booksOf(here).reserve(if (here == coordinatorOf(name)) [] else incoming)
    all {
      isEnd(slot.fate) and not(slot.isKept),
      not(payer.in(slot.heard)),
      payer != here and payer.in(participantsOf(name)),
      if (end == Unknown) isGone(payer, name) else isEnd(end) and canProve(payer, name, end),
      isCovered(reserved),
      store(here, name, { ...slot, heard: slot.heard.union(Set(payer)) }, reserved.pay(incoming)),
    }

  // ------------------------------------------------------------------------------------ forgetting

  /// The moves with money from a participant to another ledger.
  pure def sidePayments(name: Name): List[Move] =
    movesOf(name, it =>
      it.amount > 0 and it.source != it.target and it.source.in(participantsOf(name)))

  def hasFinished(there: Ledger, name: Name): bool =
    isEnd(fateOf(there, name)) or isGone(there, name)

  /// A participant that paid another ledger keeps its fate. Otherwise it would be `isGone`, and the
  /// receiver would take that for proof that it never paid.
  action forget(here: Ledger, name: Name, keepsFate: bool): bool =
    val slot = slotOf(here, name)
    val unheard =
      sidePayments(name).select(it => it.target == here and not(it.source.in(slot.heard)))
    val hasPaid =
      slot.fate == Committed and sidePayments(name).select(it => it.source == here) != []
    val left = if (keepsFate) slot.fate else Unknown
    all {
      isEnd(slot.fate) and not(slot.isKept),
      isLate(here, name),
      unheard == [] or (here == coordinatorOf(name) and slot.fate == Aborted),
      here == coordinatorOf(name) implies participantsOf(name).forall(it => hasFinished(it, name)),
      hasPaid implies keepsFate,
      keepsFate implies slot.fate != Refused,
      store(here, name,
        { ...slot, fate: left, heard: Set(), isKept: keepsFate, wasForgotten: true },
        booksOf(here)),
    }

  // ------------------------------------------------------------------- restarts and corrections
  //
  // A *payment* is what the coordinator of a bundle pays to this ledger, each to an account of its
  // own. One set of counters serves all payers and assets. Debts, offsets and the lost bundles of
  // a coordinator are left out.

  action change(here: Ledger, state: State): bool = ledgers' = ledgers.set(here, state)

  action backUp(here: Ledger): bool =
    val it = ledgers.get(here)
    val backup = { books: it.books, slots: it.slots, counters: it.counters }
    change(here, { ...it, backups: it.backups.append(backup) })

  /// Proofs of the lost blocks remain. The contract keeps its lists by instance.
  action restart(here: Ledger, index: int): bool =
    val it = ledgers.get(here)
    val backup = it.backups[index]
    change(here, {
      ...it,
      instance: it.instance + 1,
      books: backup.books,
      slots: BUNDLES.keys().mapBy(name =>
        { ...backup.slots.get(name), provable: it.slots.get(name).provable }),
      counters: { ...backup.counters, lists: 0, pages: [] },
    })

  pure def paymentOf(here: Ledger, name: Name): List[Move] =
    credits(here, name, Set(coordinatorOf(name)))
  /// Repeats this ledger's half of a payment. Approvals of a release are void after it.
  pure def credit(state: State, here: Ledger, name: Name): State = {
    ...state,
    books: state.books.reserve(paymentOf(here, name)).pay(paymentOf(here, name)),
    slots: state.slots.setBy(name, it => { ...it, timesPaid: it.timesPaid + 1 }),
    counters: { ...state.counters, releases: state.counters.releases + 1 },
  }
  pure def setBits(state: State, name: Name): State =
    { ...state, slots: state.slots.setBy(name, it => { ...it, isCorrected: true }) }

  /// `finish` for a bundle that was held in lost blocks.
  action arriveLate(here: Ledger, name: Name): bool =
    val it = ledgers.get(here)
    val slot = slotOf(here, name)
    val mayBeOver = or {
      slot.wasForgotten,
      BUNDLES.get(name).deadline <= it.counters.releasedAt,
      slot.isCorrected,
    }
    val arrived = it.credit(here, name).setBits(name)
    all {
      here.in(participantsOf(name)) and debits(here, name) == [],
      slot.fate == Unknown,
      canProve(coordinatorOf(name), name, Committed),
      not(isLate(here, name) and mayBeOver),
      isCovered(arrived.books),
      change(here,
        { ...arrived, slots: arrived.slots.setBy(name, one => { ...one, fate: Committed }) }),
    }

  /// What operators must check in the logs of both ledgers, because the contract cannot.
  def isLost(here: Ledger, name: Name): bool = and {
    here.in(participantsOf(name)),
    canProve(coordinatorOf(name), name, Committed),
    isGone(here, name),
    slotOf(here, name).timesPaid == 0,
  }

  action approve(here: Ledger, isList: bool, payments: List[Name]): bool =
    val it = ledgers.get(here)
    val number = if (isList) it.counters.lists else it.counters.releases
    val approval = { instance: it.instance, isList: isList, number: number, payments: payments }
    all {
      payments != [] and (isList or payments.length() == 1),
      payments.select(name => not(isLost(here, name))) == [],
      change(here, { ...it, approvals: it.approvals.union(Set(approval)) }),
    }

  def isValid(here: Ledger, approval: Approval): bool =
    val it = ledgers.get(here)
    and {
      approval.in(it.approvals),
      approval.instance == it.instance,
      approval.number == (if (approval.isList) it.counters.lists else it.counters.releases),
    }
  pure def advanceLists(state: State, pages: List[Name]): State =
    { ...state, counters: { ...state.counters, lists: state.counters.lists + 1, pages: pages } }

  /// The contract does not learn which bundle this is for, so it sets no bit.
  action releaseOne(here: Ledger, approval: Approval): bool =
    val paid = ledgers.get(here).credit(here, approval.payments.head()).advanceLists([])
    all {
      not(approval.isList) and isValid(here, approval),
      isCovered(paid.books),
      change(here, { ...paid, counters: { ...paid.counters, releasedAt: paid.time } }),
    }

  /// Each page has one entry.
  def afterPage(here: Ledger, pages: List[Name]): State =
    val name = pages.head()
    val skipped = ledgers.get(here).advanceLists(pages.tail())
    val released = skipped.credit(here, name).setBits(name)
    val pays = and {
      not(slotOf(here, name).isCorrected),
      fateOf(here, name).in(Set(Unknown, Refused, Aborted)),
      isLate(here, name),
      isCovered(released.books),
    }
    if (pays) released else skipped

  action firstPage(here: Ledger, approval: Approval): bool = all {
    approval.isList and isValid(here, approval),
    change(here, afterPage(here, approval.payments)),
  }

  action nextPage(here: Ledger): bool = all {
    ledgers.get(here).counters.pages != [],
    change(here, afterPage(here, ledgers.get(here).counters.pages)),
  }

  // --------------------------------------------------------------------------------------- blocks

  action tick(here: Ledger, time: int): bool = all {
    time > ledgers.get(here).time,
    ledgers' = ledgers.setBy(here, it => { ...it, time: time }),
  }

  /// Changes nothing: a wallet reads the books, and finds what the steps above have left there.
  action audit(here: Ledger, found: Books): bool = all {
    found.purse == booksOf(here).purse,
    found.sent == booksOf(here).sent,
    found.vault == booksOf(here).vault,
    found.described == booksOf(here).described,
    ledgers' = ledgers,
  }

  // ----------------------------------------------------------------------------- what is promised

  def everAnywhere(name: Name, fate: Fate): bool =
    ledgers.keys().exists(here => canProve(here, name, fate))
  def inPurses(asset: Asset): int =
    ledgers.keys().fold(0, (sum, here) => sum + booksOf(here).purse.get(asset))
  /// All bundles are forgotten, or were never begun.
  val isAtRest = tuples(ledgers.keys(), BUNDLES.keys()).forall(((here, name)) =>
    fateOf(here, name) == Unknown or slotOf(here, name).isKept)

  /// A bundle that is committed on one ledger fails on none, and in the end is committed on all.
  val allOrNone = BUNDLES.keys().forall(name =>
    everAnywhere(name, Committed) implies and {
      not(everAnywhere(name, Aborted) or everAnywhere(name, Refused)),
      isAtRest implies participantsOf(name).forall(here => canProve(here, name, Committed)),
    })

  /// Money in flight is in no purse.
  val noMoneyCreated = ISSUED.keys().forall(asset => inPurses(asset) <= ISSUED.get(asset))

  /// In the end all money is in purses, and any two ledgers agree on what went between them.
  val noMoneyLost = isAtRest implies ISSUED.keys().forall(asset => and {
    inPurses(asset) == ISSUED.get(asset),
    tuples(ledgers.keys(), ledgers.keys()).forall(((a, b)) =>
      booksOf(a).sent.get((b, asset)) + booksOf(b).sent.get((a, asset)) == 0),
  })

  /// A vault can pay out each purse at any time. In the end it holds exactly what they have.
  val vaultsAreExact = TOKENS.keys().forall(token =>
    val held = booksOf(homeOf(token)).vault.get(token)
    and {
      ledgers.keys().forall(here => booksOf(here).purse.get(token) >= 0),
      if (isAtRest) inPurses(token) == held else inPurses(token) <= held,
    })

  /// No NFT is in two purses. By `vaultsAreExact`, a deposited one is in one purse in the end.
  val oneOwner = TOKENS.keys().forall(token => isUnique(token) implies inPurses(token) <= 1)

  /// In the blocks that a ledger has now, whatever it has lost and corrected.
  val noAccountPaidTwice = tuples(ledgers.keys(), BUNDLES.keys()).forall(((here, name)) =>
    slotOf(here, name).timesPaid <= 1)
}
