using System.ComponentModel;
using System.Diagnostics;
using System.Globalization;
using System.Text;
using Orchestrator.Linux;

namespace Orchestrator.Worker.Volumes.Backups;

/// <summary>The result of one run of restic.</summary>
/// <param name="Errors">The end of its standard error.</param>
/// <param name="IsStalled">It was ended because it had stopped making progress.</param>
internal sealed record ResticExit(int Code, string Output, string Errors, bool IsStalled = false);

/// <summary>Runs restic as a child that cannot outlive this process, and ends it when it is cancelled or makes no progress.</summary>
internal static class ResticProcess
{
    private const int Interrupt = 2;
    private const int MaxErrorLength = 8192;

    /// <summary>More than the retries of a back end that is away and the renewals of a lock read.</summary>
    private const long MinProgressBytes = 32 << 10;

    /// <summary>The time that restic has to remove its lock before it is killed.</summary>
    private static readonly TimeSpan StopTimeout = TimeSpan.FromSeconds(3);

    /// <param name="start">Runs <c>setpriv --pdeathsig</c>, which has the kernel kill restic when its parent thread ends.</param>
    /// <param name="stallTimeout">The time for which restic may neither read data nor compute.</param>
    internal static async Task<ResticExit> RunAsync(
        ProcessStartInfo start, TimeSpan stallTimeout, TimeProvider time, CancellationToken stop)
    {
        stop.ThrowIfCancellationRequested();
        start.RedirectStandardInput = start.RedirectStandardOutput = start.RedirectStandardError = true;
        using var parent = new NamespaceThread("restic"); // a thread of the pool may end at any time
        using var restic = await parent.RunAsync(() => Start(start));
        restic.StandardInput.Close();
        var (output, errors) = (restic.StandardOutput.ReadToEndAsync(CancellationToken.None), ReadEndAsync(restic.StandardError));
        var exited = restic.WaitForExitAsync(CancellationToken.None);
        var isStalled = await WatchAsync(restic.Id, exited, stallTimeout, time, stop);
        if (!exited.IsCompleted)
        {
            PidFd.Kill(restic.Id, Interrupt);
            await exited.WaitAsync(StopTimeout, time, CancellationToken.None).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            restic.Kill(entireProcessTree: true);
            await exited;
        }

        var exit = new ResticExit(restic.ExitCode, await output, await errors, isStalled);
        stop.ThrowIfCancellationRequested();
        return exit;
    }

    private static Process Start(ProcessStartInfo start)
    {
        try
        {
            return Process.Start(start)!;
        }
        catch (Win32Exception e)
        {
            throw new ResticException($"restic cannot be started: {e.Message}", e);
        }
    }

    /// <summary>Returns true when the process has stalled, and false when it has ended or the run is cancelled.</summary>
    private static async Task<bool> WatchAsync(int pid, Task exited, TimeSpan timeout, TimeProvider time, CancellationToken stop)
    {
        var before = (Bytes: 0L, Cpu: TimeSpan.Zero);
        while (true)
        {
            await exited.WaitAsync(timeout, time, stop).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            if (exited.IsCompleted || stop.IsCancellationRequested)
                return false;
            if (ReadUsage(pid) is not { } now)
                continue; // it has just ended, or the kernel does not count: then restic's own limits apply
            if (now.Bytes - before.Bytes < MinProgressBytes && now.Cpu - before.Cpu < timeout / 300)
                return true;
            before = now;
        }
    }

    private static (long Bytes, TimeSpan Cpu)? ReadUsage(int pid)
    {
        try
        {
            var read = File.ReadLines($"/proc/{pid}/io").First(); // "rchar: 123", which includes sockets and pipes
            using var process = Process.GetProcessById(pid);
            return (long.Parse(read.AsSpan("rchar: ".Length), CultureInfo.InvariantCulture), process.TotalProcessorTime);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException or ArgumentException or InvalidOperationException
            or Win32Exception)
        {
            return null;
        }
    }

    private static async Task<string> ReadEndAsync(StreamReader reader)
    {
        var (kept, buffer) = (new StringBuilder(), new char[1024]);
        while (await reader.ReadAsync(buffer, CancellationToken.None) is > 0 and var length)
            kept.Append(buffer, 0, length).Remove(0, Math.Max(0, kept.Length - MaxErrorLength));
        return kept.ToString();
    }
}
