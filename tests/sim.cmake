add_executable(leasehold-sim
  sim/audit.c sim/breaks.c sim/changes.c sim/check.c sim/client.c sim/clocks.c sim/database.c sim/disk.c sim/entropy.c sim/event.c sim/faults.c sim/growth.c sim/heap.c sim/images.c sim/io.c sim/jobs.c
  sim/lan.c sim/late_clocks.c sim/losses.c sim/machine.c sim/main.c sim/log_matching.c sim/members.c sim/names.c
  sim/node.c sim/node_dir.c sim/node_log.c sim/node_ops.c sim/node_wire.c sim/office.c sim/majority_rule.c sim/outgoing.c sim/random.c sim/records.c sim/settings.c sim/settled.c sim/upgrade.c sim/witness.c sim/world.c
  sim/backup.c sim/imports.c sim/recovery.c
  sim/breaks_successor.c sim/node_fence.c sim/successor.c
  sim/lone.c sim/reserved_alone.c
  sim/breaks_holds.c sim/split.c
  sim/paths.c
  sim/available.c sim/crowd.c
  sim/breaks_serve.c sim/cuts.c sim/kept.c sim/partner.c sim/serve.c sim/served.c sim/sides.c
  sim/breaks6.c sim/check6.c sim/client6.c sim/ipv6.c sim/lan6.c sim/register6.c sim/renumber.c)
target_include_directories(leasehold-sim PRIVATE ${CMAKE_CURRENT_SOURCE_DIR})
target_link_libraries(leasehold-sim PRIVATE flags test_support exchange dhcp6 replication store raft PkgConfig::SQLITE)
# tests/sim/breaks.c and breaks6.c stand in for these, and tests/sim/entropy.c for getrandom(). Link-time optimisation puts the
# functions of the server in their places before the linker can: the simulator is of no use with it.
as_older_program(leasehold-sim)
foreach(function clock_latest event_store_put getrandom guard_new headroom_is_sure lease_is_held lease_is_of name_table_of_name names_add named_dirs_are_applied named_dirs_lack origin_admit rollback_get_owed pending_resolve
    leadership_is_urgent leadership_prefers levels_at levels_has levels_lowest status_confirms store_apply store_level subnet_pool_of transition_release upkeep_stamp wall_clocks_consensus
    former_holds_inherit4 former_holds_inherit6
    state_forget_outages lease_hold_time wall_passed_at_most
    doubt_is_usurped doubt_needs_probe doubt6_next_probe fence_judge longest_hold_of
    hold_lease_max hold_close hold_carry hold_row_facts hold_promise_is_over apply_tend_holds hold_tend state_hold_passed former_holds_add4
    headroom_serves headroom_lease vouching_fill_status run_may_vouch run_vouched apply_set_run run_wait
    hold_is_lent_by in_hold_decide in_hold6_decide hold_is_orphan hold_spare_admits loans_keep_from loans_rotate apply_bind
    apply_bind6 apply_release6 renumber6_lifetimes
    exchange_lend decide_request decide6_request run_quiet_at in_hold_offer_spare store_plan_pools
    exchange4_join exchange4_resume
    exchange6_holder_state rules6_next_of_ia lease6_is_held network6_reservation_of transition6_bind transition6_may_end)
  target_link_options(leasehold-sim PRIVATE LINKER:--wrap=${function})
endforeach()

sim_test(leasehold-sim cluster SEEDS 1 50)
# Seeds that have found a defect; 7 did too.
sim_test(leasehold-sim cluster SEEDS 236 236)
# A node that was stopped took an old entry for one of this moment.
sim_test(leasehold-sim cluster SEEDS 20653 20653)
# These found one in the simulator: its disk, an ACK that nobody waits for, a node that was stopped twice, and two lost disks.
sim_test(leasehold-sim cluster SEEDS 33586 33586)
sim_test(leasehold-sim cluster SEEDS 23860 23860)
sim_test(leasehold-sim cluster SEEDS 582 582)
sim_test(leasehold-sim cluster SEEDS 779 779)
# Nodes come and go: more places than there are, and a node that had not read of the one that led.
sim_test(leasehold-sim cluster SEEDS 30108 30108)
sim_test(leasehold-sim cluster SEEDS 30164 30164)
# The leader died for ever when it had made a voter of a node that had yet to read of it.
sim_test(leasehold-sim cluster SEEDS 60234 60234)
# A log that came back counted as whole before it was on the disk.
sim_test(leasehold-sim cluster SEEDS 418 418)
# A data directory that had been refused long before was let in, and ended the one that had come after it.
sim_test(leasehold-sim cluster SEEDS 1676 1676)
# A leader lost its disk while the cluster was being formed, and led again in the same term.
sim_test(leasehold-sim cluster SEEDS 27743 27743)
# Nobody could lead: one had not read of the data directory of the one that all others would have voted for.
sim_test(leasehold-sim cluster SEEDS 852 852)
# Three that found one in the simulator: what a lost disk had acknowledged, and what no operator asks for.
sim_test(leasehold-sim cluster SEEDS 352 352)
sim_test(leasehold-sim cluster SEEDS 497 497)
sim_test(leasehold-sim cluster SEEDS 1225 1225)
# Addresses that were on offer when the feature level rose were kept from everybody for a minute.
sim_test(leasehold-sim cluster SEEDS 1255 1255)
# a node joins with the latest clock, and another clock goes wrong
sim_test(leasehold-sim cluster SEEDS 12467 12467)
sim_test(leasehold-sim cluster SEEDS 14422 14422)
# After a start the database was ahead of what raft had applied again, and a snapshot said less than was in it.
sim_test(leasehold-sim cluster SEEDS 5122 5122)
# A member that was not heard yet was taken for a server outside the cluster, and an address was offered to two clients.
sim_test(leasehold-sim cluster SEEDS 900608 900608)
sim_test(leasehold-sim cluster SEEDS 900648 900648)
# One in the simulator: it did not wait for links that a stopped node still held up, while the cluster had yet to form.
sim_test(leasehold-sim cluster SEEDS 1336150 1336150)
# Another: a clone got its address back just as the probe for its twin ended, so the NAK was right.
sim_test(leasehold-sim clone_back_during_probe ARGS -n 1 6400703)
# Disks are put back to older images.
sim_test(leasehold-sim images ARGS --images SEEDS 1 10)
# What a leader had committed by the word of a follower was forgotten when both started again.
sim_test(leasehold-sim images ARGS --images SEEDS 250 250)
sim_test(leasehold-sim images ARGS --images SEEDS 336 336)
# A node that had started anew did not know in which term it had led by the vote of the one that was put back.
sim_test(leasehold-sim images ARGS --images SEEDS 905004 905004)
# One node is left alone and restarts, while reservations move.
sim_test(leasehold-sim lone ARGS --lone SEEDS 1 4)
sim_test(leasehold-sim ipv6_lone ARGS --ipv6 --lone SEEDS 5 5)
# A node is cut off for minutes, and clients roam between it and the majority.
sim_test(leasehold-sim split ARGS --split SEEDS 1 3)
sim_test(leasehold-sim ipv6_split ARGS --ipv6 --split SEEDS 4 4)
# All clocks are put right while clients hold leases.
sim_test(leasehold-sim late_clocks ARGS --late-clocks SEEDS 1 12)
# A node that was cut off had renewed without the log; two of three had started again, and one knew.
sim_test(leasehold-sim late_clocks ARGS --late-clocks SEEDS 40 47)
# An operator is at work, and machines come back with other MAC addresses, and on the other side of a relay.
sim_test(leasehold-sim office ARGS --office SEEDS 1 12)
# A machine with another MAC address was refused its own address, or got one that it had long before.
sim_test(leasehold-sim office ARGS --office SEEDS 343 343)
sim_test(leasehold-sim office ARGS --office SEEDS 1022 1022)
# An address that a client had just got was offered to the next one.
sim_test(leasehold-sim office ARGS --office SEEDS 6032 6032)
# The operator revokes the address of a machine that changes its MAC address.
sim_test(leasehold-sim office ARGS --office SEEDS 333 333)
# The log refuses what was on offer, and clients wait beside free addresses.
sim_test(leasehold-sim office ARGS --office SEEDS 900444 900444)
# A node loses its cable while it looks for the holder of an address, and takes that for silence.
sim_test(leasehold-sim office ARGS --office SEEDS 901713 901713)
# The cluster has lost time, and an old REQUEST ends the lease that its client has just got.
sim_test(leasehold-sim office ARGS --office SEEDS 900705 900705)
# The operator's blocks come into force after all nodes have started again.
sim_test(leasehold-sim office ARGS --office SEEDS 901673 901673)
# A node that had stood still promised more than the hold, though another one told it the time.
sim_test(leasehold-sim clocks ARGS --clocks SEEDS 900316 900316)
# A client chooses a member that the node has not heard since its start.
sim_test(leasehold-sim clocks ARGS --clocks SEEDS 901007 901007)
# Clocks and power do what they like.
sim_test(leasehold-sim clocks ARGS --clocks SEEDS 1 12)
sim_test(leasehold-sim isolated_while_frozen ARGS --clocks --ipv6 4400276)
# Outages, imports, restores and renamed networks.
sim_test(leasehold-sim recovery ARGS --recovery --ipv6 SEEDS 1 4)
sim_test(leasehold-sim reply_before_restore ARGS --recovery --ipv6 4300174)
# One node replaces the cluster, and the old ones return.
sim_test(leasehold-sim successor ARGS --successor SEEDS 1 8)
# A fenced node hears an old node, rejoins, and compares that node's digest with the new cluster's.
sim_test(leasehold-sim successor ARGS --successor SEEDS 19 19)
# A node that lagged claimed an address that had just been leased, and offered it to a second client.
sim_test(leasehold-sim successor ARGS --successor SEEDS 24 24)
sim_test(leasehold-sim ipv6_successor ARGS --successor --ipv6 SEEDS 1 2)
# An IA renews an address that the survivor knows under another IA of the client.
sim_test(leasehold-sim lost_lease_of_other_ia ARGS --successor --ipv6 4)
sim_test(leasehold-sim lost_prefix_of_other_length ARGS --successor --ipv6 9)
# One in the simulator: the survivor has a revoked lease, whose client got the prefix anew in the window.
sim_test(leasehold-sim revoked_before_window ARGS --successor --ipv6 9104016)
# Clients of the office have names, and whoever leads keeps a zone up to date.
sim_test(leasehold-sim names ARGS --names SEEDS 1 6)
# The audit log and the tokens: with changes of members and versions, and with an operator at work.
sim_test(leasehold-sim audit ARGS --audit SEEDS 1 4)
sim_test(leasehold-sim secrets ARGS --secrets SEEDS 1 4)
sim_test(leasehold-sim audit_office ARGS --audit --names --ipv6 SEEDS 1 2)
# One of the first members is a witness.
sim_test(leasehold-sim witness ARGS --witness SEEDS 1 12)
sim_test(leasehold-sim removed_while_paused ARGS --witness 5000137)
sim_test(leasehold-sim removed_after_offer ARGS --witness 8003162)
sim_test(leasehold-sim both_servers_hang ARGS --witness --office --ipv6 8004053)
sim_test(leasehold-sim loss_after_faults ARGS --witness --office --ipv6 8004183)
sim_test(leasehold-sim register ARGS --register 2)
sim_test(leasehold-sim register_cuts ARGS --register --cuts 2)
sim_test(leasehold-sim register_renumber ARGS --register --renumber --cuts 3)
sim_test(leasehold-sim witness_office ARGS --witness --office --ipv6 SEEDS 1 2)
sim_test(leasehold-sim witness_successor ARGS --witness --successor SEEDS 1 4)
# A node that waits to rejoin hears of entries in a later term of a replaced cluster, and must still vote.
foreach(seed 8001019 8001037 8001114)
  sim_test(leasehold-sim foreign_term_${seed} ARGS --witness --successor ${seed})
endforeach()
# Requests come by several paths.
sim_test(leasehold-sim paths ARGS --paths SEEDS 1 6)
sim_test(leasehold-sim paths_office ARGS --paths --office --witness SEEDS 1 3)
# DHCPv6 beside IPv4.
sim_test(leasehold-sim ipv6 ARGS --ipv6 SEEDS 1 4)
sim_test(leasehold-sim ipv6_clocks ARGS --ipv6 --clocks SEEDS 1 2)
# Before the upgrade was finished, the cluster lost time, and an old RELEASE freed the lease that its client had just renewed.
sim_test(leasehold-sim ipv6 ARGS --ipv6 SEEDS 1181 1181)
# A candidate with an old log raised its term for ever, and nobody else was elected.
sim_test(leasehold-sim ipv6 ARGS --ipv6 SEEDS 1239 1239)
# A REQUEST that had its REPLY was answered again under new settings, and ended the prefix that its client used.
sim_test(leasehold-sim ipv6_clocks ARGS --ipv6 --clocks SEEDS 20219 20219)
# These found one in the simulator: it went by the time of a node that had not heard of an outage.
sim_test(leasehold-sim ipv6 ARGS --ipv6 SEEDS 1099 1099)
sim_test(leasehold-sim ipv6_clocks ARGS --ipv6 --clocks SEEDS 2081 2081)
# Another one: it asked for a majority of an entry after one of its disks had been put back.
sim_test(leasehold-sim ipv6_images ARGS --ipv6 --images SEEDS 6007 6007)
sim_test(leasehold-sim renumber ARGS --renumber SEEDS 1 3)
sim_test(leasehold-sim renumber_cuts ARGS --renumber --cuts SEEDS 1 3)
# A reserved host with a new client identifier got a NAK, because its standing hold was restored just before its Bind.
sim_test(leasehold-sim standing_before_bind ARGS --renumber --cuts 232)
# A node with quorum renewed a spare address, and added a vacant prefix that a peer had just bound to another client.
sim_test(leasehold-sim vacant_with_quorum ARGS --renumber --cuts 10950)
# After a recovery, a second copy of a RENEW ended the lease that the first one had got.
sim_test(leasehold-sim renewal_copy_in_doubt ARGS --renumber --successor 23041)
# One in the simulator: its operator raised the lease time in the window of a recovery.
sim_test(leasehold-sim raised_in_window ARGS --renumber --successor 23039)
# Another one: the cluster lost time, and the only node that had applied that entry stopped.
sim_test(leasehold-sim time_lost_by_stopped_node ARGS --renumber --cuts 10993)
# Another one: a client renewed both a lease that a recovery had lost and the one that it had got since.
sim_test(leasehold-sim adopted_beside_new ARGS --renumber --successor 23042)
# Two clients of one reservation each won one of its addresses, and their replies waited for probes of each other.
sim_test(leasehold-sim split_reservation ARGS --renumber --cuts 10253)
# `without-quorum: serve`: cuts with clients on both sides, also for three days; service for everybody; and the other scenarios.
sim_test(leasehold-sim cuts ARGS --cuts --ipv6 SEEDS 1 14)
# An import took a spare address that was lent, and the end of a quarantine freed a closed hold.
sim_test(leasehold-sim freed_by_operator ARGS --cuts --nodes 3 --acts commute,visit,revoke --seeds 4)
# One in the simulator: a client changed its MAC address while an older lease of it was on offer in a former network.
sim_test(leasehold-sim third_mac_address ARGS --cuts --ipv6 2018)
sim_test(leasehold-sim cuts_witness ARGS --cuts --witness --paths --audit --seeds 2)
sim_test(leasehold-sim start_after_cuts ARGS --cuts --witness --paths 400031)
foreach(n 2 3 5)
  sim_test(leasehold-sim days_${n} ARGS --days --ipv6 --nodes ${n} --acts roam,commute,visit,revoke,settings 2)
endforeach()
# A node that started during a cut took a member for a rogue server, because a relayed client had chosen it.
sim_test(leasehold-sim unheard_member ARGS --days --ipv6 --nodes 3 600302 TIMEOUT 900)
sim_test(leasehold-sim unheard_member_in_cuts ARGS --cuts --ipv6 200461)
# A MAC address at its limit was offered an address that it had released, and the log refused every REQUEST for it.
sim_test(leasehold-sim released_at_limit ARGS --cuts 101591)
sim_test(leasehold-sim waits_after_cuts ARGS --cuts 111745)
sim_test(leasehold-sim new_mac_between_leaders ARGS --cuts 111003)
# One in the simulator: a client that kept changing its IAIDs waited, rightly, at the limit of addresses per DUID.
sim_test(leasehold-sim limit_of_duid ARGS --days --ipv6 --nodes 5 600502 TIMEOUT 900)
sim_test(leasehold-sim served ARGS --served --ipv6 SEEDS 1 5)
# Two nodes answered a REQUEST, and the first reply had the client's prefix but no address.
sim_test(leasehold-sim prefix_without_address ARGS --served --ipv6 11)
# Every client is served while the disk of one node of two hangs.
sim_test(leasehold-sim disk_of_partner ARGS --served --ipv6 --nodes 2 13)
sim_test(leasehold-sim crowd ARGS --crowd --ipv6 SEEDS 1 8)
sim_test(leasehold-sim partner ARGS --partner --seeds 2)
sim_test(leasehold-sim serve ARGS --serve --ipv6 --seeds 3)
foreach(scenario clocks lone names recovery successor)
  sim_test(leasehold-sim serve_${scenario} ARGS --serve --ipv6 --${scenario})
endforeach()
# A broken rule is noticed, and for the right reason: a crash or a usage error is no catch.
# "N;FIRST" begins with the seed that showed it last time, where few do.
function(caught rule seeds text)
  string(REPLACE - _ name ${rule})
  sim_test(leasehold-sim caught.${name} ARGS ${ARGN} --break ${rule} --seeds ${seeds})
  set_tests_properties(sim.caught.${name} PROPERTIES PASS_REGULAR_EXPRESSION "${text}")
endfunction()
# A node that has lost or changed a part of its log: what shows it first depends on the course of the seed.
set(other_log "address [0-9.]+ twice|which no majority has stored|has other rows than another node|differs from the leader.s|lost the lease|another entry [0-9]+ of term|cannot go on|event [0-9]+ is")
caught(disk-lies 20 "which no majority has stored|cannot start from its own log")
caught(ack-early 20 "which no majority has stored")
caught(refusal-ignored 20 "which no majority has stored")
caught(nak-early 40 "refuses client")
caught(fastest-clock 20 "address [0-9.]+ twice|which no majority has stored" --clocks)
caught(local-clock 20 "has other rows than another node|event [0-9]+ is|differs from the leader.s|address [0-9.]+ twice")
caught(promise-alone "20;20" "address [0-9.]+ twice|which no majority has stored" --office)
caught(beyond-hold 20 "address [0-9.]+ twice|which no majority has stored")
caught(dedup-forgotten 20 "by a command that was applied before")
caught(reborn 40 "${other_log}")
caught(any-folder "20;20" "another data folder is already known|${other_log}")
caught(one-name 20 "address [0-9.]+ twice|refuses client|which no majority has stored")
caught(local-settings 20 "has other rows than another node|differs from the leader's|event [0-9]+ is")
caught(own-level 20 "has other rows than another node|differs from the leader's|snapshot cannot be read|cannot start from its own log")
caught(level-ignored "30;15" "does not understand")
caught(level-unasked 20 "cannot apply")
# Without this rule libraft crashes, or a node is behind for good.
caught(log-again "60;14" "a node crashes|cannot go on|clients wait|is at index [0-9]+ of term")
caught(owed-forgotten 20 "${other_log}" --images)
caught(restart-trusted 5 "has restarted alone, and gives out an address" --lone)
caught(reserved-alone "20;8" "address [0-9.]+ twice" --lone)
caught(old-term 20 "another entry [0-9]+ of term" --nodes 1)
caught(witness-stays 10 "the witness does not hand the leadership over" --witness)
caught(witness-eager 20 "the witness wins an election|no server leads two seconds after" --witness)
caught(witness-unused 10 "a server that reaches the witness has no quorum" --witness)
caught(copy-outdates 10 "and sends it no ACK" --paths --jobs 1)
caught(last-copy 5 "leaves a path without its ACK" --paths)
caught(holder-unseen 5 "a name has two" --names)
caught(removal-lost 5 "that no row knows|that the cluster had written" --names)
caught(outage-twice 20 "imported lease [0-9]+ has ended" --recovery)
caught(backup-aged "40;8" "has expired, and client" --recovery)
caught(renewal-lost "40;11" "has expired, and client" --recovery)
caught(hold-as-last 20 "has expired, and client" --successor)
caught(window-outage "30;33" "has expired, and client" --successor)
caught(doubt-unprobed 20 "address [0-9.]+ twice" --successor)
caught(doubt6-unprobed 20 "of client [0-9]+ overlaps" --successor --ipv6)
caught(usurper-unseen 20 "address [0-9.]+ twice" --successor)
caught(fence-ignored 20 "serves clients for a replaced cluster" --successor)
caught(fence-forgotten "20;5" "serves clients for a replaced cluster" --successor)
caught(later-clock-wins "40;10" "is fenced, although its cluster is the current one" --successor)
caught(members-unasked 20 "serves clients for a replaced cluster" --successor)
set(unstored6 "a lease of IPv6 which no majority has stored")
set(lost6 "loses [0-9a-f:/]+, which it uses|which is not held for it|overlaps")
caught(reply-early 5 "${unstored6}" --ipv6)
caught(item-ignored 20 "${unstored6}|${lost6}" --ipv6)
caught(hold-unseen 20 "${unstored6}|${lost6}" --ipv6 --clocks)
caught(overlap-unseen 10 "${lost6}" --ipv6)
caught(second-lease 5 "one IA of client [0-9]+ has both" --ipv6)
caught(reserved-unseen 20 "is reserved, and client" --ipv6)
caught(late-release "120;405" "${lost6}" --ipv6)
caught(blind-handover 5 "${lost6}" --ipv6)
caught(local-hop 5 "has other rows than another node|differs from the leader.s" --ipv6)
caught(hold-forgotten "40;9" "which no majority has stored|address [0-9.]+ twice" --split)
caught(hold6-forgotten 20 "${unstored6}|${lost6}" --split --ipv6)
caught(change-frees 10 "${lost6}" --renumber)
caught(prefix-outlasted 10 "outlasts its prefix" --renumber --cuts)
# The rules of `without-quorum: serve`, each with the acts that put it to the test.
set(unheld "the hold of [0-9a-f.:/]+ ends, and|address [0-9.]+ twice|which no majority has stored")
function(caught_in_cuts rule nodes acts)
  caught(${rule} 60 "${unheld}" --cuts --nodes ${nodes} --acts ${acts})
endfunction()
caught_in_cuts(release-frees 3 commute)
caught_in_cuts(decline-frees 3 commute)
caught_in_cuts(hold-shrinks 3 commute,settings)
caught_in_cuts(mark-lost 3 commute,mode)
caught_in_cuts(renew-early 3 commute,mode)
caught_in_cuts(serve-early 3 roam,mode,revoke)
caught_in_cuts(promise-unwaited 2 revoke)
caught_in_cuts(change-unseen 2 commute)
caught_in_cuts(outage-counted 3 outage)
caught_in_cuts(closed-used 3 revoke,commute)
caught_in_cuts(lease-long 3 visit,crash)
caught_in_cuts(run-unsigned 3 commute,off)
caught_in_cuts(vouch-unasked 3 commute)
caught_in_cuts(vouch-ahead 3 commute,leak)
caught_in_cuts(vouch-early 3 commute,revoke)
caught_in_cuts(crash-unwaited 2 revoke,crash)
caught_in_cuts(off-unwaited 3 commute,off)
caught_in_cuts(stop-unwaited 3 revoke,stop)
caught_in_cuts(off-for-ever 3 commute,stop)
caught_in_cuts(removed-unasked 3 commute,remove)
caught_in_cuts(spare-inherited 2 visit,blink)
caught_in_cuts(spare-adopted 3 visit,roam)
caught_in_cuts(lent-twice 2 visit)
caught_in_cuts(record-forgotten 3 visit,revoke,flap)
caught_in_cuts(record-late 3 visit,stray)
caught_in_cuts(loan-unawaited 3 visit,revoke,stray)
caught_in_cuts(lender-unasked 3 settings)
caught(release6-frees 60 "${unheld}|${lost6}" --cuts --ipv6 --nodes 3 --acts commute)
caught(hold6-uncarried 60 "${unheld}|${lost6}" --cuts --ipv6 --nodes 3 --acts commute,settings)
caught(closed6-used 60 "${unheld}|${lost6}" --cuts --ipv6 --nodes 3 --acts commute)
caught(lent6-twice 60 "${unheld}|${lost6}" --cuts --ipv6 --nodes 2 --acts visit)
caught(window-vouched 30 "${unheld}|has expired, and client" --serve --successor)
sim_test(leasehold-sim caught.beyond_marked_hold ARGS --cuts --acts settings --break beyond-hold --seeds 60)
set_tests_properties(sim.caught.beyond_marked_hold PROPERTIES PASS_REGULAR_EXPRESSION "${unheld}")
caught(standing-unused 3 "lacks its address" --served)
caught(vacant-unused 3 "lacks its address" --served)
caught(spare-unbound 3 "the log lacks a lease|lacks its address" --served --nodes 2)
caught(vouch-never 3 "a released address stays held" --served)
set(unused "refuses a client with quorum, although nobody can be using")
caught(spare-withheld 10 "${unused}" --crowd=power-cut --nodes 2)
sim_test(leasehold-sim caught.spare_withheld_beside_witness ARGS --crowd=death --witness --nodes 3 --break spare-withheld --seeds 10)
set_tests_properties(sim.caught.spare_withheld_beside_witness PROPERTIES PASS_REGULAR_EXPRESSION "${unused}")
caught(crash-stops-all 10 "${unused}" --crowd=power-cut)
caught(stop-forgotten 10 "${unused}" --crowd=shutdown --nodes 2)
caught(loan-stops-all 10 "${unused}" --crowd=visit)
