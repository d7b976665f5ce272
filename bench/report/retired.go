package report

// Deprecated: use Batch.
const RoadBatch = Batch

// Deprecated: use Pipelined.
const RoadPipeline = Pipelined

// Deprecated: use Single.
const RoadSingle = Single

// Deprecated: use Stream.
const RoadStream = Stream
