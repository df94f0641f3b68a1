/** Simulator seeds with etcd as the quorum device. */
import { testSeeds } from "./test-seeds.js";

const quorum = "witness=etcd,witness_algorithm=ffsplit";

testSeeds(8, { nodes: 2, quorum }, "--nodes 2 --etcd");
testSeeds(8, { nodes: 2, leased: true, quorum }, "--nodes 2 --leased --etcd");
