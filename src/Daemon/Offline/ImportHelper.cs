using Orchestrator.Shared.Hosting;
using Orchestrator.Shared.Model.Json;
using Orchestrator.Worker.Volumes.Replication;

namespace Orchestrator.Daemon.Offline;

/// <summary>An operation of <see cref="ImportHelper"/> on a folder.</summary>
public enum HelperOperation
{
    /// <summary>Runs until it is stopped: the container's main process.</summary>
    Wait,

    /// <summary>Prints the folder's files as a JSON object, in base64.</summary>
    Read,

    /// <summary>Sends a volume whose writers may run.</summary>
    SendPreCopy,

    /// <summary>Sends a volume whose writers have ended.</summary>
    SendFinal,

    /// <summary>Receives into an empty volume.</summary>
    Receive,

    /// <summary>Receives into a volume whose files the final copy replaces.</summary>
    Replace,

    /// <inheritdoc cref="StagedVolume.Clear"/>
    Clear,

    /// <inheritdoc cref="StagedVolume.Discard"/>
    Discard,
}

/// <summary>
/// The program in the temporary containers of <c>orch swarm import</c>. Docker's API returns no secret's value, and its archives have
/// neither holes, nor ACLs, nor a form with only the changes.
/// </summary>
public static class ImportHelper
{
    private static readonly TimeSpan LockTimeout = TimeSpan.FromMinutes(1);

    /// <param name="scratch">A folder that lasts as long as the container.</param>
    public static async Task RunAsync(
        HelperOperation operation, string folder, string scratch, (Stream Input, Stream Output) streams, TimeProvider time,
        CancellationToken stop)
    {
        var (volume, work) = (new StagedVolume(folder), Path.Combine(scratch, Path.GetFileName(folder)));
        Directory.CreateDirectory(scratch);

        // The program of a copy whose connection broke may still run when the client tries again.
        var lockFile = Path.Combine(scratch, $".{Path.GetFileName(folder)}.lock");
        await using var heldLock = await FileLock.WaitAsync(lockFile, LockTimeout, time, stop);
        switch (operation)
        {
            case HelperOperation.Wait:
                await Task.Delay(Timeout.InfiniteTimeSpan, time, stop).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
                break;
            case HelperOperation.Read:
                var files = Directory.GetFiles(folder)
                    .ToDictionary(file => Path.GetFileName(file), file => Convert.ToBase64String(File.ReadAllBytes(file)));
                await streams.Output.WriteAsync(ModelJson.Write(files), stop);
                break;
            case HelperOperation.SendPreCopy or HelperOperation.SendFinal:
                var kind = operation == HelperOperation.SendFinal ? CopyKind.Final : CopyKind.PreCopy;
                volume.Send(work, kind, streams, time, stop);
                break;
            case HelperOperation.Receive or HelperOperation.Replace:
                if (operation == HelperOperation.Receive)
                    volume.RequireEmpty();
                await volume.ReceiveAsync(streams, stop);
                break;
            case HelperOperation.Clear:
                volume.Clear();
                break;
            case HelperOperation.Discard:
                volume.Discard();
                break;
            default:
                throw new System.Diagnostics.UnreachableException();
        }
    }
}
