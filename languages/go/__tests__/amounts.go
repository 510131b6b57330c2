// A driver that stores an amount of any size. ODD selects a seeded bug.
package main

import (
	"math/big"
	"os"

	"trial/tla"
)

type store struct{ amount *big.Int }

func (s *store) Start(state tla.Values) error {
	s.amount = tla.As[*big.Int](state["amount"])
	return nil
}
func (s *store) Perform(step tla.Step) error {
	s.amount = tla.As[*big.Int](step.Args["n"])
	switch os.Getenv("ODD") {
	case "truncates to 64 bits":
		s.amount.SetUint64(s.amount.Uint64())
	case "rounds through a double":
		rounded, _ := s.amount.Float64()
		big.NewFloat(rounded).Int(s.amount)
	}
	return nil
}
func (s *store) State() (tla.Values, error) { return tla.Values{"amount": s.amount}, nil }

func main() {
	if tla.Drive(&store{}) != nil {
		panic("it failed")
	}
}
