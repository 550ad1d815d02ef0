// The choices of a small instance of bundles.qnt: every step, with all arguments. instances.mjs has
// the values of the constants.
module bundles_instance {
  import bundles.* from "../../src/links/bundles"

  // How often ledger 2 restarts, and how many backups and approvals it gets.
  const RESTARTS: int
  const BACKUPS: int
  const APPROVALS: int

  action step = if (RESTARTS == 0) any { stepOfBundle, stepOfToken } else stepWithRestarts

  // A vault takes at most two units, so that the instance is finite.
  action stepOfToken =
    nondet here = ledgers.keys().oneOf()
    nondet token = TOKENS.keys().oneOf()
    if (here != homeOf(token)) describe(here, token)
    else if (booksOf(here).vault.get(token) == 2) redeem(here, token, 1)
    else any { issue(here, token, 1), redeem(here, token, 1) }

  action stepOfBundle =
    nondet here = ledgers.keys().oneOf()
    nondet name = BUNDLES.keys().oneOf()
    any {
      begin(here, name),
      prepare(here, name),
      refuse(here, name),
      commit(here, name),
      abort(here, name),

      nondet decision = Set(Committed, Aborted).oneOf()
      finish(here, name, decision),

      nondet payer = participantsOf(name).oneOf()
      nondet end = Set(Unknown, Refused, Committed, Aborted).oneOf()
      hear(here, name, payer, end),

      nondet keepsFate = Bool.oneOf()
      forget(here, name, keepsFate),

      tick(here, BUNDLES.get(name).deadline),
    }

  // Ledger 1 pays, and all of its bundles commit. The first backup is that of the empty ledger.
  // Without a second one, the order of the payments cannot matter, so only one order is tried.
  val second = ledgers.get(2)
  action stepWithRestarts =
    if (second.backups == []) backUp(2)
    else if (BACKUPS == 1 and second.instance == 0) payInOrder
    else any {
      if (second.instance == 0) stepOfPayer else stepOfCorrection,
      stepOfReceiver,
      nondet here = Set(2).filter(_ => second.backups.length() < BACKUPS).oneOf()
      backUp(here),
      nondet index = second.backups.indices().filter(_ => second.instance < RESTARTS).oneOf()
      restart(2, index),
    }

  action payInOrder =
    if (fateOf(2, BUNDLES.keys().size()) == Committed) restart(2, 0)
    else
      nondet name = BUNDLES.keys().filter(it => it == 1 or fateOf(2, it - 1) == Committed).oneOf()
      any { begin(1, name), prepare(2, name), commit(1, name), finish(2, name, Committed) }

  action stepOfPayer =
    nondet name = BUNDLES.keys().oneOf()
    any { begin(1, name), commit(1, name) }

  action stepOfReceiver =
    nondet name = BUNDLES.keys().oneOf()
    any {
      prepare(2, name),
      finish(2, name, Committed),
      arriveLate(2, name),
      forget(2, name, false),
      tick(2, BUNDLES.keys().size()),
    }

  action stepOfCorrection = any {
    nondet isList = Bool.filter(_ => second.approvals.size() < APPROVALS).oneOf()
    nondet payments = BUNDLES.keys().map(it => [it]).union(
      tuples(BUNDLES.keys(), BUNDLES.keys()).filter(it => it._1 != it._2)
        .map(it => [it._1, it._2])).oneOf()
    approve(2, isList, payments),

    nondet approval = second.approvals.oneOf()
    any { releaseOne(2, approval), firstPage(2, approval) },

    nextPage(2),
  }

  // States that an instance must reach, or it shows little.
  val allWereCommitted = isAtRest and BUNDLES.keys().forall(name => everAnywhere(name, Committed))
  val allWereAborted = isAtRest and BUNDLES.keys().forall(name => everAnywhere(name, Aborted))
  val aListPaidAll = second.instance == RESTARTS and BUNDLES.keys().forall(name =>
    val slot = slotOf(2, name)
    slot.isCorrected and slot.fate == Unknown and not(slot.wasForgotten))
}
