module boundedqueue

go 1.27
