package host

import (
	"flag"
	"fmt"

	"lab/faultrig"
)

// ChecksContract is set in one item without faults. There the kit also makes the calls that the
// handout specifies and that a workload never makes.
var ChecksContract = flag.Bool("contract", false, "check the handout's sequential contract")

// BreakContract logs a result that the handout forbids.
func BreakContract(format string, values ...any) {
	Node.Log("broken_contract", faultrig.Body{"what": fmt.Sprintf(format, values...)})
}
