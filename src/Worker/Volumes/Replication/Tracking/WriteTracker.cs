using Orchestrator.Linux;

namespace Orchestrator.Worker.Volumes.Replication.Tracking;

/// <summary>Gives a node's volumes their logs, from one reader of events for each file system. It is idle without a log.</summary>
internal sealed class WriteTracker(TimeProvider time)
{
    /// <summary>The result of a probe holds for this time.</summary>
    private static readonly TimeSpan ProbeInterval = TimeSpan.FromMinutes(1);

    private readonly Lock gate = new();
    private readonly Dictionary<ulong, Probed> devices = [];

    /// <param name="scratch">A folder for temporary files on the device.</param>
    /// <exception cref="IOException">Writes cannot be tracked there; the message has the reason.</exception>
    internal WriteLog Begin(string scratch, ulong device)
    {
        lock (gate)
        {
            var last = devices.GetValueOrDefault(device);
            var isRecent = last is not null && time.GetElapsedTime(last.At) < ProbeInterval;
            if (isRecent && last!.Failure is { } failure)
                throw new IOException(failure);
            var writes = last?.Writes;
            try
            {
                // The log comes first, because the reader ends with the last one.
                var log = writes is null ? null : new WriteLog(writes);
                if (log?.IsComplete() != true)
                    log = new(writes = Open(scratch, device));
                else if (isRecent)
                    return log;
                writes!.Probe(scratch);
                devices[device] = new(time.GetTimestamp(), writes, null);
                return log;
            }
            catch (IOException e)
            {
                writes?.Dispose();
                devices[device] = new(time.GetTimestamp(), null, e.Message);
                throw;
            }
        }
    }

    private static DeviceWrites Open(string scratch, ulong device)
    {
        using var folder = FileSystems.OpenDirectory(scratch);
        return Inodes.Status(folder).Device == device
            ? new(scratch, device)
            : throw new IOException("the volume is not on the file system of the data root");
    }

    private sealed record Probed(long At, DeviceWrites? Writes, string? Failure);
}
