using Orchestrator.Shared.Model.Engine;

namespace Orchestrator.Runtime.Logs;

/// <summary>The size limit for the records of a container's log.</summary>
public static class LogRecordLimits
{
    /// <summary>The bytes that one record of a log can hold. A longer line is written in chunks of this size.</summary>
    public const int MaxChunkSize = LogRecord.ChunkBytes;
}
