using System.Collections.Concurrent;
using Microsoft.Extensions.Logging;
using Microsoft.Win32.SafeHandles;
using Orchestrator.Linux;
using Orchestrator.Runtime.State;
using Orchestrator.Runtime.Wire;

namespace Orchestrator.Runtime.Client;

/// <summary>
/// File descriptor store: keeps descriptors of running containers open, without using them, so that they survive the shim. An open FIFO
/// keeps the data that was written into it, even by a container that has ended since. An open process descriptor returns the exit status
/// even if another process has collected it. While a terminal's master is open, there is no hang-up; while a stdin's writing end is open,
/// the stdin does not end. The next shim inherits these two.
/// </summary>
public sealed class FdStore(string execRoot, ILogger log) : IAsyncDisposable
{
    private readonly CancellationTokenSource stopping = new();
    private readonly ConcurrentDictionary<string, StoredDescriptors> all = new(StringComparer.Ordinal);

    /// <summary>Keeps the descriptors of a running container open. A repeated call has no effect.</summary>
    /// <param name="pid">The container's first process.</param>
    /// <param name="hold">Gets the container's input from the shim, as <see cref="ShimRuntime.HoldInputAsync"/>. Ends when the file must be
    /// closed.</param>
    public void Keep(string id, int pid, Func<string, CancellationToken, IAsyncEnumerable<SafeFileHandle>> hold)
    {
        if (all.TryGetValue(id, out var have) && have.Pid == pid)
            return;
        try
        {
            var kept = Open(id, pid, hold);
            var old = all.GetValueOrDefault(id);
            all[id] = kept;
            old?.Dispose();
        }
        catch (IOException error)
        {
            log.NotKept(id, error.Message);
        }
    }

    /// <summary>Adds the exit status to an exit that no shim has seen, if the process descriptor has it.</summary>
    public ContainerExit Complete(ContainerExit exit)
    {
        if (!all.TryGetValue(exit.Id, out var kept) || kept.Pid != exit.Pid || kept.Process is not { } process || !PidFd.HasEnded(process))
            return exit;
        return PidFd.StatusOfOther(process, exit.Pid) is { } status
            ? exit with { ExitCode = status.ExitCode, Signal = status.Signal == 0 ? null : status.Signal, Unknown = false }
            : exit;
    }

    /// <summary>Closes the descriptors of a deleted container.</summary>
    public void Release(string id)
    {
        if (all.TryRemove(id, out var kept))
            kept.Dispose();
    }

    /// <summary>Returns duplicates of the containers' inputs.</summary>
    public IReadOnlyList<(string Id, SafeFileHandle File)> Inputs() =>
        [.. all.Select(k => (k.Key, File: k.Value.DuplicateInput())).Where(i => i.File is not null).Select(i => (i.Key, i.File!))];

    public async ValueTask DisposeAsync()
    {
        await stopping.CancelAsync();
        var holding = all.Values.Select(k => k.Holding).ToList();
        foreach (var id in all.Keys)
            Release(id);
        await Task.WhenAll(holding);
        stopping.Dispose();
    }

    private StoredDescriptors Open(string id, int pid, Func<string, CancellationToken, IAsyncEnumerable<SafeFileHandle>> hold)
    {
        var own = Path.Combine(ShimPaths.ContainersPath(execRoot), id);
        var kept = new StoredDescriptors(pid);
        try
        {
            kept.Process = PidFd.Find(pid);
            // Another process may have the PID by now. The start time shows whether it is still the container's.
            if (ProcessStat.Read(pid)?.StartTime is not { } start || start != new ContainerStateFiles(own).Started?.StartTime)
                kept.ReleaseProcess();
            foreach (var name in (ReadOnlySpan<string>)[FifoNames.Stdout, FifoNames.Stderr])
            {
                if (File.Exists($"{own}/{name}"))
                    kept.Files.Add(KernelFile.Open($"{own}/{name}", KernelFile.ReadOnly | KernelFile.NonBlocking));
            }
            if (new ContainerStateFiles(own).Launch?.Settings is { Terminal: true } or { OpenStdin: true })
                kept.Holding = HoldAsync(kept, id, hold);
            return kept;
        }
        catch
        {
            kept.Dispose();
            throw;
        }
    }

    /// <summary>
    /// Keeps a container's input open until the shim says to close it or the container is deleted. If the shim is lost, asks the next one.
    /// </summary>
    private async Task HoldAsync(StoredDescriptors kept, string id, Func<string, CancellationToken, IAsyncEnumerable<SafeFileHandle>> hold)
    {
        while (!stopping.IsCancellationRequested && !kept.Released)
        {
            try
            {
                await foreach (var file in hold(id, stopping.Token))
                    kept.SetInput(file);
                kept.SetInput(null);
                return;
            }
            catch (ShimException lost) when (lost.Lost)
            {
                // the next shim inherits the open file
            }
            catch (OperationCanceledException)
            {
                return;
            }
            catch (Exception error) when (error is ShimException or ObjectDisposedException)
            {
                log.NotKept(id, error.Message);
                return;
            }
        }
    }

    private sealed class StoredDescriptors(int pid) : IDisposable
    {
        private readonly Lock gate = new();
        private SafeFileHandle? input;

        internal Task Holding { get; set; } = Task.CompletedTask;

        internal bool Released { get; private set; }

        internal void SetInput(SafeFileHandle? file)
        {
            lock (gate)
            {
                input?.Dispose();
                input = file;
                if (Released)
                    file?.Dispose();
            }
        }

        internal SafeFileHandle? DuplicateInput()
        {
            lock (gate)
                return input is { IsClosed: false } open ? Fifo.Duplicate(open) : null;
        }

        internal int Pid { get; } = pid;

        internal SafeFileHandle? Process { get; set; }

        internal List<SafeFileHandle> Files { get; } = [];

        internal void ReleaseProcess()
        {
            Process?.Dispose();
            Process = null;
        }

        public void Dispose()
        {
            ReleaseProcess();
            lock (gate)
            {
                Released = true;
                input?.Dispose();
            }
            foreach (var file in Files)
                file.Dispose();
        }
    }
}
