package main

import (
	"log"
	"slices"

	"github.com/anishathalye/porcupine"
)

// The models of the specs in the parent directory. Each hashes its states, and the store is partitioned by key.
var models = map[string]porcupine.Model{
	"Store":   partitionedByKey(numberModel(stepRegister)),
	"Total":   numberModel(stepCounter),
	"Fifo":    sliceModel(stepContainer(func(items []int, item int) []int { return append(slices.Clip(items), item) })),
	"Lifo":    sliceModel(stepContainer(func(items []int, item int) []int { return append([]int{item}, items...) })),
	"Members": sliceModel(stepSet),
}

func stepRegister(value int, op *operation) (bool, int) {
	switch op.Action {
	case "Put":
		return true, op.Args.Value
	case "Get":
		return value == op.Args.Value, value
	case "CasFails":
		return value != op.Args.Expected, value
	case "Cas":
		if value == op.Args.Expected {
			return true, op.Args.Value
		}
		return op.isIndeterminate(), value
	}
	return unknownAction(op), value
}

func stepCounter(total int, op *operation) (bool, int) {
	switch op.Action {
	case "Add":
		return true, total + op.Args.Amount
	case "Read":
		return total == op.Args.Value, total
	}
	return unknownAction(op), total
}

// stepContainer returns the step of a queue or a stack, whose first item is taken next.
func stepContainer(put func([]int, int) []int) func([]int, *operation) (bool, []int) {
	return func(items []int, op *operation) (bool, []int) {
		switch op.Action {
		case "Put":
			return true, put(items, op.Args.Item)
		case "Empty":
			return len(items) == 0, items
		case "Take":
			if len(items) == 0 {
				return op.isIndeterminate(), items
			}
			return op.isIndeterminate() || items[0] == op.Args.Item, items[1:]
		}
		return unknownAction(op), items
	}
}

// A bitSet has no trailing zero words, so equal sets are equal slices.
type bitSet []uint64

func (set bitSet) add(item int) bitSet {
	for len(set) <= item/64 {
		set = append(set, 0)
	}
	set[item/64] |= 1 << (item % 64)
	return set
}

func stepSet(members []uint64, op *operation) (bool, []uint64) {
	switch op.Action {
	case "Add":
		return true, bitSet(slices.Clone(members)).add(op.Args.Item)
	case "Read":
		return slices.Equal(members, op.members), members
	}
	return unknownAction(op), members
}

func unknownAction(op *operation) bool {
	log.Fatalf("the model has no action %q", op.Action)
	return false
}

func numberModel(step func(int, *operation) (bool, int)) porcupine.Model {
	return porcupine.Model{
		Init: func() any { return 0 },
		Step: func(state, input, _ any) (bool, any) { return step(state.(int), input.(*operation)) },
		Hash: func(state any) uint64 { return mix(0, uint64(state.(int))) },
	}
}

func sliceModel[Item int | uint64](step func([]Item, *operation) (bool, []Item)) porcupine.Model {
	return porcupine.Model{
		Init:  func() any { return []Item{} },
		Step:  func(state, input, _ any) (bool, any) { return step(state.([]Item), input.(*operation)) },
		Equal: func(left, right any) bool { return slices.Equal(left.([]Item), right.([]Item)) },
		Hash: func(state any) (hash uint64) {
			for _, item := range state.([]Item) {
				hash = mix(hash, uint64(item))
			}
			return hash
		},
	}
}

func mix(hash, word uint64) uint64 {
	hash = (hash ^ word + 1) * 0x9e3779b97f4a7c15
	return hash ^ hash>>32
}

func partitionedByKey(model porcupine.Model) porcupine.Model {
	model.Partition = func(history []porcupine.Operation) (partitions [][]porcupine.Operation) {
		byKey := map[string][]porcupine.Operation{}
		for _, op := range history {
			key := op.Input.(*operation).Args.Key
			byKey[key] = append(byKey[key], op)
		}
		for _, partition := range byKey {
			partitions = append(partitions, partition)
		}
		return partitions
	}
	return model
}
