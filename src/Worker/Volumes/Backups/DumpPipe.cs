using System.Runtime.ExceptionServices;
using Orchestrator.Shared.Hosting;

namespace Orchestrator.Worker.Volumes.Backups;

/// <summary>Connects one run of a dump command to the input of restic, and ends restic if the command fails.</summary>
internal sealed class DumpPipe(Func<Func<ReadOnlyMemory<byte>, CancellationToken, Task>, CancellationToken, Task> dump)
{
    private volatile bool awaitsCommand, isBroken;
    private Exception? failure;

    /// <summary>A failure of the command is thrown. One of restic is in the result.</summary>
    internal async Task<ChildExit> RunAsync(ResticClient restic, string[] arguments, CancellationToken stop)
    {
        using var ends = CancellationTokenSource.CreateLinkedTokenSource(stop);
        var call =
            new ResticCall(arguments, "/") { IsHeldUp = () => awaitsCommand, WriteInput = (to, running) => CopyAsync(to, ends, running) };
        try
        {
            var exit = await restic.RunAsync(call, ends.Token);
            return exit.Code == 0 && isBroken ? throw new ResticException("restic has ended before the end of the dump") : exit;
        }
        catch (OperationCanceledException) when (failure is not null && !stop.IsCancellationRequested)
        {
            ExceptionDispatchInfo.Throw(failure);
            throw;
        }
    }

    private async Task CopyAsync(Stream input, CancellationTokenSource ends, CancellationToken running)
    {
        var bytes = 0L;
        try
        {
            awaitsCommand = true;
            await dump(async (chunk, cancel) =>
            {
                (awaitsCommand, isBroken) = (false, true);
                await input.WriteAsync(chunk, cancel);
                (awaitsCommand, isBroken, bytes) = (true, false, bytes + chunk.Length);
            }, running);
            awaitsCommand = false;
            if (bytes == 0)
                throw new ResticException("the 'dump' command has printed nothing, so no snapshot was made");
        }
        catch (Exception e) when (!isBroken && !running.IsCancellationRequested)
        {
            failure = e;
            await ends.CancelAsync();
            throw;
        }
    }
}
