/* Stands in for `bcryptprimitives.dll`, which Rust's standard library imports and Wine 8 lacks. No package has it. */

#include <windows.h>

#include <ntsecapi.h>

__declspec(dllexport) BOOL WINAPI ProcessPrng(PBYTE bytes, SIZE_T n_bytes) {
    return RtlGenRandom(bytes, (ULONG)n_bytes);
}
