using System.Runtime.InteropServices;
using Microsoft.Extensions.Logging;
using Orchestrator.Linux;
using Orchestrator.Runtime.Wire;
using Orchestrator.Shared.Hosting;
using Orchestrator.Shim.Containers;

namespace Orchestrator.Shim;

/// <summary>
/// The host's shim: the parent of every container. It also does everything that must continue while the daemon does not run.
/// </summary>
internal static class ShimMain
{
    private const int AnotherRuns = 75; // EX_TEMPFAIL
    private static readonly TimeSpan LockTimeout = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan LockPollInterval = TimeSpan.FromMilliseconds(10);

    /// <summary>Runs until a shutdown is requested. Returns the exit code of the process.</summary>
    /// <param name="execRoot">The directory with the socket and the FIFOs.</param>
    /// <param name="services">The services in addition to the one for containers.</param>
    /// <param name="version">The program's version, which daemons can query.</param>
    internal static async Task<int> RunAsync(
        string execRoot, IReadOnlyList<IShimService> services, string version, TimeProvider time, ILoggerFactory logs)
    {
        CurrentProcess.SetNonDumpable();
        CurrentProcess.LeaveSession();
        CurrentProcess.BecomeSubreaper();
        Directory.CreateDirectory(execRoot);
        var log = logs.CreateLogger("Orchestrator.Shim");
        using var held = await LockAsync(execRoot, time);
        if (held is null)
        {
            log.AnotherShimRuns(execRoot);
            return AnotherRuns;
        }
        using var stop = new CancellationTokenSource();
        using var runtime = new LocalRuntime(ShimPaths.ContainersPath(execRoot), time, log);
        await runtime.TakeOverAsync(Environment.GetEnvironmentVariable(ShimPaths.GroupVariable));
        using var orphans = OperatingSystem.IsWindows()
            ? null
            : PosixSignalRegistration.Create(PosixSignal.SIGCHLD, _ => runtime.ReapOrphans());
        // Stopping the daemon or closing its terminal must not end the containers, so SIGHUP and SIGINT are ignored. SIGTERM only ends the
        // shim if no container is running.
        using var hangUp = PosixSignalRegistration.Create(PosixSignal.SIGHUP, signal => signal.Cancel = true);
        using var interrupt = PosixSignalRegistration.Create(PosixSignal.SIGINT, signal => signal.Cancel = true);
        using var terminate = PosixSignalRegistration.Create(PosixSignal.SIGTERM, signal =>
        {
            signal.Cancel = true;
            if (runtime.Running == 0)
                stop.Cancel();
        });
        runtime.ReapOrphans(); // orphans that ended before the handler was registered
        var path = ShimPaths.SocketPath(execRoot);
        var server = new ShimServer(
            path, [.. services, new RuntimeService(runtime), runtime.Freezer, new ShimControlService(version, runtime, stop)], time, log);
        var proxy = new ProxyRestarter(execRoot, () => server.HasClients, time, log);
        server.Disconnected = proxy.Wakeup.Set;
        var serving = server.RunAsync(
            () =>
            {
                log.Listening(version, path, Environment.ProcessId);
                NotifyReady();
            },
            stop.Token);
        var idleMemory = IdleMemoryTrimmer.RunAsync(IdleMemoryTrimmer.ShimBurst, time, stop.Token);
        var restarting = proxy.RunAsync(stop.Token);
        var ended = await Task.WhenAny(serving, runtime.Broken);
        await stop.CancelAsync();
        await restarting.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        await EndAsync(idleMemory, log);
        if (ended == serving)
        {
            await serving;
            return 0;
        }
        return 70; // EX_SOFTWARE: a new shim takes the containers over
    }

    private static async Task EndAsync(Task idleMemory, ILogger log)
    {
        try
        {
            await idleMemory;
        }
        catch (OperationCanceledException)
        {
            // cancelled above
        }
        catch (Exception error)
        {
            log.IdleMemoryFailed(error);
        }
    }

    /// <summary>
    /// Makes sure that an exec root has only one shim: two would each read a part of the output. Null when another shim keeps running.
    /// </summary>
    private static async Task<FileStream?> LockAsync(string execRoot, TimeProvider time)
    {
        var began = time.GetTimestamp();
        while (true)
        {
            try
            {
                return FileLock.Take(Path.Combine(execRoot, "shim.lock"));
            }
            catch (IOException) when (time.GetElapsedTime(began) < LockTimeout)
            {
                // A process that a dead shim was launching keeps the shim's lock until it executes its program.
                await Task.Delay(LockPollInterval, time);
            }
            catch (IOException)
            {
                return null;
            }
        }
    }

    /// <summary>Notifies the process that started this one, which waits at a pipe, that the shim is ready.</summary>
    private static void NotifyReady()
    {
        if (!int.TryParse(Environment.GetEnvironmentVariable(ShimPaths.ReadyVariable), out var fd))
            return;
        using var pipe = new Microsoft.Win32.SafeHandles.SafeFileHandle(fd, ownsHandle: true);
        using var stream = new FileStream(pipe, FileAccess.Write, bufferSize: 0);
        stream.WriteByte(1);
    }
}
