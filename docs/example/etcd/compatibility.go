package main

// Version 3.7 of the library has pointers where earlier versions have values, both for messages and for their fields.
// These functions accept either, so that versions.sh can compile the driver with every version.

// pointer converts a T or a *T to a pointer that is not nil.
func pointer[T any](from any) *T {
	if value, isValue := from.(T); isValue {
		return &value
	} else if from.(*T) == nil {
		return new(T)
	}
	return from.(*T)
}

// set assigns to a field of type T or *T.
func set[Field, T any](field *Field, value *T) {
	var isPointer bool
	if *field, isPointer = any(value).(Field); !isPointer {
		*field = any(*value).(Field)
	}
}

func number(field any) int { return int(*pointer[uint64](field)) }

func setNumber[Field any](field *Field, value any) { set(field, new(uint64(value.(int)))) }

// pass calls a function that takes a T or a *T.
func pass[Parameter, T any](function func(Parameter) error, value *T) error {
	var argument Parameter
	set(&argument, value)
	return function(argument)
}
