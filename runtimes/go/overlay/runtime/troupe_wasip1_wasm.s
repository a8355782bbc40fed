// Pauses the program. Go keeps its stacks in linear memory, so the return address below SP is enough to continue.

#include "textflag.h"

TEXT runtime·troupePause(SB), NOSPLIT, $0-0
	MOVD $runtime·troupeRegisters(SB), R0
	MOVD g, 8(R0)
	Get R0
	I32WrapI64
	Get SP
	I32Const $8
	I32Add
	I64ExtendI32U
	I64Store $0
	I32Const $1
	Set PAUSE
	RETUNWIND
