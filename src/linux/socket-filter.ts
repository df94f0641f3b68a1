/** Classic BPF filters, with which the kernel drops packets before it queues them (socket(7), linux/filter.h). */
import koffi from "koffi";
import { SOL_SOCKET, systemCall } from "./libc.js";

const SO_ATTACH_FILTER = 26;
/** BPF_LDX | BPF_B | BPF_MSH: X = the length of the IPv4 header at offset k. */
export const LOAD_HEADER_LENGTH = 0xb1;
/** BPF_LDX | BPF_IMM: X = k. */
export const LOAD_INDEX = 0x01;
/** BPF_LD | BPF_W | BPF_IND: A = the 32 bits at offset X + k. */
const LOAD_WORD = 0x40;
/** BPF_JMP | BPF_JEQ | BPF_K: skips `jt` instructions if A equals k, and otherwise `jf`. */
export const JUMP_IF_EQUAL = 0x15;
/** BPF_RET | BPF_K: keeps at most k bytes of the packet. */
export const RETURN = 0x06;
const WHOLE_PACKET = 0xffff_ffff;

/** struct sock_filter and struct sock_fprog. They have no names, because koffi allows each name once in a process. */
const INSTRUCTION = koffi.struct({ code: "uint16", jt: "uint8", jf: "uint8", k: "uint32" });
const PROGRAM = koffi.struct({ len: "ushort", filter: koffi.pointer(INSTRUCTION) });

const setFilter = systemCall<[fd: number, level: number, name: number, program: unknown, length: number]>(
  "int setsockopt(int, int, int, const void *, uint)",
);

export interface Instruction {
  readonly code: number;
  readonly jt: number;
  readonly jf: number;
  readonly k: number;
}

interface PayloadMatch {
  /** A raw IPv4 socket receives the IP header too. */
  readonly hasIpv4Header: boolean;
  /** In bytes from the start of the IP payload. */
  readonly offset: number;
  /** 32 bits in network byte order. */
  readonly word: number;
}

/** Attaches a filter, so that the raw socket receives only the packets that match. Throws a SystemError. */
export function acceptOnly(fd: number, { hasIpv4Header, offset, word }: PayloadMatch): void {
  attachFilter(fd, [
    { code: hasIpv4Header ? LOAD_HEADER_LENGTH : LOAD_INDEX, jt: 0, jf: 0, k: 0 },
    { code: LOAD_WORD, jt: 0, jf: 0, k: offset },
    { code: JUMP_IF_EQUAL, jt: 0, jf: 1, k: word },
    { code: RETURN, jt: 0, jf: 0, k: WHOLE_PACKET },
    { code: RETURN, jt: 0, jf: 0, k: 0 },
  ]);
}

/** Attaches a program to the socket. Throws a SystemError. */
export function attachFilter(fd: number, filter: readonly Instruction[]): void {
  const program = koffi.as({ len: filter.length, filter }, koffi.pointer(PROGRAM));
  setFilter(fd, SOL_SOCKET, SO_ATTACH_FILTER, program, koffi.sizeof(PROGRAM));
}
