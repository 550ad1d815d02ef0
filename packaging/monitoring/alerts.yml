# Alerts for Prometheus. They need the job "holdfast" and the label "ledger": see prometheus.yml.
# "critical": the ledger does not work, or cannot be trusted. "warning": act within a day.
groups:
  - name: holdfast-ledger
    rules:
      - alert: HoldfastNoQuorum
        expr: >-
          max by (job, ledger) (
            holdfast_quorum
            and ignoring (engine, role) holdfast_engine_role{engine=~"raft|paxos|bft|hosted"}
            unless holdfast_is_observer == 1
          ) == 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: Ledger {{ $labels.ledger }} has no quorum, and accepts no transactions.
          description: >-
            No node that Prometheus reaches sees enough members decide. `holdfast status` gives the
            reason, and lists the missing members: start them, or repair the network. If too many
            have lost their disks or are gone permanently, all that remain run `holdfast recover`.

      - alert: HoldfastMemberMissing
        expr: max by (job, ledger) (holdfast_members_missing and holdfast_quorum == 1) > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: Ledger {{ $labels.ledger }} works without {{ $value }} of its members.
          description: >-
            Another loss may stop the ledger. `holdfast status` lists the missing members. Run
            `holdfast doctor` on the machine of each, and do what it prints.

      - alert: HoldfastMemberNotVoting
        expr: max by (job, ledger, member) (holdfast_member_not_voting) == 1
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: >-
            Member {{ $labels.member }} of ledger {{ $labels.ledger }} is connected, but does not
            vote.
          description: >-
            It adds nothing to a quorum, so stop no other member. `holdfast status` gives the cause.
            Run `holdfast doctor` on its machine, and do what it prints.

      - alert: HoldfastMemberSlow
        expr: >-
          max by (job, ledger, member) (holdfast_member_slow) == 1
          unless max by (job, ledger, member) (holdfast_member_not_voting) == 1
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: Member {{ $labels.member }} of ledger {{ $labels.ledger }} is slow.
          description: >-
            If another member fails, the ledger may have to wait for this one. Run
            `holdfast status` at that member and at another one. It names the slow part: the disk,
            the execution of blocks, or the network.

      # With proof of work, a node reports "no quorum" when blocks are long overdue.
      - alert: HoldfastNoMining
        expr: >-
          max by (job, ledger) (
            holdfast_quorum and ignoring (engine, role) holdfast_engine_role{engine="pow"}
          ) == 0
        for: 5m
        labels: {severity: critical}
        annotations:
          summary: Ledger {{ $labels.ledger }} gets no new blocks.
          description: >-
            No node is mining, or these nodes are cut off from the miners. Start mining with
            `holdfast mine on`, or check the connections with `holdfast peers`.

      # Not the counter's increase: the alert lasts until the node that saw the conflict restarts.
      - alert: HoldfastConflictingBlocks
        expr: max by (job, ledger) (holdfast_conflicting_attestations_total) > 0
        labels: {severity: critical}
        annotations:
          summary: Members of ledger {{ $labels.ledger }} signed different blocks at one height.
          description: >-
            A member has a damaged store, a program that is too old, or is dishonest. Compare the
            nodes with `holdfast status`, and run `holdfast doctor` for one that has stopped. Then
            restart the others, one at a time, to end this alert. Before each restart, check that
            `holdfast status --can-stop` succeeds.

      - alert: HoldfastFrequentElections
        expr: >-
          max by (job, ledger) (
            changes(holdfast_engine_view[10m])
            and ignoring (engine, role) holdfast_engine_role{engine=~"raft|paxos"}
            and holdfast_quorum == 1
            unless max_over_time(holdfast_overloaded[10m]) == 1
          ) > 5
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: Ledger {{ $labels.ledger }} had {{ $value }} elections in 10 minutes.
          description: >-
            Transactions wait during each election. Check the network, and the disk and load of each
            member. `holdfast doctor` measures the disk. If delays vary a lot, raise
            electionTimeoutMs with `holdfast parameters`.

      # A node that is cut off sees no pieces of others, so it counts only if no node has a quorum.
      - alert: HoldfastArchiveAtRisk
        expr: >-
          (
            max by (job, ledger) (
              holdfast_archive_at_risk + holdfast_archive_out_of_reach and holdfast_quorum == 1
            )
            or max by (job, ledger) (holdfast_archive_at_risk + holdfast_archive_out_of_reach)
          ) > 0
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: Ledger {{ $labels.ledger }} can lose old blocks if one more node is lost.
          description: >-
            Too few members have their pieces of the archive. `holdfast archive status` shows what
            is missing. Start the missing members, and delete no data folder until this alert ends.

  - name: holdfast-node
    rules:
      - alert: HoldfastNotScraped
        expr: absent(up{job="holdfast"})
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: Prometheus watches no Holdfast node.
          description: >-
            No other alert of Holdfast can fire. Add a job with the name "holdfast" to the
            configuration of Prometheus, as in prometheus.yml next to these rules.

      - alert: HoldfastPassNeeded
        expr: holdfast_pass_needed == 1
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: Node {{ $labels.instance }} shows Prometheus only its public metrics.
          description: >-
            The ledger demands the role reader, and the pass is missing or has expired. Most alerts
            cannot fire. Create one with `holdfast pass`, and name its file as in prometheus.yml.

      - alert: HoldfastApprovalWaiting
        expr: holdfast_proposals_waiting > 0
        for: 60m
        labels: {severity: warning}
        annotations:
          summary: >-
            A proposal waits for the operator of node {{ $labels.instance }}
            {{- with printf "holdfast_proposal_seconds_left{instance=%q}" $labels.instance | query
            }}, and expires in {{ . | first | value | humanizeDuration }}{{ end }}.
          description: >-
            `holdfast proposals list --waiting` lists it. Read it with `holdfast proposals show`,
            and approve or reject it.

      - alert: HoldfastNodeDown
        expr: up{job="holdfast"} == 0
        for: 2m
        labels: {severity: warning}
        annotations:
          summary: Node {{ $labels.instance }} does not answer.
          description: >-
            Its program has ended or hangs, or its machine is unreachable. Run `holdfast doctor` on
            that machine, and do what it prints. After a crash, `systemctl start holdfast` is
            enough.

      - alert: HoldfastLedgerUnreachable
        expr: max by (job, ledger) (up{job="holdfast"}) == 0
        for: 2m
        labels: {severity: critical}
        annotations:
          summary: No node of ledger {{ $labels.ledger }} answers.
          description: >-
            All nodes are down, or Prometheus is cut off from them. Try `holdfast status` from
            another machine. If the nodes are down, start them all: no acknowledged transaction is
            lost.

      - alert: HoldfastNodeStopped
        expr: holdfast_node_state{state="stopped"} == 1
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: Node {{ $labels.instance }} has stopped itself, and executes no blocks.
          description: >-
            It found a problem that a restart does not repair. Run `holdfast doctor` on its machine:
            it prints the cause and the command for the repair.

      - alert: HoldfastNodeNotReady
        expr: >-
          holdfast_ready == 0
          unless ignoring (state) holdfast_node_state{state="stopped"} == 1
          unless holdfast_overloaded == 1
          unless holdfast_is_observer == 1
          and on (job, ledger) max by (job, ledger) (holdfast_ready) == 1
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: Node {{ $labels.instance }} accepts no transactions, while other nodes do.
          description: >-
            It is cut off from the members, or still catching up. Send clients to another node. Its
            page /console gives the reason. If it is cut off, check its network and its peer port.

      # It needs no other node to compare with: an auditor may run nothing but an observer.
      - alert: HoldfastObserverBehind
        expr: >-
          holdfast_ready == 0
          and holdfast_is_observer == 1
          unless ignoring (state) holdfast_node_state{state="stopped"} == 1
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: Observer {{ $labels.instance }} does not keep up with the ledger.
          description: >-
            Its reads are old. It is cut off, not admitted or still catching up, or the ledger has
            stopped. `holdfast status` gives the reason.

      - alert: HoldfastOverloaded
        expr: avg_over_time(holdfast_overloaded[5m]) > 0.5
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: Node {{ $labels.instance }} is overloaded, and refuses some work.
          description: >-
            `holdfast status` lists what it refuses. Spread the clients over more nodes, or give the
            machine more processors. The panel "Queues" shows which part is the bottleneck.

      - alert: HoldfastClockWrong
        expr: holdfast_clock_apart_ms / 1000 > 1
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: >-
            The clock of node {{ $labels.instance }} is off by
            {{ $value | humanizeDuration }}.
          description: >-
            It differs from the clocks of the other members. Safety does not depend on clocks, but
            the times of blocks do. Run `timedatectl set-ntp true` on its machine.

      - alert: HoldfastStoreReplaced
        expr: holdfast_store_replaced == 1
        labels: {severity: warning}
        annotations:
          summary: Node {{ $labels.instance }} has replaced its damaged store.
          description: >-
            Check its disk and its memory. `holdfast doctor` on its machine says when you can delete
            the old store, which ends this alert.

      - alert: HoldfastStoreIncomplete
        expr: holdfast_store_incomplete == 1
        for: 30m
        labels: {severity: warning}
        annotations:
          summary: The new store of node {{ $labels.instance }} still lacks blocks.
          description: >-
            Keep the old store, because it may have their only copy. `holdfast doctor` on its
            machine names the blocks that no peer has supplied.

      - alert: HoldfastDiskAlmostFull
        expr: holdfast_disk_free_bytes < 2e9
        for: 2m
        labels: {severity: warning}
        annotations:
          summary: Node {{ $labels.instance }} has only {{ $value | humanize }}B of disk space left.
          description: >-
            The node stops before its disk is full. Free some space, or enlarge the disk. Delete
            nothing in the data folder: set store.block_bytes_kept to keep fewer blocks.

      # The node reports this metric only while its disk fills, and not in its first ten minutes.
      - alert: HoldfastDiskFillsUp
        expr: holdfast_disk_full_in_seconds < 7 * 86400
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: >-
            The disk of node {{ $labels.instance }} is full in
            {{ $value | humanizeDuration }}.
          description: >-
            That is at the speed of the last day. Enlarge the disk, find what else fills it, or set
            store.block_bytes_kept to keep fewer blocks.

      # A minute of lag and a minute of waiting make two. A lag that is not known is +Inf.
      - alert: HoldfastBackupBehind
        expr: holdfast_backup_lag_seconds > 60
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: The backup of node {{ $labels.instance }} lacks the newest blocks.
          description: >-
            The loss of all disks would lose them. With backup.before_signing, the node also signs
            no certificates. `holdfast doctor` on its machine gives the cause.

      - alert: HoldfastBackupUpkeepFails
        expr: holdfast_backup_upkeep_failed == 1
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: Node {{ $labels.instance }} cannot renew, check or prune its backup.
          description: >-
            New blocks still reach the backup. `holdfast doctor` on its machine gives the cause.

      - alert: HoldfastCertificateExpires
        expr: holdfast_tls_certificate_seconds_left < 7 * 86400
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: >-
            The certificate of node {{ $labels.instance }} expires in
            {{ $value | humanizeDuration }}.
          description: >-
            After that, clients refuse its API. Renew the files in tls.certificate and tls.key. The
            node reads them again without a restart.

      - alert: HoldfastCertificateUnusable
        expr: holdfast_tls_renewal_failed == 1
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: Node {{ $labels.instance }} cannot use its new certificate.
          description: >-
            It keeps the old one until it restarts, and then does not start. `holdfast status` gives
            the reason. Repair the files in tls.certificate and tls.key.

      - alert: HoldfastIssuerUnreachable
        expr: holdfast_oidc_fetch_failed == 1
        for: 30m
        labels: {severity: warning}
        annotations:
          summary: Node {{ $labels.instance }} cannot fetch the keys of its OIDC issuer.
          description: >-
            It uses the keys that it has for a day at most, and then refuses all tokens. Run
            `holdfast doctor` on its machine for the reason.
